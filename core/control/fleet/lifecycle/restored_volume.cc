#include "core/control/fleet/lifecycle/restored_volume.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/disk/file_system.h"
#include "core/base/json_text.h"
#include "core/control/store/operations/backup_jobs.h"

namespace sixfold::control {
namespace {

// A copy starts with two log segments, and counts as full while it has room for only three more.
constexpr uint64_t kInitialLogSegments = 6;

class RestoreStep final : public VolumeStep {
 public:
  RestoreStep(EventLoop& loop, JobSpec spec, const VolumeStepArguments& arguments)
      : job_(loop, std::move(spec), arguments.on_progress,
             [done = arguments.done,
              warn = arguments.on_warning](const StatusOr<std::string>& result) {
               const auto json = TryParseJsonText(result.value_or(""));
               if (json.contains("warning") && json["warning"].is_string() && warn != nullptr)
                 warn(json["warning"].get<std::string>());
               done(result.status());
             }) {}

 private:
  Job job_;
};

bool HasFilesOfEarlierAttempt(const ClusterConfig& cluster) {
  return std::ranges::any_of(cluster.StorageNodes(), [&](const StorageNodeConfig& node) {
    return cluster.IsLocal(node) &&
           PathExists(cluster.CopyDir({.mounts = node.mounts}, 0)).value_or(false);
  });
}

/// Returns the request of the job `restore`, after checking that its copies fit on this host.
StatusOr<std::string> PrepareRestoreJob(const VolumeStepArguments& arguments) {
  try {
    auto request = ParseJsonText(arguments.record.origin_parameters);
    // The files of an earlier attempt occupy space that the job frees.
    if (!HasFilesOfEarlierAttempt(arguments.cluster))
      RETURN_IF_ERROR(CheckSpaceForCopies(arguments.cluster,
                                          request.at("plan").value("bytes", uint64_t{0}),
                                          /*extra_log_bytes=*/0, arguments.record.node_shares));
    request["job"] = "restore";
    request["volume"] = arguments.record.volume;
    request["node_shares"] = arguments.record.node_shares;
    return FormatJson(request);
  } catch (const nlohmann::json::exception& error) {
    return Corrupt("the restore plan is malformed: {}", error.what());
  }
}

struct SpaceDemand {
  std::string directory;
  uint64_t bytes = 0;
};

/// Adds `bytes` to the demand on the file system of the nearest existing ancestor of `path`.
void AddSpaceDemand(std::filesystem::path path, uint64_t bytes,
                    std::map<dev_t, SpaceDemand>& demands) {
  struct stat info {};
  while (::stat(path.c_str(), &info) != 0 && path.has_relative_path()) path = path.parent_path();
  demands.try_emplace(info.st_dev, SpaceDemand{path}).first->second.bytes += bytes;
}

}  // namespace

VolumeOrigin RestoredVolumeOrigin(EventLoop& loop, const std::string& program_dir) {
  const auto start =
      [&loop, program_dir](const VolumeStepArguments& arguments) -> std::unique_ptr<VolumeStep> {
    const auto request = PrepareRestoreJob(arguments);
    if (!request.ok()) {
      arguments.done(request.status());
      return nullptr;
    }
    return std::make_unique<RestoreStep>(
        loop,
        BackupJobSpec(program_dir, arguments.cluster, arguments.config_file, *request, "restore"),
        arguments);
  };
  return {kRestoredOrigin, "restore", VolumeOrigin::Scope::kEachHost, start};
}

Status CheckSpaceForCopies(const ClusterConfig& cluster, uint64_t volume_bytes,
                           uint64_t extra_log_bytes, const NodeShares& shares) {
  const uint64_t log_bytes = kInitialLogSegments * cluster.settings.segment_bytes + extra_log_bytes;
  std::map<dev_t, SpaceDemand> demands;
  for (const StorageNodeConfig& node : cluster.StorageNodes()) {
    if (!cluster.IsLocal(node)) continue;
    const uint64_t copy_bytes = BytesOnNode(shares, node.name, volume_bytes);
    for (const std::string& mount : node.mounts)
      AddSpaceDemand(mount, cluster.full_copies / 3 * copy_bytes / node.mounts.size(), demands);
    for (size_t copy = 0; copy < 2; ++copy)
      AddSpaceDemand(node.mounts[copy % node.mounts.size()], log_bytes, demands);
  }
  for (const auto& [device, demand] : demands) {
    ASSIGN_OR_RETURN(const uint64_t available, AvailableBytesAt(demand.directory));
    if (available >= demand.bytes) continue;
    return ResourceExhausted(
        "not enough disk space for cluster {}: its copies need {} MiB on the file system of {}, "
        "which has {} MiB free. Free some space or delete a cluster, then try again",
        cluster.id, demand.bytes >> 20, demand.directory, available >> 20);
  }
  return OkStatus();
}

}  // namespace sixfold::control
