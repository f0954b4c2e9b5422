#include "storage/backup/catalog/clock_jumps.h"

#include <algorithm>

#include "core/base/utc_time.h"

namespace sixfold::storage::backup {

namespace {

/// The commit times on both sides of a recovery point.
struct AdjacentCommits {
  int64_t before_us = 0;
  int64_t after_us = INT64_MAX;
};

StatusOr<AdjacentCommits> FindAdjacentCommits(const TimelineIndex& index,
                                              const RecoveryPoint& point) {
  ASSIGN_OR_RETURN(const LogObject object, index.LoadLog(point.last_log));
  ASSIGN_OR_RETURN(const auto batches, ParseBatches(object.batches));
  AdjacentCommits commits{.before_us = object.previous.last_commit_us};
  for (const BatchView& batch : batches) {
    ASSIGN_OR_RETURN(const int64_t commit_us, CommitTimeOf(batch));
    if (commit_us > point.time_us) return AdjacentCommits{commits.before_us, commit_us};
    commits.before_us = std::max(commits.before_us, commit_us);
  }
  return commits;
}

}  // namespace

StatusOr<std::string> CheckCommitTimes(ObjectStore& store, const Head& head,
                                       const RecoveryPoint& point, int64_t now_us) {
  ASSIGN_OR_RETURN(const TimelineIndex index, TimelineIndex::Load(store, point.timeline));
  std::vector<ClockJumpName> jumps = index.clock_jumps();
  if (head.last_log.last_commit_us > now_us + kClockToleranceUs)
    jumps.push_back({now_us, head.last_log.last_commit_us});
  if (jumps.empty()) return "";
  ASSIGN_OR_RETURN(const AdjacentCommits commits, FindAdjacentCommits(index, point));
  // All times between two commits yield the same state, so a refusal makes no state unreachable.
  const int64_t same_state_us = std::max(commits.before_us, head.earliest_us);
  std::string warning;
  for (const ClockJumpName& jump : jumps) {
    const int64_t end_us = jump.commit_us + kClockToleranceUs;
    if (point.time_us > same_state_us && commits.before_us <= jump.clock_us &&
        jump.clock_us < commits.after_us && commits.after_us <= end_us) {
      return MakeStatus(
          StatusCode::kOutOfRange,
          "cannot restore to {0}: a clock was wrong, so the commit times jump from {1} to {2}, and "
          "the backup cannot tell which commits preceded that time. Use --time {1} for the state "
          "before the jump, or use --latest or --snapshot",
          FormatUtcTime(point.time_us), FormatUtcTime(same_state_us),
          FormatUtcTime(commits.after_us));
    }
    if (point.time_us < jump.clock_us || point.time_us > end_us) continue;
    warning = fmt::format(
        "a clock was wrong: at {}, commits were dated {}. The restore follows the recorded commit "
        "times, so check that it has the data that you expect",
        FormatUtcTime(jump.clock_us), FormatUtcTime(jump.commit_us));
  }
  return warning;
}

}  // namespace sixfold::storage::backup
