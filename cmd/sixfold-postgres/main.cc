// The entry point of sixfold-postgres, the process of one PostgreSQL instance. sixfoldd starts it
// as a reader and may later promote it to the writer through its control socket.
//
// The exit status is 0 after a shutdown, 1 if the server cannot start or gives up the writer role,
// and 2 if the configuration, the volume or the host does not allow it to work.
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <string>

#include "cmd/sixfold-postgres/embedded_library.h"
#include "cmd/sixfold-postgres/parameter_jobs.h"
#include "core/base/disk/private_files.h"
#include "core/cluster/release/release.h"
#include "core/instance/startup.h"
#include "core/postgres/sandbox/sandbox_init.h"
#include "core/postgres/server.h"

namespace sixfold::postgres {
namespace {

/// Removes variables such as PGHOSTADDR, with which libpq would connect to another server.
void IgnoreClientEnvironment() {
  std::vector<std::string> names;
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (const std::string_view text = *entry; text.starts_with("PG"))
      names.emplace_back(text.substr(0, text.find('=')));
  for (const std::string& name : names) ::unsetenv(name.c_str());
}

int Run(const std::string& config_path, const std::string& cluster_id, const std::string& host,
        const std::string& instance_id) {
  const auto cluster = instance::LoadCluster(config_path, cluster_id, host, instance_id);
  if (!cluster.ok()) return instance::ReportCannotWork(cluster.status());
  IgnoreClientEnvironment();
  instance::PrepareProcess(*cluster, instance_id);
  Server server(*cluster, *cluster->FindInstance(instance_id));
  if (const Status started = server.Start(); !started.ok())
    return instance::ReportFailedStart(started);
  std::_Exit(server.Run());
}

}  // namespace
}  // namespace sixfold::postgres

int main(int argc, char** argv) {
  using namespace sixfold::postgres;
  sixfold::UsePrivateUmask();
  if (argc > 3 && argv[1] == std::string_view(kSandboxOption))
    std::_Exit(RunSandbox(argv[2], argv + 3, EmbeddedHandoffLibrary()));
  CLI::App app{"Run one PostgreSQL instance of a Sixfold cluster. Normally started by sixfoldd."};
  app.set_version_flag("--version", sixfold::ThisRelease().ToString());
  std::string config_path, cluster_id, host, instance_id;
  app.add_option("--config", config_path, "Path of the configuration file");
  app.add_option("--cluster", cluster_id, "Cluster ID, if the file defines several clusters");
  app.add_option("--host", host, "Name of this host, if the cluster has several hosts");
  app.add_option("--instance", instance_id, "ID of the instance to run");
  const auto* const describe = app.add_flag("--describe-parameters")
                                   ->description("Print the possible parameters, then exit");
  std::string values;
  const auto* const check = app.add_option("--check-parameters", values,
                                           "Validate a JSON object of parameters, then exit");
  uint32_t version = 0;
  app.add_option("--engine-version", version,
                 "Major version for these two options (default: the newest installed one)");
  CLI11_PARSE(app, argc, argv);
  if (*describe) return DescribeParametersJob(version);
  if (*check) return CheckParametersJob(version, values);
  if (config_path.empty()) return app.exit(CLI::RequiredError("--config"));
  if (instance_id.empty()) return app.exit(CLI::RequiredError("--instance"));
  return Run(config_path, cluster_id, host, instance_id);
}
