#include "core/rds/clusters/locked_cluster.h"

#include <chrono>
#include <functional>
#include <thread>

#include "core/rds/action/cluster_lookup.h"

namespace sixfold::rds {
namespace {

/// Returns when `condition` holds, or before a client or an action that waits for a lock gives up.
void PollClusterUntil(const Clock& clock, const std::function<bool()>& condition) {
  constexpr uint64_t kTimeoutMs = 25'000;
  constexpr std::chrono::milliseconds kInterval(20);
  const uint64_t deadline_ms = clock.MonotonicMillis() + kTimeoutMs;
  while (!condition() && clock.MonotonicMillis() < deadline_ms)
    std::this_thread::sleep_for(kInterval);
}

}  // namespace

DbCluster RequestedCluster(const Call& call) {
  return DbCluster(
      FindCluster(call.control, call.account, call.parameters.RequiredText("DBClusterIdentifier")));
}

std::vector<Json> RequestedOrAllClusters(const Call& call) {
  if (call.parameters.Text("DBClusterIdentifier").value_or("").empty())
    return call.control.ListClusters();
  return std::vector<Json>(1, RequestedCluster(call).json());
}

DbCluster AwaitCreation(const Call& call, DbCluster cluster) {
  PollClusterUntil(call.clock, [&] {
    if (cluster.is_being_created()) cluster = DbCluster(ReadCluster(call.control, cluster.id()));
    return !cluster.is_being_created();
  });
  return cluster;
}

LockedCluster::LockedCluster(const Call& call, const std::string& id)
    : call_(call),
      guard_(call.locks.Lock("cluster", id)),
      cluster_(ReadCluster(call.control, id)) {}

void LockedCluster::Modify(const Json& change) {
  const std::string id = cluster_.id();
  const ControlRequest request{.method = "PUT",
                               .path = "/v1/clusters/" + id,
                               .body = change,
                               .not_found = kInvalidParameterValue};
  cluster_ = DbCluster(call_.control.Send(call_.control.OwnerOf(id), request).at("cluster"));
}

void LockedCluster::Send(const ControlRequest& request) {
  call_.control.Send(cluster_.id(), request);
  cluster_ = DbCluster(ReadCluster(call_.control, cluster_.id()));
}

void LockedCluster::StartOperation(const ControlRequest& request) {
  const ControlClient& control = call_.control;
  const std::string owner = control.OwnerOf(cluster_.id());
  const std::string path =
      "/v1/operations/" + control.Send(owner, request).at("operation").at("id").get<std::string>();
  PollClusterUntil(call_.clock, [&] {
    const Json operation = control.Send(owner, {.path = path}).at("operation");
    if (operation.contains("error"))
      throw AwsError(kInvalidClusterState, "{}",
                     operation.at("error").at("message").get<std::string>());
    if (operation.at("state") == "succeeded") return true;
    try {
      return ReadCluster(control, cluster_.id()).at("state") != cluster_.state();
    } catch (const AwsError& error) {
      if (error.code().name != kClusterNotFound.name) throw;
      return true;
    }
  });
}

}  // namespace sixfold::rds
