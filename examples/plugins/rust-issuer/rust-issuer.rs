//! An issuer for Quorate in one file of Rust, with nothing but the standard library. It signs with the CA that the
//! configuration brings (ca.certificate and ca.key), by the program `openssl`.
//!
//! Each line of standard input is a call, each line of standard output the answer to one; docs/plugin-protocol.md says what
//! is in them. From top to bottom: signing, the questions of an issuer, the lines, and JSON. Yours will differ in the first
//! two. They may wait there for as long as your CA does: each call has a thread, and one that nobody waits for any more is
//! given up. If crates are at hand, one for JSON can take the place of the last part.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, BufRead, Write};
use std::net::IpAddr;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;
use std::process::{self, Command, Stdio};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::{SystemTime, UNIX_EPOCH};

// ---- Signing ----

const SETTINGS: &str = "[ca]
default_ca = own
[own]
database = index
new_certs_dir = .
rand_serial = yes
default_md = sha256
policy = names
[names]
organizationName = optional
commonName = supplied
";

/// Runs openssl in a folder, with `input` on its standard input: a key never is an argument, nor in a file. The words of
/// `command` hold nothing from outside.
fn openssl(folder: &Path, command: &str, input: &[u8]) -> Result<String, String> {
    let mut child = Command::new("openssl")
        .args(command.split(' '))
        .current_dir(folder)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .map_err(|fault| format!("openssl cannot be started: {fault}"))?;
    if let Some(mut pipe) = child.stdin.take() {
        // One that wants no input may have ended.
        let _ = pipe.write_all(input);
    }
    let output = child.wait_with_output().map_err(|fault| fault.to_string())?;
    if output.status.success() {
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    } else {
        Err("openssl refuses it".to_string())
    }
}

/// A moment as `openssl ca` reads it: `20261220181243Z`.
fn moment(seconds: i64) -> String {
    let (mut days, rest) = (seconds / 86_400, seconds % 86_400);
    let is_leap = |year: i64| year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
    let mut year = 1970;
    while days >= 365 + i64::from(is_leap(year)) {
        days -= 365 + i64::from(is_leap(year));
        year += 1;
    }
    let february = 28 + i64::from(is_leap(year));
    let mut month = 1;
    for length in [31, february, 31, 30, 31, 30, 31, 31, 30, 31, 30] {
        if days < length {
            break;
        }
        days -= length;
        month += 1;
    }
    let (hour, minute, second) = (rest / 3600, rest / 60 % 60, rest % 60);
    format!("{year:04}{month:02}{:02}{hour:02}{minute:02}{second:02}Z", days + 1)
}

/// An address in one of its many forms as the same text; a DNS name as it is.
fn name(text: &str) -> String {
    text.parse::<IpAddr>()
        .map_or(text.to_string(), |address| address.to_string())
}

/// The DNS names and addresses that a signing request asks for, from what openssl says of it.
fn asked_names(description: &str) -> BTreeSet<String> {
    let mut lines = description.lines();
    if !lines.any(|line| line.contains("X509v3 Subject Alternative Name")) {
        return BTreeSet::new();
    }
    let names = lines.next().unwrap_or("").trim().split(", ");
    names
        .map(|entry| name(entry.trim_start_matches("DNS:").trim_start_matches("IP Address:")))
        .collect()
}

