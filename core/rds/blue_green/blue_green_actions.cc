#include "core/rds/blue_green/blue_green_actions.h"

#include <fmt/ranges.h>

#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/engine.h"
#include "core/rds/action/tags.h"
#include "core/rds/clusters/cluster_options.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kBlueGreenAlreadyExists{"BlueGreenDeploymentAlreadyExistsFault"};
constexpr ErrorCode kBlueGreenNotFound{"BlueGreenDeploymentNotFoundFault", 404};
constexpr ErrorCode kInvalidBlueGreenState{"InvalidBlueGreenDeploymentStateFault"};
constexpr int64_t kMinSwitchoverTimeoutS = 30, kMaxSwitchoverTimeoutS = 3'600;

/// Holds the native description of a deployment, and the owner to which its requests go.
struct BlueGreenDeployment {
  std::string owner;
  Json json;

  std::string path() const { return "/v1/blue_green/" + json.value("id", ""); }
};

std::vector<BlueGreenDeployment> ListBlueGreenDeployments(const Call& call) {
  std::vector<BlueGreenDeployment> deployments;
  for (const ClusterConfig& first : call.config.clusters) {
    const Json listing = call.control.Send(first.data_dir, {.path = "/v1/blue_green"});
    for (const Json& json : listing.at("deployments"))
      deployments.push_back({first.data_dir, json});
  }
  return deployments;
}

BlueGreenDeployment FindBlueGreenDeployment(const Call& call, const std::string& id) {
  for (BlueGreenDeployment& deployment : ListBlueGreenDeployments(call))
    if (deployment.json.at("id") == id) return std::move(deployment);
  throw AwsError(kBlueGreenNotFound, "BlueGreenDeployment {} not found.", id);
}

const char* BlueGreenStatusOf(const Json& deployment) {
  const std::string state = deployment.at("state");
  if (state == "creating") return "PROVISIONING";
  if (state == "deleting") return "DELETING";
  if (state != "available") return "SWITCHOVER_IN_PROGRESS";
  if (deployment.at("production") == "green") return "SWITCHOVER_COMPLETED";
  if (deployment.at("replication").at("state") == "stopped") return "INVALID_CONFIGURATION";
  const Json& last = deployment.at("last_switchover");
  return last.is_null() || last.at("succeeded") ? "AVAILABLE" : "SWITCHOVER_FAILED";
}

std::string BlueGreenStatusDetails(const Json& deployment) {
  std::vector<std::string> details;
  if (deployment.at("problem") != "") details.push_back(deployment.at("problem"));
  if (const Json& last = deployment.at("last_switchover"); !last.is_null() && !last.at("succeeded"))
    details.push_back("the last switchover was abandoned: " + last.value("error", ""));
  const Json differences = deployment.value("schema_differences", Json::object());
  for (const auto& [key, heading] :
       {std::pair("blocking", "a switchover is impossible"),
        std::pair("irreversible", "switching back might not be possible")}) {
    if (const auto texts = differences.value(key, std::vector<std::string>()); !texts.empty())
      details.push_back(fmt::format("{}: {}", heading, fmt::join(texts, ", ")));
  }
  return fmt::format("{}", fmt::join(details, "; "));
}

/// Returns a member's description, or null if it does not exist, as at the start of a creation.
Json BlueGreenCluster(const Call& call, const Json& id) try {
  return ReadCluster(call.control, id);
} catch (const AwsError& error) {
  if (error.code().name != kClusterNotFound.name) throw;
  return nullptr;
}

/// Pairs the clusters and their instances.
Json SwitchoverDetailsOf(const Call& call, const Json& blue, const Json& green,
                         std::string_view status) {
  Json details = Json::array();
  if (blue.is_null() || green.is_null()) return details;
  const auto add = [&](const char* type, const std::string& source, const std::string& target) {
    details.push_back({{"SourceMember", call.account.ArnOf(type, source)},
                       {"TargetMember", call.account.ArnOf(type, target)},
                       {"Status", status == "INVALID_CONFIGURATION" ? "AVAILABLE" : status}});
  };
  add("cluster", ClusterIdentifier(blue), ClusterIdentifier(green));
  for (const Json& source : blue.at("instances"))
    for (const Json& target : green.at("instances"))
      if (source.at("id") == target.at("id"))
        add("db", InstanceIdentifier(source), InstanceIdentifier(target));
  return details;
}

