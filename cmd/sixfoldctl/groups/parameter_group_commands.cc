#include "cmd/sixfoldctl/groups/parameter_group_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/change_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/cluster/topology/recorded_engine_version.h"
#include "core/control/store/resources/parameter_group.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kGroupChangeTimeoutMs = 70'000;

}  // namespace

ParameterGroupCommands::ParameterGroupCommands(CLI::App& app)
    : command_(app.add_subcommand("parameter-group",
                                  "Manage sets of system variables that several clusters share")),
      list_(command_->add_subcommand("list", "List the parameter groups and their users")),
      show_(command_->add_subcommand("show", "Show a parameter group")),
      create_(command_->add_subcommand("create", "Create a parameter group")),
      set_(command_->add_subcommand("set", "Set parameters in a group and in all its users")),
      unset_(command_->add_subcommand("unset", "Remove parameters from a group")),
      delete_(command_->add_subcommand("delete", "Delete a parameter group that is not in use")),
      assign_(
          command_->add_subcommand("assign", "Make the cluster or an instance follow a group")) {
  command_->require_subcommand(1);
  AddOptions();
}

void ParameterGroupCommands::AddOptions() {
  for (auto* const each : {show_, create_, set_, unset_, delete_, assign_})
    each->add_option("name", name_, "Name of the parameter group")->required();
  for (auto* const each : {show_, create_, set_, unset_, delete_})
    each->add_option("--type", type_, "Type of the group: cluster or instance (default: cluster)")
        ->check(CLI::IsMember({"cluster", "instance"}));
  for (auto* const each : {create_, set_})
    each->add_option("variables", arguments_,
                     "Assignments as in my.cnf or postgresql.conf, such as long_query_time=0.5")
        ->required(each == set_)
        ->type_name("NAME=VALUE");
  create_->add_option("--description", description_, "Describe the group with this text");
  create_->add_option("--copy", source_, "Start with the parameters of this group");
  auto* const names = unset_->add_option("names", arguments_, "Names of the parameters to remove");
  unset_->add_flag("--all", all_, "Remove all parameters")->excludes(names);
  assign_->add_option("--instance", instance_,
                      "Assign an instance parameter group to this instance");
}

int ParameterGroupCommands::Run(const Invocation& call) {
  if (list_->parsed()) return List(call);
  if (show_->parsed()) return Show(call);
  if (delete_->parsed()) return Delete(call);
  return assign_->parsed() ? Assign(call) : Change(call);
}

std::string ParameterGroupCommands::GroupPath() const {
  return fmt::format("/v1/parameter_groups/{}?type={}", PercentEncode(name_), type_);
}

int ParameterGroupCommands::List(const Invocation& call) const {
  const auto response = RequestJson(call.owner, "GET", "/v1/parameter_groups");
  if (!response.ok()) return ReportFailure(response.status());
  if (call.as_json) return ReportSuccess(call.as_json, response->at("groups"), "");
  PrintList(
      response->at("groups"),
      {{"NAME", "name"}, {"TYPE", "type"}, {"USED BY", "used_by"}, {"DESCRIPTION", "description"}});
  return 0;
}

int ParameterGroupCommands::Show(const Invocation& call) const {
  const auto response = RequestJson(call.owner, "GET", GroupPath());
  if (!response.ok()) return ReportFailure(response.status());
  Json group = response->at("group");
  if (call.as_json) return ReportSuccess(call.as_json, group, "");
  group.erase("apply_methods");
  PrintFields(group);
  return 0;
}

int ParameterGroupCommands::Change(const Invocation& call) const {
  if (unset_->parsed() && !all_ && arguments_.empty())
    return ReportFailure("name the parameters to remove, or use --all");
  Json body{{"type", type_}, {"reset_all", all_}, {"parameters", Json::object()}};
  for (const std::string& argument : arguments_) {
    const size_t equals = argument.find('=');
    if (unset_->parsed() != (equals == argument.npos))
      return ReportFailure(fmt::format("expected {}, found {}",
                                       unset_->parsed() ? "a name" : "NAME=VALUE", argument));
    body["parameters"][argument.substr(0, equals)] =
        unset_->parsed() ? Json() : Json(argument.substr(equals + 1));
  }
  const bool is_new = create_->parsed();
  if (is_new) body.update({{"name", name_}, {"description", description_}, {"source", source_}});
  if (const ClusterConfig& cluster = call.cluster;
      is_new && source_.empty() && cluster.engine != &kDefaultEngine)
    body["source"] =
        EngineFamily{cluster.engine, topology::EngineVersionNameOf(cluster)}.DefaultGroup();
  auto response =
      RequestJson(call.owner, is_new ? "POST" : "PUT",
                  is_new ? "/v1/parameter_groups" : GroupPath(), body, kGroupChangeTimeoutMs);
  if (!response.ok()) return ReportFailure(response.status());
  if (is_new) {
    (*response)["changes"] = {fmt::format("{} parameter group {} created", type_, name_)};
    (*response)["pending"] = Json::array();
  }
  return ReportSuccess(call.as_json, *response, FormatChanges(*response, /*check_only=*/false));
}

int ParameterGroupCommands::Delete(const Invocation& call) const {
  const auto response = RequestJson(call.owner, "DELETE", GroupPath());
  if (!response.ok()) return ReportFailure(response.status());
  return ReportSuccess(call.as_json, *response,
                       fmt::format("{} parameter group {} deleted", type_, name_));
}

int ParameterGroupCommands::Assign(const Invocation& call) const {
  return PatchCluster(call, {{"parameter_group", name_}}, instance_);
}

}  // namespace sixfold::control
