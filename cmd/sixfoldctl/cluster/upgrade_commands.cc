#include "cmd/sixfoldctl/cluster/upgrade_commands.h"

#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/clock.h"

namespace sixfold::control {
namespace {

constexpr unsigned kUpgradePollUs = 100'000;
// The API is unavailable while sixfoldd replaces itself.
constexpr uint64_t kDaemonRestartTimeoutMs = 60'000;

std::string ReleaseText(const Json& release) {
  if (release.is_null()) return "unknown";
  return fmt::format("{} (feature levels {} to {})", Cell(release, "version"),
                     Cell(release, "min_feature_level"), Cell(release, "max_feature_level"));
}

void PrintUpgrade(const Json& status) {
  fmt::print("state: {}\npolicy: {}\nfeature level: {}\ninstalled: {}\n", Cell(status, "state"),
             Cell(status, "policy"), Cell(status, "feature_level"),
             ReleaseText(status.at("installed")));
  for (const char* key : {"step", "problem"})
    if (status.at(key) != "") fmt::print("{}: {}\n", key, Cell(status, key));
  std::vector<std::vector<std::string>> rows{{"PROCESS", "PID", "RELEASE", "UP TO DATE"}};
  for (const Json& process : status.at("processes"))
    rows.push_back({Cell(process, "name"), Cell(process, "pid"), ReleaseText(process),
                    process.at("outdated") ? "no" : "yes"});
  fmt::print("\n");
  PrintTable(rows);
  if (status.at("other_clusters").empty()) return;
  PrintList(status.at("other_clusters"), {{"OTHER CLUSTER", "cluster"},
                                          {"STATE", "state"},
                                          {"POLICY", "policy"},
                                          {"FEATURE LEVEL", "feature_level"}});
}

/// Returns the first other cluster whose upgrade is in `state`, or an empty string.
std::string OtherClusterIn(const Json& status, const char* state) {
  for (const Json& other : status.at("other_clusters"))
    if (other.at("state") == state) return other.at("cluster");
  return "";
}

/// Returns a line that describes the upgrade in progress, or an empty string if it has ended.
std::string UpgradeProgress(const Json& status, bool all) {
  if (status.at("state") == "running")
    return fmt::format("[{}/{}] {}", Cell(status, "done"), Cell(status, "total"),
                       status.value("step", ""));
  const std::string other = all ? OtherClusterIn(status, "running") : "";
  return other.empty() ? "" : "waiting for cluster " + other;
}

/// Prints the progress to standard error until the upgrade has ended, and returns its last status.
StatusOr<Json> FollowUpgrade(const ClusterConfig& cluster, Json status, bool all) {
  const SystemClock clock;
  uint64_t answered_ms = clock.MonotonicMillis();
  std::string printed;
  for (std::string line; !(line = UpgradeProgress(status, all)).empty();) {
    if (!line.ends_with(' ') && std::exchange(printed, line) != line)
      fmt::print(stderr, "{}\n", line);
    ::usleep(kUpgradePollUs);
    auto response = RequestJson(cluster, "GET", "/v1/upgrade");
    if (response.ok()) {
      status = *std::move(response);
      answered_ms = clock.MonotonicMillis();
    } else if (clock.MonotonicMillis() - answered_ms >= kDaemonRestartTimeoutMs) {
      return response.status();
    }
  }
  return status;
}

int ReportUpgradeOutcome(const Json& status, bool all, bool as_json) {
  if (status.at("state") == "failed")
    return ReportFailure(fmt::format(
        "the upgrade has stopped: {}. Install working programs, then run `sixfoldctl upgrade "
        "start` again",
        Cell(status, "problem")));
  if (const std::string other = OtherClusterIn(status, "failed"); all && !other.empty())
    return ReportFailure(fmt::format(
        "the upgrade of cluster {0} has stopped; see `sixfoldctl --cluster {0} upgrade show`",
        other));
  return ReportSuccess(
      as_json, status,
      status.at("state") == "current"
          ? fmt::format("all processes run Sixfold {}; the feature level is {}",
                        ReleaseText(status.at("installed")), Cell(status, "feature_level"))
          : fmt::format("the upgrade is {}; see `sixfoldctl upgrade show`", Cell(status, "state")));
}

}  // namespace

UpgradeCommands::UpgradeCommands(CLI::App& app)
    : upgrade_(app.add_subcommand("upgrade", "Switch the processes to newly installed programs")),
      show_(upgrade_->add_subcommand("show", "Show the release that each process runs")),
      start_(upgrade_->add_subcommand("start", "Replace the outdated processes one at a time")) {
  upgrade_->require_subcommand(1);
  start_->add_flag("--all", all_, "Upgrade all clusters of this host, whatever their policies");
  start_->add_flag("--no-wait", no_wait_, "Return as soon as the upgrade has started");
}

int UpgradeCommands::Run(const Invocation& call) {
  auto status = show_->parsed()
                    ? RequestJson(call.cluster, "GET", "/v1/upgrade")
                    : RequestJson(call.cluster, "POST", "/v1/upgrade", Json{{"all", all_}});
  if (status.ok() && start_->parsed() && !no_wait_)
    status = FollowUpgrade(call.cluster, *status, all_);
  if (!status.ok()) return ReportFailure(status.status());
  if (start_->parsed()) return ReportUpgradeOutcome(*status, all_, call.as_json);
  if (!call.as_json) PrintUpgrade(*status);
  return ReportSuccess(call.as_json, *status, "");
}

}  // namespace sixfold::control
