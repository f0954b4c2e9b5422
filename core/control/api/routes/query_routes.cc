// The route behind the console's query editor. A job runs the statement with the client of the Data
// API (core/rds/query_editor), so sixfoldd never waits for the database.
//
// Invariants:
//  1. The statement runs as the MySQL account whose password is in the request. A token alone gives
//     no access to data.
//  2. The route needs the role `admin`, because the login comes from localhost and passes no
//     allow-list. Only that role can open such a path by other means.
//  3. The statement is sent at most once.
//  4. The database's messages can quote data. They are sent as "detail" rather than as "error",
//     which goes into the audit log that operators can read.
#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/messages/query_job.h"
#include "core/cluster/topology/listeners.h"
#include "core/control/api/api_exchange.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"
#include "core/control/store/operations/backup_jobs.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kMaxQuerySeconds = 45;
/// The additional time in which the job logs in, and ends a statement that has timed out.
constexpr uint64_t kQueryJobMarginMs = 60'000;

StatusOr<messages::QueryJob> QueryJobOf(const OrderedJson& body, const ClusterConfig& cluster) {
  RETURN_IF_ERROR(CheckEngineHas(*cluster.engine, Feature::kDataApi));
  const OrderedJson timeout_s = body.value("timeout_s", OrderedJson(kMaxQuerySeconds));
  if (!timeout_s.is_number_unsigned() || timeout_s == 0 || timeout_s > kMaxQuerySeconds)
    return InvalidArgument("\"timeout_s\" must be a whole number from 1 to {}", kMaxQuerySeconds);
  messages::QueryJob job{.socket = topology::InternalEndpoint(cluster).listen.unix_path,
                         .tls = cluster.is_multi_host(),
                         .user = body.value("user", ""),
                         .password = body.value("password", ""),
                         .database = body.value("database", ""),
                         .sql = body.value("sql", ""),
                         .read_only = body.value("read_only", false),
                         .timeout_ms = timeout_s.get<uint64_t>() * 1000};
  if (job.user.empty() || job.sql.empty())
    return InvalidArgument(R"(expected "sql", and the "user" and "password" of a MySQL account)");
  if ((job.user + job.password + job.database).contains('\0'))
    return InvalidArgument("the user, the password and the database must not contain NUL");
  return job;
}

void SendQueryResult(const ApiReply& reply, const StatusOr<JsonObject>& result) {
  if (absl::IsResourceExhausted(result.status())) return SendError(reply, result.status());
  // Status 503 would invite the client to repeat the statement.
  if (!result.ok())
    return SendError(reply, Internal("the statement may or may not have taken effect: {}",
                                     MessageOf(result.status())));
  if (!result->json().contains("error")) return SendOk(reply, result->json());
  reply(400,
        Serialize(
            {{"ok", false}, {"error", result->Text("error")}, {"detail", result->Text("detail")}}));
}

void RunEditorQuery(Exchange& call) {
  if (!HasOnlyMembers(call, {"user", "password", "database", "sql", "read_only", "timeout_s"}))
    return;
  const auto job = QueryJobOf(call.body, call.cluster->config);
  if (!job.ok()) return SendError(call.reply, job.status());
  if (call.cluster->view.CheckHealth().secondary)
    return SendError(call.reply, 409,
                     "statements run on the writer, and a secondary cluster has none. Use the "
                     "primary cluster, or connect a client to the reader endpoint");
  const RuntimeClusters& clusters = call.deployment.clusters;
  call.deployment.queries.Run(
      {.arguments = {clusters.program_dir() + "/sixfold-rds-api", "--query"},
       .log_file = clusters.owner().LogFile("query", "editor"),
       .timeout_ms = job->timeout_ms + kQueryJobMarginMs,
       .input = EncodeStruct(*job),
       .max_attempts = 1},
      std::bind_front(SendQueryResult, call.reply));
}

}  // namespace

std::vector<RouteHandler> QueryRoutes() {
  return {{{"POST", "/v1/query", ApiRole::kAdmin}, RunEditorQuery}};
}

}  // namespace sixfold::control
