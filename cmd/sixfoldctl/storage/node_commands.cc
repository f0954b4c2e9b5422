#include "cmd/sixfoldctl/storage/node_commands.h"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/follow_operation.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

int ListNodes(const Invocation& call) {
  const auto response = RequestJson(call.cluster, "GET", "/v1/nodes");
  if (!response.ok()) return ReportFailure(response.status());
  if (call.as_json) return ReportSuccess(call.as_json, *response, "");
  PrintNodes(response->at("nodes"));
  return 0;
}

std::string DescribeNodeResult(const JsonObject& outcome) {
  const auto& result = outcome.json();
  const std::string name = result.at("name"), az = result.at("az");
  if (!result.contains("ranges"))
    return fmt::format("removed storage node {} from AZ {}", name, az);
  if (result.at("ranges") == 0)
    return fmt::format("added storage node {} to AZ {}; it holds no ranges yet", name, az);
  return fmt::format("added storage node {} to AZ {}; it holds {} in {} range{}", name, az,
                     SizeText(result.at("bytes")), FormatJson(result.at("ranges")),
                     result.at("ranges") == 1 ? "" : "s");
}

int RunNodeOperation(const Invocation& call, const char* path, const Json& body, bool no_wait) {
  return RunOperation(call.cluster, {"POST", path, FormatJsonLossy(body)}, {call.as_json, no_wait},
                      DescribeNodeResult);
}

}  // namespace

void PrintNodes(const Json& nodes) {
  Json rows = nodes;
  std::string reasons;
  for (Json& node : rows) {
    node["data"] = SizeText(node.at("bytes"));
    node["free"] = SizeText(node.at("available_bytes"));
    if (node.at("state") == "active" && node.at("rebalancing")) node["state"] = "rebalancing";
    if (node.at("reason") != "")
      reasons += fmt::format("{}: {}\n", Cell(node, "name"), Cell(node, "reason"));
  }
  Columns columns = {{"NODE", "name"},
                     {"AZ", "az"},
                     {"STATE", "state"},
                     {"RANGES", "ranges"},
                     {"DATA", "data"},
                     {"FREE", "free"},
                     {"SHARES A DEVICE WITH", "shares_device_with"}};
  if (rows.at(0).at("host") != "") columns.insert(columns.begin() + 2, {"HOST", "host"});
  PrintList(rows, columns);
  if (!reasons.empty()) PrintMessage(reasons);
}

NodeCommands::NodeCommands(CLI::App& app)
    : node_(app.add_subcommand("node", "List, show, add or remove storage nodes")),
      list_(node_->add_subcommand("list", "List the storage nodes and the data on each")),
      show_(*node_, {"node", "/v1/nodes", "/nodes", "name"}),
      add_(node_->add_subcommand("add", "Add a storage node to an AZ and move ranges to it")),
      remove_(node_->add_subcommand("remove", "Move the ranges off a storage node and remove it")) {
  node_->require_subcommand(1);
  for (CLI::App* const command : {add_, remove_}) {
    command->add_option("name", wanted_.name, "Name of the storage node")->required();
    AddNoWaitFlag(*command, no_wait_);
  }
  add_->add_option("--az", wanted_.az, "Name of the AZ")->required();
  add_->add_option("--mount", wanted_.mounts, "Directory of one of its disks (repeatable)")
      ->required()
      ->allow_extra_args(false);
  add_->add_option("--host", wanted_.host, "Host of the node (default: this host)");
  add_->add_option("--port", wanted_.port,
                   "Port of its storage daemon (default: the next free one)");
  add_->add_option("--read-port", wanted_.read_port,
                   "Port of its read server (default: the next free one)");
  remove_->add_flag("--lost", lost_,
                    "Give up an unreachable node, and rebuild its ranges from the other AZs");
}

int NodeCommands::Run(const Invocation& call) {
  if (show_.parsed()) return show_.Run(call);
  if (list_->parsed()) return ListNodes(call);
  if (add_->parsed()) return Add(call);
  return RunNodeOperation(call, "/v1/nodes/remove", {{"name", wanted_.name}, {"lost", lost_}},
                          no_wait_);
}

int NodeCommands::Add(const Invocation& call) {
  if (wanted_.host.empty()) wanted_.host = call.cluster.this_host;
  for (std::string& mount : wanted_.mounts) {
    if (mount.empty()) return ReportFailure("the path of a mount is empty");
    if (call.cluster.IsLocal(wanted_)) mount = std::filesystem::absolute(mount).lexically_normal();
    if (mount.size() > 1 && mount.ends_with('/')) mount.pop_back();
  }
  const Json body = {{"name", wanted_.name},     {"az", wanted_.az},
                     {"mounts", wanted_.mounts}, {"host", wanted_.host},
                     {"port", wanted_.port},     {"read_port", wanted_.read_port}};
  return RunNodeOperation(call, "/v1/nodes", body, no_wait_);
}

}  // namespace sixfold::control
