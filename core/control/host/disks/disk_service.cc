#include "core/control/host/disks/disk_service.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/cluster/messages/storage_commands.h"
#include "core/control/host/disks/mount_overlap.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kDiskSyncIntervalMs = 1'000;
constexpr const char* kAddDiskKind = "disk-add";
constexpr const char* kRemoveDiskKind = "disk-remove";

bool ListsMount(const AzConfig& az, const std::string& path) {
  return std::ranges::contains(az.mounts, path);
}

nlohmann::ordered_json DiskJson(const AzConfig& az, const DiskStatus& disk) {
  auto json = JSON_MEMBERS(disk, path, state, reason, holds_log, copies, groups, bytes,
                           available_bytes, total_bytes);
  json.update({{"az", az.name}, {"rebalancing", !disk.settled}});
  return json;
}

}  // namespace

DiskService::DiskService(const DiskTask::Dependencies& dependencies, Operations& operations)
    : dependencies_(dependencies), config_(dependencies.config), operations_(operations) {
  for (const char* kind : {kAddDiskKind, kRemoveDiskKind}) {
    operations.Register(kind, [this, kind](OperationContext& context) {
      return std::make_unique<DiskTask>(dependencies_, context, kind == kAddDiskKind);
    });
  }
  dependencies.reconfigurer.set_check_mounts(std::bind_front(&DiskService::CheckChange, this));
  dependencies.reconfigurer.AddDirectoryCheck([this](const ClusterConfig& wanted) {
    return std::bind_front(CheckAddedMounts, config_, wanted);
  });
}

void DiskService::List(const std::function<void(const nlohmann::ordered_json&)>& done) {
  StorageMonitor& monitor = dependencies_.storage.monitor();
  monitor.Refresh([this, &monitor, done] {
    auto disks = nlohmann::ordered_json::array();
    for (size_t i = 0; i < config_.azs.size(); ++i) {
      const AzConfig& az = config_.azs[i];
      if (monitor.answers(i) || (monitor.paused() && monitor.last(i))) {
        for (const DiskStatus& disk : monitor.last(i)->disks) disks.push_back(DiskJson(az, disk));
        continue;
      }
      for (size_t n = 0; n < az.mounts.size(); ++n) {
        disks.push_back(DiskJson(az, {.path = az.mounts[n],
                                      .state = "down",
                                      .reason = "the storage daemon is unreachable",
                                      .holds_log = n < kMountsWithLogs}));
      }
    }
    done(disks);
  });
}

/// Returns the index of the AZ.
StatusOr<size_t> DiskService::CheckRequest(const std::string& az, const std::string& path) const {
  const AzConfig* const found = config_.FindAz(az);
  if (found == nullptr) return NotFound("cluster {} has no AZ {}", config_.id, az);
  if (!path.starts_with('/') || path.ends_with('/') ||
      std::filesystem::path(path).lexically_normal() != path)
    return InvalidArgument("\"{}\" is not an absolute path in its normal form", path);
  for (const char* kind : {kAddDiskKind, kRemoveDiskKind}) {
    for (const OperationRecord& other : operations_.Unfinished(kind)) {
      const DiskRequest request = other.ParametersAs<DiskRequest>();
      if (request.az != az || request.path != path) continue;
      return FailedPrecondition("operation {} is changing mount {}; wait for it, or cancel it",
                                other.id, path);
    }
  }
  if (config_.IsLocal(*found)) return static_cast<size_t>(found - config_.azs.data());
  return FailedPrecondition("AZ {0} is on host {1}. Add target_host={1} to the request", az,
                            found->host);
}

StatusOr<ClusterConfig> DiskService::WithMount(const std::string& az,
                                               const std::string& path) const {
  ASSIGN_OR_RETURN(const size_t index, CheckRequest(az, path));
  const AzConfig& running = config_.azs[index];
  ClusterConfig wanted = config_;
  const auto position = std::ranges::find(running.mounts, path);
  const bool listed = position != running.mounts.end();
  if (listed && static_cast<size_t>(position - running.mounts.begin()) < kMountsWithLogs)
    return AlreadyExists("{} is already a mount of AZ {}", path, az);
  if (!listed) wanted.azs[index].mounts.push_back(path);
  RETURN_IF_ERROR(CheckMountsWithLogsRemain(running, wanted.azs[index]));
  return wanted;
}

