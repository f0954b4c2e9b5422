#include "core/rds/snapshots/backtrack_actions.h"

#include <map>

#include "core/base/utc_time.h"
#include "core/rds/action/action.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kBacktrackNotFound{"DBClusterBacktrackNotFoundFault", 404};
// The start of a full window advances with the clock, so a backtrack to it needs a head start.
constexpr int64_t kWindowMarginUs = 5'000'000;

struct Backtrack {
  std::string id;
  int64_t target_us = 0;
  int64_t requested_us = 0;
  int64_t from_us = 0;  // The time at which it began; a backtrack to that time undoes it.
  std::string status;
};

int64_t NativeTime(const Json& text) { return ParseUtcTime(text.get<std::string>()).value_or(0); }

Backtrack BacktrackOfOperation(const Json& operation) {
  const int64_t started_us = operation.at("started_us");
  const char* const status = !operation.contains("finished_us")     ? "applying"
                             : operation.at("state") == "succeeded" ? "completed"
                                                                    : "failed";
  return {operation.at("id"), NativeTime(operation.at("parameters").at("to")), started_us,
          started_us, status};
}

Json BacktrackShape(const std::string& cluster, const Backtrack& backtrack) {
  return {{"DBClusterIdentifier", cluster},
          {"BacktrackIdentifier", backtrack.id},
          {"BacktrackTo", Timestamp(backtrack.target_us)},
          {"BacktrackedFrom", Timestamp(backtrack.from_us)},
          {"BacktrackRequestCreationTime", Timestamp(backtrack.requested_us)},
          {"Status", backtrack.status}};
}

/// Returns the backtracks that the volume records, or none while no writer can read them.
Json BacktrackHistory(const Call& call, const std::string& cluster) {
  try {
    return call.control.Send(cluster, {.path = "/v1/backtracks"}).at("backtrack").at("history");
  } catch (const AwsError& error) {
    if (error.code().name != kServiceUnavailable.name) throw;
    return Json::array();
  }
}

/// Combines the history with the operations, which also know of running and refused backtracks.
std::map<std::string, Backtrack> ListBacktracks(const Call& call, const std::string& cluster) {
  std::map<std::string, Backtrack> by_id;
  const Json operations = call.control.Send(cluster, {.path = "/v1/operations"}).at("operations");
  for (const Json& operation : operations)
    if (operation.at("kind") == "backtrack")
      by_id[operation.at("id")] = BacktrackOfOperation(operation);
  for (const Json& entry : BacktrackHistory(call, cluster)) {
    const int64_t from_us = NativeTime(entry.at("undo_time"));
    const Backtrack recorded{entry.at("id"), NativeTime(entry.at("to")), from_us, from_us,
                             entry.at("state") == "succeeded" ? "completed" : "failed"};
    by_id.try_emplace(recorded.id, recorded).first->second.from_us = from_us;
  }
  return by_id;
}

/// Returns the earliest time to which a backtrack that is requested now can go.
int64_t EarliestBacktrackTarget(const Call& call, const std::string& cluster) {
  const Json status = call.control.Send(cluster, {.path = "/v1/backtracks"}).at("backtrack");
  if (!status.contains("earliest_time")) return 0;
  const int64_t window_us = status.at("window_s").get<int64_t>() * 1'000'000;
  return std::max(NativeTime(status["earliest_time"]),
                  call.clock.WallMicros() - window_us + std::min(kWindowMarginUs, window_us / 2));
}

/// `Force` is ignored: a backtrack is always refused while the binary log is on.
Json BacktrackDbCluster(const Call& call) {
  int64_t target_us = call.parameters.RequiredTime("BacktrackTo");
  const Json cluster =
      FindCluster(call.control, call.account, call.parameters.RequiredText("DBClusterIdentifier"));
  const std::string id = cluster.at("id");
  if (cluster.at("instances").empty())
    throw AwsError(kInvalidClusterState, "DBCluster {} has no instances. Add one first.", id);
  if (call.parameters.Bool("UseEarliestTimeOnPointInTimeUnavailable").value_or(false))
    target_us = std::max(target_us, EarliestBacktrackTarget(call, id));
  const Json response = call.control.Send(
      id, {.method = "POST", .path = "/v1/backtracks", .body = {{"to", FormatUtcTime(target_us)}}});
  Backtrack backtrack = BacktrackOfOperation(response.at("operation"));
  backtrack.status = "pending";
  return BacktrackShape(ClusterIdentifier(cluster), backtrack);
}

Json DescribeDbClusterBacktracks(const Call& call) {
  const Filters filters(call.parameters,
                        {"db-cluster-backtrack-id", "db-cluster-backtrack-status"});
  const Json found =
      FindCluster(call.control, call.account, call.parameters.RequiredText("DBClusterIdentifier"));
  const std::string cluster = ClusterIdentifier(found);
  const auto backtracks = ListBacktracks(call, found.at("id"));
  const auto wanted = call.parameters.Text("BacktrackIdentifier");
  if (wanted && !backtracks.contains(*wanted))
    throw AwsError(kBacktrackNotFound, "DBCluster {} has no such backtrack.", cluster);
  KeyedItems items;
  for (const auto& [id, backtrack] : backtracks)
    if (wanted.value_or(id) == id && filters.Match("db-cluster-backtrack-id", {id}) &&
        filters.Match("db-cluster-backtrack-status", {backtrack.status}))
      items[fmt::format("{:020}{}", backtrack.requested_us, id)] =
          BacktrackShape(cluster, backtrack);
  return Paginate(call.parameters, items, "DBClusterBacktracks", "DBClusterBacktrack");
}

}  // namespace

void AddBacktrackActions(ActionTable& table) {
  table.Add(
      Service::kRds,
      {{"BacktrackDBCluster",
        ApiRole::kAdmin,
        {"DBClusterIdentifier", "BacktrackTo", "Force", "UseEarliestTimeOnPointInTimeUnavailable"},
        BacktrackDbCluster},
       {"DescribeDBClusterBacktracks",
        ApiRole::kViewer,
        {"DBClusterIdentifier", "BacktrackIdentifier", "Filters", "MaxRecords", "Marker"},
        DescribeDbClusterBacktracks}});
}

}  // namespace sixfold::rds
