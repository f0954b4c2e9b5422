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
#include "core/instance/command_line.h"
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

int Run(const instance::CommandLine& options) {
  const auto cluster = instance::LoadCluster(options.config_path, options.cluster_id, options.host,
                                             options.instance_id);
  if (!cluster.ok()) return instance::ReportCannotWork(cluster.status());
  IgnoreClientEnvironment();
  instance::PrepareProcess(*cluster, options.instance_id);
  Server server(*cluster, *cluster->FindInstance(options.instance_id));
  if (const Status started = server.Start(); !started.ok())
    return instance::ReportFailedStart(started);
  std::_Exit(server.Run());
}

}  // namespace
}  // namespace sixfold::postgres

int main(int argc, char** argv) {
  namespace postgres = sixfold::postgres;
  sixfold::UsePrivateUmask();
  if (argc > 3 && argv[1] == std::string_view(postgres::kSandboxOption))
    std::_Exit(postgres::RunSandbox(argv[2], argv + 3, postgres::EmbeddedHandoffLibrary()));
  CLI::App app{"Run one PostgreSQL instance of a Sixfold cluster. Normally started by sixfoldd."};
  sixfold::instance::CommandLine options(app);
  uint32_t version = 0;
  app.add_option("--engine-version", version,
                 "Major version for these two options (default: the newest installed one)");
  CLI11_PARSE(app, argc, argv);
  if (*options.describe_parameters) return postgres::DescribeParametersJob(version);
  if (*options.check_parameters) return postgres::CheckParametersJob(version, options.parameters);
  if (options.config_path.empty()) return app.exit(CLI::RequiredError("--config"));
  if (options.instance_id.empty()) return app.exit(CLI::RequiredError("--instance"));
  return postgres::Run(options);
}
