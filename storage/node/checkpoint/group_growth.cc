#include "storage/node/checkpoint/group_growth.h"

#include <algorithm>
#include <memory>

#include "core/base/log.h"
#include "storage/copy/split/split_keys.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kGroupCheckIntervalMs = 1'000;
constexpr uint64_t kEmptyBytes = 8192;  // The space that LMDB uses for a few entries.
constexpr uint64_t kMaxParts = GroupChangeRequest::kMaxChanges + 1;

void ChangeGroupsLocally(BaseStore& base, const std::vector<GroupChangeRequest::Change>& wanted) {
  std::vector<GroupChange> changes;
  for (const auto& [group, key] : wanted) changes.push_back({.group = group, .key = key});
  if (const Status added = base.AddLocalGroupChanges(std::move(changes)); !added.ok())
    log::Warning("cannot record splits and merges: {}; they are postponed", ToString(added));
}

}  // namespace

/// An almost empty group is merged regardless of its predecessor's size, which hardly grows as a
/// result. Other groups are merged only if the result is still small.
std::vector<size_t> GroupsToMerge(const std::vector<uint64_t>& bytes, uint64_t limit_bytes) {
  std::vector<size_t> merged;
  uint64_t before = bytes[0];
  for (size_t i = 1; i < bytes.size(); ++i) {
    const bool empty = bytes[i] <= std::max(limit_bytes / 64, kEmptyBytes);
    if (empty || before + bytes[i] <= limit_bytes / 4) {
      merged.push_back(i);
      before += bytes[i];
    } else {
      before = bytes[i];
    }
  }
  return merged;
}

void GroupGrowth::Tick(const CopySlot* served, uint64_t now_ms) {
  if (thread_.busy() || served == nullptr || !served->serves()) return;
  if (now_ms < last_check_ms_ + kGroupCheckIntervalMs || served->base->has_pending_splits()) return;
  last_check_ms_ = now_ms;
  CheckGroups(*served->base);
}

void GroupGrowth::CheckGroups(BaseStore& base) {
  const Checked now{&base, base.applied_lsn(), base.totals().version};
  if (now == settled_) return;
  const auto bytes = base.BytesOfGroups();
  if (!bytes.ok())
    return log::Warning("cannot measure the protection groups: {}; splits and merges are postponed",
                        ToString(bytes.status()));
  if (std::ranges::any_of(*bytes, [this](uint64_t each) { return each > limit_bytes_; }))
    return PlanSplits(base, *bytes);
  std::vector<GroupChangeRequest::Change> merges;
  for (const size_t i : GroupsToMerge(*bytes, limit_bytes_))
    merges.push_back({base.map().group(i).id, ""});
  if (merges.empty()) settled_ = now;
  if (!merges.empty() && base.map().placed())
    return thread_.RunExclusive([&base, merges] { ChangeGroupsLocally(base, merges); }, [] {});
  RequestChanges(base.applied_lsn(), std::move(merges));
}

void GroupGrowth::PlanSplits(BaseStore& base, const std::vector<uint64_t>& bytes) {
  struct Outgrown {
    size_t index;
    size_t parts;
  };
  std::vector<Outgrown> outgrown;
  for (size_t i = 0; i < bytes.size(); ++i) {
    const uint64_t parts = std::clamp<uint64_t>(2 * bytes[i] / limit_bytes_, 2, kMaxParts);
    if (bytes[i] > limit_bytes_) outgrown.push_back({i, parts});
  }
  auto changes = std::make_shared<std::vector<GroupChangeRequest::Change>>();
  thread_.RunExclusive(
      [&base, outgrown = std::move(outgrown), changes] {
        for (const auto& [index, parts] : outgrown) {
          const auto group = base.OpenGroup(index);
          const auto cuts = group.ok() ? FindSplitKeys(**group, parts) : group.status();
          if (!cuts.ok())
            log::Warning(
                "cannot find the keys at which to split a protection group: {}; the split is "
                "postponed",
                ToString(cuts.status()));
          if (!cuts.ok()) continue;
          // Split at the last key first, so that each row is copied only once.
          for (auto cut = cuts->rbegin(); cut != cuts->rend(); ++cut)
            changes->push_back({(*group)->id(), *cut});
        }
        if (base.map().placed() && !changes->empty())
          ChangeGroupsLocally(base, std::exchange(*changes, {}));
      },
      [this, known = base.applied_lsn(), changes] { RequestChanges(known, std::move(*changes)); });
}

/// Changes that do not fit into one request are found again by a later check.
void GroupGrowth::RequestChanges(Lsn known, std::vector<GroupChangeRequest::Change> changes) {
  if (changes.empty()) return;
  if (changes.size() > GroupChangeRequest::kMaxChanges)
    changes.resize(GroupChangeRequest::kMaxChanges);
  request_({.known = known, .changes = std::move(changes)});
}

}  // namespace sixfold::storage
