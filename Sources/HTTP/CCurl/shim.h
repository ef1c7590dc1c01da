#pragma once
#define CURL_DISABLE_TYPECHECK
#include <curl/curl.h>

// A file and a folder of CAs that cannot exist, so that only the CAs in CURLOPT_CAINFO_BLOB are trusted. Without a
// path, libcurl would trust the system's CAs: those in the folder even together with a blob (since 8.21.0), those in
// the file if there is no blob.
#define QUORATE_CURL_NO_CA "/dev/null/none"

// curl_easy_setopt and curl_easy_getinfo are variadic, which Swift cannot call: one function for each type of value.

static inline CURLcode quorate_curl_set_long(CURL *easy, CURLoption option, long value) {
  return curl_easy_setopt(easy, option, value);
}

static inline CURLcode quorate_curl_set_pointer(CURL *easy, CURLoption option, const void *value) {
  return curl_easy_setopt(easy, option, value);
}

static inline CURLcode quorate_curl_set_text(CURL *easy, CURLoption option, const char *value) {
  return curl_easy_setopt(easy, option, value);
}

// The bytes are not copied: they must stay in place until the option is set again or the handle is freed.
static inline CURLcode quorate_curl_set_blob(CURL *easy, CURLoption option, const void *data, size_t count) {
  struct curl_blob blob = {(void *)data, count, CURL_BLOB_NOCOPY};
  return curl_easy_setopt(easy, option, &blob);
}

// The version of the library that is loaded, as 0xXXYYZZ.
static inline unsigned int quorate_curl_version(void) { return curl_version_info(CURLVERSION_NOW)->version_num; }

// Follows redirects, either only to https or also to http. Newer libraries take the protocols' names, older ones bits.
static inline CURLcode quorate_curl_follow(CURL *easy, int with_http) {
#if LIBCURL_VERSION_NUM >= 0x075500
  const char *protocols = with_http ? "http,https" : "https";
  CURLcode code = curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, protocols);
  if (!code) code = curl_easy_setopt(easy, CURLOPT_REDIR_PROTOCOLS_STR, protocols);
#else
  long protocols = CURLPROTO_HTTPS | (with_http ? CURLPROTO_HTTP : 0);
  CURLcode code = curl_easy_setopt(easy, CURLOPT_PROTOCOLS, protocols);
  if (!code) code = curl_easy_setopt(easy, CURLOPT_REDIR_PROTOCOLS, protocols);
#endif
  if (!code) code = curl_easy_setopt(easy, CURLOPT_MAXREDIRS, 10L);
  return code ? code : curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 1L);
}

typedef size_t (*quorate_curl_write)(char *data, size_t size, size_t count, void *context);
typedef curl_socket_t (*quorate_curl_open)(void *context, curlsocktype purpose, struct curl_sockaddr *address);
typedef int (*quorate_curl_socket)(void *context, curl_socket_t descriptor, curlsocktype purpose);
typedef int (*quorate_curl_ready)(void *context, char *remote, char *local, int remote_port, int local_port);

static inline CURLcode quorate_curl_on_body(CURL *easy, quorate_curl_write call, void *context) {
  CURLcode code = curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, call);
  return code ? code : curl_easy_setopt(easy, CURLOPT_WRITEDATA, context);
}

static inline CURLcode quorate_curl_on_header(CURL *easy, quorate_curl_write call, void *context) {
  CURLcode code = curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, call);
  return code ? code : curl_easy_setopt(easy, CURLOPT_HEADERDATA, context);
}

static inline CURLcode quorate_curl_on_open(CURL *easy, quorate_curl_open call, void *context) {
  CURLcode code = curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, call);
  return code ? code : curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, context);
}

static inline CURLcode quorate_curl_on_socket(CURL *easy, quorate_curl_socket call, void *context) {
  CURLcode code = curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, call);
  return code ? code : curl_easy_setopt(easy, CURLOPT_SOCKOPTDATA, context);
}

// Called each time a connection is ready for a request, before a byte of the request is sent.
static inline CURLcode quorate_curl_on_ready(CURL *easy, quorate_curl_ready call, void *context) {
  CURLcode code = curl_easy_setopt(easy, CURLOPT_PREREQFUNCTION, call);
  return code ? code : curl_easy_setopt(easy, CURLOPT_PREREQDATA, context);
}

// Called now and then during an exchange. Any result but 0 ends the exchange.
static inline CURLcode quorate_curl_on_progress(CURL *easy, curl_xferinfo_callback call, void *context) {
  CURLcode code = curl_easy_setopt(easy, CURLOPT_XFERINFOFUNCTION, call);
  if (!code) code = curl_easy_setopt(easy, CURLOPT_XFERINFODATA, context);
  return code ? code : curl_easy_setopt(easy, CURLOPT_NOPROGRESS, 0L);
}

// Called when a TLS connection is about to begin, before a byte of it is sent.
static inline CURLcode quorate_curl_on_tls(CURL *easy, curl_ssl_ctx_callback call, void *context) {
  CURLcode code = curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, call);
  return code ? code : curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, context);
}

// libcurl's log. The error buffer keeps only the first error.
static inline CURLcode quorate_curl_on_log(CURL *easy, curl_debug_callback call, void *context) {
  CURLcode code = curl_easy_setopt(easy, CURLOPT_DEBUGFUNCTION, call);
  if (!code) code = curl_easy_setopt(easy, CURLOPT_DEBUGDATA, context);
  return code ? code : curl_easy_setopt(easy, CURLOPT_VERBOSE, 1L);
}

static inline long quorate_curl_long(CURL *easy, CURLINFO info) {
  long value = 0;
  return curl_easy_getinfo(easy, info, &value) == CURLE_OK ? value : 0;
}

// The connection of a handle that has only connected; -1 if there is none.
static inline curl_socket_t quorate_curl_active_socket(CURL *easy) {
  curl_socket_t socket = CURL_SOCKET_BAD;
  return curl_easy_getinfo(easy, CURLINFO_ACTIVESOCKET, &socket) == CURLE_OK ? socket : CURL_SOCKET_BAD;
}

static inline struct curl_certinfo *quorate_curl_certificates(CURL *easy) {
  struct curl_certinfo *chain = NULL;
  return curl_easy_getinfo(easy, CURLINFO_CERTINFO, &chain) == CURLE_OK ? chain : NULL;
}
