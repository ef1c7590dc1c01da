/*
 * quorate_plugin.h: how Quorate and a plugin from outside speak to each other. This file is the whole contract; a
 * plugin needs nothing else of Quorate to be written or compiled. C11 or newer, or C++.
 *
 *   cc -std=c11 -fPIC -shared -fvisibility=hidden -o my-issuer.so my-issuer.c
 *
 * IN SHORT
 * A plugin is a shared object that exports one function, quorate_plugin(). It returns a descriptor: who the plugin is,
 * and a table of four functions.
 *
 *   create    makes an instance
 *   call      is given one message with a question, and answers it by host->reply, exactly once, now or later
 *   cancel    says that nobody waits for an answer any more
 *   destroy   ends an instance
 *
 * Every kind of plugin uses the same four; what differs is the messages (see MESSAGES below). A function that a plugin
 * does not know is answered with QUORATE_STATUS_UNKNOWN_FUNCTION: so functions can be added without breaking it.
 *
 * WHERE A PLUGIN RUNS
 * By default in a process of its own, without a terminal, with few variables in its environment (HOME, LANG, PATH, TZ,
 * SWIFT_BACKTRACE, LD_LIBRARY_PATH; a transport also LOGNAME, SSH_AUTH_SOCK, TMPDIR, USER and XDG_RUNTIME_DIR), with limits
 * on memory and on open files, and not able to start programs unless its manifest says that it does; those get no
 * privileges (sudo fails) unless it says that they may. It may also be loaded into the process of `quorate`; then a crash
 * is a crash of `quorate`. A plugin need not know which.
 * What it prints goes nowhere: use host->log. Only if its process ends by itself or by a crash, the last line that it wrote
 * on standard error is part of the error. (In the process of `quorate`, what it writes there stands raw among the messages.)
 *
 * THREADS
 * create, and every call, come on a thread of their own, whose stack has 1 MiB: what needs more makes a thread for it. A
 * call may block for as long as the work takes. Calls to one instance overlap. cancel comes on any thread, and must
 * return at once. reply, log and progress may be called on any thread, at any time from create until destroy returns; not
 * in a signal handler, and not after a fork.
 *
 * MEMORY
 * The sender still owns the bytes, text, table or descriptor sent. What the host passes to create or to cancel is valid
 * until that function returns (but the host table: until destroy returned). What it passes to call is valid until that
 * call is answered AND the function has returned, whichever is later. What a plugin passes to reply, log or progress
 * must be valid until that function returns: the host copies it. No memory is ever freed by the other side. What the
 * entry function returns is valid until the process ends; a library is never unloaded.
 *
 * MESSAGES
 * A message is a JSON object in UTF-8, in which "version" is 1. A reader ignores keys that it does not know; a
 * plugin answers QUORATE_STATUS_FAILED to a version that it does not know. The host writes no blanks or line ends
 * between values, and keys in alphabetical order; a plugin may write as it likes. Moments are whole seconds since
 * 1970-01-01T00:00:00Z; certificates and requests are PEM; ALGORITHM is one of "ECDSA-P256", "ECDSA-P384", "RSA-2048",
 * "RSA-3072", "RSA-4096". A "?" marks a key that may be absent.
 *
 * "configure", the first call to every instance and the only one until it is answered:
 *   asked     {"version":1, "kind":"issuer", "settings":{what is under `with:`}, "baseFolder":"/where/paths/start"}
 *             A setting is a text, a whole number (of a length of time: seconds), true, false, null, a list, an object,
 *             or, if the plugin's schema calls it secret, {"$secret":N}. A path is absolute, and a setting that the user
 *             left out has the default of the plugin's manifest.
 *   answered  {"version":1}
 *
 * "issuer.authority": which CA do you issue from? Called before "issuer.issue" in every run; make a CA only if that
 * is the plugin's job and "existing" is absent.
 *   asked     {"version":1, "existing"?:{"certificate":PEM, "key"?:{"$secret":N}},
 *              "profile":{"commonName":"etcd-ca", "commonNameIsSAN":true, "keyAlgorithm":ALGORITHM,
 *                         "notBefore":1795399080, "notAfter":2110759080}}
 *   answered  {"version":1, "isNew":false, "authority":{"certificate":PEM, "key"?:{"$secret":N}}}
 *             "key" only if this call made the CA and the host is to keep it; "isNew" says whether it did.
 *
 * "issuer.issue": sign these. Each is answered once, by its id, in any order. What is issued is checked by the host
 * against the profile: key, subject, every name and no other, usages, CA:FALSE, validity, chain.
 *   asked     {"version":1, "authority":{"certificate":PEM, "key"?:{"$secret":N}}, "requests":[{
 *              "id":"infra0/etcd/peer", "csr":PEM, "notBefore":1795399080, "notAfter":1826935080,
 *              "token"?:"of an earlier pending answer",
 *              "profile":{"commonName":"infra0", "organization"?:"…", "dnsNames":["infra0"],
 *                         "addresses":["10.0.0.6"], "isServer":true, "isClient":true, "keyAlgorithm":ALGORITHM}}]}
 *   answered  {"version":1, "replies":[{"id":"infra0/etcd/peer", and one of
 *              "issued":PEM (the certificate, then intermediates),
 *              "pending":{"token":"…", "awaiting":"who or what is awaited"},
 *              "refused":{"why":"a sentence without a full stop", "retryable":false}}]}
 *
 *             What is pending is asked for again in a later run, never in the same one: the same csr with the token, a
 *             text of at most 8192 bytes without secrets. "awaiting" is shown after that word: a few words, a path.
 *             "retryable": the same request may be sent again, after one and after five seconds.
 *
 * "issuer.approve": asked instead of both by the host if the plugin's manifest has "wraps": may the bundled issuer that it
 * names sign these? Each is answered once, by its id.
 *   asked     as "issuer.issue", without the CA's key
 *   answered  {"version":1, "approvals":[{"id":"infra0/etcd/peer", and one of "approved":true, "pending":{…},
 *              "refused":{…}, as above}]}
 *
 * Of the other kinds, since ABI 1.1, here in short; docs/plugin-protocol.md has each key of them. A BYTES is {"text":"…"}
 * or {"base64":"…"}, a FILE {"path":"/…", "mode":"0600", "owner"?:{"user":"root", "group":"root"}, "content":BYTES}, a
 * COMMAND {"arguments":["systemctl", "daemon-reload"], "timeoutSeconds":30, "summary":"for the plan"}.
 *
 * "serviceManager.probes", "manifestWriter.probes": what must be known of a host? Equal questions, equal answers.
 *   asked     {"version":1, "member":{the cluster, the host, its paths, versions}}
 *   answered  {"version":1, "probes":[one each of
 *              {"file":{"path":"/…", "limit":65536}}, {"secretFile":{"path":"/…", "limit":0}}, {"folder":{"path":"/…"}},
 *              {"command":{"id":"version", "command":COMMAND}},
 *              {"http":{"id":"health", "host":"127.0.0.1", "port":2381, "path":"/health"}}, {"etcd":{…}}]}
 *
 * "serviceManager.service", "manifestWriter.manifest": what shall be on the host, given what it answered?
 *   asked     {"version":1, "member":{…}, "answers":{"/path":{"file":{…}}, "/folder/":{"folder":{"names"?:["a"]}},
 *              "version":{"command":{"status":0, "output":BYTES}}, "health":{"http":{"status":200, "body":BYTES}}},
 *              and for a manifest "prepared"?:{"arguments":["--name=infra0"], "configuration":FILE, "findings":[{…}]}}
 *   answered  {"version":1, "files":[FILE], "activation"?:[COMMAND], "start"?:[COMMAND], …}
 *         or  {"version":1, "configuration":[FILE], "manifest":[FILE], "images"?:["…"], "findings"?:[{…}]}
 *             If the plugin's manifest has "wraps", "wrapped" is what the bundled plugin answered that it names: answer the
 *             same object, changed. Such a plugin need not know the question for probes.
 *
 * "transport.open": connects to a host. "transport.close" ends a connection, "transport.shutdown" all.
 *   asked     {"version":1, "name":"infra0", "endpoint":{"host":"10.0.0.6", "port":22, "user"?:"root"},
 *              "timeoutSeconds"?:10}
 *   answered  {"version":1, "connection":7, "hostKeyFingerprint"?:"SHA256:…", "user"?:"root"}
 *
 * "transport.run": runs sh -c COMMAND on the host. Several at once on one connection.
 *   asked     {"version":1, "connection":7, "command":"…", "input":[{"text":"…"}, {"secret":{"$secret":0}},
 *              {"descriptor":{"$descriptor":1}}], "output":{"$descriptor":0}, "errorLimit":65536,
 *              "timeoutSeconds"?:60, "elevated":true}
 *   answered  {"version":1, "exited":0, or "signalled":"KILL", "errorOutput"?:BYTES}, when all output was written
 *
 * "transport.stream": connects from the host to an address.
 *   asked     {"version":1, "connection":7, "host":"127.0.0.1", "port":2379}
 *   answered  {"version":1, "stream":{"$descriptor":0}}, a connected stream socket
 *
 * "snapshotStore.put", "snapshotStore.get", since ABI 1.2: adds a file to a store, and reads one. What is in it goes
 * through a descriptor, and stays in nobody's memory. "snapshotStore.delete" is asked with a name alone.
 *   asked     {"version":1, "name":"a.db", "bytes":4096, "content":{"$descriptor":0}}
 *         or  {"version":1, "name":"a.db", "output":{"$descriptor":0}}
 *   answered  {"version":1, "file":{"name":"a.db", "address":"acme://backups/a.db", "bytes":4096}}
 *         or  {"version":1, "bytes":4096}, when all of it was written
 *
 * "snapshotStore.list": which files are there?
 *   answered  {"version":1, "files":[{"name":"a.db", "address":"acme://backups/a.db", "bytes":4096}]}
 *
 * QUORATE_STATUS_FAILED to any of them:
 *   answered  {"version":1, "why":"a sentence without a full stop", "fix"?:"what the user can do", "setting"?:"url",
 *              "code"?:of a transport "unreachable", "authentication-failed", "connection-lost", …; of a store "absent",
 *              "exists", "denied", "locked", …}
 *
 * SECRETS
 * A message holds no secret. Where one belongs there stands {"$secret": N}, and the bytes are element N of the secrets
 * beside the message, counted from 0. The host wipes its copies; a plugin must wipe those that it makes, must not log
 * them, and must not keep them longer than the call, except those of "configure".
 *
 * COMPATIBILITY
 * The ABI has a major and a minor version. Another major is refused. Within one major, structs only grow at their end
 * and functions are only added, so each side reads of a struct what its struct_size says is there, and takes what is
 * missing as zero. Set struct_size to sizeof of the struct as you know it, and leave no field of it unset: begin with
 * a struct that is all zero.
 */
