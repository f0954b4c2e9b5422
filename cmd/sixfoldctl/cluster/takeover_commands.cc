#include "cmd/sixfoldctl/cluster/takeover_commands.h"

#include "cmd/sixfoldctl/cluster/cluster_commands.h"
#include "cmd/sixfoldctl/command/change_request.h"
#include "cmd/sixfoldctl/command/follow_operation.h"
#include "cmd/sixfoldctl/command/outcome.h"

namespace sixfold::control {

TakeoverCommands::TakeoverCommands(CLI::App& cluster)
    : adopt_(cluster.add_subcommand(
          "adopt", "Start the intact copies of a cluster after data_dir or the store was lost")),
      rename_(cluster.add_subcommand("rename", "Change the ID of a cluster, which restarts it")),
      swap_(cluster.add_subcommand("swap-endpoints", "Exchange the addresses of two clusters")) {
  adopt_->add_option("ID", id_, "Last ID of the cluster, or the name of its directory")->required();
  adopt_->add_flag(
      "--confirm", confirm_,
      "Confirm that it is not running elsewhere, and resume its backup and side effects");
  adopt_->add_flag("--without-quorum", without_quorum_,
                   "Start fewer than four copies, in order to declare the others lost");
  AddNoWaitFlag(*adopt_, no_wait_);
  for (CLI::App* const command : {rename_, swap_})
    command->add_option("ID", id_, "Cluster ID, as shown by `cluster list`")->required();
  rename_->add_option("NEW_ID", other_, "New ID of the cluster")->required();
  AddNoWaitFlag(*rename_, no_wait_);
  swap_->add_option("OTHER_ID", other_, "ID of the other cluster")->required();
}

int TakeoverCommands::Adopt(const Invocation& call) const {
  const Json body{{"confirm", confirm_}, {"without_quorum", without_quorum_}};
  const auto describe = [this](const JsonObject& result) {
    const std::string text = AvailableClusterText(result) +
                             "\nits secrets were not on the disks: add its event subscriptions "
                             "again, and its section `aws` if it had its own";
    if (confirm_) return text + "\nits backup and side effects have their former settings";
    return fmt::format(
        "{}\nits backup and side effects are off. If it is not also running on another machine, "
        "run `sixfoldctl "
        "cluster adopt {} --confirm`",
        text, id_);
  };
  // Without a quorum, the cluster gets no writer until the operator has done the next step.
  if (without_quorum_ && !call.as_json)
    fmt::print(stderr, "{}",
               CompleteHints(fmt::format("note: the cluster gets a writer only after `sixfoldctl "
                                         "--cluster {} copy declare-lost`\n",
                                         id_)));
  return RunOperation(
      call.owner, {"POST", "/v1/clusters/" + PercentEncode(id_) + "/adopt", SerializeJson(body)},
      {call.as_json, no_wait_ || without_quorum_}, describe);
}

int TakeoverCommands::Rename(const Invocation& call) const {
  const Json body{{"new_id", other_}};
  return RunOperation(
      call.owner, {"POST", "/v1/clusters/" + PercentEncode(id_) + "/rename", SerializeJson(body)},
      {call.as_json, no_wait_}, [this](const JsonObject&) {
        return fmt::format("renamed cluster {} to {}; its addresses are unchanged", id_, other_);
      });
}

int TakeoverCommands::Swap(const Invocation& call) const {
  auto response =
      RequestJson(call.owner, "POST", "/v1/clusters/" + PercentEncode(id_) + "/swap_endpoints",
                  {{"with", other_}}, kChangeTimeoutMs);
  if (!response.ok()) return ReportFailure(response.status());
  (*response)["warnings"].push_back(
      "open connections stay with the cluster that accepted them; `sixfoldctl cluster stop` and "
      "`cluster rename` close them");
  return ReportChanges(*response, call.as_json);
}

}  // namespace sixfold::control
