#include "storage/client/writer/commit_sequence.h"

#include <algorithm>
#include <utility>

#include "core/base/log.h"

namespace sixfold::storage {

namespace {

constexpr int64_t kClockWarningUs = 1'000'000;

}  // namespace

void CommitSequence::Stamp(uint64_t commits, BatchHeader* header) {
  const int64_t now_us = clock_.WallMicros();
  const int64_t behind_us = last_.time_us - now_us;
  if (behind_us < 0) clock_is_behind_ = false;
  if (behind_us > kClockWarningUs && !std::exchange(clock_is_behind_, true)) {
    log::Warning(
        "the system clock is {} ms behind the time of the last commit, so commit times stand "
        "almost still until it catches up; synchronize the clocks of all hosts",
        behind_us / 1'000);
  }
  last_ = {std::max(now_us, last_.time_us + 1), last_.number + commits};
  header->commit_time_us = last_.time_us;
  header->commit_number = last_.number;
}

}  // namespace sixfold::storage
