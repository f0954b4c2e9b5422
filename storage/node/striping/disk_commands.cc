#include "storage/node/striping/disk_commands.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "core/base/log.h"

namespace sixfold::storage {

Status DiskCommands::Run(const std::string& action, const std::string& path) {
  const size_t log_mounts = std::min(options_.mounts.size(), kLogMounts);
  if (!path.starts_with('/') || log_mounts < kLogMounts ||
      std::count(options_.mounts.begin(), options_.mounts.begin() + kLogMounts, path) > 0)
    return InvalidArgument("{} cannot be a data mount of AZ {}", path, options_.az);
  copies_.data_mounts().Refresh();
  Status status;
  if (action == "add") {
    status = Add(path);
  } else if (action == "forget") {
    status = Forget(path);
  } else if (!IsDataMount(path)) {
    status = NotFound("AZ {} has no mount {}", options_.az, path);
  } else {
    status = action == "drain"     ? Drain(path)
             : action == "abandon" ? Abandon(path)
             : action == "replace" ? Replace(path)
                                   : InvalidArgument("unknown disk action \"{}\"", action);
  }
  balancer_.OnMountsChanged();
  return status;
}

Status DiskCommands::Add(const std::string& path) {
  RETURN_IF_ERROR(CheckMount(seams_.disk, options_, path));
  DataMounts& mounts = copies_.data_mounts();
  const bool is_new = mounts.Find(path) == nullptr;
  mounts.Add(path);
  Status accepted = AcceptGroups(path);
  // Removing a mount without a valid label leaves its files alone.
  if (is_new && !accepted.ok() && !mounts.Find(path)->label.ok())
    RETURN_IF_ERROR(mounts.Remove(path));
  return accepted;
}

/// Labels a known mount, or ends its drain if it has a label.
Status DiskCommands::AcceptGroups(const std::string& path) {
  DataMounts& mounts = copies_.data_mounts();
  if (!absl::IsNotFound(mounts.Find(path)->label.status())) return mounts.SetDraining(path, false);
  if (UserOf(path) != nullptr)
    return FailedPrecondition("{}", DescribeDataMount(*mounts.Find(path)).reason);
  const uint32_t number = ChooseCopy(path);
  RETURN_IF_ERROR(mounts.Label(path, number, seams_.random.Next64()));
  log::Info("added mount {} for the protection groups of {}", path,
            copies_.slots()[number]->directory);
  return OkStatus();
}

Status DiskCommands::Drain(const std::string& path) {
  const DataMounts::Mount& mount = *copies_.data_mounts().Find(path);
  const DiskStatus status = DescribeDataMount(mount);
  if (!mount.label.ok())
    return status.state == "empty" ? OkStatus() : FailedPrecondition("{}", status.reason);
  uint64_t room = 0;
  for (const DataMount& other : copies_.BaseOptionsOf(*copies_.slots()[mount.label->copy]).mounts) {
    if (other.accepts_groups && other.label != mount.label->id) room += other.available_bytes;
  }
  if (room < status.usage.bytes && !mount.label->draining) {
    return ResourceExhausted(
        "mount {} holds {} bytes, but the other disks of its copy have only {} bytes free; add a "
        "disk first",
        path, status.usage.bytes, room);
  }
  return copies_.data_mounts().SetDraining(path, true);
}

/// A mount that still accepts groups is drained first, because a move to it may be about to begin.
Status DiskCommands::Forget(const std::string& path) {
  const DataMounts::Mount* const mount = copies_.data_mounts().Find(path);
  if (mount == nullptr) return OkStatus();
  const bool accepted_groups = mount->label.ok() && !mount->label->draining;
  if (accepted_groups) RETURN_IF_ERROR(copies_.data_mounts().SetDraining(path, true));
  if (accepted_groups || MayBeInUse(*mount))
    return Unavailable("mount {} may still hold protection groups", path);
  log::Info("removed mount {}", path);
  return copies_.data_mounts().Remove(path);
}

/// Without its manifest the base store counts as corrupt, also after a restart. The copy keeps its
/// log, and comes back online when it is next probed.
Status DiskCommands::Abandon(const std::string& path) {
  if (copies_.data_mounts().Find(path)->label.ok())
    return FailedPrecondition("mount {} still has its label, so nothing was changed", path);
  CopySlot* const slot = UserOf(path);
  if (slot == nullptr) return OkStatus();
  if (!slot->detached())
    return Unavailable("copy {} is still going offline; try again", slot->id());
  if (!copies_.sibling(*slot).serves_log()) {
    return FailedPrecondition(
        "copy {} cannot be rebuilt while the other copy of AZ {} is out of service; bring that "
        "copy back first",
        slot->id(), options_.az);
  }
  log::Warning(
      "mount {} was removed with --force or replaced; the base store of copy {} will be rebuilt",
      path, slot->id());
  const std::string manifest = slot->base_directory() + "/manifest";
  if (::rename(manifest.c_str(), (manifest + ".abandoned").c_str()) != 0)
    return ErrnoStatus(errno, "rename " + manifest);
  return OkStatus();
}

Status DiskCommands::Replace(const std::string& path) {
  RETURN_IF_ERROR(CheckMount(seams_.disk, options_, path));
  const CopySlot* const user = UserOf(path);
  RETURN_IF_ERROR(Abandon(path));
  DataMounts& mounts = copies_.data_mounts();
  return mounts.Label(path, user != nullptr ? user->number : ChooseCopy(path),
                      seams_.random.Next64());
}

uint32_t DiskCommands::ChooseCopy(const std::string& path) const {
  const bool first_copy_only = options_.creates_log_only || copies_.slots()[1]->log_only();
  return first_copy_only ? 0 : copies_.data_mounts().ChooseCopy(path);
}

CopySlot* DiskCommands::UserOf(const std::string& path) const {
  const std::string prefix = copies_.data_mounts().ClusterDirectory(path) + "/";
  for (const auto& slot : copies_.slots()) {
    const StatusOr<Manifest> manifest =
        slot->serves() ? slot->base->manifest() : Manifest::Load(slot->base_directory());
    if (!manifest.ok()) continue;
    for (const auto& [label, directory] : manifest->mounts) {
      if (directory.starts_with(prefix)) return slot.get();
    }
  }
  return nullptr;
}

bool DiskCommands::MayBeInUse(const DataMounts::Mount& mount) const {
  if (!mount.label.ok()) return UserOf(mount.path) != nullptr;
  const CopySlot& slot = *copies_.slots()[mount.label->copy];
  if (slot.log_only()) return false;
  if (!slot.serves() || !serving_.started() || serving_.checkpoint_thread().busy()) return true;
  const auto mounts = copies_.data_mounts().MountsOfCopy(slot.number, slot.directory);
  return slot.base->UsesMount(*std::ranges::find(mounts, mount.label->id, &DataMount::label));
}

void DiskCommands::AddUsage(const CopySlot& slot, MountLabel label, DiskStatus* status) const {
  status->copies.push_back(slot.number);
  if (slot.log_only()) return;
  const DiskBalancer::Moves& moves = balancer_.moves(slot.number);
  status->settled &= slot.serves() && moves.settled;
  if (!slot.serves()) {
    status->reason = fmt::format("its copy at {} is out of service", slot.directory);
    return;
  }
  const MountUsage used = slot.base->totals().usage[label];
  status->usage.groups += used.groups;
  status->usage.bytes += used.bytes;
  if (!moves.error.empty()) status->reason = "cannot move a protection group: " + moves.error;
}

DiskStatus DiskCommands::DescribeLogMount(const std::string& path) const {
  DiskStatus status{.path = path, .holds_log = true};
  const bool mounted =
      seams_.disk.Exists(copies_.data_mounts().ClusterDirectory(path)).value_or(false);
  status.state = mounted ? "ok" : "missing";
  for (const auto& slot : copies_.slots()) {
    if (MountOf(options_, slot->directory) == path) AddUsage(*slot, kHomeMount, &status);
  }
  return status;
}

DiskStatus DiskCommands::DescribeDataMount(const DataMounts::Mount& mount) const {
  DiskStatus status{.path = mount.path};
  if (mount.label.ok()) {
    const CopySlot& slot = *copies_.slots()[mount.label->copy];
    AddUsage(slot, mount.label->id, &status);
    const bool drained = status.settled && status.usage.groups == 0;
    status.state = !mount.label->draining ? "ok" : drained ? "drained" : "draining";
    if (status.state == "draining" && status.settled)
      status.reason = "the other disks of its copy have no room for its groups; add a disk";
    return status;
  }
  const CopySlot* const user = UserOf(mount.path);
  if (user == nullptr && absl::IsNotFound(mount.label.status())) {
    status.state = "empty";
    status.reason = fmt::format(
        "mount {1} has no Sixfold label file. If its disk is not mounted, mount it. To use it as a "
        "new disk, "
        "run: sixfoldctl disk add {0} {1}",
        options_.az, mount.path);
    return status;
  }
  status.state = "missing";
  if (user != nullptr) status.copies = {user->number};
  status.reason = fmt::format(
      "the label of mount {1} cannot be read ({2}). If its disk is not mounted, mount it. If the "
      "disk is lost, run `sixfoldctl copy replace {0} {1}` for a new disk at that path, or "
      "`sixfoldctl disk remove {0} {1} --force`",
      options_.az, mount.path, MessageOf(mount.label.status()));
  return status;
}

std::vector<DiskStatus> DiskCommands::Describe() const {
  std::vector<DiskStatus> disks;
  for (size_t i = 0; i < std::min(options_.mounts.size(), kLogMounts); ++i)
    disks.push_back(DescribeLogMount(options_.mounts[i]));
  for (const DataMounts::Mount& mount : copies_.data_mounts().mounts())
    disks.push_back(DescribeDataMount(mount));
  for (DiskStatus& disk : disks)
    disk.space = seams_.disk.Space(disk.path + "/.").value_or(DiskSpace());
  return disks;
}

}  // namespace sixfold::storage
