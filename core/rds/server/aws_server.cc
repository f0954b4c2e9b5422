#include "core/rds/server/aws_server.h"

#include "core/base/log.h"
#include "core/protocol/server_tls_context.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kThrottling{"ThrottlingException"};  // AWS SDKs retry it with a backoff.
constexpr size_t kMaxConcurrentRequests = 128;
constexpr size_t kMaxRequestBytes = 4 << 20;  // The limit of AWS's Data API.
constexpr uint64_t kRefusalLogIntervalMs = 1'000;

bool RunsStatements(const control::ApiRequest& request, const Signer& signer) {
  return signer.service == "rds-data" && request.path != "/CommitTransaction" &&
         request.path != "/RollbackTransaction";
}

}  // namespace

AwsServer::AwsServer(EventLoop& loop, Dispatcher& dispatcher)
    : dispatcher_(dispatcher),
      threads_(loop, kMaxConcurrentRequests),
      statement_threads_(loop, kMaxConcurrentRequests) {}

StatusOr<std::unique_ptr<AwsServer>> AwsServer::Open(EventLoop& loop, const Config& config,
                                                     Dispatcher& dispatcher, UniqueFd socket) {
  std::unique_ptr<AwsServer> server(new AwsServer(loop, dispatcher));
  if (const RdsApiConfig& api = *config.rds_api; !api.tls_cert.empty()) {
    ASSIGN_OR_RETURN(server->tls_, protocol::LoadServerTlsContext(api.tls_cert, api.tls_key));
  }
  ASSIGN_OR_RETURN(server->http_, control::ApiServer::OpenHttp(
                                      loop, config.clusters.front().settings, std::move(socket),
                                      std::bind_front(&AwsServer::Handle, server.get()),
                                      server->tls_.get(), kMaxRequestBytes));
  return server;
}

void AwsServer::Handle(const control::ApiRequest& request, const control::HttpReply& reply) {
  try {
    const auto response = std::make_shared<control::HttpResponse>();
    const Signer signer = dispatcher_.Authenticate(request);
    const auto execute = [this, request, signer, response] {
      *response = dispatcher_.Execute(request, signer);
    };
    RequestThreads& threads = RunsStatements(request, signer) ? statement_threads_ : threads_;
    if (!threads.TryRun(execute, [response, reply] { reply(*response); }))
      throw AwsError(kThrottling, "Rate exceeded: {} requests are in progress.",
                     kMaxConcurrentRequests);
  } catch (const AwsError& error) {
    LogRefusal(request, error);
    reply(WireProtocol(request, control::NewRequestId()).EncodeError(error));
  }
}

void AwsServer::LogRefusal(const control::ApiRequest& request, const AwsError& error) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (now_ms < next_refusal_log_ms_) return;
  next_refusal_log_ms_ = now_ms + kRefusalLogIntervalMs;
  log::Warning("refused a request from {}: {}", request.address, error.code().name);
}

}  // namespace sixfold::rds
