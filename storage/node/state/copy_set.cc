#include "storage/node/state/copy_set.h"

#include <filesystem>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {
namespace {

/// Tells the copy in `to` where the last checkpoints of the base store in `from` end. If one
/// was interrupted, the groups that it wrote can be read only after the recent layer has
/// been rebuilt up to there, from the log of either copy.
void ReportCheckpoint(const CopySlot& from, CopySlot& to) {
  if (from.base == nullptr) return;
  to.host->state().OnCheckpointFound(from.base->applied_lsn());
  to.host->state().OnCheckpointFound(from.base->totals().highest);
}

}  // namespace

Status CopySet::Open(const FoundMounts& found) {
  CHECK(slots_.empty());
  CHECK_EQ(options_.copy_directories.size(), 2u);
  volume_ = found.volume;
  if (options_.create)
    RETURN_IF_ERROR(data_mounts_.LabelEmptyMounts(volume_, options_.creates_log_only));
  size_t usable = 0;
  for (uint32_t n = 0; n < options_.copy_directories.size(); ++n) {
    auto slot = std::make_unique<CopySlot>();
    slot->number = n;
    slot->directory = DirectoryOfCopy(disk_, options_, n);
    slot->failure = found.copies[n].failure;
    if (slot->failure.ok()) slot->failure = OpenOrFormat(*slot);
    if (!slot->failure.ok()) {
      if (options_.create || IsMisconfigured(slot->failure)) return slot->failure;
      log::Error("copy {} at {} was taken offline: {}", found.copies[n].id, slot->directory,
                 ToString(slot->failure));
      slot->Close();
      slot->offline = true;
      slot->offline_id = found.copies[n].id;
    }
    usable += slot->failure.ok() || IsAbsentOrCorrupt(slot->failure);
    slots_.push_back(std::move(slot));
  }
  return usable > 0 ? OkStatus() : slots_[0]->failure;
}

Status CopySet::OpenOrFormat(CopySlot& slot) {
  if (options_.create) {
    RETURN_IF_ERROR(ProtectClusterDirectory(options_, slot.directory));
    RETURN_IF_ERROR(disk_.MakeDirectories(slot.directory));
    RETURN_IF_ERROR(LockDirectory(slot));
  }
  ASSIGN_OR_RETURN(const bool exists, CopyHost::Exists(disk_, slot.directory));
  // The copies of an additional node are no founding members. PeerCatchUp creates them.
  if (!exists && (!options_.create || options_.spread.additional)) return OkStatus();
  if (!exists) {
    const CopyId id(2 * options_.az_index + slot.number + 1);
    Superblock first = CopyHost::FirstSuperblock({volume_, options_.cluster_id, options_.az}, id,
                                                 MembershipState::kMember, Membership::Founding());
    first.role = options_.RoleOfNewCopy(slot.number);
    RETURN_IF_ERROR(CopyHost::Format(disk_, slot.directory, first));
    log::Info("formatted copy {} at {}", id, slot.directory);
  }
  return OpenCopy(slot);
}

Status CopySet::LockDirectory(CopySlot& slot) {
  if (slot.lock != nullptr) return OkStatus();
  ASSIGN_OR_RETURN(slot.lock, disk_.Lock(slot.directory, options_.data_dir));
  return OkStatus();
}

/// The capacity of a mount is what the base store could use of it, which leaves out other files.
BaseOptions CopySet::BaseOptionsOf(const CopySlot& slot) const {
  BaseOptions options{.directory = slot.base_directory(),
                      .volume = volume_,
                      .mounts = data_mounts_.MountsOfCopy(slot.number, slot.directory),
                      .open_groups_max = options_.open_groups_max,
                      .runs = options_.runs,
                      .copies_on_file_system = options_.copies_on_file_system[slot.number]};
  if (options.mounts.size() == 1) return options;
  UsageByMount usage = slot.serves() ? slot.base->totals().usage : UsageByMount();
  for (DataMount& mount : options.mounts) {
    const std::string parent = std::filesystem::path(mount.directory).parent_path();
    mount.available_bytes = disk_.Space(parent).value_or(DiskSpace()).available_bytes;
    mount.capacity_bytes = mount.available_bytes + usage[mount.label].bytes;
  }
  return options;
}

