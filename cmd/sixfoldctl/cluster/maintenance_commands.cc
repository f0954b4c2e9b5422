#include "cmd/sixfoldctl/cluster/maintenance_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/change_request.h"
#include "cmd/sixfoldctl/command/outcome.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kShowWindowTimeoutMs = 10'000;

int ShowMaintenanceWindow(const ClusterConfig& cluster, bool as_json) {
  const auto response = RequestJson(cluster, "GET", "/v1/status", nullptr, kShowWindowTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const std::string text = MaintenanceWindowText(*response);
  return ReportSuccess(as_json, response->value("maintenance_window", Json()),
                       text.empty() ? "no maintenance window" : text);
}

}  // namespace

std::string MaintenanceWindowText(const Json& status) {
  const std::string window = status.value("maintenance_window", "");
  return window.empty() ? "" : fmt::format("maintenance window: {}, UTC", window);
}

MaintenanceCommands::MaintenanceCommands(CLI::App& app)
    : maintenance_(app.add_subcommand(
          "maintenance", "Show or set the weekly window for applying pending restarts")),
      show_(maintenance_->add_subcommand("show", "Show the maintenance window")),
      set_(maintenance_->add_subcommand("set", "Set the maintenance window")) {
  maintenance_->require_subcommand(1);
  maintenance_->add_subcommand("unset", "Remove the maintenance window");
  set_->add_option("window", window_, "Start and end in UTC, such as sun:03:00-sun:04:00")
      ->required();
}

int MaintenanceCommands::Run(const Invocation& call) {
  if (show_->parsed()) return ShowMaintenanceWindow(call.cluster, call.as_json);
  return PatchCluster(call, {{"maintenance_window", set_->parsed() ? Json(window_) : Json()}});
}

}  // namespace sixfold::control
