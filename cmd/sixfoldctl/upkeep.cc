#include "cmd/sixfoldctl/upkeep.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/apply_config.h"
#include "cmd/sixfoldctl/outcome.h"
#include "core/control/reconfigure/config_change.h"

namespace sixfold::control {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kShowLimitMs = 10'000;

struct ScalingOption {
  const char* flag;
  const char* key;  // of the YAML
  const char* help;
};
constexpr ScalingOption kScalingOptions[] = {
    {"--min", "min", "readers there are at least, those of the YAML included"},
    {"--max", "max", "… and at most"},
    {"--metric", "metric", "cpu or connections"},
    {"--target", "target", "what a reader has on average: percent CPU, or connections"},
    {"--out-cooldown", "scale_out_cooldown_s", "seconds between more readers and yet more"},
    {"--in-cooldown", "scale_in_cooldown_s", "seconds of less load before a reader goes"},
    {"--class", "class", "size class of readers it makes, or none"},
};

}  // namespace

std::string ScalingText(const std::string& status) {
  const Json scaling = Json::parse(status).value("auto_scaling", Json::object());
  if (scaling.empty()) return "";
  return fmt::format("auto scaling: {} to {} readers, for {} {} each; now {} on average",
                     scaling.value("min", 0), scaling.value("max", 0), scaling.value("target", 0),
                     UnitOf(scaling.value("metric", "")), scaling.value("average", 0.0));
}

std::string WindowText(const std::string& status) {
  const std::string window = Json::parse(status).value("maintenance_window", "");
  return window.empty() ? "" : fmt::format("maintenance window: {}, UTC", window);
}

UpkeepCommands::UpkeepCommands(CLI::App& app)
    : scaling_(AddVerbs(app, "scaling", "readers that come and go with the load")),
      maintenance_(AddVerbs(app, "maintenance",
                            "the weekly window in which what waits for a restart gets it")) {
  for (const ScalingOption& option : kScalingOptions)
    scaling_.set->add_option(option.flag, texts_[option.key], option.help);
  maintenance_.set->add_option("window", window_, "in UTC: sun:03:00-sun:04:00")->required();
}

UpkeepCommands::Verbs UpkeepCommands::AddVerbs(CLI::App& app, const std::string& command,
                                               const std::string& help) {
  CLI::App* const group = app.add_subcommand(command, help);
  group->require_subcommand(1);
  const Verbs verbs{group, group->add_subcommand("show", "as it is now"),
                    group->add_subcommand("set", "written into the YAML and applied")};
  group->add_subcommand("off", "taken out of the YAML");
  return verbs;
}

int UpkeepCommands::Run(const ClusterConfig& cluster, const std::string& config_path,
                        bool as_json) {
  if (scaling_.show->parsed() || maintenance_.show->parsed()) return Show(cluster, as_json);
  ConfigEdit edit{.action = ConfigEdit::Action::kSetNames, .cluster = cluster.id};
  if (maintenance_.group->parsed()) {
    edit.values.emplace_back("maintenance_window",
                             maintenance_.set->parsed() ? YamlOf(window_) : "");
  } else if (scaling_.set->parsed()) {
    edit.mapping = "auto_scaling";
    for (const auto& [key, text] : texts_)
      if (!text.empty()) edit.values.emplace_back(key, text == "none" ? "" : YamlOf(text));
    if (edit.values.empty()) return Fail("scaling set: say what, for example --max 5");
  } else {
    edit.values.emplace_back("auto_scaling", "");
  }
  return EditAndApply(cluster, config_path, edit, as_json);
}

int UpkeepCommands::Show(const ClusterConfig& cluster, bool as_json) const {
  const auto answer = AskApi(cluster, "GET", "/v1/status", "", kShowLimitMs);
  if (!answer.ok()) return Fail(MessageOf(answer.status()));
  const bool scaling = scaling_.group->parsed();
  const char* const key = scaling ? "auto_scaling" : "maintenance_window";
  const std::string text = scaling ? ScalingText(*answer) : WindowText(*answer);
  return Done(as_json, Json::parse(*answer).value(key, Json()),
              !text.empty() ? text
              : scaling     ? "no auto scaling"
                            : "no maintenance window");
}

}  // namespace sixfold::control
