// HttpServers owns a cluster's three HTTP servers:
//
// - The Unix socket serves the whole API to any user who can open it.
// - The `metrics` address, if configured, serves only the Prometheus metrics.
// - The `console` address, if configured, serves the console's files without authentication and the
//   API to clients that have a token.
//
// A request with the query parameter `target_cluster` is passed to the API of that run-time
// cluster, with the role and the identity that the caller has here.
#pragma once

#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/api/api_server.h"
#include "core/control/api/api_tokens.h"

namespace sixfold::protocol {
class KeyPair;
}

namespace sixfold::control {

class HttpServers {
 public:
  /// Opens the servers and passes authenticated requests to `api`. Requests that can change
  /// something are recorded in `audit_file`. The loop, clock, configuration and state must outlive
  /// the result.
  static StatusOr<std::unique_ptr<HttpServers>> Open(EventLoop& loop, const Clock& clock,
                                                     const ClusterConfig& config,
                                                     ControlState& state,
                                                     const std::string& audit_file, ApiHandler api);
  ~HttpServers();

  /// Returns the servers of a run-time cluster if it is running, and otherwise null.
  using FindServers = std::function<const HttpServers*(const std::string& cluster)>;
  /// Lets requests reach the run-time clusters that `find` knows.
  void ForwardTo(FindServers find) { find_servers_ = std::move(find); }

  ApiTokens& tokens() { return *tokens_; }
  /// Returns the address of the metrics server, or an empty string if it is not configured.
  const std::string& metrics_address() const { return metrics_address_; }
  /// Returns the console's URL, or an empty string if it is not configured.
  const std::string& console_address() const { return console_address_; }

 private:
  HttpServers(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
              const std::string& audit_file, ApiHandler api);

  /// Opens a server and stores its actual address in `address`. Returns null if `listen` is empty.
  StatusOr<std::unique_ptr<ApiServer>> ServeAt(const ListenAddress& listen, const char* name,
                                               ApiHandler handler, ssl_ctx_st* tls,
                                               std::string* address);
  Status ServeMetrics();
  Status ServeConsole();
  /// Passes an authenticated request to the API of the cluster that it is meant for.
  void Dispatch(const ApiRequest& request, const ApiReply& reply) const;
  void OnConsole(ApiRequest request, const ApiReply& reply);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  const ApiHandler api_;
  FindServers find_servers_;  // Empty in a run-time cluster.
  std::unique_ptr<ApiTokens> tokens_;
  InvalidTokenLimiter invalid_tokens_;
  std::string metrics_address_;
  std::string console_address_;
  std::unique_ptr<protocol::KeyPair> console_keys_;  // Null unless the console uses TLS.
  std::unique_ptr<ApiServer> socket_;
  std::unique_ptr<ApiServer> metrics_;
  std::unique_ptr<ApiServer> console_;
};

}  // namespace sixfold::control