Json BlueGreenShape(const Call& call, const Json& deployment) {
  const Json blue = BlueGreenCluster(call, deployment.at("blue"));
  const Json green = BlueGreenCluster(call, deployment.at("green"));
  const auto arn = [&](const Json& cluster, const char* key) {
    return call.account.ArnOf(
        "cluster", cluster.is_null() ? deployment.value(key, "") : ClusterIdentifier(cluster));
  };
  const std::string status = BlueGreenStatusOf(deployment);
  const Json task{{"Name", "CREATING_READ_REPLICA_OF_SOURCE"},
                  {"Status", status == "PROVISIONING" ? "IN_PROGRESS" : "COMPLETED"}};
  const std::string details = BlueGreenStatusDetails(deployment);
  return {{"BlueGreenDeploymentIdentifier", deployment.at("id")},
          {"BlueGreenDeploymentName", deployment.at("name")},
          {"Source", arn(blue, "blue")},
          {"Target", arn(green, "green")},
          {"SwitchoverDetails", SwitchoverDetailsOf(call, blue, green, status)},
          {"Tasks", Json::array({task})},
          {"Status", status},
          {"StatusDetails", details.empty() ? Json() : Json(details)},
          {"CreateTime", Timestamp(deployment.at("created_us"))},
          {"TagList", TagList(deployment.at("tags"))}};
}

Json ReadBlueGreenShape(const Call& call, const BlueGreenDeployment& deployment) {
  const ControlRequest request{.path = deployment.path(), .not_found = kBlueGreenNotFound};
  return BlueGreenShape(call, call.control.Send(deployment.owner, request).at("deployment"));
}

Json GreenConfigOf(const Call& call, const Json& blue) {
  const Parameters& parameters = call.parameters;
  Json config = Json::object();
  if (const auto version = parameters.Text("TargetEngineVersion"))
    ParseEngineVersionOption(Parameters(Json{{"EngineVersion", *version}}), *FamilyIn(blue).engine,
                             &config);
  if (const auto group = parameters.Text("TargetDBClusterParameterGroupName"))
    config["parameter_group"] = ParameterGroupValue(call, GroupType::kClusterParameters, *group);
  if (const auto group = parameters.Text("TargetDBParameterGroupName")) {
    const Json value = ParameterGroupValue(call, GroupType::kInstanceParameters, *group);
    for (const Json& instance : blue.at("instances"))
      if (instance.at("scaled") == false)
        config["instances"][instance.value("id", "")]["parameter_group"] = value;
  }
  return config;
}

Json CreateBlueGreenDeployment(const Call& call) {
  const std::string name = call.parameters.RequiredText("BlueGreenDeploymentName");
  for (const BlueGreenDeployment& other : ListBlueGreenDeployments(call))
    if (other.json.at("name") == name)
      throw AwsError(kBlueGreenAlreadyExists, "BlueGreenDeployment {} already exists.", name);
  const Json blue = FindCluster(call.control, call.account, call.parameters.RequiredText("Source"));
  const Json body{{"name", name},
                  {"source", blue.at("id")},
                  {"config", GreenConfigOf(call, blue)},
                  {"tags", ParseTags(call.parameters)}};
  const Json started =
      call.control.Send(call.control.OwnerOf(blue.at("id")),
                        {.method = "POST", .path = "/v1/blue_green", .body = body});
  const std::string id = started.at("operation").at("parameters").at("deployment");
  return {{"BlueGreenDeployment", BlueGreenShape(call, FindBlueGreenDeployment(call, id).json)}};
}

bool BlueGreenMatches(const Filters& filters, const Json& shape) {
  const auto text = [&shape](const char* key) { return shape.value(key, ""); };
  const auto name_in = [](const std::string& arn) { return arn.substr(arn.rfind(':') + 1); };
  return filters.Match("blue-green-deployment-identifier",
                       {text("BlueGreenDeploymentIdentifier")}) &&
         filters.Match("blue-green-deployment-name", {text("BlueGreenDeploymentName")}) &&
         filters.Match("source", {text("Source"), name_in(text("Source"))}) &&
         filters.Match("target", {text("Target"), name_in(text("Target"))});
}

