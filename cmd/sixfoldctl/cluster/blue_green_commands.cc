#include "cmd/sixfoldctl/cluster/blue_green_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/follow_operation.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"

namespace sixfold::control {
namespace {

constexpr char kBlueGreenPath[] = "/v1/blue_green";

std::string ProductionOf(const Json& deployment) {
  return deployment.at(deployment.at("production").get<std::string>());
}

std::string StandbyOf(const Json& deployment) {
  return deployment.at(deployment.at("production") == "blue" ? "green" : "blue");
}

std::string StandbyReplicationText(const Json& deployment) {
  const Json& replication = deployment.at("replication");
  std::string state = replication.at("state");
  if (replication.at("lag_s").is_null()) return state;
  return fmt::format("{}, {} s behind", state, replication.at("lag_s").get<uint64_t>());
}

void PrintSchemaDifferences(const Json& deployment) {
  if (!deployment.contains("schema_differences"))
    return fmt::print("schemas: not compared, because a cluster is not ready\n");
  const Json& differences = deployment.at("schema_differences");
  if (differences.at("blocking").empty() && differences.at("irreversible").empty())
    return fmt::print("schemas: compatible in both directions\n");
  for (const auto& [key, heading] :
       {std::pair("blocking", "these differences prevent switching to the standby"),
        std::pair("irreversible", "these differences might prevent switching back afterwards")}) {
    if (!differences.at(key).empty()) fmt::print("{}:\n", heading);
    for (const Json& text : differences.at(key))
      fmt::print("  {}\n", PrintableText(text, SIZE_MAX));
  }
}

void PrintBlueGreenDeployment(const Json& deployment) {
  const bool is_blue = deployment.at("production") == "blue";
  fmt::print(
      "name: {}\nid: {}\nstate: {}\nproduction: {} ({})\nstandby: {} ({})\nreplication: {}\n",
      Cell(deployment, "name"), Cell(deployment, "id"), Cell(deployment, "state"),
      ProductionOf(deployment), is_blue ? "blue" : "green", StandbyOf(deployment),
      is_blue ? "green" : "blue", StandbyReplicationText(deployment));
  if (const Json& last = deployment.at("last_switchover"); !last.is_null())
    PrintMessage(
        fmt::format("last switchover: {}{}",
                    last.at("succeeded") ? "complete" : "abandoned: " + Cell(last, "error"),
                    WarningLines(last)));
  if (deployment.at("problem") != "")
    PrintMessage((deployment.at("state") == "available" ? "problem: " : "waiting: ") +
                 PrintableText(deployment.at("problem")));
  PrintSchemaDifferences(deployment);
}

std::string CreatedDeploymentText(const JsonObject& result) {
  const Json& deployment = result.json().at("deployment");
  return fmt::format(
      "the green cluster {0} follows the blue cluster {1}\nto test it or change its schema, run "
      "`sixfoldctl --cluster {0} sql`\nto make it production, run `sixfoldctl blue-green "
      "switchover "
      "{2}`",
      StandbyOf(deployment), ProductionOf(deployment), Cell(deployment, "name"));
}

std::string SwitchedDeploymentText(const JsonObject& result) {
  const Json& deployment = result.json().at("deployment");
  const std::string name = deployment.at("name"), standby = StandbyOf(deployment);
  const std::string undo =
      deployment.at("replication").at("state") == "running"
          ? fmt::format("cluster {} follows it; to undo this, run `sixfoldctl blue-green {} {}`",
                        standby,
                        deployment.at("production") == "green" ? "switch-back" : "switchover", name)
          : fmt::format(
                "warning: cluster {} is not following it; see `sixfoldctl blue-green show {}`",
                standby, name);
  return fmt::format(
      "cluster {0} is production and has the application's addresses; to manage it, add --cluster "
      "{0}\n{1}{2}",
      ProductionOf(deployment), undo, WarningLines(deployment.at("last_switchover")));
}

}  // namespace

BlueGreenCommands::BlueGreenCommands(CLI::App& app)
    : noun_(app.add_subcommand("blue-green", "Prepare a change on a copy, and then switch to it")),
      list_(noun_->add_subcommand("list", "List the blue/green deployments")),
      show_(noun_->add_subcommand("show", "Show the replication and compare the schemas")),
      create_(noun_->add_subcommand("create", "Create a green cluster that follows this cluster")),
      switchover_(noun_->add_subcommand("switchover", "Make the green cluster production")),
      switch_back_(noun_->add_subcommand("switch-back", "Make the blue cluster production again")),
      delete_(
          noun_->add_subcommand("delete", "End the replication; both clusters become writable")) {
  noun_->require_subcommand(1);
  for (CLI::App* const command : {show_, create_, switchover_, switch_back_, delete_})
    command->add_option("NAME", name_, "Name of the deployment")->required();
  create_
      ->add_option("--green-id", green_id_,
                   "ID of the green cluster (default: this cluster's ID with a random suffix)")
      ->type_name("ID");
  options_.AddEngineSettings(*create_);
  for (CLI::App* const command : {switchover_, switch_back_}) {
    AcceptUnits(command->add_option("--timeout", timeout_s_,
                                    "Abandon the switchover after this time (default: 5m)"),
                units::kSeconds);
    command->add_flag("--allow-irreversible", allow_irreversible_,
                      "Switch even if schema differences might prevent switching back");
  }
  delete_->add_flag("--delete-green", delete_green_,
                    "Also delete the green cluster, which must not be production");
  for (CLI::App* const command : {create_, switchover_, switch_back_, delete_})
    AddNoWaitFlag(*command, no_wait_);
}

std::string BlueGreenCommands::Path() const {
  return fmt::format("{}/{}", kBlueGreenPath, PercentEncode(name_));
}

int BlueGreenCommands::Run(const Invocation& call) {
  if (list_->parsed()) return List(call);
  if (show_->parsed()) return Show(call);
  if (create_->parsed()) return Create(call);
  return delete_->parsed() ? Delete(call) : SwitchOver(call);
}

int BlueGreenCommands::List(const Invocation& call) const {
  const auto response = RequestJson(call.owner, "GET", kBlueGreenPath);
  if (!response.ok()) return ReportFailure(response.status());
  if (call.as_json || response->at("deployments").empty())
    return ReportSuccess(call.as_json, *response, "there are no blue/green deployments");
  std::vector<std::vector<std::string>> rows{
      {"NAME", "STATE", "BLUE", "GREEN", "PRODUCTION", "REPLICATION"}};
  for (const Json& one : response->at("deployments"))
    rows.push_back({one.at("name"), one.at("state"), one.at("blue"), one.at("green"),
                    one.at("production"), StandbyReplicationText(one)});
  PrintTable(rows);
  return 0;
}

int BlueGreenCommands::Show(const Invocation& call) const {
  const auto response = RequestJson(call.owner, "GET", Path());
  if (!response.ok()) return ReportFailure(response.status());
  if (!call.as_json) PrintBlueGreenDeployment(response->at("deployment"));
  return ReportSuccess(call.as_json, *response, "");
}

int BlueGreenCommands::Create(const Invocation& call) const {
  Json body{{"name", name_}, {"source", call.cluster.id}, {"green_id", green_id_}};
  if (const Status added = options_.AddToRequest(body); !added.ok()) return ReportFailure(added);
  return RunOperation(call.owner, {"POST", kBlueGreenPath, SerializeJson(body)},
                      {call.as_json, no_wait_}, CreatedDeploymentText);
}

int BlueGreenCommands::SwitchOver(const Invocation& call) const {
  Json body{{"allow_irreversible", allow_irreversible_}};
  if (timeout_s_) body["timeout_s"] = *timeout_s_;
  const std::string path = Path() + (switchover_->parsed() ? "/switchover" : "/switch_back");
  return RunOperation(call.owner, {"POST", path, SerializeJson(body)}, {call.as_json, no_wait_},
                      SwitchedDeploymentText);
}

int BlueGreenCommands::Delete(const Invocation& call) const {
  const Json body{{"delete_green", delete_green_}};
  return RunOperation(call.owner, {"DELETE", Path(), SerializeJson(body)}, {call.as_json, no_wait_},
                      [this](const JsonObject&) {
                        return fmt::format("deleted blue/green deployment {}{}", name_,
                                           delete_green_
                                               ? " and its green cluster"
                                               : "; both clusters remain, and both are writable");
                      });
}

}  // namespace sixfold::control
