#include "storage/node/copy_switch.h"

#include <sys/statvfs.h>

#include <algorithm>

#include "core/base/check.h"
#include "core/base/log.h"
#include "storage/node/state/mounts.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kDiskCheckIntervalMs = 500;
constexpr uint64_t kMinProbeDelayMs = 1'000;     // The first delay before a failed copy is probed.
constexpr uint64_t kMaxProbeDelayMs = 30'000;    // The delay doubles up to this limit.
constexpr uint64_t kProbeDelayResetMs = 60'000;  // This much time online resets the delay.

}  // namespace

/// A copy that is missing at startup is assumed to have failed at that time.
CopySwitch::CopySwitch(Disk& disk, const Clock& clock, const NodeOptions& options, CopySet& copies,
                       ServingState& serving, SessionSet& sessions, PeerCatchUp& catch_up)
    : disk_(disk),
      clock_(clock),
      options_(options),
      copies_(copies),
      serving_(serving),
      sessions_(sessions),
      catch_up_(catch_up) {
  for (Transition& transition : transitions_) transition.failed_ms = clock_.MonotonicMillis();
}

CopySlot* CopySwitch::Find(CopyId copy) {
  for (const auto& slot : copies_.slots()) {
    if (slot->id() == copy && copy != CopyId()) return slot.get();
  }
  return nullptr;
}

void CopySwitch::Detach(CopyId copy, Done done) {
  CopySlot* slot = Find(copy);
  if (slot == nullptr) return done(NotFound("AZ {} has no copy {}", options_.az, copy));
  slot->failure = OkStatus();
  if (slot->detached()) {
    slot->Close();  // A failed copy that is being examined holds its lock.
    return done(OkStatus());
  }
  Transition& transition = transitions_[slot->number];
  transition.attach = false;
  transition.waiting.push_back(std::move(done));
  TakeOffline(*slot);
}

void CopySwitch::Attach(CopyId copy, Done done) {
  CopySlot* slot = Find(copy);
  if (slot == nullptr) return done(NotFound("AZ {} has no copy {}", options_.az, copy));
  const std::string directory = DirectoryOfCopy(disk_, options_, slot->number);
  const Status mounted = CheckDiskIsMounted(disk_, options_, directory);
  if (!mounted.ok()) return done(mounted);
  if (slot->detached()) {
    slot->directory = directory;
    return done(Open(*slot, /*base_intact=*/true));
  }
  if (!slot->offline && slot->host->health().ok()) return done(OkStatus());
  // The copy has failed or is still leaving. Its files must be closed before it is reopened.
  Transition& transition = transitions_[slot->number];
  transition.attach = true;
  transition.waiting.push_back(std::move(done));
  TakeOffline(*slot);
}

Status CopySwitch::AcceptNewDisk(const std::string& mount) {
  const NodeOptions& options = options_;
  if (!std::ranges::contains(options.mounts, mount)) {
    return NotFound("AZ {} has no mount {}; its mounts are {}", options.az, mount,
                    fmt::join(options.mounts, ", "));
  }
  bool accepted = false;
  for (const auto& slot : copies_.slots()) {
    if (MountOf(options, slot->directory) != mount || !slot->detached()) continue;
    ASSIGN_OR_RETURN(const auto found, FindCopy(disk_, options, slot->directory));
    if (found.has_value()) continue;
    RETURN_IF_ERROR(ProtectClusterDirectory(options, slot->directory));
    RETURN_IF_ERROR(AcceptEmptyDisk(disk_, slot->directory));
    RETURN_IF_ERROR(Open(*slot, /*base_intact=*/true));
    accepted = true;
  }
  if (accepted) return OkStatus();
  return FailedPrecondition(
      "mount {} still holds its copy, so nothing was changed. To replace its disk, detach the copy "
      "and mount an empty disk first",
      mount);
}

void CopySwitch::TakeOffline(CopySlot& slot) {
  if (!slot.offline) {
    log::Info("copy {} at {} is going offline", slot.id(), slot.directory);
    slot.offline_id = slot.id();
    slot.offline = true;
    sessions_.ReleaseComparisons();
    serving_.ChooseServedCopy();
    copies_.MarkChanged();
    sessions_.SendAcks();
  }
  CloseFiles(slot);
}

