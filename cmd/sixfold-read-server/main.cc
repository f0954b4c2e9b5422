// Runs sixfold-read-server, which serves the rows of one storage node to instances without a local
// copy. sixfoldd starts it.
//
// The exit status is 0 after a shutdown, 1 if the server cannot start, and 2 if the configuration
// is invalid.
#include <CLI/CLI.hpp>
#include <csignal>

#include "cmd/sixfold-read-server/read_server_process.h"
#include "core/base/disk/open_files.h"
#include "core/base/disk/private_files.h"
#include "core/base/log.h"
#include "core/base/os/crash_handler.h"
#include "core/base/stack_guard.h"
#include "core/cluster/release/feature_level.h"
#include "storage/lmdb/map_guard.h"

namespace sixfold::storage::remote {
namespace {

struct Arguments {
  std::string config;
  std::string cluster;
  std::string host;
  std::string node;
};

StatusOr<ClusterConfig> LoadCluster(const Arguments& arguments) {
  ASSIGN_OR_RETURN(const Config config, LoadConfig(arguments.config, MissingPassword::kIgnore));
  ASSIGN_OR_RETURN(ClusterConfig cluster, config.Cluster(arguments.cluster));
  RETURN_IF_ERROR(cluster.SelectHost(arguments.host));
  RETURN_IF_ERROR(CheckThisRelease(cluster.id, cluster.data_dir));
  const std::optional<StorageNodeConfig> node = cluster.FindStorageNode(arguments.node);
  if (!node || !cluster.IsLocal(*node))
    return NotFound("{}: no storage node \"{}\" on this host", arguments.config, arguments.node);
  return cluster;
}

int Run(const Arguments& arguments) {
  const StatusOr<ClusterConfig> cluster = LoadCluster(arguments);
  if (!cluster.ok()) {
    fmt::print(stderr, "sixfold-read-server: {}\n", MessageOf(cluster.status()));
    return 2;
  }
  log::Init("read-server " + arguments.node, log::LevelOf(cluster->settings.log_level));
  const Status status =
      ReadServerProcess(*cluster, *cluster->FindStorageNode(arguments.node)).Run();
  if (!status.ok()) log::Error("cannot start the read server: {}", MessageOf(status));
  return status.ok() ? 0 : 1;
}

}  // namespace
}  // namespace sixfold::storage::remote

int main(int argc, char** argv) {
  sixfold::UsePrivateUmask();
  CLI::App app("Serve a storage node's rows to remote instances. Normally started by sixfoldd.");
  app.set_version_flag("--version", sixfold::ThisRelease().ToString());
  sixfold::storage::remote::Arguments arguments;
  app.add_option("--config", arguments.config, "Path of the configuration file")->required();
  app.add_option("--node", arguments.node, "Name of the storage node or of its AZ")->required();
  app.add_option("--cluster", arguments.cluster,
                 "ID of the cluster, if the configuration file defines several");
  app.add_option("--host", arguments.host, "Name of this host, if the cluster has several");
  CLI11_PARSE(app, argc, argv);
  std::signal(SIGPIPE, SIG_IGN);
  sixfold::RaiseOpenFileLimit();
  sixfold::InstallCrashHandler("read-server");
  sixfold::UseStatementThreadStacks();
  sixfold::storage::InstallMapGuard();
  return sixfold::storage::remote::Run(arguments);
}
