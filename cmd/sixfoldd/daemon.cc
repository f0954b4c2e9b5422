#include "cmd/sixfoldd/daemon.h"

#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <functional>

#include "core/base/log.h"
#include "core/base/os/stop_signals.h"
#include "core/control/cluster/health/health.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/cluster/view/endpoint_table.h"
#include "core/control/daemon_restart.h"
#include "core/control/deployment.h"
#include "core/control/host/supervisor/control_groups.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/host/upgrade/cluster_upgrade.h"
#include "core/control/host/upgrade/host_upgrade.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kWatchUs = 50'000;
constexpr uint64_t kStartupWarningIntervalMs = 10'000;

// After a restart, sockets that no cluster has taken within this time are closed.
constexpr uint64_t kInheritedSocketsUs = 60'000'000;

class Daemon {
 public:
  Daemon(Config config, const ServiceManager& service_manager, Launch& launch)
      : config_(std::move(config)), service_manager_(service_manager), launch_(launch) {}

  /// Returns the sockets to pass on if Run() has ended because sixfoldd is to be replaced.
  std::optional<topology::Listeners> TakeSuccessorSockets() {
    return std::move(successor_sockets_);
  }

  int Run() {
    const DaemonContext context{
        loop_,           clock_,   launch_.program_dir,
        groups_,         upgrade_, restarted_ ? &*launch_.inherited_sockets : nullptr,
        config_.clusters};
    for (const ClusterConfig& config : config_.clusters) {
      auto cluster = Deployment::Start(context, config_, config);
      if (!cluster.ok()) {
        Fail(std::string(MessageOf(cluster.status())));
        break;
      }
      clusters_.push_back({.deployment = std::move(*cluster), .announced = restarted_});
      if (restarted_) clusters_.back().deployment->RecordStarted();
    }
    const auto on_term = loop_.OnSignal(SIGTERM, [this] { Stop(); });
    const auto on_int = loop_.OnSignal(SIGINT, [this] { Stop(); });
    const auto on_hangup = loop_.OnSignal(SIGHUP, [this] { Apply(); });
    const auto on_install = loop_.OnSignal(SIGUSR2, [this] { upgrade_.AnnouncePrograms(); });
    UnblockStopSignals();
    EventLoop::Watch leftovers;
    if (restarted_)
      leftovers = loop_.After(kInheritedSocketsUs, [this] { launch_.inherited_sockets->clear(); });
    startup_watch_ = loop_.Every(kWatchUs, [this] { Watch(); });
    EventLoop::Watch watchdog;
    if (const uint64_t us = service_manager_.watchdog_us(); us != 0)
      watchdog = loop_.Every(us / 2, [this] {
        if (notified_ready_) service_manager_.PingWatchdog();
      });
    // The service manager's timer keeps running during an upgrade, but ours has started over.
    if (restarted_) service_manager_.PingWatchdog();
    if (clusters_.empty()) return status_;
    if (status_ != 0) Stop();
    loop_.Run();
    if (successor_sockets_) BlockStopSignals();
    return status_;
  }

 private:
  struct Cluster {
    std::unique_ptr<Deployment> deployment;
    bool announced = false;
    uint64_t last_warning_ms = 0;
  };

  void Fail(const std::string& text) {
    fmt::print(stderr, "sixfoldd: {}\n", text);
    status_ = 1;
  }

  void Stop() {
    if (stopping_) {
      for (const Cluster& cluster : clusters_) cluster.deployment->KillAll();
      return;
    }
    stopping_ = true;
    service_manager_.NotifyStopping();
    running_clusters_ = clusters_.size();
    for (const Cluster& cluster : clusters_)
      cluster.deployment->Stop([this] {
        if (--running_clusters_ == 0) loop_.Stop();
      });
  }

  /// Ends the loop and leaves all processes running, so that the installed sixfoldd can take over.
  void StopForSuccessor() {
    if (stopping_) return;
    log::Info("upgrade: replacing sixfoldd");
    service_manager_.PingWatchdog();  // The successor gets a full timeout to start.
    successor_sockets_.emplace();
    for (const ClusterUpgrade* const cluster : upgrade_.clusters())
      cluster->sockets().Export(&*successor_sockets_);
    loop_.Stop();
  }

