// AwsServer serves the AWS-compatible APIs on one socket. The event loop's thread reads requests
// and verifies their signatures, so only authenticated requests occupy a worker thread.
#pragma once

#include <memory>

#include "core/rds/server/dispatcher.h"
#include "core/rds/server/request_threads.h"

namespace sixfold::rds {

class AwsServer {
 public:
  /// Serves a listening socket. `config` must have the section `rds_api`. The references must
  /// outlive the server. Returns InvalidArgument if the TLS certificate cannot be loaded.
  static StatusOr<std::unique_ptr<AwsServer>> Open(EventLoop& loop, const Config& config,
                                                   Dispatcher& dispatcher, UniqueFd socket);

 private:
  AwsServer(EventLoop& loop, Dispatcher& dispatcher);
  void Handle(const control::ApiRequest& request, const control::HttpReply& reply);
  void LogRefusal(const control::ApiRequest& request, const AwsError& error);

  Dispatcher& dispatcher_;
  const SystemClock clock_{};
  uint64_t next_refusal_log_ms_ = 0;
  RequestThreads threads_;
  /// Slow statements of the Data API must not lock out administrators, or the ends of transactions.
  RequestThreads statement_threads_;
  std::shared_ptr<ssl_ctx_st> tls_;
  std::unique_ptr<control::ApiServer> http_;
};

}  // namespace sixfold::rds