Status CopySwitch::ReplaceLostCopy(CopySlot& slot) {
  RETURN_IF_ERROR(ProtectClusterDirectory(options_, slot.directory));
  RETURN_IF_ERROR(disk_.MakeDirectories(slot.directory));
  return Open(slot, /*base_intact=*/true);
}

void CopySwitch::Tick() {
  for (const auto& slot : copies_.slots()) {
    TakeOfflineIfFailed(*slot);
    if (slot->offline && !slot->detached()) CloseFiles(*slot);
  }
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (now_ms < last_check_ms_ + kDiskCheckIntervalMs) return;
  last_check_ms_ = now_ms;
  for (const auto& slot : copies_.slots()) {
    CheckDirectoryExists(*slot);
    CheckLogFiles(*slot);
    ProbeFailedCopy(*slot, now_ms);
  }
  StartVolumeOnceFound();
}

/// A daemon that started without either of its disks starts serving when the first one appears.
void CopySwitch::StartVolumeOnceFound() {
  const auto serves = [](const auto& slot) { return slot->serves_log(); };
  if (serving_.started() || std::ranges::none_of(copies_.slots(), serves)) return;
  if (const Status started = serving_.Start(); !started.ok())
    log::Error("cannot serve the volume: {}", ToString(started));
}

/// The copy stays in service, because closing a deleted segment would lose it, and the same may
/// have happened to every copy. Checkpoints move its commits into the base store meanwhile.
void CopySwitch::CheckLogFiles(CopySlot& slot) {
  if (!slot.serves() || !serving_.started()) return;
  std::string deleted = slot.host->log().DeletedSegmentAbove(slot.host->base_applied());
  if (!deleted.empty() && slot.deleted_segment.empty()) {
    log::Warning(
        "copy {}: log segment {} was deleted; checkpointing continuously to save its commits",
        slot.id(), deleted);
  }
  slot.deleted_segment = std::move(deleted);
  if (!slot.deleted_segment.empty()) serving_.checkpointer().ForceCheckpoint();
}

/// Fails the copy if its directory has been removed or unmounted. Writes to its open files could
/// still succeed, but their data would be lost.
void CopySwitch::CheckDirectoryExists(CopySlot& slot) {
  if (slot.host == nullptr || slot.offline || !slot.host->health().ok()) return;
  if (CopyHost::Exists(disk_, slot.directory).value_or(false)) return;
  const Status present = CheckSameCopyIsPresent(slot);
  if (!present.ok()) slot.host->Fail(present);
}

void CopySwitch::TakeOfflineIfFailed(CopySlot& slot) {
  if (slot.host == nullptr || slot.offline || slot.host->health().ok()) return;
  slot.failure = slot.host->health();
  Transition& transition = transitions_[slot.number];
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (now_ms >= transition.returned_ms + kProbeDelayResetMs) transition.probe_delay_ms = 0;
  transition.probe_delay_ms =
      std::clamp(2 * transition.probe_delay_ms, kMinProbeDelayMs, kMaxProbeDelayMs);
  transition.next_probe_ms = now_ms + transition.probe_delay_ms;
  transition.failed_ms = now_ms;
  TakeOffline(slot);
}

bool CopySwitch::MayReturn(const CopySlot& slot) const {
  return slot.detached() && !slot.failure.ok();
}

/// Returns OK if the slot's directory holds the same copy that failed. An empty directory may be
/// the mount point of a missing disk, so no copy is created there unless an operator requests it.
/// Moving an unreadable copy out of the way counts as such a request.
Status CopySwitch::CheckSameCopyIsPresent(const CopySlot& slot) const {
  ASSIGN_OR_RETURN(const auto found, FindCopy(disk_, options_, slot.directory));
  if (!found.has_value() && slot.id() == CopyId())
    return CheckDiskIsMounted(disk_, options_, slot.directory);
  if (!found.has_value()) {
    return Unavailable(
        "directory {} has disappeared. The copy resumes when the directory is back. To build a new "
        "copy on an empty disk instead, run: sixfoldctl copy attach {}",
        slot.directory, slot.id());
  }
  const bool same = slot.id() == CopyId() || found->copy == slot.id();
  if (!same || (found->volume != copies_.volume() && !copies_.volume().IsNil())) {
    return FailedPrecondition("{} holds copy {} of volume {}, not copy {}", slot.directory,
                              found->copy, found->volume.ToString(), slot.id());
  }
  return OkStatus();
}

