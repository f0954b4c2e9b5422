#include "storage/node/apply/retired_environments.h"

namespace sixfold::storage {
namespace {

constexpr size_t kMinBytesToCloseLater = size_t{32} << 20;
// Instances look for replaced environments, and renew their reads, about every 100 ms.
constexpr uint64_t kCloseAfterMs = 400;

}  // namespace

void RetiredEnvironments::Add(std::shared_ptr<const RecentEnv> env, size_t bytes) {
  if (bytes >= kMinBytesToCloseLater)
    retired_.push_back({std::move(env), clock_.MonotonicMillis() + kCloseAfterMs});
}

void RetiredEnvironments::Tick() {
  while (!retired_.empty() && retired_.front().close_at_ms <= clock_.MonotonicMillis()) {
    if (worker_ == nullptr) worker_ = make_worker_();
    worker_->Run([env = std::move(retired_.front().env)]() mutable { env.reset(); }, [] {});
    retired_.pop_front();
  }
}

}  // namespace sixfold::storage