/// Answers one request with a certificate, PEM. An issuer signs only what both the signing request and its profile say;
/// openssl checks the request's signature.
fn sign(folder: &Path, key: &[u8], asked: &Json) -> Result<String, String> {
    let (csr, profile) = (asked.get("csr").text(), asked.get("profile"));
    let description = openssl(folder, "req -noout -subject -nameopt RFC2253 -text", csr.as_bytes())
        .map_err(|why| format!("the signing request cannot be read: {why}"))?;
    let mut lines = description.lines();
    let subject = lines.find_map(|line| line.strip_prefix("subject=")).unwrap_or("");
    let mut wanted = BTreeSet::from([format!("CN={}", profile.get("commonName").text())]);
    if let Json::Text(organization) = profile.get("organization") {
        wanted.insert(format!("O={organization}"));
    }
    if BTreeSet::from_iter(subject.split(',').map(str::to_string)) != wanted {
        return Err("the signing request is for another name than it should be".to_string());
    }
    let texts = |key| profile.get(key).list().iter().map(Json::text);
    let wanted = texts("dnsNames").chain(texts("addresses")).map(name);
    if BTreeSet::from_iter(wanted) != asked_names(&description) {
        return Err("the signing request asks for other DNS names or addresses than it should".to_string());
    }
    let from = moment(asked.get("notBefore").number());
    let until = moment(asked.get("notAfter").number());
    // `notAfter=2036-12-20 18:12:43Z`
    let last = openssl(folder, "x509 -in ca.crt -noout -enddate -dateopt iso_8601", b"")?;
    if until.trim_end_matches('Z') > last.replace(|letter: char| !letter.is_ascii_digit(), "").as_str() {
        return Err("the certificate would be valid for longer than the CA".to_string());
    }

    let mut extensions = "basicConstraints = critical,CA:FALSE
keyUsage = critical,digitalSignature,keyEncipherment
authorityKeyIdentifier = keyid
"
    .to_string();
    let mut usages = Vec::new();
    if profile.get("isServer").is_true() {
        usages.push("serverAuth");
    }
    if profile.get("isClient").is_true() {
        usages.push("clientAuth");
    }
    if !usages.is_empty() {
        extensions += &format!("extendedKeyUsage = {}\n", usages.join(","));
    }
    let mut names: Vec<_> = texts("dnsNames").map(|name| format!("DNS:{name}")).collect();
    names.extend(texts("addresses").map(|address| format!("IP:{address}")));
    if !names.is_empty() {
        extensions += &format!("subjectAltName = {}\n", names.join(","));
    }
    for (file, text) in [("csr", csr), ("extensions", &extensions), ("index", "")] {
        write(folder, file, text)?;
    }
    let order = "ca -batch -notext -preserveDN -config settings -extfile extensions -cert ca.crt -keyfile /dev/stdin";
    openssl(
        folder,
        &format!("{order} -startdate {from} -enddate {until} -in csr"),
        key,
    )
    .map_err(|why| format!("{why}: the signing request is damaged, or the CA's key is another one's"))
}

fn write(folder: &Path, file: &str, text: &str) -> Result<(), String> {
    fs::write(folder.join(file), text).map_err(|fault| format!("a temporary file cannot be written: {fault}"))
}

// ---- The questions: each is given the message and its secrets, and returns what follows `"version":1` in the answer ----

struct Call<'a> {
    message: &'a Json,
    secrets: Vec<Vec<u8>>,
    /// Where a folder for this call alone may be made; it is removed when the call is answered.
    folder: &'a Path,
}

fn describe() -> String {
    r#","abi":"1.1","id":"rust-issuer","pluginVersion":"1.0.0","kinds":["issuer"],"lowestHost":"0.1.0","#.to_string()
        + r#""summary":"Issues from the CA that the configuration brings.""#
}

/// Which CA is issued from. This issuer makes none.
fn authority(call: &Call) -> Result<String, String> {
    match call.message.get("existing").get("certificate") {
        Json::Text(certificate) => Ok(format!(
            r#","isNew":false,"authority":{{"certificate":{}}}"#,
            quoted(certificate)
        )),
        _ => Err("there is no CA to issue from".to_string()),
    }
}

