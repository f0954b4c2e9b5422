// ApiServer serves HTTP/1.1 with JSON bodies (docs/internals/formats/control-api.md) on a Unix
// socket or a TCP socket. The request's path determines the content type: the web console's files,
// Prometheus metrics, logs and the OpenAPI description are not JSON.
//
// The server limits the number of connections and closes those that miss a deadline for sending a
// request or reading a response, so slow clients cannot lock others out (api_clients.h). It runs on
// the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/control/api/api_tokens.h"

struct ssl_ctx_st;

namespace sixfold {
struct ClusterConfig;
struct ClusterSettings;
}  // namespace sixfold

namespace sixfold::control {

/// Holds one HTTP request.
struct ApiRequest {
  std::string method;  // "GET", "POST", "PUT", "DELETE" or "OTHER".
  std::string path;    // The path without the query string.
  std::string body;
  std::map<std::string, std::string> query = {};
  std::string token = {};    // The bearer token from the Authorization header.
  std::string address = {};  // The client's address, without the port.
  /// The caller's role. A request has none until HttpServers has established it.
  ApiRole role = ApiRole::kUnauthenticated;
  /// Identifies the caller in the audit log. CallApi() sends it to say on whose behalf it calls.
  std::string caller = {};
  std::string query_text = {};                      // The query string as it was sent.
  std::map<std::string, std::string> headers = {};  // By lowercase name.
};
/// The header in which a client of the Unix socket says on whose behalf it calls.
inline constexpr char kCallerHeader[] = "x-sixfold-caller";
/// The header in which a client of the Unix socket limits its request to the role of its own
/// caller.
inline constexpr char kRoleHeader[] = "x-sixfold-role";
/// The query parameter that names the cluster for which a request is meant.
inline constexpr char kTargetParameter[] = "target_cluster";

// Paths whose successful responses are not JSON.
inline constexpr char kMetricsPath[] = "/metrics";
inline constexpr char kOpenApiPath[] = "/v1/openapi";
inline constexpr char kLogPath[] = "/v1/logs/";  // The name of the log file follows.

/// Returns the HTTP status for a failed request: 4xx if the request or the cluster's state is the
/// cause, 503 if a retry may succeed, and 500 for failures of the server itself.
int HttpStatusOf(const Status& status);

/// Sends the response to one request. Call it on the event loop's thread. It does nothing if it was
/// already called or the client has disconnected.
using ApiReply = std::function<void(int http_status, const std::string& body)>;
/// Handles one request. It may store the ApiReply and call it later.
using ApiHandler = std::function<void(const ApiRequest&, ApiReply)>;

/// Holds a response whose headers the handler chooses.
struct HttpResponse {
  int http_status = 0;
  std::string body;
  std::map<std::string, std::string> headers;
};
/// These two work like ApiReply and ApiHandler.
using HttpReply = std::function<void(const HttpResponse&)>;
using HttpHandler = std::function<void(const ApiRequest&, HttpReply)>;

class ApiServer {
 public:
  /// Listens on the Unix socket `path`. `settings` must outlive the server. Its
  /// `http_request_timeout_ms` is read for each new connection, so the caller may change that value
  /// while the server runs.
  static StatusOr<std::unique_ptr<ApiServer>> Open(EventLoop& loop, const ClusterSettings& settings,
                                                   const std::string& path, ApiHandler handler);
  /// Serves a socket that is already listening, with TLS unless `tls` is null. `settings` and `tls`
  /// must outlive the server.
  static StatusOr<std::unique_ptr<ApiServer>> Open(EventLoop& loop, const ClusterSettings& settings,
                                                   UniqueFd socket, ApiHandler handler,
                                                   ssl_ctx_st* tls = nullptr);
  /// Works like the previous function, for an API with other content types and larger requests.
  static StatusOr<std::unique_ptr<ApiServer>> OpenHttp(EventLoop& loop,
                                                       const ClusterSettings& settings,
                                                       UniqueFd socket, HttpHandler handler,
                                                       ssl_ctx_st* tls, size_t max_body_bytes);
  ~ApiServer();

 private:
  struct State;
  explicit ApiServer(std::unique_ptr<State> state);

  std::unique_ptr<State> state_;
};

struct ApiResponse {
  int http_status = 0;
  std::string body;
};
/// Sends one request on a new connection to the Unix socket `socket`, and blocks until the response
/// is complete. `on_wait` runs once a second meanwhile. Returns DeadlineExceeded after
/// `timeout_ms`. An HTTP error status is a normal result. The values in `request.headers` must not
/// contain line breaks.
StatusOr<ApiResponse> CallApi(const std::string& socket, const ApiRequest& request,
                              uint64_t timeout_ms, const std::function<void()>& on_wait = {});

/// Returns the socket of the deployment to which a cluster belongs.
std::string ApiSocketOf(const ClusterConfig& cluster);
/// Sends a request for one cluster to that socket.
StatusOr<ApiResponse> CallApi(const ClusterConfig& cluster, ApiRequest request, uint64_t timeout_ms,
                              const std::function<void()>& on_wait = {});

}  // namespace sixfold::control
