#include "cmd/sixfoldctl/global/global_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/cluster/cluster_commands.h"
#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/follow_operation.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/global/global_report.h"
#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr char kGlobalClustersPath[] = "/v1/global_clusters";

Json MemberBody(const std::string& member) {
  const size_t slash = member.find('/');
  if (slash == std::string::npos) return {{"cluster", member}};
  return {{"cluster", member.substr(slash + 1)}, {"region", member.substr(0, slash)}};
}

}  // namespace

GlobalCommands::GlobalCommands(CLI::App& app)
    : global_(app.add_subcommand("global", "Replicate clusters to other regions")),
      list_(global_->add_subcommand("list", "List the global clusters and the other regions")),
      show_(global_->add_subcommand("show", "Show the members of a global cluster")),
      create_(global_->add_subcommand("create",
                                      "Create a global cluster with this cluster as its primary")),
      modify_(global_->add_subcommand("modify", "Change the settings of a global cluster")),
      delete_(global_->add_subcommand("delete", "Delete a global cluster that has no members")),
      add_(global_->add_subcommand("add", "Add a secondary cluster in this region")),
      remove_(global_->add_subcommand("remove", "Make a member a standalone, writable cluster")),
      switchover_(global_->add_subcommand("switchover",
                                          "Make a secondary the primary without losing data")),
      failover_(global_->add_subcommand("failover",
                                        "Make a secondary the primary after the primary is lost")) {
  global_->require_subcommand(1);
  for (CLI::App* const command :
       {show_, create_, modify_, delete_, add_, remove_, switchover_, failover_})
    command->add_option("GLOBAL_ID", id_, "ID of the global cluster")->required();
  AddSettingsOptions();
  AddMemberOptions();
}

void GlobalCommands::AddSettingsOptions() {
  create_->add_flag("--empty", empty_, "Create it without a primary");
  modify_->add_option("--rename", new_id_, "Change its ID")->type_name("NEW_ID");
  for (CLI::App* const command : {create_, modify_}) {
    command
        ->add_option("--listen", listen_,
                     "Address of the global writer endpoint in this region (default: from the "
                     "address pool)")
        ->type_name("HOST:PORT");
    AddDeletionProtectionFlags(*command, deletion_protection_);
  }
}

void GlobalCommands::AddMemberOptions() {
  add_->add_option("ID", member_, "ID of the new cluster, or of an existing one with --existing")
      ->required();
  CLI::Option* const existing =
      add_->add_flag("--existing", existing_, "Add an existing cluster instead of creating one");
  add_->add_flag("--replace-data", confirmed_, "Confirm that the existing cluster loses its data")
      ->needs(existing);
  options_.AddForNewCluster(*add_);
  options_.AddMasterKey(*add_);
  options_.AddCommon(*add_);
  remove_->add_option("MEMBER", member_, "Cluster ID, or REGION/ID")->required();
  remove_->add_flag("--force", confirmed_, "Remove the member even if its region is unreachable");
  switchover_->add_option("--to", member_, "New primary: a cluster ID, or REGION/ID")
      ->type_name("MEMBER")
      ->required();
  failover_
      ->add_option("--to", member_, "New primary (default: the secondary with the most commits)")
      ->type_name("MEMBER");
  failover_->add_flag("--allow-data-loss", confirmed_,
                      "Confirm that the primary is down and that its last commits may be lost");
  for (CLI::App* const command : {add_, remove_, switchover_, failover_})
    AddNoWaitFlag(*command, no_wait_);
}

std::string GlobalCommands::Path() const {
  return fmt::format("{}/{}", kGlobalClustersPath, PercentEncode(id_));
}

int GlobalCommands::Run(const Invocation& call) {
  if (list_->parsed() || show_->parsed()) return Show(call);
  if (create_->parsed() || modify_->parsed()) return CreateOrModify(call);
  if (delete_->parsed()) return Delete(call);
  return add_->parsed() ? Add(call) : ChangeMember(call);
}

int GlobalCommands::Show(const Invocation& call) const {
  const auto response =
      RequestJson(call.owner, "GET", list_->parsed() ? kGlobalClustersPath : Path());
  if (!response.ok()) return ReportFailure(response.status());
  if (call.as_json) return ReportSuccess(call.as_json, *response, "");
  list_->parsed() ? PrintGlobalClusters(*response)
                  : PrintGlobalCluster(response->at("global_cluster"));
  return 0;
}

int GlobalCommands::CreateOrModify(const Invocation& call) const {
  const bool creates = create_->parsed();
  Json body = Json::object();
  if (creates || !new_id_.empty()) body["id"] = creates ? id_ : new_id_;
  if (creates && !empty_) body["source"] = call.cluster.id;
  if (!listen_.empty()) body["listen"] = listen_;
  if (deletion_protection_) body["deletion_protection"] = *deletion_protection_;
  if (body.empty())
    return ReportFailure("specify what to change; see `sixfoldctl global modify --help`");
  const auto response = creates ? RequestJson(call.owner, "POST", kGlobalClustersPath, body)
                                : RequestJson(call.owner, "PUT", Path(), body);
  if (!response.ok()) return ReportFailure(response.status());
  const Json& cluster = response->at("global_cluster");
  return ReportSuccess(call.as_json, *response,
                       fmt::format("{} global cluster {}{}", creates ? "created" : "modified",
                                   cluster.value("id", ""), GlobalEndpointText(cluster)));
}

int GlobalCommands::Delete(const Invocation& call) const {
  const auto response = RequestJson(call.owner, "DELETE", Path());
  if (!response.ok()) return ReportFailure(response.status());
  return ReportSuccess(call.as_json, *response, "deleted global cluster " + id_);
}

int GlobalCommands::Add(const Invocation& call) const {
  Json body{{"id", member_},
            {"source", call.cluster.id},
            {"existing", existing_},
            {"replace_data", confirmed_}};
  if (const Status added = options_.AddToRequest(body); !added.ok()) return ReportFailure(added);
  if (existing_ && (body.contains("config") || body.contains("inherit")))
    return ReportFailure("change an existing cluster with `sixfoldctl cluster modify`");
  return RunOperation(
      call.owner, {"POST", Path() + "/members", SerializeJson(body)}, {call.as_json, no_wait_},
      [this](const JsonObject& outcome) {
        const auto& result = outcome.json();
        return fmt::format(
            "cluster {0} is a member of global cluster {1}{2}{3}\nto list its endpoints, "
            "run `sixfoldctl --cluster {0} status`",
            member_, id_, GlobalEndpointText(result.at("global_cluster")), WarningLines(result));
      });
}

int GlobalCommands::ChangeMember(const Invocation& call) const {
  if (failover_->parsed() && !confirmed_)
    return ReportFailure(
        "a failover loses the commits that the secondary has not received, and an old primary that "
        "is cut off keeps accepting writes. If the primary is reachable, use `sixfoldctl global "
        "switchover`. Otherwise add --allow-data-loss");
  Json body = MemberBody(member_);
  if (remove_->parsed()) body["force"] = confirmed_;
  const std::string action =
      remove_->parsed() ? "detach" : global_->get_subcommands().front()->get_name();
  return RunOperation(call.owner, {"POST", Path() + "/" + action, SerializeJson(body)},
                      {call.as_json, no_wait_}, [this](const JsonObject& outcome) {
                        const auto& result = outcome.json();
                        if (!remove_->parsed())
                          return PrimaryChangeText(result.at("global_cluster"));
                        return fmt::format("cluster {} has left global cluster {}{}", member_, id_,
                                           WarningLines(result));
                      });
}

}  // namespace sixfold::control
