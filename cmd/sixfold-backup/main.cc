// Runs sixfold-backup: the continuous backup of a cluster, or one job such as a snapshot or a
// restore. sixfoldd starts it as docs/internals/formats/backup-jobs.md describes.
#include <CLI/CLI.hpp>
#include <csignal>

#include "cmd/sixfold-backup/backup_process.h"
#include "core/base/disk/open_files.h"
#include "core/base/disk/private_files.h"
#include "core/base/log.h"
#include "core/base/os/crash_handler.h"
#include "core/cluster/release/feature_level.h"
#include "storage/backup/jobs/jobs.h"
#include "storage/lmdb/map_guard.h"

namespace sixfold::storage::backup {
namespace {

struct Arguments {
  std::string config;
  std::string cluster;
  std::string host;
  std::string job;
};

StatusOr<ClusterConfig> LoadCluster(const Arguments& arguments) {
  ASSIGN_OR_RETURN(const Config config, LoadConfig(arguments.config, MissingPassword::kIgnore));
  ASSIGN_OR_RETURN(ClusterConfig cluster, config.Cluster(arguments.cluster));
  RETURN_IF_ERROR(cluster.SelectHost(arguments.host));
  RETURN_IF_ERROR(CheckThisRelease(cluster.id, cluster.data_dir));
  log::Init("backup", log::LevelOf(cluster.settings.log_level));
  return cluster;
}

int Run(const Arguments& arguments) {
  const StatusOr<ClusterConfig> cluster = LoadCluster(arguments);
  if (!arguments.job.empty()) return RunJob(cluster, arguments.job);
  const Status status = cluster.ok() ? RunBackupProcess(*cluster) : cluster.status();
  if (status.ok()) return 0;
  fmt::print(stderr, "sixfold-backup: {}\n", MessageOf(status));
  return 1;
}

}  // namespace
}  // namespace sixfold::storage::backup

int main(int argc, char** argv) {
  sixfold::UsePrivateUmask();
  CLI::App app("The backup process of a Sixfold cluster");
  app.set_version_flag("--version", sixfold::ThisRelease().ToString());
  sixfold::storage::backup::Arguments arguments;
  app.add_option("--config", arguments.config, "Path of the configuration file")->required();
  app.add_option("--cluster", arguments.cluster,
                 "ID of the cluster, if the configuration file defines several");
  app.add_option("--host", arguments.host, "Name of this host, if the cluster has several");
  app.add_option("--job", arguments.job,
                 "Run the job that this JSON object describes instead of the continuous backup");
  CLI11_PARSE(app, argc, argv);
  std::signal(SIGPIPE, SIG_IGN);
  sixfold::RaiseOpenFileLimit();
  sixfold::InstallCrashHandler("backup");
  sixfold::storage::InstallMapGuard();
  return sixfold::storage::backup::Run(arguments);
}