void DiskService::Add(const std::string& az, const std::string& path,
                      const ResultCallback<OperationRecord>& done) {
  const StatusOr<ClusterConfig> wanted = WithMount(az, path);
  if (!wanted.ok()) return done(wanted.status());
  dependencies_.reconfigurer.CheckDirectories(*wanted, [=, this](Status checked) {
    checked.Update(WithMount(az, path).status());  // Another request may have come first.
    if (!checked.ok()) return done(checked);
    const DiskRequest request{az, path, ListsMount(*config_.FindAz(az), path)};
    done(operations_.Start(kAddDiskKind, config_.id, JsonObject::Of(request)));
  });
}

StatusOr<OperationRecord> DiskService::Remove(const std::string& az, const std::string& path,
                                              bool force) {
  ASSIGN_OR_RETURN(const size_t index, CheckRequest(az, path));
  const AzConfig& running = config_.azs[index];
  if (!ListsMount(running, path)) {
    return NotFound("AZ {} has no mount {}; its mounts are {}", az, path,
                    fmt::join(running.mounts, ", "));
  }
  AzConfig wanted = running;
  std::erase(wanted.mounts, path);
  RETURN_IF_ERROR(CheckMountsWithLogsRemain(running, wanted));
  if (!config_.settings.api_writes_config && force) {
    return FailedPrecondition(
        "the cluster is managed through its file (api_writes_config: false); mount an empty "
        "disk at {} and run `sixfoldctl copy replace` instead",
        path);
  }
  return operations_.Start(kRemoveDiskKind, config_.id,
                           JsonObject::Of(DiskRequest{az, path, /*was_listed=*/true, force}));
}

Status DiskService::CheckChange(const AzConfig& running, const AzConfig& wanted) const {
  if (!config_.IsLocal(running)) return OkStatus();  // The AZ's own host checks its mounts.
  for (const std::string& path : running.mounts) {
    if (!ListsMount(wanted, path)) RETURN_IF_ERROR(CheckRemovedMount(running, path));
  }
  return OkStatus();
}

Status DiskService::CheckRemovedMount(const AzConfig& az, const std::string& path) const {
  const StorageMonitor& monitor = dependencies_.storage.monitor();
  const auto index = static_cast<size_t>(config_.FindAz(az.name) - config_.azs.data());
  if (!monitor.answers(index)) {
    return Unavailable("cannot remove mount {}: the storage daemon of {} is unreachable", path,
                       az.name);
  }
  const DiskStatus* const disk = monitor.last(index)->FindDisk(path);
  if (disk == nullptr || disk->IsUnused()) return OkStatus();
  return FailedPrecondition(
      "mount {1} of AZ {0} still holds data. Put it back in the file, and run `sixfoldctl disk "
      "remove {0} {1}`",
      az.name, path);
}

void DiskService::Poll(uint64_t now_ms) {
  if (now_ms < next_poll_ms_) return;
  next_poll_ms_ = now_ms + kDiskSyncIntervalMs;
  StorageDaemons& storage = dependencies_.storage;
  for (size_t i = 0; i < config_.azs.size(); ++i) {
    const AzConfig& az = config_.azs[i];
    if (!config_.IsLocal(az) || !storage.monitor().answers(i)) continue;
    const StorageStatus& status = *storage.monitor().last(i);
    const auto send = [&](const char* action, const std::string& path) {
      storage.Send(i, EncodeCommand(messages::DiskCommand{action, path}), [](const auto&) {});
    };
    for (size_t n = kMountsWithLogs; n < az.mounts.size(); ++n) {
      if (status.FindDisk(az.mounts[n]) == nullptr) send("add", az.mounts[n]);
    }
    for (const DiskStatus& disk : status.disks) {
      if (!disk.holds_log && !ListsMount(az, disk.path)) send("forget", disk.path);
    }
  }
}

}  // namespace sixfold::control