void CopySwitch::ProbeFailedCopy(CopySlot& slot, uint64_t now_ms) {
  Transition& transition = transitions_[slot.number];
  if (!MayReturn(slot) || transition.probing || now_ms < transition.next_probe_ms) return;
  // There may be a substitute copy on the sibling's disk, which may have been unmounted too.
  if (HasEmptyMount(slot)) slot.directory = DirectoryOfCopy(disk_, options_, slot.number);
  if (const Status present = CheckSameCopyIsPresent(slot); !present.ok()) {
    if (MayBeReplaced(slot, now_ms)) return Replace(slot, now_ms);
    return KeepOffline(slot, present);
  }
  if (!CopyHost::Exists(disk_, slot.directory).value_or(true)) return BringOnline(slot, true);
  if (const Status locked = copies_.LockDirectory(slot); !locked.ok())
    return KeepOffline(slot, locked);
  transition.probing = true;
  const std::string probe = slot.directory + "/probe";
  disk_.CreateZeroedInBackground(
      probe, kBlockBytes,
      [this, &slot, probe, alive = alive_](StatusOr<std::unique_ptr<File>> made) {
        if (!*alive) return;
        // A full disk does not keep the copy offline, because writes wait until there is space.
        const bool full = made.status().code() == StatusCode::kResourceExhausted;
        OnDiskProbed(slot, full ? OkStatus() : made.ok() ? disk_.Remove(probe) : made.status());
      });
}

/// Returns true if the copy has been failed for `replace_after_ms`, is not itself a substitute, and
/// the sibling's disk has free space for twice the size of the sibling.
bool CopySwitch::MayBeReplaced(const CopySlot& slot, uint64_t now_ms) const {
  const NodeOptions& options = options_;
  const CopySlot& other = copies_.sibling(slot);
  if (options.replace_after_ms == 0 || options.mounts.size() < 2 || !other.serves()) return false;
  if (now_ms < transitions_[slot.number].failed_ms + options.replace_after_ms) return false;
  if (slot.directory != options.copy_directories[slot.number]) return false;
  if (IsCopyLocked(options, slot.directory)) return false;
  struct statvfs room;
  const auto bytes = other.base->Bytes();
  return bytes.ok() && ::statvfs(other.directory.c_str(), &room) == 0 &&
         room.f_bavail * room.f_frsize > 2 * (*bytes + other.host->log().bytes_on_disk());
}

