#include "core/rds/clusters/db_cluster.h"

#include <absl/strings/match.h>

#include "core/cluster/config/serverless_config.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {

std::string DbCluster::identifier() const { return ClusterIdentifier(json_); }

std::string DbCluster::Status() const {
  if (is_being_created()) return "creating";
  if (has_failed_to_start()) return "failed";
  const bool reached = json_.at("state_reached");
  if (state() == "available") return reached ? StatusWhileRunning() : "starting";
  if (state() == "stopped") return reached ? "stopped" : "stopping";
  return "deleting";
}

std::string DbCluster::StatusWhileRunning() const {
  if (json_.at("backtracking")) return "backtracking";
  if (json_.value("upgrading_engine", false)) return "upgrading";
  bool any_available = false, any_starting = false, writer_available = false;
  for (const Json& instance : instances()) {
    const std::string status = StatusOf(instance);
    if (status == "creating" || status == "deleting") continue;
    (status == "available" ? any_available : any_starting) = true;
    writer_available |= status == "available" && instance.at("role") == "writer";
  }
  if (any_available && json_.value("lacks_write_quorum", false)) return "storage-failure";
  if (writer_available)
    return json_.at("pending_master_password") ? "resetting-master-credentials" : "available";
  if (any_available) return is_secondary() ? "available" : "failing-over";
  return any_starting ? "starting" : "available";
}

std::string DbCluster::StatusOf(const Json& instance) const {
  if (state() == "stopped" || has_failed_to_start()) return Status();
  return instance.at("status");
}

std::string DbCluster::ClassOf(const Json& instance) const {
  std::string size_class = instance.at("class");
  if (!size_class.empty()) return size_class;
  return std::string(has_capacity_range() ? kServerlessClass : kDefaultInstanceClass);
}

const Json* DbCluster::FindInstance(const std::string& name) const {
  const Json* similar = nullptr;
  for (const Json& instance : instances()) {
    const std::string other = InstanceIdentifier(instance);
    if (other == name) return &instance;
    if (absl::EqualsIgnoreCase(other, name)) similar = &instance;
  }
  return similar;
}

const Json& DbCluster::InstanceWithId(const std::string& instance_id) const {
  for (const Json& instance : instances())
    if (instance.at("id") == instance_id) return instance;
  throw AwsError(kInstanceNotFound, "DBInstance {} not found.", instance_id);
}

const Json* DbCluster::FindEndpoint(const std::string& name) const {
  for (const Json& endpoint : endpoints())
    if (endpoint.at("name") == name) return &endpoint;
  return nullptr;
}

std::string DbCluster::NameInDescriptions(const Json& endpoint) const {
  const bool on_cluster_port = endpoint.at("port") == json_.at("port") && endpoint.at("port") != 0;
  return endpoint.at(on_cluster_port ? "host" : "address");
}

Json DbCluster::KmsKeyId() const {
  const Json key = is_encrypted() ? config().at("encryption").value("kms_key", Json()) : Json();
  return key == "" ? Json() : key;
}

void DbCluster::CheckRunning() const {
  if (state() != "available")
    throw AwsError(kInvalidClusterState,
                   "DBCluster {} is not currently in the available state. Its status is {}.",
                   identifier(), Status());
}

}  // namespace sixfold::rds