#ifndef QUORATE_PLUGIN_H
#define QUORATE_PLUGIN_H

#include <stddef.h>
#include <stdint.h>

/* The version of the ABI that this file describes. */
#define QUORATE_ABI_MAJOR 1
#define QUORATE_ABI_MINOR 2

/* The first field of a descriptor: "QUORATE" and a zero, read as a little-endian number. */
#define QUORATE_PLUGIN_MAGIC 0x00455441524F5551ULL

/* The name of the only symbol that a plugin must export, quorate_plugin (see the end of this file). */
#define QUORATE_PLUGIN_ENTRY "quorate_plugin"

/* Kinds of plugin: bits of a descriptor's kinds; create is given one of them. */
#define QUORATE_KIND_ISSUER 1u          /* turns signing requests into certificates */
#define QUORATE_KIND_TRANSPORT 2u       /* reaches hosts: since ABI 1.1 */
#define QUORATE_KIND_SERVICE_MANAGER 4u /* says how a host runs etcd: since ABI 1.1 */
#define QUORATE_KIND_MANIFEST_WRITER 8u /* writes what describes a member: since ABI 1.1 */
#define QUORATE_KIND_SNAPSHOT_STORE 16u /* keeps the files of backups: since ABI 1.2 */

/* What a reply says of its call. */
#define QUORATE_STATUS_OK 0u               /* the message is the answer */
#define QUORATE_STATUS_FAILED 1u           /* the message says why not */
#define QUORATE_STATUS_CANCELLED 2u        /* the call was cancelled, and the plugin stopped; there is no message */
#define QUORATE_STATUS_UNKNOWN_FUNCTION 3u /* the plugin has no such function; there is no message */

