// The HTTP API: HTTP/1.1 with JSON bodies (docs/formats/control-api.md), on a Unix socket and,
// where the YAML has an address for it, on TCP. Answers to paths that end in .html, .js or .css are
// the console's files, figures for Prometheus are text.
//
// No client holds a connection for long, or keeps others out (api_clients.h).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "core/base/disk/unique_fd.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/control/api/api_tokens.h"

struct ssl_ctx_st;

namespace sixfold {
struct ClusterSettings;
}

namespace sixfold::control {

struct ApiRequest {
  std::string method;  // "GET", "POST"
  std::string path;    // without the query
  std::string body;
  std::map<std::string, std::string> query = {};
  std::string token = {};    // of "Authorization: Bearer …"
  std::string address = {};  // the client's, without a port
  ApiRole role = ApiRole::kAdmin;
};
// Answered by text, by YAML and by a log's text; all else by JSON.
inline constexpr char kMetricsPath[] = "/metrics";
inline constexpr char kOpenApiPath[] = "/v1/openapi";
inline constexpr char kLogPath[] = "/v1/logs/";  // … and its name

/// Returns the HTTP status for a failed request: 4xx if the request or the cluster's state is the
/// cause, 503 if a retry may succeed, and 500 for failures of the server itself.
int HttpStatusOf(const Status& status);

/// Call it once, on the loop's thread; later calls and those after the client left do nothing.
using ApiReply = std::function<void(int http_status, const std::string& body)>;
using ApiHandler = std::function<void(const ApiRequest&, ApiReply)>;

class ApiServer {
 public:
  /// The settings live on, and may change.
  static StatusOr<std::unique_ptr<ApiServer>> Open(EventLoop& loop, const ClusterSettings& settings,
                                                   const std::string& path, ApiHandler handler);
  /// On a listening TCP socket; with TLS where there is a context, which lives on.
  static StatusOr<std::unique_ptr<ApiServer>> Open(EventLoop& loop, const ClusterSettings& settings,
                                                   UniqueFd socket, ApiHandler handler,
                                                   ssl_ctx_st* tls = nullptr);
  ~ApiServer();

 private:
  struct State;
  explicit ApiServer(std::unique_ptr<State> state);

  std::unique_ptr<State> state_;
};

struct ApiAnswer {
  int http_status = 0;
  std::string body;
};
/// For sixfoldctl: one request on a fresh connection, blocking. `meanwhile` runs every second in
/// which nothing comes.
StatusOr<ApiAnswer> CallApi(const std::string& socket, const ApiRequest& request,
                            uint64_t timeout_ms, const std::function<void()>& meanwhile = {});

}  // namespace sixfold::control