  /// Returns true if an upgrade is unfinished. A process that fails then must not stop the others.
  bool IsUpgrading() const {
    return std::ranges::any_of(upgrade_.clusters(), [](const ClusterUpgrade* cluster) {
      return cluster->running() || cluster->failed();
    });
  }

  /// Applies the configuration file to every cluster.
  void Apply() {
    if (stopping_) return;
    for (const Cluster& cluster : clusters_) cluster.deployment->ReloadConfig();
  }

  void PrintEndpoints(const ManagedCluster& cluster) const {
    // Secrets are printed only to a terminal, so that they stay out of logs and the journal.
    const bool with_secrets = ::isatty(STDOUT_FILENO) != 0;
    const ClusterDescription description = cluster.view().Describe();
    fmt::print("{}\n", FormatEndpointTable(description, cluster.config(), config_, with_secrets));
    if (config_.rds_api && !description.rds_api_url.empty())
      fmt::print("{}\n", FormatAwsCommand(config_, description.rds_api_url, with_secrets));
    std::fflush(stdout);
  }

  // Follows the startup: prints each cluster's endpoints once it is up, logs what is still missing,
  // and notifies the service manager when all clusters are up.
  void Watch() {
    if (stopping_) return;
    for (Cluster& cluster : clusters_) {
      ManagedCluster* const first = cluster.deployment->first();
      cluster.announced |= first == nullptr;
      if (cluster.announced) continue;
      if (const auto problem = first->supervisor().FatalProblem(); problem && !IsUpgrading()) {
        Fail(*problem);
        return Stop();
      }
      const auto health = first->view().CheckHealth();
      if (health.missing.empty()) {
        cluster.deployment->RecordStarted();
        PrintEndpoints(*first);
        cluster.announced = true;
        continue;
      }
      const uint64_t now_ms = clock_.MonotonicMillis();
      if (cluster.last_warning_ms == 0) cluster.last_warning_ms = now_ms;
      if (now_ms - cluster.last_warning_ms < kStartupWarningIntervalMs) continue;
      cluster.last_warning_ms = now_ms;
      const std::string text = fmt::format("cluster {}: still waiting: {}", first->config().id,
                                           fmt::join(health.missing, "; "));
      log::Warning("{}", text);
      service_manager_.ExtendStartTimeout(text, 3 * kStartupWarningIntervalMs * 1000);
    }
    if (!notified_ready_ &&
        std::all_of(clusters_.begin(), clusters_.end(), std::mem_fn(&Cluster::announced)))
      notified_ready_ = service_manager_.NotifyReady("all endpoints are available");
    if (notified_ready_) startup_watch_.Cancel();
  }

  const Config config_;
  const ServiceManager service_manager_;
  Launch& launch_;
  const bool restarted_ = launch_.inherited_sockets.has_value();
  const ControlGroups groups_ = ControlGroups::OfThisProcess(restarted_);
  const SystemClock clock_;
  EventLoop loop_;
  HostUpgrade upgrade_{loop_, launch_.program_dir, launch_.arguments,
                       [this] { StopForSuccessor(); }};
  std::optional<topology::Listeners> successor_sockets_;
  std::vector<Cluster> clusters_;
  EventLoop::Watch startup_watch_;
  size_t running_clusters_ = 0;
  bool notified_ready_ = false;
  bool stopping_ = false;
  int status_ = 0;
};

}  // namespace

int RunDaemon(Config config, const ServiceManager& service_manager, Launch launch) {
  auto daemon = std::make_unique<Daemon>(std::move(config), service_manager, launch);
  const int status = daemon->Run();
  const auto sockets = daemon->TakeSuccessorSockets();
  if (!sockets) return status;
  daemon.reset();
  service_manager.RestoreEnvironment();
  launch.arguments.insert(launch.arguments.begin(), launch.program_dir + "/" + kDaemonProgram);
  log::Error("{}; the clusters keep running", MessageOf(RestartDaemon(launch.arguments, *sockets)));
  return 1;
}

}  // namespace sixfold::control
