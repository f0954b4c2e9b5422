// sixfold-proxy serves the cluster's endpoints on one host. When sixfoldd starts it, it inherits
// the listening sockets. When it is run on its own, it opens them itself.
//
// SIGTERM and SIGINT stop it. SIGUSR1 tells it that another proxy has taken over: it stops
// accepting clients, and exits when the connections that it relays have ended.
#include <CLI/CLI.hpp>
#include <csignal>
#include <cstdlib>

#include "core/base/disk/open_files.h"
#include "core/base/disk/private_files.h"
#include "core/base/log.h"
#include "core/base/os/crash_handler.h"
#include "core/cluster/release/feature_level.h"
#include "proxy/proxy_server.h"

namespace sixfold {
namespace {

StatusOr<ClusterConfig> LoadCluster(const std::string& config_path, const std::string& cluster_id,
                                    const std::string& host) {
  ASSIGN_OR_RETURN(const Config config, LoadConfig(config_path));
  ASSIGN_OR_RETURN(ClusterConfig cluster, config.Cluster(cluster_id));
  RETURN_IF_ERROR(cluster.SelectHost(host));
  RETURN_IF_ERROR(CheckThisRelease(cluster.id, cluster.data_dir));
  return cluster;
}

StatusOr<topology::Listeners> InheritedSockets(const char* variable) {
  const char* const value = std::getenv(variable);
  return topology::ParseInheritedListeners(value != nullptr ? value : "");
}

int Run(const std::string& config_path, const std::string& cluster_id, const std::string& host) {
  const auto load = [&] { return LoadCluster(config_path, cluster_id, host); };
  const auto cluster = load();
  if (!cluster.ok()) {
    fmt::print(stderr, "{}\n", MessageOf(cluster.status()));
    return 2;
  }
  log::Init("proxy", log::LevelOf(cluster->settings.log_level));
  InstallCrashHandler("proxy");
  std::signal(SIGPIPE, SIG_IGN);
  RaiseOpenFileLimit();
  auto listeners = InheritedSockets(topology::kListenFdsVariable);
  auto clients = InheritedSockets(topology::kClientFdsVariable);
  if (!listeners.ok() || !clients.ok()) {
    log::Error("{}", MessageOf(listeners.ok() ? clients.status() : listeners.status()));
    return 2;
  }
  EventLoop loop;
  const SystemClock clock;
  const auto server = proxy::ProxyServer::Open(loop, clock, *cluster, std::move(*listeners));
  if (!server.ok()) {
    log::Error("{}", MessageOf(server.status()));
    return 1;
  }
  (*server)->SetLoader(load);
  (*server)->AdmitInherited(*std::move(clients));
  const auto on_term = loop.OnSignal(SIGTERM, [&] { loop.Stop(); });
  const auto on_int = loop.OnSignal(SIGINT, [&] { loop.Stop(); });
  const auto on_retire = loop.OnSignal(SIGUSR1, [&] { (*server)->Retire([&] { loop.Stop(); }); });
  log::Info("serving {} endpoints", cluster->endpoints.size());
  loop.Run();
  log::Info("stopping");
  return 0;
}

}  // namespace
}  // namespace sixfold

int main(int argc, char** argv) {
  sixfold::UsePrivateUmask();
  CLI::App app(
      "Sixfold proxy: routes client connections from the cluster's endpoints to its instances");
  app.set_version_flag("--version", sixfold::ThisRelease().ToString());
  std::string config_path, cluster_id, host;
  app.add_option("--config", config_path, "Path of the configuration file")->required();
  app.add_option("--cluster", cluster_id, "ID of the cluster, if the file defines several");
  app.add_option("--host", host, "Name of this host, if the cluster has several");
  CLI11_PARSE(app, argc, argv);
  return sixfold::Run(config_path, cluster_id, host);
}
