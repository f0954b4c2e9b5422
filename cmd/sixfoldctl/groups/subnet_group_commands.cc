#include "cmd/sixfoldctl/groups/subnet_group_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"

namespace sixfold::control {

SubnetGroupCommands::SubnetGroupCommands(CLI::App& app)
    : command_(app.add_subcommand("subnet-group", "Show the subnet groups of the RDS API")),
      list_(command_->add_subcommand("list", "List the subnet groups")) {
  command_->require_subcommand(1);
  command_->add_subcommand("show", "Show a subnet group")
      ->add_option("name", name_, "Name of the subnet group")
      ->required();
}

int SubnetGroupCommands::Run(const Invocation& call) {
  const auto response = RequestJson(call.owner, "GET", "/v1/annotations/subnet-group");
  if (!response.ok()) return ReportFailure(response.status());
  const Json& groups = response->at("annotations");
  if (list_->parsed()) {
    Json list = Json::array();
    for (const Json& group : groups) list.push_back(group);
    if (call.as_json) return ReportSuccess(call.as_json, list, "");
    PrintList(list, {{"NAME", "name"}, {"SUBNETS", "subnets"}, {"DESCRIPTION", "description"}});
    return 0;
  }
  if (!groups.contains(name_))
    return ReportFailure(
        fmt::format("subnet group {} does not exist; see `sixfoldctl subnet-group list`", name_));
  if (call.as_json) return ReportSuccess(call.as_json, groups.at(name_), "");
  PrintFields(groups.at(name_));
  return 0;
}

}  // namespace sixfold::control
