// Runs sixfold-replicator, which replicates the volume of a member of a global database. sixfoldd
// starts it as docs/internals/formats/global.md describes.
#include <CLI/CLI.hpp>
#include <csignal>

#include "cmd/sixfold-replicator/replicator_process.h"
#include "core/base/disk/open_files.h"
#include "core/base/disk/private_files.h"
#include "core/base/log.h"
#include "core/base/os/crash_handler.h"
#include "core/cluster/release/feature_level.h"
#include "storage/lmdb/map_guard.h"

namespace sixfold::storage::global {
namespace {

struct Arguments {
  std::string config;
  std::string cluster;
  std::string host;
};

Status Run(const Arguments& arguments) {
  ASSIGN_OR_RETURN(const Config config, LoadConfig(arguments.config, MissingPassword::kIgnore));
  ASSIGN_OR_RETURN(ClusterConfig cluster, config.Cluster(arguments.cluster));
  RETURN_IF_ERROR(cluster.SelectHost(arguments.host));
  RETURN_IF_ERROR(CheckThisRelease(cluster.id, cluster.data_dir));
  log::Init("replicator", log::LevelOf(cluster.settings.log_level));
  return ReplicatorProcess(cluster).Run();
}

}  // namespace
}  // namespace sixfold::storage::global

int main(int argc, char** argv) {
  sixfold::UsePrivateUmask();
  CLI::App app("Replicate a member of a global database. Normally started by sixfoldd.");
  app.set_version_flag("--version", sixfold::ThisRelease().ToString());
  sixfold::storage::global::Arguments arguments;
  app.add_option("--config", arguments.config, "Path of the configuration file")->required();
  app.add_option("--cluster", arguments.cluster,
                 "ID of the cluster, if the configuration file defines several");
  app.add_option("--host", arguments.host, "Name of this host, if the cluster has several");
  CLI11_PARSE(app, argc, argv);
  std::signal(SIGPIPE, SIG_IGN);
  sixfold::RaiseOpenFileLimit();
  sixfold::InstallCrashHandler("replicator");
  sixfold::storage::InstallMapGuard();
  const sixfold::Status status = sixfold::storage::global::Run(arguments);
  if (status.ok()) return 0;
  fmt::print(stderr, "sixfold-replicator: {}\n", sixfold::MessageOf(status));
  return 1;
}
