#include "cmd/sixfoldctl/cluster/parameter_commands.h"

#include <absl/strings/ascii.h>

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/cluster/parameter_presets.h"
#include "cmd/sixfoldctl/command/change_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/resource_commands.h"

namespace sixfold::control {
namespace {

/// Converts an object to a list of {"name", "value"}.
Json NamedValues(const Json& object) {
  Json list = Json::array();
  for (const auto& [name, value] : object.items())
    list.push_back({{"name", name}, {"value", value}});
  return list;
}

/// Requests the parameters in effect on an instance, or on the writer if `instance` is empty.
StatusOr<Json> InstanceParameterList(const ClusterConfig& cluster, std::string instance) {
  if (instance.empty()) {
    ASSIGN_OR_RETURN(const Json status, RequestJson(cluster, "GET", "/v1/status"));
    for (const Json& each : status.at("instances"))
      if (each.value("coordinator", each.at("role") == "writer")) instance = each.at("id");
  }
  if (instance.empty())
    return Unavailable("cluster {} has no writer; select an instance with --instance", cluster.id);
  return RequestJson(cluster, "GET",
                     fmt::format("/v1/instances/{}/parameters", PercentEncode(instance)));
}

void PrintValuesInEffect(const Json& parameters, bool with_defaults) {
  std::vector<std::vector<std::string>> rows = {
      {"PARAMETER", "VALUE", "SOURCE", "PENDING", "NOTE"}};
  for (const Json& row : parameters) {
    const bool pending = row.value("pending", false);
    const std::string source = row.value("source", "");
    if (with_defaults || pending || source != "default")
      rows.push_back({row.value("name", ""), row.value("value", ""), source,
                      pending ? "restart required" : "",
                      row.value("has_effect", true) ? "" : "no effect"});
  }
  PrintTable(rows);
}

}  // namespace

ParameterCommands::ParameterCommands(CLI::App& app)
    : parameters_(app.add_subcommand("parameter",
                                     "Manage the system variables of all instances or of one")),
      tags_(app.add_subcommand("tag", "Manage cluster tags")),
      list_(parameters_->add_subcommand(
          "list", "List the configured parameters, or the values in effect on an instance")),
      show_(parameters_->add_subcommand("show",
                                        "Show one parameter of the writer or of an instance")),
      set_(parameters_->add_subcommand("set", "Set parameters")),
      set_tags_(tags_->add_subcommand("set", "Set tags")) {
  parameters_->require_subcommand(1);
  tags_->require_subcommand(1);
  auto* const unset = parameters_->add_subcommand("unset", "Return parameters to their defaults");
  set_->add_option("--preset", preset_, "Give applications the defaults of mysql-5.6 or mysql-5.7")
      ->type_name("NAME")
      ->check(CLI::IsMember(ParameterPresets()).description(""));
  auto* const unset_tags = tags_->add_subcommand("unset", "Remove tags");
  tags_->add_subcommand("list", "List the tags");
  for (auto* const each : {show_, tags_->add_subcommand("show", "Show one tag")})
    each->add_option("name", name_, "The name, as shown by `list`")->required();
  for (auto* const each : {list_, show_, set_, unset})
    each->add_option("--instance", instance_,
                     "Select one instance; its parameters override those of the cluster");
  list_->add_flag("--all", all_, "List all parameters of the instance (default: the writer)");
  set_->add_option("variables", arguments_,
                   "Assignments as in my.cnf or postgresql.conf, such as long_query_time=0.5")
      ->type_name("NAME=VALUE");
  set_tags_->add_option("tags", arguments_, "Assignments such as team=shop")
      ->required()
      ->type_name("NAME=TEXT");
  for (auto* const each : {unset, unset_tags})
    each->add_option("names", arguments_, "Names to remove")->required()->type_name("NAME");
}

int ParameterCommands::Run(const Invocation& call) {
  if (list_->parsed()) return List(call);
  if (show_->parsed()) return Show(call);
  if (tags_->got_subcommand("list") || tags_->got_subcommand("show")) return ListOrShowTags(call);
  if (!preset_.empty()) {
    if (call.cluster.engine->protocol != ClientProtocol::kMysql)
      return ReportFailure("parameter set: --preset applies only to MySQL clusters");
    const std::vector<std::string> preset = ParameterPresets().at(preset_);
    arguments_.insert(arguments_.begin(), preset.begin(), preset.end());
  }
  if (arguments_.empty()) return ReportFailure("parameter set: specify NAME=VALUE or --preset");
  const bool sets = set_->parsed() || set_tags_->parsed();
  Json values = Json::object();
  for (const std::string& argument : arguments_) {
    const size_t equals = argument.find('=');
    if (sets != (equals != argument.npos))
      return ReportFailure(
          fmt::format("expected {}, found {}", sets ? "NAME=VALUE" : "a name", argument));
    std::string name = argument.substr(0, equals);
    if (!tags_->parsed()) absl::AsciiStrToLower(&name);
    values[name] = sets ? Json(argument.substr(equals + 1)) : Json();
  }
  return PatchCluster(call, {{tags_->parsed() ? "tags" : "parameters", values}}, instance_);
}

int ParameterCommands::List(const Invocation& call) const {
  const bool in_effect = all_ || !instance_.empty();
  const auto parameters = in_effect ? InstanceParameterList(call.cluster, instance_)
                                    : RequestJson(call.cluster, "GET", "/v1/parameters");
  if (!parameters.ok()) return ReportFailure(parameters.status());
  const Json& list = parameters->at("parameters");
  if (call.as_json) return ReportSuccess(call.as_json, list, "");
  in_effect ? PrintValuesInEffect(list, all_)
            : PrintList(NamedValues(list), {{"PARAMETER", "name"}, {"VALUE", "value"}});
  return 0;
}

int ParameterCommands::Show(const Invocation& call) const {
  const auto parameters = InstanceParameterList(call.cluster, instance_);
  if (!parameters.ok()) return ReportFailure(parameters.status());
  return ShowResource({"parameter", "", "", "name"}, parameters->at("parameters"), name_,
                      call.as_json);
}

int ParameterCommands::ListOrShowTags(const Invocation& call) const {
  const auto status = RequestJson(call.cluster, "GET", "/v1/status");
  if (!status.ok()) return ReportFailure(status.status());
  const Json tags = NamedValues(status->at("tags"));
  if (tags_->got_subcommand("show"))
    return ShowResource({"tag", "", "", "name"}, tags, name_, call.as_json);
  call.as_json ? PrintJson(Json{{"ok", true}, {"tags", status->at("tags")}})
               : PrintList(tags, {{"TAG", "name"}, {"VALUE", "value"}});
  return 0;
}

}  // namespace sixfold::control