Json DescribeBlueGreenDeployments(const Call& call) {
  const Filters filters(call.parameters, {"blue-green-deployment-identifier",
                                          "blue-green-deployment-name", "source", "target"});
  const auto id = call.parameters.Text("BlueGreenDeploymentIdentifier");
  KeyedItems items;
  for (const BlueGreenDeployment& deployment :
       id ? std::vector{FindBlueGreenDeployment(call, *id)} : ListBlueGreenDeployments(call)) {
    Json shape = id ? ReadBlueGreenShape(call, deployment) : BlueGreenShape(call, deployment.json);
    if (BlueGreenMatches(filters, shape)) items[deployment.json.at("id")] = std::move(shape);
  }
  return Paginate(call.parameters, items, "BlueGreenDeployments", "member");
}

BlueGreenDeployment RequestedBlueGreenDeployment(const Call& call) {
  return FindBlueGreenDeployment(call,
                                 call.parameters.RequiredText("BlueGreenDeploymentIdentifier"));
}

/// RDS cannot undo any switchover, so its clients need not confirm that this one may be final.
Json SwitchoverBlueGreenDeployment(const Call& call) {
  const BlueGreenDeployment deployment = RequestedBlueGreenDeployment(call);
  Json body{{"allow_irreversible", true}};
  if (const auto timeout_s = call.parameters.Integer("SwitchoverTimeout", kMinSwitchoverTimeoutS,
                                                     kMaxSwitchoverTimeoutS))
    body["timeout_s"] = *timeout_s;
  call.control.Send(deployment.owner, {.method = "POST",
                                       .path = deployment.path() + "/switchover",
                                       .body = body,
                                       .not_found = kBlueGreenNotFound,
                                       .conflict = kInvalidBlueGreenState});
  return {{"BlueGreenDeployment", BlueGreenShape(call, RequestedBlueGreenDeployment(call).json)}};
}

Json DeleteBlueGreenDeployment(const Call& call) {
  BlueGreenDeployment deployment = RequestedBlueGreenDeployment(call);
  deployment.json["state"] = "deleting";
  Json shape = BlueGreenShape(call, deployment.json);
  const bool deletes_target = call.parameters.Bool("DeleteTarget").value_or(false);
  // The native refusal names the clusters by their IDs, which the switchover has not exchanged.
  if (deletes_target && deployment.json.at("production") == "green")
    throw AwsError(kInvalidBlueGreenState,
                   "DeleteTarget cannot be used after a switchover, because the target {} is the "
                   "production cluster. The former production cluster is {}.",
                   shape.value("Target", ""), shape.value("Source", ""));
  const Json body{{"delete_green", deletes_target}};
  call.control.Send(deployment.owner, {.method = "DELETE",
                                       .path = deployment.path(),
                                       .body = body,
                                       .not_found = kBlueGreenNotFound,
                                       .conflict = kInvalidBlueGreenState});
  shape["DeleteTime"] = Timestamp(call.clock.WallMicros());
  return {{"BlueGreenDeployment", shape}};
}

}  // namespace

void AddBlueGreenActions(ActionTable& table) {
  table.Add(Service::kRds,
            {{"CreateBlueGreenDeployment",
              ApiRole::kAdmin,
              {"BlueGreenDeploymentName", "Source", "Tags", "TargetDBClusterParameterGroupName",
               "TargetDBParameterGroupName", "TargetEngineVersion"},
              CreateBlueGreenDeployment},
             {"DescribeBlueGreenDeployments",
              ApiRole::kViewer,
              {"BlueGreenDeploymentIdentifier", "Filters", "Marker", "MaxRecords"},
              DescribeBlueGreenDeployments},
             {"SwitchoverBlueGreenDeployment",
              ApiRole::kAdmin,
              {"BlueGreenDeploymentIdentifier", "SwitchoverTimeout"},
              SwitchoverBlueGreenDeployment},
             {"DeleteBlueGreenDeployment",
              ApiRole::kAdmin,
              {"BlueGreenDeploymentIdentifier", "DeleteTarget"},
              DeleteBlueGreenDeployment}});
}

}  // namespace sixfold::rds