void CopySwitch::Replace(CopySlot& slot, uint64_t now_ms) {
  const std::string directory = SubstituteDirectory(options_, slot.number);
  log::Warning("copy {} at {} has been offline for {} s; building a replacement at {}", slot.id(),
               slot.directory, (now_ms - transitions_[slot.number].failed_ms) / 1'000, directory);
  slot.Close();
  slot.directory = directory;
  slot.offline_id = CopyId();
  if (const Status opened = Open(slot, /*base_intact=*/true); !opened.ok())
    KeepOffline(slot, opened);
}

void CopySwitch::OnDiskProbed(CopySlot& slot, const Status& status) {
  transitions_[slot.number].probing = false;
  if (!MayReturn(slot)) return;
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (!status.ok() && MayBeReplaced(slot, now_ms)) return Replace(slot, now_ms);
  if (!status.ok()) return KeepOffline(slot, status);
  if (!slot.base_suspect || !serving_.started()) return BringOnline(slot, true);
  transitions_[slot.number].probing = true;
  log::Info("copy {} at {}: verifying its base store before it comes back online", slot.id(),
            slot.directory);
  auto verified = std::make_shared<Status>();
  const BaseOptions options = copies_.BaseOptionsOf(slot);
  serving_.checkpointer().Hurry();
  serving_.checkpoint_thread().Run(
      [options, verified] {
        auto base = BaseStore::Open(options);
        *verified = base.ok() ? (*base)->Verify() : base.status();
      },
      [this, &slot, verified, alive = alive_] {
        if (!*alive) return;
        transitions_[slot.number].probing = false;
        if (!MayReturn(slot)) return;
        // A missing data mount or encryption key says nothing about the base store.
        if (absl::IsUnavailable(*verified) ||
            (!verified->ok() && IsCopyLocked(options_, slot.directory)))
          return KeepOffline(slot, *verified);
        if (absl::IsDataLoss(*verified) && !std::exchange(slot.base_corrupt, true))
          ++slot.corruptions_found;
        if (!verified->ok()) {
          log::Warning(
              "copy {} at {}: verification failed: {}; rebuilding its base store from the other "
              "copies",
              slot.id(), slot.directory, ToString(*verified));
        }
        BringOnline(slot, verified->ok());
      });
}

void CopySwitch::BringOnline(CopySlot& slot, bool base_intact) {
  const CopyId id = slot.id();
  if (const Status opened = Open(slot, base_intact); !opened.ok()) return KeepOffline(slot, opened);
  log::Info("copy {} at {} is back online", id, slot.directory);
}

void CopySwitch::KeepOffline(CopySlot& slot, const Status& why) {
  Transition& transition = transitions_[slot.number];
  transition.probe_delay_ms =
      std::clamp(2 * transition.probe_delay_ms, kMinProbeDelayMs, kMaxProbeDelayMs);
  if (HasEmptyMount(slot)) transition.probe_delay_ms = kMinProbeDelayMs;  // This probe is cheap.
  transition.next_probe_ms = clock_.MonotonicMillis() + transition.probe_delay_ms;
  slot.Close();
  if (ToString(why) != ToString(slot.failure))
    log::Info("copy {} at {} remains offline: {}", slot.id(), slot.directory, ToString(why));
  slot.failure = why;
}

/// Closes the copy's files, unless a checkpoint, a rebuild or a write still uses them. In that case
/// the next tick tries again.
void CopySwitch::CloseFiles(CopySlot& slot) {
  Transition& transition = transitions_[slot.number];
  if (transition.closing || !slot.host->idle()) return;
  if (serving_.started() && serving_.checkpoint_thread().busy()) return;
  if (!catch_up_.TakeOffline(slot)) return;
  transition.closing = true;
  if (!serving_.started()) {
    slot.base.reset();
    return OnFilesClosed(slot);
  }
  // Close it on the checkpoint thread, after the comparisons and scrubs that are still reading it.
  serving_.export_worker().Run([] {},
                               [this, &slot] {
                                 serving_.checkpoint_thread().Run(
                                     [&slot] { slot.base.reset(); },
                                     [this, &slot] { OnFilesClosed(slot); });
                               });
}

void CopySwitch::OnFilesClosed(CopySlot& slot) {
  Transition& transition = transitions_[slot.number];
  slot.Close();
  transition.closing = false;
  log::Info("copy {} at {} is {}: its files are closed", slot.offline_id, slot.directory,
            slot.failure.ok() ? "detached" : "offline");
  const Status status = transition.attach ? Open(slot, /*base_intact=*/true) : OkStatus();
  transition.attach = false;
  for (const Done& done : std::exchange(transition.waiting, {})) done(status);
}

Status CopySwitch::Open(CopySlot& slot, bool base_intact) {
  CHECK(slot.detached());
  ASSIGN_OR_RETURN(const auto found, FindCopy(disk_, options_, slot.directory));
  // A daemon that started without either of its disks does not know the volume yet.
  if (found.has_value()) copies_.SetVolumeIfUnknown(found->volume);
  if (found.has_value() && found->volume != copies_.volume()) {
    return FailedPrecondition("{} holds volume {}, but {} is expected", slot.directory,
                              found->volume.ToString(), copies_.volume().ToString());
  }
  slot.rebuilding = false;
  slot.blocked_reason.clear();
  if (found.has_value()) {
    if (Status opened = copies_.OpenCopy(slot); !opened.ok()) {
      slot.Close();
      return opened;
    }
  }
  if (!base_intact && slot.host != nullptr) {
    slot.base.reset();
    slot.rebuilding = true;
  }
  slot.offline = slot.base_suspect = false;
  slot.failure = OkStatus();
  transitions_[slot.number].returned_ms = clock_.MonotonicMillis();
  catch_up_.OnCopyOnline(slot);
  // Make the writer reconnect, so that it requests a promise from this copy.
  sessions_.CloseWriters(Unavailable("a copy came online, so the writer must reconnect"));
  return OkStatus();
}

}  // namespace sixfold::storage
