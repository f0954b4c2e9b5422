// Where the API is served: on its Unix socket for whoever may open that, and, where the YAML has
// addresses for them, metrics for Prometheus and the console on TCP. The console's page needs no
// token; the API does there.
#pragma once

#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/config/cluster_config.h"
#include "core/control/api/api_server.h"
#include "core/control/api/api_tokens.h"

namespace sixfold::protocol {
class KeyPair;
}

namespace sixfold::control {

class HttpServers {
 public:
  /// `api` answers whoever has a role. All live longer.
  static StatusOr<std::unique_ptr<HttpServers>> Open(EventLoop& loop, const Clock& clock,
                                                     const ClusterConfig& config,
                                                     ControlState& state, ApiHandler api);
  ~HttpServers();

  ApiTokens& tokens() { return *tokens_; }
  /// Empty: there is none.
  const std::string& metrics_address() const { return metrics_address_; }
  const std::string& console_address() const { return console_address_; }  // with its scheme

 private:
  HttpServers(EventLoop& loop, const Clock& clock, const ClusterConfig& config, ApiHandler api);

  /// Null where `listen` is no address.
  StatusOr<std::unique_ptr<ApiServer>> ServeAt(const ListenAddress& listen, const char* name,
                                               ApiHandler handler, ssl_ctx_st* tls,
                                               std::string* address);
  Status ServeMetrics();
  Status ServeConsole();
  void OnConsole(ApiRequest request, const ApiReply& reply);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  const ApiHandler api_;
  std::unique_ptr<ApiTokens> tokens_;
  GuessLimit guesses_;
  std::string metrics_address_;
  std::string console_address_;
  std::unique_ptr<protocol::KeyPair> console_keys_;  // where it is not for this machine alone
  std::unique_ptr<ApiServer> socket_;
  std::unique_ptr<ApiServer> metrics_;
  std::unique_ptr<ApiServer> console_;
};

}  // namespace sixfold::control
