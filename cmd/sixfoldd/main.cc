// sixfoldd reads the configuration file, starts or adopts the processes of its clusters, monitors
// them and performs failovers. It runs in the foreground.
//
// SIGTERM or SIGINT starts a graceful shutdown, and a second one kills all processes. SIGHUP
// applies the configuration file. SIGUSR2 announces that new programs have been installed.
#include <openssl/crypto.h>

#include <CLI/CLI.hpp>
#include <csignal>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldd/daemon.h"
#include "cmd/sixfoldd/development_mode.h"
#include "core/base/disk/open_files.h"
#include "core/base/disk/private_files.h"
#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/base/net/tls_identity.h"
#include "core/base/os/crash_handler.h"
#include "core/base/os/program_path.h"
#include "core/cluster/release/feature_level.h"
#include "core/control/daemon_restart.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/host/supervisor/control_groups.h"
#include "core/control/service_manager.h"

namespace sixfold::control {
namespace {

constexpr size_t kRecentLines = 200;  // The number of log lines retained as events.

StatusOr<Config> LoadHostConfig(const std::string& path, const std::string& host,
                                MissingPassword missing_password) {
  ASSIGN_OR_RETURN(Config config, LoadConfig(path, missing_password));
  for (ClusterConfig& cluster : config.clusters)
    RETURN_IF_ERROR(cluster.SelectHost(host.empty() ? HostOfCertificate(cluster) : host));
  return config;
}

int Main(const std::string& config_path, const std::string& host,
         std::vector<std::string> arguments) {
  std::signal(SIGUSR2, SIG_IGN);
  const ServiceManager service_manager = ServiceManager::FromEnvironment();
  Launch launch{OwnProgramDirectory(), std::move(arguments), TakeRestartSockets()};
  auto config = LoadHostConfig(config_path, host, MissingPassword::kCreate);
  if (!config.ok()) {
    fmt::print(stderr, "sixfoldd: {}\n", MessageOf(config.status()));
    return 1;
  }
  log::Init("sixfoldd", log::LevelOf(config->clusters[0].settings.log_level));
  log::KeepRecent(kRecentLines);
  InstallCrashHandler("sixfoldd");
  RaiseOpenFileLimit();
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGHUP, SIG_IGN);
  for (const std::string& warning : config->warnings) log::Warning("{}", warning);
  return RunDaemon(std::move(*config), service_manager, std::move(launch));
}

Status CheckConfig(const std::string& config_path, const std::string& host) {
  ASSIGN_OR_RETURN(const Config config,
                   LoadHostConfig(config_path, host, MissingPassword::kIgnore));
  for (const ClusterConfig& cluster : config.clusters) {
    RETURN_IF_ERROR(CheckThisRelease(cluster.id, cluster.data_dir));
    if (cluster.is_multi_host()) RETURN_IF_ERROR(TlsIdentity::Load(cluster.tls, {}).status());
  }
  return OkStatus();
}

/// Prints the outcome of CheckConfig() in the format of a job
/// (core/control/store/operations/job.h).
int RunCheck(const std::string& config_path, const std::string& host) {
  using Json = nlohmann::json;
  const Status status = CheckConfig(config_path, host);
  const Json outcome =
      status.ok()
          ? Json{{"result", Json::object()}}
          : Json{{"error",
                  {{"code", static_cast<int>(status.code())}, {"message", MessageOf(status)}}}};
  fmt::print("{}\n", FormatJsonLossy(outcome));
  return status.ok() ? 0 : 1;
}

int RunForDevelopment(const std::string& config_path) {
  if (const Status prepared = PrepareDevelopmentConfig(config_path); !prepared.ok()) {
    fmt::print(stderr, "sixfoldd: {}\n", MessageOf(prepared));
    return 1;
  }
  fmt::print(stderr, "{}\n", DevelopmentNotice(config_path));
  return Main(config_path, /*host=*/"", {"--config", config_path});
}

int RunLiftLimits() {
  const Status lifted = LiftLimits();
  if (!lifted.ok()) fmt::print(stderr, "sixfoldd: {}\n", MessageOf(lifted));
  return lifted.ok() ? 0 : 1;
}

}  // namespace
}  // namespace sixfold::control

int main(int argc, char** argv) {
  sixfold::UsePrivateUmask();
  // The thread of an abandoned BlockingCall can still be using OpenSSL when the process exits.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
  CLI::App app("Start the Sixfold clusters of a configuration file and keep them running");
  app.set_version_flag("--version", sixfold::ThisRelease().ToString());
  std::string config_path = sixfold::kInstalledConfig, host;
  app.add_option("--config", config_path,
                 fmt::format("Use this configuration file (default: {})", config_path));
  app.add_option("--host", host,
                 "Run as this host of a multi-host cluster (default: the one in its certificate)");
  bool lift_limits = false;
  app.add_flag("--lift-limits", lift_limits,
               "Reset the control group so that systemd can start sixfoldd again, then exit");
  bool check = false;
  app.add_flag("--check", check,
               "Check that this program can run the configured clusters, print the result as JSON, "
               "then exit");
  bool dev = false;
  app.add_flag("--dev", dev,
               "Run a small cluster for development, by default in the directory sixfold-dev")
      ->excludes("--host", "--check", "--lift-limits");
  CLI11_PARSE(app, argc, argv);
  if (dev && app.count("--config") == 0) config_path = sixfold::control::kDevelopmentConfig;
  if (dev) return sixfold::control::RunForDevelopment(config_path);
  if (check) return sixfold::control::RunCheck(config_path, host);
  if (lift_limits) return sixfold::control::RunLiftLimits();
  return sixfold::control::Main(config_path, host, {argv + 1, argv + argc});
}
