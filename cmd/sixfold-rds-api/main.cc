// sixfold-rds-api serves the RDS API and the other AWS-compatible APIs. sixfoldd starts it with the
// listening socket as descriptor 3. It exits when sixfoldd does.
// With --query, it is a job that runs one statement of the console's query editor.
#include <sys/prctl.h>
#include <sys/socket.h>

#include <CLI/CLI.hpp>
#include <csignal>
#include <iostream>
#include <iterator>

#include "core/base/disk/open_files.h"
#include "core/base/disk/private_files.h"
#include "core/base/log.h"
#include "core/base/os/crash_handler.h"
#include "core/cluster/release/release.h"
#include "core/cluster/topology/access_files.h"
#include "core/rds/all_actions.h"
#include "core/rds/query_editor/editor_query.h"
#include "core/rds/server/aws_server.h"
#include "core/rds/server/background_tasks.h"

namespace sixfold::rds {
namespace {

constexpr int kInheritedSocket = 3;

bool IsListening(int socket) {
  int listening = 0;
  socklen_t length = sizeof(listening);
  return ::getsockopt(socket, SOL_SOCKET, SO_ACCEPTCONN, &listening, &length) == 0 && listening;
}

/// Reads the published keys for every request, so that a revocation takes effect at once.
KeySource KeysOf(const Config& config) {
  return [path = topology::AccessKeysFile(config.clusters.front())](const std::string& id) {
    const auto valid = topology::ReadAccessKeys(path);
    if (!valid.ok())
      throw AwsError(kServiceUnavailable, "The access keys are unavailable. See sixfoldd's log.");
    const auto key = std::ranges::find(valid->keys, id, &AccessKey::access_key);
    return key == valid->keys.end() ? std::nullopt : std::optional(*key);
  };
}

/// Returns only if the server cannot start. SIGTERM ends the process without any cleanup: its state
/// is always durable, and the instances roll back the transactions of closed connections.
Status Serve(const std::string& config_path, const std::string& host) {
  ASSIGN_OR_RETURN(Config config, LoadConfig(config_path, MissingPassword::kIgnore));
  RETURN_IF_ERROR(config.clusters.front().SelectHost(host));
  if (!config.rds_api) return InvalidArgument("{} has no section rds_api", config_path);
  if (!IsListening(kInheritedSocket))
    return FailedPrecondition("no listening socket was inherited; sixfoldd starts this program");
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  log::Init("rds-api", log::LevelOf(config.clusters.front().settings.log_level));
  InstallCrashHandler("rds-api");
  std::signal(SIGPIPE, SIG_IGN);
  RaiseOpenFileLimit();
  const SystemClock clock;
  EventLoop loop;
  Dispatcher dispatcher(config, AllActions(), KeysOf(config), clock);
  ASSIGN_OR_RETURN(const auto server,
                   AwsServer::Open(loop, config, dispatcher, UniqueFd(kInheritedSocket)));
  const BackgroundTasks tasks(config, dispatcher.locks(), clock);
  log::Info("serving the AWS-compatible APIs");
  loop.Run();
  return Internal("the event loop has stopped");
}

/// Follows the protocol of core/control/store/operations/job.h, and returns the exit status.
int RunQueryJob() {
  std::signal(SIGPIPE, SIG_IGN);
  const std::string input(std::istreambuf_iterator<char>(std::cin), {});
  const auto job = ParseStruct<messages::QueryJob>(input, "the request on standard input");
  if (!job.ok()) {
    fmt::print(stderr, "sixfold-rds-api: {}\n", MessageOf(job.status()));
    return 1;
  }
  fmt::print("{}\n", FormatJsonLossy(Json{{"result", ExecuteEditorQuery(*job)}}));
  return 0;
}

}  // namespace
}  // namespace sixfold::rds

int main(int argc, char** argv) {
  sixfold::UsePrivateUmask();
  CLI::App app("Serve the RDS API and the other AWS-compatible APIs of Sixfold");
  app.set_version_flag("--version", sixfold::ThisRelease().ToString());
  std::string config_path, host;
  CLI::Option* const config =
      app.add_option("--config", config_path, "Path of the configuration file");
  app.add_option("--host", host, "Name of this host in a multi-host cluster")->needs(config);
  bool query = false;
  app.add_flag("--query", query, "Run one statement of the console's query editor")
      ->excludes(config);
  app.require_option();
  CLI11_PARSE(app, argc, argv);
  if (query) return sixfold::rds::RunQueryJob();
  fmt::print(stderr, "sixfold-rds-api: {}\n",
             sixfold::MessageOf(sixfold::rds::Serve(config_path, host)));
  return 1;
}