/* How much a line of the log matters. The host may show warnings always, and the others when it is asked to. */
#define QUORATE_LOG_DEBUG 0u
#define QUORATE_LOG_INFO 1u
#define QUORATE_LOG_WARNING 2u

/* What the host takes. A reply beyond these ends the call with an error; a longer line of the log is cut off. */
#define QUORATE_LIMIT_MESSAGE 16777216u /* bytes of one message: 16 MiB */
#define QUORATE_LIMIT_SECRET 65536u     /* bytes of one secret: 64 KiB */
#define QUORATE_LIMIT_SECRETS 64u       /* secrets beside one message */
#define QUORATE_LIMIT_DESCRIPTORS 16u   /* descriptors beside one message */
#define QUORATE_LIMIT_LOG_LINE 4096u    /* bytes of one line */

/* In Swift: a function that C may call on any thread. */
#if defined(__clang__) && defined(__has_attribute)
#if __has_attribute(swift_attr)
#define QUORATE_SENDABLE __attribute__((swift_attr("@Sendable")))
#endif
#endif
#ifndef QUORATE_SENDABLE
#define QUORATE_SENDABLE
#endif

/* Makes a symbol visible in a library that was compiled with -fvisibility=hidden. */
#if defined(__GNUC__)
#define QUORATE_EXPORT __attribute__((visibility("default")))
#else
#define QUORATE_EXPORT
#endif

