#include "cmd/sixfoldctl/cluster/parameter_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/apply_config.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kListTimeoutMs = 10'000;

}  // namespace

ParameterCommands::ParameterCommands(CLI::App& app)
    : parameters_(app.add_subcommand("parameter",
                                     "Manage the system variables of all instances or of one")),
      tags_(app.add_subcommand("tag", "Manage cluster tags")),
      list_(parameters_->add_subcommand(
          "list", "List the configured parameters, or the values in effect on an instance")),
      set_(parameters_->add_subcommand("set",
                                       "Set parameters in the configuration file and apply them")),
      set_tags_(tags_->add_subcommand("set", "Set tags in the configuration file")) {
  parameters_->require_subcommand(1);
  tags_->require_subcommand(1);
  auto* const unset = parameters_->add_subcommand(
      "unset", "Remove parameters from the configuration file and apply it");
  auto* const unset_tags =
      tags_->add_subcommand("unset", "Remove tags from the configuration file");
  for (auto* const each : {list_, set_, unset})
    each->add_option("--instance", instance_,
                     "Select one instance; its parameters override those of the cluster");
  list_->add_flag("--all", all_, "Also list the instance's parameters that have default values");
  set_->add_option("variables", arguments_, "Assignments as in my.cnf, such as long_query_time=0.5")
      ->required()
      ->type_name("NAME=VALUE");
  set_tags_->add_option("tags", arguments_, "Assignments such as team=shop")
      ->required()
      ->type_name("NAME=TEXT");
  for (auto* const each : {unset, unset_tags})
    each->add_option("names", arguments_, "Names to remove")->required()->type_name("NAME");
}

int ParameterCommands::Run(const Invocation& call) {
  if (list_->parsed()) return List(call.cluster, call.as_json);
  const bool sets = set_->parsed() || set_tags_->parsed();
  ConfigEdit edit{.action = ConfigEdit::Action::kSetNames,
                  .cluster = call.cluster.id,
                  .list = instance_.empty() ? "" : "instances",
                  .name = instance_,
                  .mapping = tags_->parsed() ? "tags" : "parameters"};
  for (const std::string& argument : arguments_) {
    const size_t equals = argument.find('=');
    if (sets != (equals != argument.npos))
      return ReportFailure(
          fmt::format("expected {}, found {}", sets ? "NAME=VALUE" : "a name", argument));
    edit.values.emplace_back(argument.substr(0, equals),
                             sets ? ToYamlScalar(argument.substr(equals + 1)) : "");
  }
  return EditAndApply(call.cluster, call.config_path, edit, call.as_json);
}

int ParameterCommands::List(const ClusterConfig& cluster, bool as_json) const {
  const std::string path =
      instance_.empty() ? "/v1/parameters" : fmt::format("/v1/instances/{}/parameters", instance_);
  const auto response = SendApiRequest(cluster, "GET", path, "", kListTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json parameters = Json::parse(*response).value("parameters", Json());
  if (as_json) return ReportSuccess(as_json, parameters, "");
  std::vector<std::vector<std::string>> rows = {{"PARAMETER", "VALUE"}};
  if (instance_.empty()) {
    for (const auto& [name, value] : parameters.items())
      rows.push_back({name, value.get<std::string>()});
  } else {
    rows[0].insert(rows[0].end(), {"SOURCE", "PENDING", "NOTE"});
    for (const Json& row : parameters) {
      const bool pending = row.value("pending", false);
      const std::string source = row.value("source", "");
      if (all_ || pending || source != "default")
        rows.push_back({row.value("name", ""), row.value("value", ""), source,
                        pending ? "restart required" : "",
                        row.value("has_effect", true) ? "" : "no effect"});
    }
  }
  PrintTable(rows);
  return 0;
}

}  // namespace sixfold::control
