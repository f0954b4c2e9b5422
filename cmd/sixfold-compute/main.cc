// The entry point of sixfold-compute, the process of one DB instance. sixfoldd starts it as a
// reader and may later promote it to the writer through its control socket.
//
// The exit status is 0 after a shutdown, 1 if the server cannot start, 2 if the configuration is
// invalid or does not match the volume, and 75 if the process asks to be restarted because of a
// backtrack.
#include <CLI/CLI.hpp>
#include <csignal>
#include <cstdio>
#include <string>

#include "cmd/sixfold-compute/export_jobs.h"
#include "cmd/sixfold-compute/parameter_jobs.h"
#include "core/base/disk/open_files.h"
#include "core/base/disk/private_files.h"
#include "core/base/log.h"
#include "core/base/os/crash_handler.h"
#include "core/base/stack_guard.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/release/feature_level.h"
#include "core/instance/command_line.h"
#include "core/instance/startup.h"
#include "core/server/server.h"
#include "core/server/variables/parameters.h"
#include "storage/lmdb/map_guard.h"

namespace {

/// Prepares the process for a job, which needs no password, and returns the cluster.
sixfold::StatusOr<sixfold::ClusterConfig> PrepareJob(
    const sixfold::instance::CommandLine& options) {
  ASSIGN_OR_RETURN(const auto config,
                   sixfold::LoadConfig(options.config_path, sixfold::MissingPassword::kIgnore));
  ASSIGN_OR_RETURN(auto cluster, config.Cluster(options.cluster_id));
  RETURN_IF_ERROR(cluster.SelectHost(options.host));
  RETURN_IF_ERROR(sixfold::CheckThisRelease(cluster.id, cluster.data_dir));
  sixfold::log::Init("export", sixfold::log::LevelOf(cluster.settings.log_level));
  sixfold::InstallCrashHandler("export");
  std::signal(SIGPIPE, SIG_IGN);
  sixfold::RaiseOpenFileLimit();
  sixfold::storage::InstallMapGuard();
  return cluster;
}

int Run(const sixfold::instance::CommandLine& options) {
  const auto cluster = sixfold::instance::LoadCluster(options.config_path, options.cluster_id,
                                                      options.host, options.instance_id);
  if (!cluster.ok()) return sixfold::instance::ReportCannotWork(cluster.status());
  const sixfold::InstanceConfig* self = cluster->FindInstance(options.instance_id);
  const sixfold::Status parameters =
      sixfold::server::Parameters::Check({cluster->parameters, self->parameters});
  if (!parameters.ok()) return sixfold::instance::ReportCannotWork(parameters);
  sixfold::instance::PrepareProcess(*cluster, options.instance_id);
  sixfold::UseStatementThreadStacks();
  sixfold::server::Server server(*cluster, *self);
  if (const sixfold::Status started = server.Start(); !started.ok())
    return sixfold::instance::ReportFailedStart(started);
  server.RunUntilStopped();
  return server.exit_status();
}

}  // namespace

int main(int argc, char** argv) {
  sixfold::UsePrivateUmask();
  CLI::App app{"Run one DB instance of a Sixfold cluster. Normally started by sixfoldd."};
  sixfold::instance::CommandLine options(app);
  std::string job;
  app.add_option("--job", job, "Run the step of a snapshot export that this JSON object describes");
  CLI11_PARSE(app, argc, argv);
  if (*options.describe_parameters) return sixfold::server::DescribeParametersJob();
  if (*options.check_parameters) return sixfold::server::CheckParametersJob(options.parameters);
  if (options.config_path.empty()) return app.exit(CLI::RequiredError("--config"));
  if (!job.empty()) return sixfold::server::RunExportJob(PrepareJob(options), job);
  if (options.instance_id.empty()) return app.exit(CLI::RequiredError("--instance"));
  return Run(options);
}
