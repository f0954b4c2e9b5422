#include "core/control/host/peers/host_poll.h"

#include "core/base/check.h"

namespace sixfold::control {
namespace {

constexpr int kHostPollAttempts = 20;
constexpr uint64_t kHostPollRetryUs = 200'000;

}  // namespace

void HostPoll::Start(const std::vector<std::string>& hosts, std::string request,
                     uint64_t timeout_ms, std::function<void(const HostReplies&)> done) {
  CHECK(done_ == nullptr);
  request_ = std::move(request);
  timeout_ms_ = timeout_ms;
  expected_ = hosts.size();
  done_ = std::move(done);
  for (const std::string& host : hosts) Send(host, kHostPollAttempts);
  FinishIfComplete();
}

void HostPoll::Send(const std::string& host, int attempts_left) {
  peers_.CallHost(host, request_, timeout_ms_, [=, this](StatusOr<std::string> reply) {
    if (absl::IsUnavailable(reply.status()) && attempts_left > 1 &&
        peers_.report(host) != nullptr) {
      retries_[host] = loop_.After(kHostPollRetryUs, [=, this] { Send(host, attempts_left - 1); });
      return;
    }
    replies_.insert_or_assign(host, std::move(reply));
    FinishIfComplete();
  });
}

void HostPoll::FinishIfComplete() {
  if (replies_.size() < expected_) return;
  retries_.clear();
  std::exchange(done_, nullptr)(std::exchange(replies_, {}));
}

}  // namespace sixfold::control
