#include "core/postgres/roles/replay_lag.h"

#include <algorithm>

namespace sixfold::postgres {

uint64_t ReplayLag::Observe(uint64_t now_us, uint64_t volume_end, const ReplayState& state) {
  constexpr uint64_t kWalPageBytes = 8192;
  // The writer soon flushes and sends each complete page.
  if (state.is_streaming) volume_end -= volume_end % kWalPageBytes;
  const uint64_t end = std::max(volume_end, state.received);
  if (pending_.empty() || pending_.back().end < end) pending_.push_back({now_us, end});
  // The writer divides a record only at the end of a page.
  if (state.received % kWalPageBytes != 0) record_end_ = state.received;
  uint64_t done = std::max(initial_end_, state.replayed);
  if (state.awaits_wal && done >= record_end_) done = std::max(done, state.received);
  while (!pending_.empty() && pending_.front().end <= done) pending_.pop_front();
  return pending_.empty() ? 0 : now_us - pending_.front().time_us;
}

}  // namespace sixfold::postgres
