// HttpServers owns a deployment's three HTTP servers:
//
// - The Unix socket serves the whole API to any user who can open it.
// - The `metrics` address, if configured, serves only the Prometheus metrics.
// - The `console` address, if configured, serves the console's files without authentication and the
//   API to clients that have a token.
#pragma once

#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/api/api_server.h"
#include "core/control/api/api_tokens.h"
#include "core/control/api/host_relay.h"
#include "core/control/api/native_api.h"
#include "core/control/host/access/admin_audit_log.h"
#include "core/control/host/peers/peer_hosts.h"

namespace sixfold::protocol {
class KeyPair;
}

namespace sixfold::control {

class HttpServers {
 public:
  /// Opens the servers. The arguments must outlive the result.
  static StatusOr<std::unique_ptr<HttpServers>> Open(EventLoop& loop, const Clock& clock,
                                                     const ClusterConfig& config,
                                                     ControlState& state);
  ~HttpServers();

  /// Passes the authenticated requests to `api` on this host or, through `peers`, on another. Call
  /// it before the event loop runs again.
  void Serve(NativeApi& api, PeerHosts& peers);

  ApiTokens& tokens() { return *tokens_; }
  /// Returns the address of the metrics server, or an empty string if it is not configured.
  const std::string& metrics_address() const { return metrics_address_; }
  /// Returns the console's URL, or an empty string if it is not configured.
  const std::string& console_address() const { return console_address_; }

 private:
  HttpServers(EventLoop& loop, const Clock& clock, const ClusterConfig& config);

  /// Opens a server and stores its actual address in `address`. Returns null if `listen` is empty.
  StatusOr<std::unique_ptr<ApiServer>> ServeAt(const ListenAddress& listen, const char* name,
                                               ApiHandler handler, ssl_ctx_st* tls,
                                               std::string* address);
  Status ServeMetrics();
  Status ServeConsole();
  /// Passes an authenticated request to the API, and records it in the audit log if necessary.
  void Dispatch(const ApiRequest& request, const ApiReply& reply) const;
  void OnConsole(ApiRequest request, const ApiReply& reply);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  const AdminAuditLog audit_;
  NativeApi* api_ = nullptr;
  std::unique_ptr<HostRelay> relay_;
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
