// sixfold-publisher sends the logs, metrics and events of one cluster on this host to external
// services. sixfoldd starts it, and it exits when sixfoldd does.
#include <sys/prctl.h>

#include <CLI/CLI.hpp>
#include <csignal>

#include "core/base/disk/private_files.h"
#include "core/base/log.h"
#include "core/base/os/crash_handler.h"
#include "core/cluster/release/release.h"
#include "core/publisher/publisher.h"

namespace sixfold::publisher {
namespace {

struct Arguments {
  std::string config;
  std::string cluster;
  std::string host;
  int64_t since_us = 0;
};

/// Blocks the signals that stop the process, in the threads that it starts later too.
sigset_t BlockStopSignals() {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGTERM);
  ::sigaddset(&signals, SIGINT);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  return signals;
}

Status Run(const Arguments& arguments) {
  constexpr timespec kStatusInterval{.tv_sec = 0, .tv_nsec = 500'000'000};
  const sigset_t stop_signals = BlockStopSignals();
  ASSIGN_OR_RETURN(const Config file, LoadConfig(arguments.config, MissingPassword::kIgnore));
  ASSIGN_OR_RETURN(ClusterConfig cluster, file.Cluster(arguments.cluster));
  RETURN_IF_ERROR(cluster.SelectHost(arguments.host));
  log::Init("publisher", log::LevelOf(cluster.settings.log_level));
  const SystemClock clock;
  Publisher publisher(cluster, clock);
  RETURN_IF_ERROR(publisher.Start(arguments.since_us));
  while (::sigtimedwait(&stop_signals, nullptr, &kStatusInterval) < 0) publisher.WriteStatus();
  publisher.Stop();
  return OkStatus();
}

}  // namespace
}  // namespace sixfold::publisher

int main(int argc, char** argv) {
  sixfold::UsePrivateUmask();
  CLI::App app("Publish the logs, metrics and events of a Sixfold cluster");
  app.set_version_flag("--version", sixfold::ThisRelease().ToString());
  sixfold::publisher::Arguments arguments;
  app.add_option("--config", arguments.config, "Path of the configuration file")->required();
  app.add_option("--cluster", arguments.cluster,
                 "ID of the cluster, if the configuration file defines several");
  app.add_option("--host", arguments.host, "Name of this host, if the cluster has several");
  app.add_option("--since", arguments.since_us,
                 "Unix time in microseconds from which a new channel publishes")
      ->required();
  CLI11_PARSE(app, argc, argv);
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  std::signal(SIGPIPE, SIG_IGN);
  sixfold::InstallCrashHandler("publisher");
  const sixfold::Status status = sixfold::publisher::Run(arguments);
  if (!status.ok()) fmt::print(stderr, "sixfold-publisher: {}\n", sixfold::MessageOf(status));
  return status.ok() ? 0 : 1;
}
