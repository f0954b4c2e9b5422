// sixfoldd reads the configuration file, starts or adopts the processes of its clusters, monitors
// them and performs failovers. It runs in the foreground.
//
// SIGTERM or SIGINT starts a graceful shutdown, and a second one kills all processes. SIGHUP
// applies the configuration file.
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <functional>

#include "core/base/disk/open_files.h"
#include "core/base/disk/private_files.h"
#include "core/base/log.h"
#include "core/base/os/crash_handler.h"
#include "core/base/version.h"
#include "core/control/cluster_control.h"
#include "core/control/health/health.h"
#include "core/control/service_manager.h"
#include "core/control/supervisor/control_groups.h"
#include "core/control/view/cluster_view.h"
#include "core/control/view/endpoint_table.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kWatchUs = 50'000;
constexpr uint64_t kStartupWarningIntervalMs = 10'000;
constexpr size_t kRecentLines = 200;  // The number of log lines retained as events.

class Daemon {
 public:
  Daemon(Config config, const ServiceManager& service_manager)
      : config_(std::move(config)), service_manager_(service_manager) {}

  int Run() {
    ControlOptions options;
    options.config_path = config_.path;
    options.config_text = config_.text;
    options.program_dir = std::filesystem::read_symlink("/proc/self/exe").parent_path().string();
    options.groups = &groups_;
    options.file_clusters = config_.clusters;
    for (const ClusterConfig& config : config_.clusters) {
      auto cluster = ClusterControl::Start(loop_, clock_, config, options);
      if (!cluster.ok()) {
        Fail(std::string(MessageOf(cluster.status())));
        break;
      }
      clusters_.push_back({std::move(*cluster)});
    }
    const auto on_term = loop_.OnSignal(SIGTERM, [this] { Stop(); });
    const auto on_int = loop_.OnSignal(SIGINT, [this] { Stop(); });
    const auto on_hangup = loop_.OnSignal(SIGHUP, [this] { Apply(); });
    const auto watch = loop_.Every(kWatchUs, [this] { Watch(); });
    EventLoop::Watch watchdog;
    if (const uint64_t us = service_manager_.watchdog_us(); us != 0)
      watchdog = loop_.Every(us / 2, [this] {
        if (notified_ready_) service_manager_.PingWatchdog();
      });
    if (clusters_.empty()) return status_;
    if (status_ != 0) Stop();
    loop_.Run();
    return status_;
  }

 private:
  struct Cluster {
    std::unique_ptr<ClusterControl> control;
    bool announced = false;
    uint64_t last_warning_ms = 0;
  };

  void Fail(const std::string& text) {
    fmt::print(stderr, "sixfoldd: {}\n", text);
    status_ = 1;
  }

  void Stop() {
    if (stopping_) {
      for (const Cluster& cluster : clusters_) cluster.control->KillAll();
      return;
    }
    stopping_ = true;
    service_manager_.NotifyStopping();
    running_clusters_ = clusters_.size();
    for (const Cluster& cluster : clusters_)
      cluster.control->Stop([this] {
        if (--running_clusters_ == 0) loop_.Stop();
      });
  }

  /// Applies the configuration file to every cluster.
  void Apply() {
    if (stopping_) return;
    for (const Cluster& cluster : clusters_) cluster.control->ReloadConfig();
  }

  void PrintEndpoints(const ClusterControl& cluster) const {
    // Secrets are printed only to a terminal, so that they stay out of logs and the journal.
    const bool with_secrets = ::isatty(STDOUT_FILENO) != 0;
    const ClusterDescription description = cluster.view().Describe();
    fmt::print("{}\n",
               FormatEndpointTable(description, cluster.config(), config_.path, with_secrets));
    if (config_.rds_api && !description.rds_api_url.empty())
      fmt::print("{}\n", FormatAwsCommand(*config_.rds_api, description.rds_api_url, with_secrets));
    std::fflush(stdout);
  }

  // Follows the startup: prints each cluster's endpoints once it is up, logs what is still missing,
  // and notifies the service manager when all clusters are up.
  void Watch() {
    if (stopping_) return;
    for (Cluster& cluster : clusters_) {
      if (cluster.announced) continue;
      if (const auto problem = cluster.control->supervisor().FatalProblem()) {
        Fail(*problem);
        return Stop();
      }
      const auto health = cluster.control->view().CheckHealth();
      if (health.missing.empty()) {
        PrintEndpoints(*cluster.control);
        cluster.announced = true;
        continue;
      }
      const uint64_t now_ms = clock_.MonotonicMillis();
      if (cluster.last_warning_ms == 0) cluster.last_warning_ms = now_ms;
      if (now_ms - cluster.last_warning_ms < kStartupWarningIntervalMs) continue;
      cluster.last_warning_ms = now_ms;
      const std::string text =
          fmt::format("cluster {}: still waiting: {}", cluster.control->config().id,
                      fmt::join(health.missing, "; "));
      log::Warning("{}", text);
      service_manager_.ExtendStartTimeout(text, 3 * kStartupWarningIntervalMs * 1000);
    }
    if (!notified_ready_ &&
        std::all_of(clusters_.begin(), clusters_.end(), std::mem_fn(&Cluster::announced)))
      notified_ready_ = service_manager_.NotifyReady("all endpoints are available");
  }

  const Config config_;
  const ServiceManager service_manager_;
  const ControlGroups groups_ = ControlGroups::OfThisProcess();
  const SystemClock clock_;
  EventLoop loop_;
  std::vector<Cluster> clusters_;
  size_t running_clusters_ = 0;
  bool notified_ready_ = false;
  bool stopping_ = false;
  int status_ = 0;
};

int Main(const std::string& config_path, const std::string& host) {
  const ServiceManager service_manager = ServiceManager::FromEnvironment();
  auto config = LoadConfig(config_path, MissingPassword::kCreate);
  if (!config.ok()) {
    fmt::print(stderr, "sixfoldd: {}\n", MessageOf(config.status()));
    return 1;
  }
  for (ClusterConfig& cluster : config->clusters) {
    if (const Status selected = cluster.SelectHost(host); !selected.ok()) {
      fmt::print(stderr, "sixfoldd: {}\n", MessageOf(selected));
      return 1;
    }
  }
  log::Init("sixfoldd", log::LevelOf(config->clusters[0].settings.log_level));
  log::KeepRecent(kRecentLines);
  InstallCrashHandler("sixfoldd");
  RaiseOpenFileLimit();
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGHUP, SIG_IGN);
  for (const std::string& warning : config->warnings) log::Warning("{}", warning);
  return Daemon(std::move(*config), service_manager).Run();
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
  CLI::App app("Start the Sixfold clusters of a configuration file and keep them running");
  app.set_version_flag("--version", sixfold::kVersion);
  std::string config_path = sixfold::kInstalledConfig, host;
  app.add_option("--config", config_path,
                 fmt::format("Use this configuration file (default: {})", config_path));
  app.add_option("--host", host,
                 "Run as this host of a multi-host cluster (default: the system's host name)");
  bool lift_limits = false;
  app.add_flag("--lift-limits", lift_limits,
               "Reset the control group so that systemd can start sixfoldd again, then exit");
  CLI11_PARSE(app, argc, argv);
  if (lift_limits) return sixfold::control::RunLiftLimits();
  return sixfold::control::Main(config_path, host);
}
