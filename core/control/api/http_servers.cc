#include "core/control/api/http_servers.h"

#include "core/base/json_text.h"
#include "core/cluster/topology/listeners.h"
#include "core/control/api/api_exchange.h"
#include "core/control/api/console/console_files.h"
#include "core/control/store/state/control_state.h"
#include "core/protocol/key_pair.h"

namespace sixfold::control {
namespace {

std::string ErrorTextOf(int http_status, const std::string& body) {
  if (http_status < 400) return "";
  const auto json = TryParseJsonText(body);
  return json.contains("error") && json["error"].is_string() ? json["error"].get<std::string>()
                                                             : "";
}

/// Returns true for a change, and for a request that reads the values of a secret. The RDS API,
/// which names its caller on the Unix socket, records the latter itself.
bool IsAuditedRequest(const ApiRequest& request) {
  if (request.method != "GET") return true;
  const bool from_rds_api = request.address.empty() && request.headers.contains(kCallerHeader);
  return !from_rds_api && request.path.starts_with("/v1/secrets/") &&
         request.path.ends_with("/values");
}

/// File permissions protect the Unix socket, so a client has every role unless it asks for less.
ApiRole RoleOnUnixSocket(const ApiRequest& request) {
  const auto limit = request.headers.find(kRoleHeader);
  if (limit == request.headers.end()) return ApiRole::kAdmin;
  return ParseApiRole(limit->second).value_or(ApiRole::kUnauthenticated);
}

}  // namespace

HttpServers::HttpServers(EventLoop& loop, const Clock& clock, const ClusterConfig& config)
    : loop_(loop),
      clock_(clock),
      config_(config),
      audit_(clock, config.LogFile(kAdminAuditProgram, "")) {}
HttpServers::~HttpServers() = default;

StatusOr<std::unique_ptr<HttpServers>> HttpServers::Open(EventLoop& loop, const Clock& clock,
                                                         const ClusterConfig& config,
                                                         ControlState& state) {
  std::unique_ptr<HttpServers> servers(new HttpServers(loop, clock, config));
  ASSIGN_OR_RETURN(servers->tokens_, ApiTokens::Open(state));
  const auto dispatch = [self = servers.get()](ApiRequest request, const ApiReply& reply) {
    request.role = RoleOnUnixSocket(request);
    self->Dispatch(request, reply);
  };
  ASSIGN_OR_RETURN(servers->socket_,
                   ApiServer::Open(loop, config.settings, config.ApiSocket(), dispatch));
  RETURN_IF_ERROR(servers->ServeMetrics());
  RETURN_IF_ERROR(servers->ServeConsole());
  return servers;
}

StatusOr<std::unique_ptr<ApiServer>> HttpServers::ServeAt(const ListenAddress& listen,
                                                          const char* name, ApiHandler handler,
                                                          ssl_ctx_st* tls, std::string* address) {
  if (listen.host.empty() && listen.unix_path.empty()) return std::unique_ptr<ApiServer>();
  const EndpointConfig endpoint{.name = name, .listen = listen};
  ASSIGN_OR_RETURN(UniqueFd socket, topology::OpenListener(endpoint));
  *address = topology::ListenerAddress(endpoint, socket.get());
  return ApiServer::Open(loop_, config_.settings, std::move(socket), std::move(handler), tls);
}

/// Opens the metrics server, which serves no other path.
Status HttpServers::ServeMetrics() {
  const auto serve = [this](ApiRequest request, const ApiReply& reply) {
    request.role = ApiRole::kViewer;
    if (request.method == "GET" && request.path == kMetricsPath)
      return api_->Handle(request, reply);
    reply(404, R"({"error": "not found; this address serves only GET /metrics"})");
  };
  ASSIGN_OR_RETURN(metrics_,
                   ServeAt(config_.metrics, "metrics", serve, nullptr, &metrics_address_));
  return OkStatus();
}

/// Opens the console's server. Unless its address is local, it uses TLS with the same certificate
/// as the instances.
Status HttpServers::ServeConsole() {
  const bool tls = !config_.console.IsLoopback() && !config_.console.host.empty();
  if (tls) {
    ASSIGN_OR_RETURN(console_keys_, protocol::KeyPair::LoadOrCreate(config_.ControlDir() + "-tls"));
  }
  const auto serve = [this](const ApiRequest& request, const ApiReply& reply) {
    OnConsole(request, reply);
  };
  ASSIGN_OR_RETURN(console_,
                   ServeAt(config_.console, "console", serve,
                           tls ? console_keys_->tls_context() : nullptr, &console_address_));
  if (console_ != nullptr)
    console_address_ = fmt::format("{}://{}", tls ? "https" : "http", console_address_);
  return OkStatus();
}

void HttpServers::Serve(NativeApi& api, PeerHosts& peers) {
  api_ = &api;
  relay_ = std::make_unique<HostRelay>(peers, config_.this_host,
                                       std::bind_front(&NativeApi::Handle, &api));
  relay_->AnswerPeers();
}

void HttpServers::Dispatch(const ApiRequest& request, const ApiReply& reply) const {
  if (!IsAuditedRequest(request)) return relay_->Handle(request, reply);
  const std::string id = NewRequestId();
  // A viewer's request is refused. Its body is left out, because it could flood the log.
  audit_.RecordRequest(id, {.caller = request.caller,
                            .address = request.address,
                            .action = request.method + " " + request.path,
                            .cluster = api_->TargetOf(request),
                            .parameters = request.role > ApiRole::kViewer ? request.body : ""});
  relay_->Handle(request, [audit = audit_, id, reply](int http_status, const std::string& body) {
    audit.RecordResult(id, http_status, ErrorTextOf(http_status, body));
    reply(http_status, body);
  });
}

void HttpServers::OnConsole(ApiRequest request, const ApiReply& reply) {
  if (request.method == "GET")
    if (const auto file = ConsoleFile(request.path)) return reply(200, std::string(*file));
  request.role = tokens_->Check(request.token, clock_.WallMicros() / 1'000'000);
  if (request.role != ApiRole::kUnauthenticated) {
    request.caller = fmt::format("token {} ({})", TokenIdOf(request.token), NameOf(request.role));
    return Dispatch(request, reply);
  }
  if (invalid_tokens_.Exceeded(request.address, clock_.MonotonicMillis()))
    return SendError(reply, 429,
                     "too many invalid tokens from this address; `sixfoldctl console` issues one");
  if (!request.token.empty()) invalid_tokens_.Count(request.address);
  SendError(reply, 401,
            "expected a valid token in the header \"Authorization: Bearer <token>\"; `sixfoldctl "
            "console` issues one");
}

}  // namespace sixfold::control
