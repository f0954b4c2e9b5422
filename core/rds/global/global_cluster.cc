#include "core/rds/global/global_cluster.h"

#include <absl/strings/match.h>

#include <chrono>
#include <thread>

#include "core/rds/action/engine.h"
#include "core/rds/action/tags.h"

namespace sixfold::rds {
namespace {

std::string GlobalResourceId(const Json& global) {
  return "cluster-" + global.at("uuid").get<std::string>();
}

bool IsPrimaryMember(const Json& member) { return member.at("role") == "primary"; }

std::string MemberDisplayName(const Json& member) {
  return fmt::format("{}/{}", member.at("region").get<std::string>(),
                     member.at("cluster").get<std::string>());
}

Json ReplicationSourceOf(const Json& member) {
  if (IsPrimaryMember(member)) return nullptr;
  return member.at("annotations").value(kReplicationSourceAnnotation, Json());
}

/// Returns the host of "host:port", because RDS reports an endpoint without its port.
Json EndpointHost(const Json& address) {
  if (!address.is_string() || address == "") return nullptr;
  const std::string text = address;
  return text.substr(0, text.rfind(':'));
}

}  // namespace

std::vector<GlobalCluster> GlobalCluster::List(const Call& call) {
  std::vector<GlobalCluster> all;
  Json response = call.control.Send(call.control.default_owner(), {.path = "/v1/global_clusters"});
  for (Json& description : response.at("global_clusters"))
    all.emplace_back(call, std::move(description));
  return all;
}

GlobalCluster GlobalCluster::Find(const Call& call, const std::string& identifier) {
  for (GlobalCluster& global : List(call))
    if (absl::EqualsIgnoreCase(global.id(), identifier) || global.Arn() == identifier ||
        GlobalResourceId(global.json()) == identifier)
      return std::move(global);
  throw AwsError(kGlobalClusterNotFound, "Global cluster {} not found.", identifier);
}

std::string GlobalCluster::Arn() const {
  return Account{.id = call_->account.id, .region = ""}.ArnOf("global-cluster", id());
}

std::string GlobalCluster::RegionOf(const Json& member) const {
  Json region = member.at("annotations").value(kAwsRegionAnnotation, Json());
  if (region.is_null() && member.at("local")) {
    region = Annotation(kAwsRegionAnnotation);
    if (region.is_null() || !call_->config.rds_api->region.empty()) region = call_->account.region;
  }
  return region.is_null() ? member.at("region") : region;
}

std::string GlobalCluster::ArnOf(const Json& member) const {
  return Account{call_->account.id, RegionOf(member)}.ArnOf(
      "cluster", member.at("cluster").get<std::string>());
}

const Json* GlobalCluster::FindMember(const std::string& identifier) const {
  for (const Json& member : members())
    if (absl::EqualsIgnoreCase(ArnOf(member), identifier)) return &member;
  const std::string name = call_->account.NameOf("cluster", identifier);
  if (const Json* local = FindLocalMember(name)) return local;
  for (const Json& member : members())
    if (absl::EqualsIgnoreCase(member.at("cluster").get<std::string>(), identifier)) return &member;
  return nullptr;
}

const Json* GlobalCluster::FindLocalMember(const std::string& id) const {
  for (const Json& member : members())
    if (member.at("local") && absl::EqualsIgnoreCase(member.at("cluster").get<std::string>(), id))
      return &member;
  return nullptr;
}

Json GlobalCluster::MemberShape(const Json& member) const {
  Json readers = Json::array();
  for (const Json& other : members())
    if (IsPrimaryMember(member) && !IsPrimaryMember(other)) readers.push_back(ArnOf(other));
  const bool is_connected = IsPrimaryMember(member) || member.at("state") == "streaming";
  return {{"DBClusterArn", ArnOf(member)},
          {"Readers", std::move(readers)},
          {"IsWriter", IsPrimaryMember(member)},
          {"SynchronizationStatus", is_connected ? "connected" : "pending-resync"}};
}

Json GlobalCluster::FailoverStateShape() const {
  const Json& change = json_.at("last_change");
  const Json& state = json_.at("state");
  if (change.is_null() || (state != "switching-over" && state != "failing-over")) return nullptr;
  Json shape{{"Status", state}, {"IsDataLossAllowed", change.at("kind") == "failover"}};
  for (const Json& member : members()) {
    if (IsPrimaryMember(member)) shape["ToDbClusterArn"] = ArnOf(member);
    if (change.at("from") == MemberDisplayName(member)) shape["FromDbClusterArn"] = ArnOf(member);
  }
  return shape;
}

EngineFamily GlobalCluster::Family() const {
  for (const Json& cluster : call_->control.ListClusters())
    if (FindLocalMember(cluster.at("id")) != nullptr) return FamilyIn(cluster);
  const Json given = Annotation(kEngineVersionAnnotation);
  return FamilyOfVersion(kDefaultEngine, given.is_string() ? given.get<std::string>() : "")
      .value_or(EngineFamily());
}

Json GlobalCluster::Shape() const {
  Json shapes = Json::array();
  for (const Json& member : members()) shapes.push_back(MemberShape(member));
  return {{"GlobalClusterIdentifier", id()},
          {"GlobalClusterResourceId", GlobalResourceId(json_)},
          {"GlobalClusterArn", Arn()},
          {"Status", json_.at("state")},
          {"Engine", kDefaultEngine.name},
          {"EngineVersion", FullEngineVersion(Family(), Annotation(kEngineVersionAnnotation))},
          {"EngineLifecycleSupport", Annotation("EngineLifecycleSupport")},
          {"DatabaseName", Annotation("DatabaseName")},
          {"StorageEncrypted", Annotation("StorageEncrypted") == "true"},
          {"DeletionProtection", json_.at("deletion_protection")},
          {"Endpoint", EndpointHost(json_.value("endpoint", Json()))},
          {"GlobalClusterMembers", rds::List("GlobalClusterMember", std::move(shapes))},
          {"FailoverState", FailoverStateShape()},
          {"TagList", TagList(json_.at("tags"))}};
}

Json GlobalCluster::Send(ControlRequest request) const {
  request.path = path() + request.path;
  request.not_found = kGlobalClusterNotFound;
  request.conflict = kInvalidGlobalClusterState;
  return call_->control.Send(call_->control.default_owner(), request);
}

bool GlobalCluster::RunOperation(const std::string& name, const Json& member) const {
  constexpr uint64_t kTimeoutMs = 25'000;
  constexpr std::chrono::milliseconds kInterval(20);
  const Json body{{"cluster", member.at("cluster")}, {"region", member.at("region")}};
  Json operation = Send({.method = "POST", .path = "/" + name, .body = body}).at("operation");
  const ControlRequest poll{.path = "/v1/operations/" + operation.at("id").get<std::string>()};
  for (const uint64_t deadline_ms = call_->clock.MonotonicMillis() + kTimeoutMs;;) {
    if (operation.contains("error"))
      throw AwsError(kInvalidGlobalClusterState, "{}",
                     operation.at("error").at("message").get<std::string>());
    if (operation.at("state") == "succeeded") return true;
    if (call_->clock.MonotonicMillis() >= deadline_ms) return false;
    std::this_thread::sleep_for(kInterval);
    operation = call_->control.Send(call_->control.default_owner(), poll).at("operation");
  }
}

Json MembershipShape(const std::vector<GlobalCluster>& globals, const std::string& cluster) {
  for (const GlobalCluster& global : globals) {
    const Json* member = global.FindLocalMember(cluster);
    if (member == nullptr) continue;
    Json replicas = Json::array();
    for (const Json& other : global.members())
      if (IsPrimaryMember(*member) && !ReplicationSourceOf(other).is_null())
        replicas.push_back(global.ArnOf(other));
    return {{"GlobalClusterIdentifier", global.id()},
            {"ReplicationSourceIdentifier", ReplicationSourceOf(*member)},
            {"ReadReplicaIdentifiers", List("ReadReplicaIdentifier", std::move(replicas))}};
  }
  return Json::object();
}

}  // namespace sixfold::rds
