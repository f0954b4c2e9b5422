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
  const bool awaits_rest = state.awaits_wal && state.received % kWalPageBytes == 0;
  const uint64_t done = std::max({initial_end_, state.replayed, awaits_rest ? state.received : 0});
  while (!pending_.empty() && pending_.front().end <= done) pending_.pop_front();
  return pending_.empty() ? 0 : now_us - pending_.front().time_us;
}

}  // namespace sixfold::postgres
