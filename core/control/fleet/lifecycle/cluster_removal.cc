#include "core/control/fleet/lifecycle/cluster_removal.h"

#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/store/operations/backup_jobs.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {

ClusterRemoval::ClusterRemoval(EventLoop& loop, const ClusterConfig& owner, ClusterRecord record,
                               std::string program_dir)
    : loop_(loop),
      owner_(owner),
      record_(std::move(record)),
      program_dir_(std::move(program_dir)) {}

StatusOr<bool> ClusterRemoval::Poll() {
  if (files_.active()) {
    ASSIGN_OR_RETURN(removed_, files_.Poll());
  }
  if (removed_ || files_.active()) return removed_;
  if (purge_ != nullptr && !purged_) return false;
  const auto file = LoadRuntimeConfig(owner_, record_.id);
  if (!file.ok() && !absl::IsNotFound(file.status())) return file.status();
  if (!purged_ && file.ok() && record_.has_run && file->clusters.front().backup.enabled()) {
    StartPurge(file->clusters.front());
    return false;
  }
  if (file.ok()) hidden_directories_ = DirectoriesOnEmptyMounts(owner_, file->clusters.front());
  const auto remove = [file, owner = owner_, id = record_.id] {
    if (file.ok()) RETURN_IF_ERROR(RemoveCopyDirectories(file->clusters.front()));
    return RemoveRuntimeDataDir(owner, id);
  };
  files_.Start(remove);
  return false;
}

std::string ClusterRemoval::warning() const {
  if (hidden_directories_.empty()) return warning_;
  return fmt::format(
      "{}{}data may remain on disks that are not mounted; after mounting them, remove {}", warning_,
      warning_.empty() ? "" : "; ", fmt::join(hidden_directories_, " and "));
}

void ClusterRemoval::StartPurge(const ClusterConfig& cluster) {
  // An interrupted removal may have deleted the directories for the job's log and lock.
  CheckDataDir(cluster).IgnoreError();
  // Naming the volume protects the backups of earlier clusters that had the same ID.
  const nlohmann::json request{{"job", "purge"}, {"volume", record_.volume}};
  purge_ = std::make_unique<Job>(
      loop_,
      BackupJobSpec(program_dir_, cluster, RuntimeConfigFile(owner_, record_.id),
                    FormatJson(request), "purge"),
      nullptr, [this, url = cluster.backup.url](const StatusOr<std::string>& result) {
        purged_ = true;
        if (result.ok()) return;
        warning_ = fmt::format("the continuous backup of volume {} remains in {}: {}",
                               record_.volume, url, MessageOf(result.status()));
        log::Warning("cluster {}: {}", record_.id, warning_);
      });
}

}  // namespace sixfold::control