#ifdef __cplusplus
extern "C" {
#endif

/* Borrowed bytes. A text in them is UTF-8, and ends where count says, not with a zero. Where count is 0, data may be
 * NULL. */
typedef struct quorate_bytes {
  const uint8_t *data;
  size_t count;
} quorate_bytes;

/* One question to a plugin. */
typedef struct quorate_call {
  uint32_t struct_size;
  uint32_t reserved; /* 0 */
  /* Names the call, in reply, progress and cancel. Never 0, and never used twice in one process. */
  uint64_t id;
  /* What is asked: "configure", "issuer.authority", …; ends with a zero. */
  const char *function;
  /* The question. */
  quorate_bytes message;
  /* The secrets that the message refers to. */
  const quorate_bytes *secrets;
  /* File descriptors that the message refers to by {"$descriptor": N}: streams. They are the host's, which closes them
   * when the call is over; a plugin that needs one for longer dups it (with F_DUPFD_CLOEXEC). */
  const int *descriptors;
  uint32_t secret_count;
  uint32_t descriptor_count;
  /* In how many milliseconds from now the host gives up; 0: never. A plugin in a process of its own is then killed. */
  uint64_t deadline_ms;
} quorate_call;

/* The answer to one call. */
typedef struct quorate_reply {
  uint32_t struct_size;
  uint32_t status; /* a QUORATE_STATUS_… */
  /* The answer, a JSON object, or the error. Keys that the host does not know are ignored. */
  quorate_bytes message;
  /* The secrets that the message refers to by {"$secret": N}. */
  const quorate_bytes *secrets;
  /* The descriptors that it refers to. The host dups them before reply returns: close yours. */
  const int *descriptors;
  uint32_t secret_count;
  uint32_t descriptor_count;
} quorate_reply;

/* What the host offers. It is valid until destroy of the instance that was given it returned. */
typedef struct quorate_host {
  uint32_t struct_size;
  uint16_t abi_major;
  uint16_t abi_minor;
  const char *version; /* Quorate's version: "1.2.3" */
  void *context;       /* the first argument of these functions */

  /* Answers a call: exactly once for each call, on any thread, inside of call or later, also when it was cancelled. */
  void (*QUORATE_SENDABLE reply)(void *context, uint64_t call, const quorate_reply *reply);
  /* Says something for people: one line, no secret. call: which call it is about; 0: none. */
  void (*QUORATE_SENDABLE log)(void *context, uint64_t call, uint32_t level, quorate_bytes line);
  /* Says how far a call has come: a sentence of what is done or awaited now, for people. Never after its reply. */
  void (*QUORATE_SENDABLE progress)(void *context, uint64_t call, quorate_bytes line);

  /* Since ABI 1.1; look at struct_size, and for NULL, before you call it.
   *
   * Asks for a secret that is not in the settings: it is typed at a terminal, or comes from where the user said. Blocks
   * until it is there, or nobody waits for the plugin any more; deadlines stand still meanwhile. Not on the thread of
   * cancel. While create or destroy runs, a plugin in a process of its own is told at once that there is none. Equal
   * questions are asked once in a run, and an instance may ask 256 different ones. `take` is called at most once, before
   * this returns, with bytes that are valid until it returns: wipe the copy that you make. It is not called where there is
   * no way to get the secret.
   *
   *   call     which call it is for; 0: none
   *   purpose  "login-password"; of a transport also "become-password" (sudo's), "key-passphrase"; ends with a zero
   *   subject  whose it is: a user, the path of a key. The question names the plugin beside it. */
  void (*QUORATE_SENDABLE secret)(
      void *context, uint64_t call, const char *purpose, quorate_bytes subject, void *taker,
      void (*take)(void *taker, const quorate_bytes *secret));
} quorate_host;

/* What a plugin does. All four are required. */
typedef struct quorate_functions {
  uint32_t struct_size;
  uint32_t reserved; /* 0 */
  /* The plugin's own; create is given it. It lets a kit that holds the code of several plugins tell them apart. */
  void *userdata;

  /* Makes an instance of one kind. It does no work that can fail: that is for "configure". A plugin in a process of its
   * own has ten seconds for being loaded and for this. NULL: out of memory. */
  void *(*create)(void *userdata, uint32_t kind, const quorate_host *host);
  /* Ends an instance, at the end of each run: log out and write here what must not be lost. No call is under way then. A
   * plugin in a process of its own has five seconds for it. After it returns, the plugin calls no function of the host. */
  void (*destroy)(void *instance);
  /* Asks something. The plugin answers by host->reply. */
  void (*call)(void *instance, const quorate_call *call);
  /* Nobody waits for this call any more: stop, and reply (QUORATE_STATUS_CANCELLED, or what there is). It may be over
   * already, or `call` may only just have been entered for it on another thread. A plugin in a process of its own that
   * does not reply soon is killed. */
  void (*cancel)(void *instance, uint64_t call);
} quorate_functions;

/* Who a plugin is. The host reads it before it calls anything else. The first four fields never change their place in
 * any version of the ABI. */
typedef struct quorate_descriptor {
  uint64_t magic; /* QUORATE_PLUGIN_MAGIC */
  uint32_t struct_size;
  uint16_t abi_major; /* QUORATE_ABI_MAJOR */
  uint16_t abi_minor; /* QUORATE_ABI_MINOR */
  /* Its name in the configuration: 1 to 63 characters of a-z, 0-9 and '-', the first one a letter. */
  const char *id;
  /* Its semantic version: "1.2.3". */
  const char *version;
  /* One line for lists. */
  const char *summary;
  /* The lowest version of Quorate that it works with, "0.1.0"; NULL: any. */
  const char *lowest_host;
  /* What it can be: QUORATE_KIND_… bits. Bits that the host does not know are ignored. */
  uint32_t kinds;
  uint32_t reserved; /* 0 */
  const quorate_functions *functions;
} quorate_descriptor;

/* THE ENTRY: what a plugin defines. It may be called more than once, and returns the same each time. */
QUORATE_EXPORT const quorate_descriptor *quorate_plugin(void);

#ifdef __cplusplus
}
#endif

#endif
