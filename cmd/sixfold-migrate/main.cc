// sixfold-migrate carries out `sixfoldctl migration`, `sixfoldctl replica verify`, and the jobs
// with which sixfoldd restores a table. It reads a request from standard input. It is a separate
// program so that those two need no MySQL client library.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <csignal>
#include <iostream>
#include <iterator>

#include "core/cluster/release/release.h"
#include "core/migrate/migration.h"
#include "core/migrate/table_restore.h"
#include "core/migrate/verify/replica_verification.h"

namespace sixfold::migrate {
namespace {

/// Returns the reason for a failure, or an empty string.
std::string RunMigration(const Request& request) {
  Report report(request.as_json);
  std::string failure;
  try {
    if (request.restore) {
      TableRestore(request, report).Run();
    } else if (request.verify_replica) {
      VerifyReplica(request, report);
    } else {
      Migration(request, report).Run();
    }
  } catch (const MigrationError& error) {
    failure = error.what();
    const bool interrupted = error.number() != 0 && !error.is_refusal();
    if (interrupted && !request.restore) failure += "\nRun the same command again to continue.";
  }
  request.restore ? report.FinishJob(failure) : report.Finish(failure);
  return failure;
}

}  // namespace
}  // namespace sixfold::migrate

int main(int argc, char** argv) {
  CLI::App app("Migrate a MySQL or MariaDB server to Sixfold, on behalf of `sixfoldctl migration`");
  app.set_version_flag("--version", sixfold::ThisRelease().ToString());
  CLI11_PARSE(app, argc, argv);
  std::signal(SIGPIPE, SIG_IGN);
  std::string failure;
  const char* command = "migration";
  try {
    const std::string text(std::istreambuf_iterator<char>(std::cin), {});
    const auto request = sixfold::migrate::ParseRequest(text);
    if (request.restore) command = "table restore";
    if (request.verify_replica) command = "replica verify";
    failure = sixfold::migrate::RunMigration(request);
  } catch (const std::exception& error) {
    failure = error.what();
  }
  if (!failure.empty()) fmt::print(stderr, "sixfoldctl {}: {}\n", command, failure);
  return failure.empty() ? 0 : 1;
}
