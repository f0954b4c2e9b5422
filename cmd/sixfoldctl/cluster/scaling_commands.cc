#include "cmd/sixfoldctl/cluster/scaling_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/change_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "core/control/cluster/reconfigure/config_change.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kShowScalingTimeoutMs = 10'000;

struct ScalingOption {
  const char* flag;
  const char* key;  // The key in the configuration file.
  const char* help;
};
constexpr ScalingOption kScalingOptions[] = {
    {"--min", "min", "Keep at least this many readers, including configured ones (default: 1)"},
    {"--max", "max", "Allow at most this many readers, including configured ones"},
    {"--metric", "metric", "Track this metric: cpu or connections"},
    {"--target", "target", "Aim for this average per reader, in percent CPU or connections"},
    {"--out-cooldown", "scale_out_cooldown_s",
     "Wait this long after adding readers before adding more (default: 5m)"},
    {"--in-cooldown", "scale_in_cooldown_s",
     "Remove a reader after this period of low load (default: 5m)"},
    {"--class", "class", "Set the size class of added readers, or remove it with `none`"},
};

int ShowScaling(const ClusterConfig& cluster, bool as_json) {
  const auto response = RequestJson(cluster, "GET", "/v1/status", nullptr, kShowScalingTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const std::string text = ScalingText(*response);
  return ReportSuccess(as_json, response->value("auto_scaling", Json()),
                       text.empty() ? "auto scaling is disabled" : text);
}

}  // namespace

std::string ScalingText(const Json& status) {
  const Json scaling = status.value("auto_scaling", Json::object());
  if (scaling.empty()) return "";
  return fmt::format("auto scaling: {} to {} readers, target {} {} per reader; current average {}",
                     scaling.value("min", 0), scaling.value("max", 0), scaling.value("target", 0),
                     UnitOf(scaling.value("metric", "")), scaling.value("average", 0.0));
}

ScalingCommands::ScalingCommands(CLI::App& app)
    : scaling_(app.add_subcommand("scaling", "Show or configure the auto scaling of readers")),
      show_(scaling_->add_subcommand("show", "Show the policy and the current average load")),
      set_(scaling_->add_subcommand("set", "Enable auto scaling or change its policy")) {
  scaling_->require_subcommand(1);
  scaling_->add_subcommand("unset", "Disable auto scaling and remove the readers that it added");
  for (const ScalingOption& option : kScalingOptions) {
    CLI::Option* const added = set_->add_option(option.flag, values_[option.key], option.help);
    if (const auto unit = UnitOfKey(option.key)) AcceptUnits(added, *unit);
  }
}

int ScalingCommands::Run(const Invocation& call) {
  if (show_->parsed()) return ShowScaling(call.cluster, call.as_json);
  Json scaling;
  for (const auto& [key, text] : values_)
    if (!text.empty()) scaling[key] = text == "none" ? Json() : Json(text);
  if (set_->parsed() && scaling.empty())
    return ReportFailure("scaling set: specify an option, for example --max 5");
  return PatchCluster(call, {{"auto_scaling", scaling}});
}

}  // namespace sixfold::control