Status CopySet::OpenCopy(CopySlot& slot) {
  RETURN_IF_ERROR(LockDirectory(slot));
  data_mounts_.Refresh();
  ASSIGN_OR_RETURN(const Superblock superblock, CopyHost::Peek(disk_, slot.directory));
  RETURN_IF_ERROR(superblock.role == CopyRole::kLogOnly ? OpenLogOnlyCopy(slot)
                                                        : OpenFullCopy(slot));
  slot.host->set_place(static_cast<uint8_t>(2 * options_.az_index + slot.number));
  ReportCheckpoint(slot, slot);
  for (const auto& other : slots_) {
    // A background thread may be replacing the base store of a copy that does not serve.
    if (!other->serves()) continue;
    ReportCheckpoint(*other, slot);
    ReportCheckpoint(slot, *other);
  }
  log::Info(
      "opened copy {} at {}: log from LSN {} to {}, known to be durable up to {}, base store at "
      "{}{}",
      slot.host->state().copy(), slot.directory, slot.host->log().start(),
      slot.host->state().tail().end, slot.host->state().vdl(), slot.host->base_applied(),
      slot.host->state().uncertain() ? "; the log has corrupt data after its end" : "");
  if (slot.host->log_is_incomplete())
    log::Warning("copy {} at {}: {}", slot.host->state().copy(), slot.directory,
                 DescribeIncompleteLog(*slot.host));
  return OkStatus();
}

/// A copy that has not been admitted yet begins its log again, at a position that peers can supply.
Status CopySet::OpenLogOnlyCopy(CopySlot& slot) {
  if (slot.number == 0) {
    return FailedPrecondition(
        "{} holds a log-only copy, but the first copy of an AZ must be a full copy; check the "
        "order of the mounts",
        slot.directory);
  }
  ASSIGN_OR_RETURN(slot.host, CopyHost::Open(disk_, slot.directory, options_.log, std::nullopt,
                                             [this] { MarkChanged(); }));
  slot.rebuilding = slot.host->state().membership_state() == MembershipState::kRebuilding &&
                    slot.host->log().index().empty();
  return OkStatus();
}

Status CopySet::OpenFullCopy(CopySlot& slot) {
  auto base = BaseStore::Open(BaseOptionsOf(slot));
  slot.rebuilding = base.status().code() == StatusCode::kDataLoss;
  if (!base.ok() && !slot.rebuilding) return base.status();
  if (!base.ok()) {
    slot.blocked_reason =
        fmt::format("its base store is corrupt and is being rebuilt from the other copies: {}",
                    MessageOf(base.status()));
    log::Warning("copy at {}: {}", slot.directory, slot.blocked_reason);
  }
  const Lsn applied = base.ok() ? (*base)->applied_lsn() : Lsn();
  std::optional<Lsn> needed_from;
  if (applied != Lsn()) needed_from = applied;
  ASSIGN_OR_RETURN(slot.host, CopyHost::Open(disk_, slot.directory, options_.log, needed_from,
                                             [this] { MarkChanged(); }));
  // The log continues from a base store that no longer exists, because a rebuild was interrupted.
  slot.rebuilding |= !needed_from.has_value() && slot.host->log().start() > kFirstLogLsn;
  if (slot.rebuilding) SIM_MARK("half a base is found");
  if (base.ok() && !slot.rebuilding) slot.base = std::move(*base);
  if (slot.host->state().membership_state() == MembershipState::kRebuilding && applied == Lsn())
    slot.rebuilding = true;
  return OkStatus();
}

void CopySet::VerifyBaseStores() {
  for (const auto& slot : slots_) {
    if (slot->base == nullptr) continue;
    log::Warning(
        "copy {} at {}: the daemon crashed during consecutive checkpoints; verifying the base "
        "store",
        slot->id(), slot->directory);
    const Status verified = slot->base->Verify();
    if (verified.ok()) continue;
    log::Error(
        "copy {} at {}: verification failed: {}; rebuilding its base store from the other copies",
        slot->id(), slot->directory, ToString(verified));
    slot->base.reset();
    slot->rebuilding = true;
  }
}

void CopySet::MaintainLogs() {
  for (const auto& slot : slots_) {
    if (slot->host == nullptr) continue;
    if (options_.records_log_extent && slot->online()) slot->host->RecordLogExtent();
    slot->host->log().Retry();
    if (slot->answer == AckState::kFollowing) slot->host->log().Expedite();
  }
  disk_.Flush();
}

void CopySet::RecordDurableLsn(std::function<void()> done) {
  const auto pending = std::make_shared<size_t>(slots_.size());
  const auto finish_one = [pending, done = std::move(done)] {
    if (--*pending == 0) done();
  };
  for (const auto& slot : slots_)
    slot->online() ? slot->host->RecordDurableLsn(finish_one) : finish_one();
}

Lineage CopySet::lineage() const {
  for (const auto& slot : slots_) {
    if (slot->host != nullptr && slot->host->superblock().lineage != Lineage())
      return slot->host->superblock().lineage;
  }
  return {};
}

std::array<FeedSource, 2> CopySet::FeedSources() const {
  std::array<FeedSource, 2> sources;
  for (const auto& slot : slots_) {
    if (!slot->serves()) continue;
    const CopyState& state = slot->host->state();
    sources[slot->number] = {true, slot->host->log().start(),
                             options_.spread.additional ? state.vdl() : state.applicable(),
                             slot->base->applied_lsn()};
  }
  return sources;
}

}  // namespace sixfold::storage
