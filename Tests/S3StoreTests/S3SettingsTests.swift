import Foundation
import QuorateContracts
import QuorateTesting
import Testing

@testable import S3Store

/// Where the store `s3` finds its server and its keys.
@Suite struct S3SettingsTests {
  private func settings(_ values: [String: SettingsValue]) throws(PluginError) -> S3Settings {
    let usual = ["address": SettingsValue.string("s3://backups/prod/")]
    return try S3Settings(.object(usual.merging(values) { $1 }), baseFolder: "/srv")
  }

  /// An environment with files in `~/.aws`.
  private func withHome(
    _ files: [String: String], _ variables: [String: String] = [:], _ body: (AWSEnvironment) throws -> Void
  ) throws {
    let home = FileManager.default.temporaryDirectory.appending(path: "quorate-home-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: home.appending(path: ".aws"), withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: home) }
    for (name, text) in files { try Data(text.utf8).write(to: home.appending(path: ".aws/\(name)")) }
    let all = variables.merging(["HOME": home.path]) { $1 }
    try body(AWSEnvironment { all[$0] })
  }

  private static let files = [
    "credentials": """
    # A comment
    [default]
    aws_access_key_id = first
    aws_secret_access_key=one=
    [backups]
    aws_access_key_id = second
    aws_secret_access_key = two
    aws_session_token = token
    """,
    "config": """
    [default]
    region = eu-west-1
    [profile backups]
    region=eu-central-1
    endpoint_url = https://minio.example:9000/
    s3 =
      addressing_style = path
    [profile role]
    role_arn = arn:aws:iam::1:role/x
    """,
  ]

  @Test func `Credentials come from the environment, or from the named profile`() throws {
    let variables = ["AWS_ACCESS_KEY_ID": "third", "AWS_SECRET_ACCESS_KEY": "three"]
    try withHome(Self.files, variables) { environment in
      let keys1 = try environment.keys(nil)
      #expect(keys1.id == "third")
      let keys2 = try environment.keys("backups")
      #expect(keys2.id == "second")
      let keys3 = try environment.keys("backups")
      #expect(keys3.token != nil)
    }
    try withHome(Self.files, ["AWS_PROFILE": "backups"]) { environment in
      let keys4 = try environment.keys(nil)
      #expect(keys4.id == "second")
      let server = try settings([:]).server(in: environment)
      #expect(server.url == "https://minio.example:9000" && server.bucketInPath == "backups")
      #expect(server.region == "eu-central-1" && !server.isLocal)
    }
    try withHome(Self.files) { environment in
      let keys = try environment.keys(nil)
      #expect(keys.id == "first" && keys.secret.withBytes { Array($0) } == Array("one=".utf8))
      let server = try settings([:]).server(in: environment)
      #expect(server.url == "https://backups.s3.eu-west-1.amazonaws.com" && server.bucketInPath == nil)
    }
  }

  @Test func `A profile without credentials is reported, with the program that would fetch them`() throws {
    try withHome(Self.files) { environment in
      let error = #expect(throws: PluginError.self) { try environment.keys("role") }
      #expect(error?.why == "the profile role has no keys, but says where to fetch some (`role_arn`)")
      #expect(error?.fix.contains("credential_process = aws configure export-credentials --profile role ") == true)
      #expect(error?.fix.hasSuffix("`profile: quorate` in the store's settings") == true)
    }
    try withHome([:]) { environment in
      let error = #expect(throws: PluginError.self) { try environment.keys(nil) }
      #expect(error?.fix.contains("/.aws/credentials") == true)
    }
  }

  /// botocore 1.45.8 finds the same in each of these, except that it ignores an endpoint below `s3 =`.
  @Test(arguments: [
    "[default]\n  region = r1\n  endpoint_url = https://e\n  aws_access_key_id = id\n  aws_secret_access_key = s",
    "[default]\r\nRegion: r1\r\nendpoint_url: https://e\r\naws_access_key_id:id\r\naws_secret_access_key : s\r\n",
    " [profile \"default\"] ; note\nregion=r1\nservices=own\nendpoint_url=https://other\naws_access_key_id=id\n"
      + "aws_secret_access_key=s\n[services own]\nec2 =\n  endpoint_url = https://ec2\ns3 =\n\n  endpoint_url = https://e",
    "[DEFAULT]\nregion=r1\n[default]\ns3 =\n  region = r2\n  # note\n  endpoint_url = https://e\n"
      + "aws_access_key_id=id\naws_secret_access_key=s",
  ])
  func `The files of the AWS tools are read as botocore reads them`(config: String) throws {
    try withHome(["config": config]) { environment in
      let (server, keys) = (try settings([:]).server(in: environment), try environment.keys(nil))
      #expect(server.url == "https://e" && server.region == "r1" && keys.id == "id")
    }
  }

  @Test(arguments: [
    ("[default]\nendpoint_url canary", "line 2 of"), ("[default]\nservices = own", "`[services own]`"),
    ("[profile other]", "there is no profile typo"),
  ])
  func `A profile that cannot be read sends no key to Amazon`(config: String, why: String) throws {
    var variables = ["AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "s"]
    if why.hasSuffix("typo") { variables["AWS_PROFILE"] = "typo" }
    try withHome(["config": config], variables) { environment in
      let error = #expect(throws: PluginError.self) { try settings([:]).server(in: environment) }
      #expect(error?.why.contains(why) == true && error?.why.contains("canary") == false)
    }
  }

  @Test(arguments: [("2099-01-01T00:00:00.5+01:00", "1"), ("2001-01-01T00:00:00Z", "2")])
  func `Keys are fetched by credential_process, and again only when they expire`(end: String, second: String) throws {
    let script = """
      echo >>"$0.runs"
      printf '{"Version": 1, "AccessKeyId": "%s%s", "SecretAccessKey": "s", "SessionToken": "t", "Expiration": "\(end)"}' \\
        "$1" "$(wc -l <"$0.runs")"
      """
    try withHome(["fetch": script]) { environment in
      let config = "[profile sso]\ncredential_process = sh \(environment.path(".aws/fetch")) 'a b'$HOME"
      try config.write(toFile: environment.configPath, atomically: false, encoding: .utf8)
      let ids = [try environment.keys("sso").id, try environment.keys("sso").id]
      #expect(ids == ["a b$HOME1", "a b$HOME" + second])
    }
  }

  @Test(arguments: [
    ("sh -c 'echo canary; echo Token has expired >&2; exit 1'", "failed: Token has expired"),
    ("echo canary", "does not print keys"), ("/nowhere canary", "cannot be started"),
  ])
  func `A credential_process that fails is reported without its output`(command: String, why: String) throws {
    try withHome(["config": "[default]\ncredential_process = \(command)"]) { environment in
      let error = #expect(throws: PluginError.self) { try environment.keys(nil) }
      #expect(error?.why.contains(why) == true && !"\(String(describing: error))".contains("canary"))
    }
  }

  @Test(arguments: [
    ("address", "s3://"), ("address", "s3://Ab"), ("address", "backups/prod"), ("address", "s3://backups/../x"),
    ("address", "s3://a..b/x"), ("address", "s3://user:secret@host/x"), ("endpoint", "ftp://host"),
    ("endpoint", "https://user:secret@host"), ("endpoint", "http://10.0.0.1:9000"),
    ("endpoint", "http://127.evil.example"),
    ("endpoint", "https://host?x=y"), ("region", "eu:x"), ("region", ""),
  ])
  func `An invalid address, endpoint or region is refused with its place`(key: String, value: String) {
    let error = #expect(throws: PluginError.self) { try settings([key: .string(value)]) }
    #expect(error?.setting == key)
    #expect(error.map { !"\($0)".contains("secret@") } == true)
  }

  @Test func `A server without TLS is accepted on this machine, or if that is allowed`() throws {
    #expect(throws: Never.self) { try settings(["endpoint": .string("http://[::1]:9000")]) }
    #expect(throws: Never.self) { try settings(["endpoint": .string("http://localhost:9000")]) }
    #expect(throws: Never.self) {
      try settings(["endpoint": .string("http://10.0.0.1:9000"), "plainHTTP": .boolean(true)])
    }
  }

  @Test func `XML is read as servers write it, and bad XML never causes a crash`() throws {
    let text = "<?xml version='1.0'?><!-- <a> --><s:A x='1'><B>a &amp; &#x26;&#38;&lt;&zz;</B><C/><B></B></s:A>\n"
    let element = try #require(XMLElement(Array(text.utf8)))
    #expect(element.name == "A" && element["B"] == "a & &&<&zz;" && element.all("B").count == 2)
    var seed: UInt64 = 47
    func next(_ bound: Int) -> Int {
      seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int((seed >> 33) % UInt64(bound))
    }
    for _ in 0..<EveryTest.inputs(20_000) {
      var bytes = Array(text.utf8)
      for _ in 0...next(4) {
        let place = next(bytes.count)
        if next(3) == 0 {
          bytes.remove(at: place)
        } else {
          bytes[place] = UInt8(next(256))
        }
      }
      _ = XMLElement(bytes)
    }
    #expect(XMLElement(Array(String(repeating: "<a>", count: 100_000).utf8)) == nil)
  }
}

extension AWSEnvironment {
  fileprivate func keys(_ name: String?) throws(PluginError) -> AWSKeys {
    try profile(name).keys().keys(stop: StopFlag())
  }
}
