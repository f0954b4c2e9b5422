#include "cmd/sixfoldctl/cluster/pause_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/outcome.h"
#include "core/control/cluster/backup/backup_status.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kPauseTimeoutMs = 180'000;

}  // namespace

PauseCommands::PauseCommands(CLI::App& cluster)
    : pause_(cluster.add_subcommand("pause", "Pause an idle serverless cluster now")),
      resume_(
          cluster.add_subcommand("resume", "Resume a paused cluster without connecting to it")) {
  for (CLI::App* const command : {pause_, resume_})
    command->add_option("ID", id_, "Cluster ID (default: the selected cluster)");
}

int PauseCommands::Run(const Invocation& call) {
  const ClusterConfig cluster =
      id_.empty() ? call.cluster : ClusterConfig{.id = id_, .data_dir = call.owner.data_dir};
  const auto response = RequestJson(cluster, "POST", pause_->parsed() ? "/v1/pause" : "/v1/resume",
                                    Json(), kPauseTimeoutMs);
  if (!response.ok()) return ReportFailure(response.status());
  return ReportSuccess(call.as_json, *response,
                       fmt::format("cluster {} is {}", cluster.id, response->value("state", "")));
}

std::string PauseText(const Json& status) {
  const Json pause = status.value("pause", Json::object());
  const std::string state = pause.value("state", "running");
  if (state == "running") {
    const std::string obstacle = pause.value("obstacle", "");
    return obstacle.empty() ? "" : "the cluster cannot pause: " + obstacle;
  }
  if (state != "paused") return "the cluster is " + state;
  const int64_t resume_at_us = pause.at("resume_at_us");
  return fmt::format(
      "the cluster has been paused since {}; it resumes for the next connection{}",
      FormatUtcSeconds(pause.at("paused_us")),
      resume_at_us == 0 ? "" : ", or for a scheduled event at " + FormatUtcSeconds(resume_at_us));
}

}  // namespace sixfold::control
