#include "storage/recent/env/recent_env.h"

namespace sixfold::storage {

Status RecentEnv::Failed(const Status& error) const {
  if (absl::IsResourceExhausted(error)) return error;
  corrupt_.store(true, std::memory_order_relaxed);
  return Corrupt("the recent layer in {} is corrupt: {}", directory_, MessageOf(error));
}

}  // namespace sixfold::storage
