#include "cmd/sixfoldctl/recovery/operation_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/follow_operation.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kListOperationsTimeoutMs = 10'000;

/// Returns the words of the command that starts an operation of this kind.
std::string CommandOfOperation(const std::string& kind) {
  static constexpr std::pair<std::string_view, const char*> kCommands[] = {
      {"create-snapshot", "snapshot create"},
      {"copy-snapshot", "snapshot copy"},
      {"export-snapshot", "snapshot export"},
      {"delete-snapshot", "snapshot delete"},
      {"verify-backup", "backup verify"},
      {"claim-backup", "backup claim"},
      {"grow", "init"},
      {"disk-add", "disk add"},
      {"disk-remove", "disk remove"},
      {"node-add", "node add"},
      {"node-remove", "node remove"},
      {"create_cluster", "cluster create"},
      {"stop_cluster", "cluster stop"},
      {"start_cluster", "cluster start"},
      {"delete_cluster", "cluster delete"}};
  for (const auto& [name, command] : kCommands)
    if (name == kind) return command;
  return kind;
}

int PrintOperations(const ClusterConfig& cluster, bool as_json) {
  const auto response =
      RequestJson(cluster, "GET", "/v1/operations", nullptr, kListOperationsTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json& json = *response;
  if (as_json) return ReportSuccess(as_json, json, "");
  std::vector<std::vector<std::string>> rows{
      {"OPERATION", "TYPE", "CLUSTER", "STATE", "STARTED", "DETAIL"}};
  for (const auto& entry : json.at("operations")) {
    const auto record = ParseOperation(FormatJson(entry));
    if (!record.ok()) return ReportFailure(MessageOf(record.status()));
    rows.push_back({record->id, CommandOfOperation(record->kind), record->cluster,
                    std::string(ToString(record->state)),
                    FormatUtcTime(record->started_us - record->started_us % 1'000'000),
                    record->finished() ? std::string(MessageOf(record->error))
                                       : ProgressText(record->progress)});
  }
  PrintTable(rows);
  return 0;
}

int ShowOperation(const ClusterConfig& cluster, const std::string& id, bool as_json) {
  const auto response = RequestJson(cluster, "GET", "/v1/operations/" + PercentEncode(id));
  if (!response.ok()) return ReportFailure(response.status());
  as_json ? PrintJson(response->at("operation")) : PrintFields(response->at("operation"));
  return 0;
}

int CancelAndFollow(const ClusterConfig& cluster, const std::string& id,
                    const FollowOptions& options) {
  auto record = RequestOperation(cluster, {"POST", "/v1/operations/" + id + "/cancel"});
  if (record.ok() && !options.no_wait) record = FollowOperation(cluster, *record);
  if (!record.ok()) return ReportFailure(MessageOf(record.status()));
  if (record->finished() && record->state != OperationState::kCancelled)
    return ReportFailure(
        fmt::format("operation {} {} before it could be cancelled", id, ToString(record->state)));
  return ReportSuccess(options.as_json, nlohmann::ordered_json(*record),
                       fmt::format("operation {} is {}", id, ToString(record->state)));
}

}  // namespace

OperationCommands::OperationCommands(CLI::App& app)
    : operation_(app.add_subcommand("operation", "List, show, wait for or cancel long operations")),
      list_(operation_->add_subcommand("list", "List the running and recent operations")),
      show_(operation_->add_subcommand("show", "Show the details of one operation")),
      wait_(operation_->add_subcommand("wait", "Show an operation's progress until it ends")),
      cancel_(operation_->add_subcommand("cancel", "Cancel an operation")) {
  operation_->require_subcommand(1);
  for (CLI::App* const command : {show_, wait_, cancel_})
    command->add_option("id", id_, "Operation ID, as shown by `operation list`")->required();
  AddNoWaitFlag(*cancel_, no_wait_);
}

int OperationCommands::Run(const Invocation& call) {
  if (list_->parsed()) return PrintOperations(call.cluster, call.as_json);
  const ClusterConfig& cluster = call.cluster;
  if (show_->parsed()) return ShowOperation(cluster, id_, call.as_json);
  if (cancel_->parsed()) return CancelAndFollow(cluster, id_, {call.as_json, no_wait_});
  return RunOperation(cluster, {"GET", "/v1/operations/" + id_}, {call.as_json},
                      [this](const JsonObject&) { return "operation " + id_ + " succeeded"; });
}

}  // namespace sixfold::control
