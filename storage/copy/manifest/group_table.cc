#include "storage/copy/manifest/group_table.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>

#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/sim_hooks.h"
#include "storage/lmdb/free_list.h"

namespace sixfold::storage {
namespace {

/// Checks that the data file exists. LMDB would create an empty one, or go on writing to an open
/// file that has been deleted.
Status RequireDataFile(const std::string& directory) {
  const std::string path = directory + "/data.mdb";
  struct stat info;
  if (::stat(path.c_str(), &info) != 0)
    return errno == ENOENT ? fscrypt::MissingFileError(path) : ErrnoStatus(errno, "stat " + path);
  return info.st_size == 0 ? Corrupt("{} is empty", path) : OkStatus();
}

Status CheckAgainstEntry(const BaseGroup& group, const GroupEntry& entry, const GroupMap& map,
                         const std::string& directory) {
  if (entry.origin != 0 && entry.origin != OriginOf(group.volume_bytes()))
    return FailedPrecondition("{} belongs to another volume", directory);
  if (group.stored_map_changes() > map.changes())
    return Corrupt("the manifest is older than the group in {}", directory);
  if (group.applied() < entry.written) {
    return Corrupt("{} is stale: it is at LSN {}, but was written up to LSN {}", directory,
                   group.applied(), entry.written);
  }
  return OkStatus();
}

}  // namespace

uint64_t OriginOf(std::string_view volume_bytes) { return Checksum64(volume_bytes) | 1; }

Status DescribeGroup(BaseGroup& group, GroupEntry* entry) {
  entry->origin = OriginOf(group.volume_bytes());
  entry->written = group.applied();
  entry->floor = group.floor();
  entry->untrimmed = group.untrimmed();
  entry->runs = group.runs().Summarize(group.run_options().fan_in);
  entry->has_rows_beyond_end = group.has_rows_beyond_end();
  entry->has_reclaimable_space = group.has_reclaimable_space();
  ASSIGN_OR_RETURN(const auto read, group.BeginRead());
  ASSIGN_OR_RETURN(entry->bytes, GroupBytes(read->get(), group.tables()));
  ASSIGN_OR_RETURN(entry->history_bytes, GroupHistoryBytes(read->get(), group.tables()));
  entry->has_layers = !read->env().layers().empty();
  entry->unreachable_bytes = CountUnreachableBytes(*read, entry->bytes).value_or(0);  // A hint.
  return OkStatus();
}

StatusOr<std::shared_ptr<GroupTable>> GroupTable::Open(const BaseOptions& options,
                                                       Manifest manifest) {
  std::shared_ptr<GroupTable> table(new GroupTable(options));
  table->sequence_ = manifest.sequence;
  table->Install(manifest);
  const bool all = !manifest.marks_writes || manifest.map.size() <= options.open_groups_max;
  // An interrupted merge has left rows in the group that precedes the merged one.
  const bool merging = !manifest.changes.empty() && manifest.changes.front().merges();
  const size_t merged = merging ? manifest.map.IndexOfGroup(manifest.changes.front().group) : 0;
  for (size_t i = 0; i < manifest.map.size(); ++i) {
    if (all || manifest.groups[i].writing || i + 1 == merged) RETURN_IF_ERROR(table->Inspect(i));
  }
  table->AdvanceToLowestGroup();
  return table;
}

Status GroupTable::Inspect(size_t index) {
  ASSIGN_OR_RETURN(const auto group, Read(index));
  RETURN_IF_ERROR(group->CheckForRowsBeyondEnd());
  return Refresh(*group);
}

GroupTable::Group GroupTable::Read(size_t index) {
  MutexLock lock(open_mutex_);
  return Use(index);
}

GroupTable::Group GroupTable::Write(size_t index) {
  MutexLock lock(open_mutex_);
  ASSIGN_OR_RETURN(auto group, Use(index));
  for (const auto& each : exports_) {
    // A failure concerns only the export, which reports it when it reaches the group.
    if (const auto pins = each.lock()) pins->Pin(*group).IgnoreError();
  }
  return group;
}

GroupTable::Group GroupTable::Use(size_t index) {
  CHECK_LT(index, map_.size());
  const uint64_t id = map_.group(index).id.value();
  const std::string directory = [&] {
    MutexLock lock(mutex_);
    return manifest_.DirectoryOf(options_.directory, index);
  }();
  RETURN_IF_ERROR(RequireDataFile(directory));
  if (const auto open = open_by_id_.find(id); open != open_by_id_.end()) {
    open_.splice(open_.begin(), open_, open->second);
  } else {
    ASSIGN_OR_RETURN(auto group, OpenFiles(index, directory));
    open_.push_front({std::move(group), entry(index).incarnation});
    open_by_id_[id] = open_.begin();
  }
  std::shared_ptr<BaseGroup> group = open_.front().group;
  CloseLeastRecentlyUsed();
  return group;
}

GroupTable::Group GroupTable::OpenFiles(size_t index, const std::string& directory) {
  const GroupEntry known = entry(index);
  ASSIGN_OR_RETURN(
      std::shared_ptr<BaseGroup> group,
      BaseGroup::Open(directory, map_.group(index).id, options_.volume, options_.map_bytes));
  RETURN_IF_ERROR(CheckAgainstEntry(*group, known, map_, directory));
  Configure(*group, index);
  group->set_run_options(options_.runs);
  if (known.has_rows_beyond_end) RETURN_IF_ERROR(group->CheckForRowsBeyondEnd());
  if (known.has_reclaimable_space) RETURN_IF_ERROR(group->CheckReclaimableSpace());
  return group;
}

void GroupTable::Configure(BaseGroup& group, size_t index) {
  group.SetMapPosition(map_.changes(), map_.group(index).end);
  group.set_memory_bytes_max(options_.memory_bytes /
                             std::min(map_.size(), options_.open_groups_max));
  group.set_space_level(space_level_.load());
}

void GroupTable::CloseLeastRecentlyUsed() {
  for (auto at = open_.end(); open_.size() > options_.open_groups_max && at != open_.begin();) {
    if ((--at)->group.use_count() > 1) continue;
    open_by_id_.erase(at->group->id().value());
    at = open_.erase(at);
  }
}

Status GroupTable::Refresh(BaseGroup& group) {
  MutexLock lock(mutex_);
  const size_t index = manifest_.map.IndexOfGroup(group.id());
  CHECK_LT(index, manifest_.groups.size());
  GroupEntry described = manifest_.groups[index];
  lock.Unlock();
  Status status = DescribeGroup(group, &described);
  lock.Lock();
  manifest_.groups[index] = described;
  ++version_;
  return status;
}

std::vector<std::shared_ptr<BaseGroup>> GroupTable::OpenGroups() const {
  MutexLock lock(open_mutex_);
  std::vector<std::shared_ptr<BaseGroup>> groups;
  for (const OpenGroup& open : open_) groups.push_back(open.group);
  return groups;
}

void GroupTable::SetSpaceLevel(SpaceLevel level) {
  if (space_level_.exchange(level) == level) return;
  for (const auto& group : OpenGroups()) group->set_space_level(level);
}

Lsn GroupTable::AppliedLsnOf(size_t index) const {
  MutexLock lock(open_mutex_);
  const auto open = open_by_id_.find(map_.group(index).id.value());
  return std::max(
      applied(), open != open_by_id_.end() ? open->second->group->applied() : entry(index).written);
}

GroupMap GroupTable::map() const {
  MutexLock lock(mutex_);
  return manifest_.map;
}

GroupEntry GroupTable::entry(size_t index) const {
  MutexLock lock(mutex_);
  return manifest_.groups[index];
}

std::vector<GroupChange> GroupTable::changes() const {
  MutexLock lock(mutex_);
  return manifest_.changes;
}

GroupTotals GroupTable::totals() const {
  MutexLock lock(mutex_);
  if (totals_.version == version_) return totals_;
  totals_ = {.floor = manifest_.floor, .usage = UsageOf(manifest_.groups), .version = version_};
  for (size_t i = manifest_.groups.size(); i-- > 0;) {
    const GroupEntry& group = manifest_.groups[i];
    totals_.highest = std::max(totals_.highest, group.written);
    totals_.floor = std::max(totals_.floor, group.floor);
    totals_.untrimmed = std::min(totals_.untrimmed, group.untrimmed);
    totals_.bytes += group.bytes;
    totals_.runs = std::max(totals_.runs, group.runs.count);
    totals_.run_bytes += group.runs.bytes;
    totals_.may_need_flattening |= group.may_need_flattening();
    if (group.has_rows_beyond_end) totals_.with_rows_beyond_end = i;
    if (group.has_reclaimable_space) totals_.with_reclaimable_space = i;
  }
  return totals_;
}

std::optional<PlannedMerge> GroupTable::NextMerge(double progress,
                                                  const std::set<size_t>& skipped) const {
  if (totals().runs == 0) return std::nullopt;
  MutexLock lock(mutex_);
  return PlanMerge(manifest_.groups, options_.runs, progress, skipped);
}

Manifest GroupTable::manifest() const {
  MutexLock lock(mutex_);
  Manifest copy = manifest_;
  copy.clean_through = applied();
  return copy;
}

Status GroupTable::Store(Manifest* next, bool new_layout) {
  CHECK_GE(next->clean_through, applied());  // Invariant 3.
  CHECK(new_layout || next->map.changes() == map().changes(), "readers would miss the new map");
  next->sequence = ++sequence_;
  if (new_layout || unsettled_) next->layout = next->sequence;
  next->marks_writes = next->map.size() > options_.open_groups_max;
  Status stored = next->Store(options_.directory);
  // A full disk stops the write before the rename. After other errors, either file may be in place.
  unsettled_ = !stored.ok() && (unsettled_ || (new_layout && !absl::IsResourceExhausted(stored)));
  return stored;
}

void GroupTable::Install(Manifest next) {
  CHECK_GE(next.clean_through, applied());
  MutexLock open_lock(open_mutex_);
  MutexLock lock(mutex_);
  const bool new_layout = next.layout != manifest_.layout && map_.size() > 0;
  if (new_layout || map_.size() == 0) ApplyLayout(next);
  applied_.store(next.clean_through.value(), std::memory_order_release);
  manifest_ = std::move(next);
  ++version_;
  lock.Unlock();
  // If all groups fit, all stay open. A reader in this process would otherwise open a new group
  // read-only, which LMDB cannot undo. An error comes back when the group is needed.
  if (!new_layout || map_.size() > options_.open_groups_max) return;
  for (size_t i = 0; i < map_.size(); ++i) Use(i).IgnoreError();
}

void GroupTable::ApplyLayout(const Manifest& next) {
  map_ = next.map;
  for (auto open = open_.begin(); open != open_.end();) {
    const size_t index = map_.IndexOfGroup(open->group->id());
    if (index < map_.size() && next.groups[index].incarnation == open->incarnation) {
      Configure(*(open++)->group, index);
      continue;
    }
    open_by_id_.erase(open->group->id().value());
    open = open_.erase(open);
  }
}

Status GroupTable::Commit(Manifest next, bool new_layout) {
  RETURN_IF_ERROR(Store(&next, new_layout));
  Install(std::move(next));
  return OkStatus();
}

Status GroupTable::Settle() { return unsettled_ ? Commit(manifest()) : OkStatus(); }

void GroupTable::AdvanceToLowestGroup() {
  MutexLock lock(mutex_);
  const Lsn lowest = std::ranges::min(manifest_.groups, {}, &GroupEntry::written).written;
  if (lowest > applied()) applied_.store(lowest.value(), std::memory_order_release);
}

/// A group that is in use may be written at any moment, so it is pinned at once. If all groups fit,
/// all are pinned, and the export no longer depends on the base store.
StatusOr<GroupTable::Export> GroupTable::BeginExport(bool with_metas) {
  MutexLock lock(open_mutex_);
  Export out{.map = map_};
  out.pins = std::make_shared<GroupPins>(applied(), with_metas, options_.open_groups_max);
  if (map_.size() <= options_.open_groups_max) {
    for (size_t i = 0; i < map_.size(); ++i) {
      ASSIGN_OR_RETURN(const auto group, Use(i));
      RETURN_IF_ERROR(out.pins->Pin(*group));
    }
    out.pins->MarkComplete();
  }
  for (const OpenGroup& open : open_) {
    if (open.group.use_count() > 1) RETURN_IF_ERROR(out.pins->Pin(*open.group));
  }
  if (totals().highest > out.pins->lsn())
    return Unavailable("cannot export the base store: a checkpoint is in progress");
  out.changes = changes();  // Checkpoints record these before they commit.
  std::erase_if(exports_, [](const auto& pins) { return pins.expired(); });
  exports_.push_back(out.pins);
  return out;
}

GroupPins::Snapshot GroupTable::ReadExported(const GroupPins& pins, GroupId id) {
  MutexLock lock(open_mutex_);
  if (auto pinned = pins.Find(id)) return *std::move(pinned);
  SIM_MARK("an export opens a group on demand");
  ASSIGN_OR_RETURN(const auto group, Use(map_.IndexOfGroup(id)));  // A merge would have pinned it.
  return pins.Read(*group);
}

}  // namespace sixfold::storage
