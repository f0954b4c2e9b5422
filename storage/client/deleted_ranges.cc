#include "storage/client/deleted_ranges.h"

#include <algorithm>

namespace sixfold::storage {
namespace {

// A shorter run is crossed in a few microseconds, and would only displace longer ones.
constexpr size_t kMinStepsToRecord = 128;

}  // namespace

std::optional<DeletedRange> DeletedRanges::Find(std::string_view key, bool forward) const {
  MutexLock lock(mutex_);
  const auto next = by_end_.upper_bound(key);
  if (next != by_end_.end() && (forward || next->second.begin <= key)) return next->second;
  if (forward || next == by_end_.begin()) return std::nullopt;
  return std::prev(next)->second;
}

void DeletedRanges::Add(DeletedRange range) {
  MutexLock lock(mutex_);
  const auto first = by_end_.upper_bound(range.begin);
  auto after = first;
  for (; after != by_end_.end() && after->second.begin < range.end; ++after) {
    if (after->second.lsn > range.lsn) return;
  }
  if (first != after) {
    // The parts of the overlapping ranges that lie outside the new one remain.
    const DeletedRange left = {first->second.begin, range.begin, first->second.lsn};
    const DeletedRange& last = std::prev(after)->second;
    const DeletedRange right = {range.end, last.end, last.lsn};
    by_end_.erase(first, after);
    for (const DeletedRange* part : {&left, &right}) {
      if (part->begin < part->end) by_end_.emplace(part->end, *part);
    }
  }
  by_end_.emplace(range.end, range);
  while (by_end_.size() > kMaxRanges) {
    by_end_.erase(
        std::ranges::min_element(by_end_, {}, [](const auto& each) { return each.second.lsn; }));
  }
}

DeletedRun::DeletedRun(DeletedRanges& known, const Scan& scan, std::string_view key)
    : known_(known), scan_(scan), start_(key), ahead_(known.Find(key, scan.forward)) {
  if (!scan_.forward) start_ += '\0';
}

StatusOr<bool> DeletedRun::Extend(std::string_view key, size_t steps) {
  steps_ += steps;
  frontier_.assign(key);
  if (scan_.forward) frontier_ += '\0';
  if (ahead_.has_value() && (scan_.forward ? key >= ahead_->end : key < ahead_->begin))
    ahead_ = known_.Find(key, scan_.forward);
  if (!ahead_.has_value() || key < ahead_->begin || key >= ahead_->end) return false;
  return Jump();
}

StatusOr<bool> DeletedRun::Jump() {
  std::string reach = scan_.forward ? ahead_->end : ahead_->begin;
  if (ahead_->lsn != scan_.snapshot && reach != frontier_) {
    const Lsn since = std::min(ahead_->lsn, scan_.snapshot);
    if (scan_.recent == nullptr || since < scan_.covered_from) return false;
    ASSIGN_OR_RETURN(reach, scan_.recent->UnchangedUntil(frontier_, reach, since));
  }
  if (reach == frontier_) return false;
  frontier_ = std::move(reach);
  jumped_ = true;
  return true;
}

void DeletedRun::Finish() {
  if (!jumped_ && steps_ < kMinStepsToRecord) return;
  const auto& [begin, end] = std::minmax(start_, frontier_);
  known_.Add({begin, end, scan_.snapshot});
}

}  // namespace sixfold::storage