/// Each request is answered by itself.
fn issue(call: &Call) -> Result<String, String> {
    let authority = call.message.get("authority");
    let key = match authority.get("key").get("$secret") {
        Json::Number(_) => call.secrets.get(authority.get("key").get("$secret").number() as usize),
        _ => None,
    };
    let key = key.ok_or("the CA's certificate is there, but not its private key, so nothing can be issued")?;
    fs::create_dir(call.folder).map_err(|fault| format!("a temporary folder cannot be made: {fault}"))?;
    write(call.folder, "settings", SETTINGS)?;
    write(call.folder, "ca.crt", authority.get("certificate").text())?;
    let replies = call.message.get("requests").list().iter().map(|asked| {
        let answer = match sign(call.folder, key, asked) {
            Ok(certificate) => format!(r#""issued":{}"#, quoted(&certificate)),
            Err(why) => format!(r#""refused":{{"why":{},"retryable":false}}"#, quoted(&why)),
        };
        format!(r#"{{"id":{},{answer}}}"#, quoted(asked.get("id").text()))
    });
    Ok(format!(r#","replies":[{}]"#, replies.collect::<Vec<_>>().join(",")))
}

// ---- The lines ----

/// What follows `"reply":N` in the line that answers a call.
fn answer(line: &Json, folder: &Path) -> String {
    let call = Call {
        message: line.get("message"),
        secrets: line
            .get("secrets")
            .list()
            .iter()
            .map(|text| base64(text.text()))
            .collect(),
        folder,
    };
    let reply = match line.get("function").text() {
        _ if call.message.get("version").number() != 1 => {
            Err("the question is of another version of messages".to_string())
        }
        "describe" => Ok(describe()),
        "configure" => Ok(String::new()),
        "issuer.authority" => authority(&call),
        "issuer.issue" => issue(&call),
        _ => return r#","status":"unknown""#.to_string(),
    };
    match reply {
        Ok(rest) => format!(r#","message":{{"version":1{rest}}}"#),
        Err(why) => format!(r#","status":"failed","message":{{"version":1,"why":{}}}"#, quoted(&why)),
    }
}

/// Answers a call once: with what came of it, or with `cancelled` as soon as nobody waits for it.
fn end(open: &Mutex<BTreeSet<i64>>, call: i64, reply: &str) {
    let mut open = open.lock().unwrap_or_else(PoisonError::into_inner);
    if open.remove(&call) {
        println!(r#"{{"reply":{call}{reply}}}"#);
    }
}

fn main() -> io::Result<()> {
    let now = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |time| time.as_nanos());
    let work = std::env::temp_dir().join(format!("rust-issuer-{}-{now}", process::id()));
    fs::DirBuilder::new().mode(0o700).create(&work)?;
    let open = Arc::new(Mutex::new(BTreeSet::new()));
    for text in io::stdin().lock().lines() {
        let line = match Json::read(&text?) {
            Some(line) => line,
            None => {
                eprintln!("a line cannot be read");
                break;
            }
        };
        if let Json::Number(_) = line.get("cancel") {
            end(&open, line.get("cancel").number(), r#","status":"cancelled""#);
            continue;
        }
        let call = line.get("call").number();
        open.lock().unwrap_or_else(PoisonError::into_inner).insert(call);
        let (open, folder) = (Arc::clone(&open), work.join(call.to_string()));
        thread::spawn(move || {
            let reply = answer(&line, &folder);
            let _ = fs::remove_dir_all(folder);
            end(&open, call, &reply);
        });
    }
    // Nobody asks any more, or waits for the rest.
    let _ = fs::remove_dir_all(work);
    Ok(())
}

// ---- JSON ----

enum Json {
    Null,
    Truth(bool),
    Number(i64),
    Text(String),
    List(Vec<Json>),
    Object(Vec<(String, Json)>),
}

impl Json {
    /// The value at a key; `Null` if there is none.
    fn get(&self, key: &str) -> &Json {
        match self {
            Json::Object(entries) => entries
                .iter()
                .find(|entry| entry.0 == key)
                .map_or(&Json::Null, |entry| &entry.1),
            _ => &Json::Null,
        }
    }

    fn text(&self) -> &str {
        if let Json::Text(text) = self {
            text
        } else {
            ""
        }
    }

    fn number(&self) -> i64 {
        if let Json::Number(number) = self {
            *number
        } else {
            0
        }
    }

    fn is_true(&self) -> bool {
        matches!(self, Json::Truth(true))
    }

    fn list(&self) -> &[Json] {
        if let Json::List(list) = self {
            list
        } else {
            &[]
        }
    }

    /// Reads a line; nothing if it is not JSON.
    fn read(line: &str) -> Option<Json> {
        let mut rest = line.trim_end();
        let value = Json::value(&mut rest)?;
        rest.is_empty().then_some(value)
    }

    fn value(rest: &mut &str) -> Option<Json> {
        for (word, value) in [
            ("null", Json::Null),
            ("true", Json::Truth(true)),
            ("false", Json::Truth(false)),
        ] {
            if take(rest, word) {
                return Some(value);
            }
        }
        if take(rest, "\"") {
            return Json::string(rest).map(Json::Text);
        }
        if take(rest, "[") {
            let mut list = Vec::new();
            while !take(rest, "]") {
                if !list.is_empty() && !take(rest, ",") {
                    return None;
                }
                list.push(Json::value(rest)?);
            }
            return Some(Json::List(list));
        }
        if take(rest, "{") {
            let mut entries = Vec::new();
            while !take(rest, "}") {
                if !entries.is_empty() && !take(rest, ",") || !take(rest, "\"") {
                    return None;
                }
                let key = Json::string(rest)?;
                if !take(rest, ":") {
                    return None;
                }
                entries.push((key, Json::value(rest)?));
            }
            return Some(Json::Object(entries));
        }
        // Quorate asks with whole numbers alone.
        *rest = rest.trim_start();
        let end = rest
            .find(|character: char| character != '-' && !character.is_ascii_digit())
            .unwrap_or(rest.len());
        let (digits, after) = rest.split_at(end);
        *rest = after;
        digits.parse().ok().map(Json::Number)
    }

    /// The rest of a text, after its first quote.
    fn string(rest: &mut &str) -> Option<String> {
        let mut text = String::new();
        let mut units = Vec::new();
        loop {
            let end = rest.find(['"', '\\'])?;
            // Characters beyond the first 65,536 come as two units of UTF-16.
            if end > 0 || !rest.starts_with("\\u") {
                text += &String::from_utf16(&units).ok()?;
                units.clear();
            }
            text += &rest[..end];
            let is_over = rest[end..].starts_with('"');
            *rest = &rest[end + 1..];
            if is_over {
                return Some(text);
            }
            let escape = rest.chars().next()?;
            *rest = &rest[escape.len_utf8()..];
            match escape {
                'u' => {
                    units.push(u16::from_str_radix(rest.get(..4)?, 16).ok()?);
                    *rest = &rest[4..];
                }
                'n' => text.push('\n'),
                'r' => text.push('\r'),
                't' => text.push('\t'),
                'b' => text.push('\u{8}'),
                'f' => text.push('\u{c}'),
                other => text.push(other),
            }
        }
    }
}

/// Takes a mark, and the blanks before it, where it comes next.
fn take(rest: &mut &str, mark: &str) -> bool {
    let found = rest.trim_start().strip_prefix(mark);
    if let Some(after) = found {
        *rest = after;
    }
    found.is_some()
}

fn quoted(text: &str) -> String {
    let mut quoted = String::from("\"");
    for character in text.chars() {
        match character {
            '"' | '\\' => quoted.extend(['\\', character]),
            '\n' => quoted += "\\n",
            character if character < ' ' => quoted += &format!("\\u{:04x}", character as u32),
            character => quoted.push(character),
        }
    }
    quoted + "\""
}

fn base64(text: &str) -> Vec<u8> {
    let alphabet = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    let (mut bits, mut count, mut bytes) = (0_u32, 0, Vec::new());
    for value in text
        .bytes()
        .filter_map(|byte| alphabet.iter().position(|letter| *letter == byte))
    {
        bits = bits << 6 | value as u32;
        count += 6;
        if count >= 8 {
            count -= 8;
            bytes.push((bits >> count) as u8);
        }
    }
    bytes
}
