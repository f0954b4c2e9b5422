#include "core/control/fleet/lifecycle/restored_volume.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/disk/file_system.h"
#include "core/cluster/messages/backup_contents.h"
#include "core/control/store/operations/backup_jobs.h"

namespace sixfold::control {
namespace {

// A copy starts with two log segments, and counts as full while it has room for only three more.
constexpr uint64_t kInitialLogSegments = 6;

bool HasFilesOfEarlierAttempt(const ClusterConfig& cluster) {
  return std::ranges::any_of(cluster.StorageNodes(), [&](const StorageNodeConfig& node) {
    return cluster.IsLocal(node) &&
           PathExists(cluster.CopyDir({.mounts = node.mounts}, 0)).value_or(false);
  });
}

std::unique_ptr<VolumeStep> StartRestoreStep(const RuntimeClusters& clusters,
                                             const VolumeStepArguments& arguments) try {
  const auto& record = arguments.record;
  const BackupJobRequest request{.job = "restore",
                                 .volume = record.volume,
                                 .plan = JsonObject::Of(record.origin_parameters.json().at("plan")),
                                 .node_shares = record.node_shares};
  const uint64_t bytes = request.plan.json().get<messages::RestorePlan>().bytes;
  const auto check = [bytes, cluster = arguments.cluster, shares = record.node_shares] {
    // The files of an earlier attempt occupy space that the job frees.
    if (HasFilesOfEarlierAttempt(cluster)) return OkStatus();
    return CheckSpaceForCopies(cluster, bytes, /*extra_log_bytes=*/0, shares);
  };
  const auto finish = [arguments](const StatusOr<JsonObject>& result) {
    if (result.ok()) arguments.on_warning(result->Text("warning"));
    arguments.done(result.status());
  };
  const JobSpec job = BackupJobSpec(clusters.program_dir(), arguments.cluster,
                                    clusters.ConfigFileOf(arguments.cluster), request, "restore");
  return std::make_unique<JobStep>(clusters.loop(), check, job, arguments.on_progress, finish);
} catch (const nlohmann::json::exception& error) {
  arguments.done(Corrupt("the restore plan is malformed: {}", error.what()));
  return nullptr;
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

VolumeOrigin RestoredVolumeOrigin(const RuntimeClusters& clusters) {
  return {kRestoredOrigin, "restore", VolumeOrigin::Scope::kEachHost,
          std::bind_front(StartRestoreStep, std::cref(clusters))};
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
