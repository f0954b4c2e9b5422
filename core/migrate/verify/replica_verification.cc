#include "core/migrate/verify/replica_verification.h"

#include <absl/strings/str_split.h>

#include "core/engine/replication/replication_filter.h"
#include "core/engine/types/names.h"
#include "core/migrate/checks.h"
#include "core/migrate/verify/verification.h"

namespace sixfold::migrate {
namespace {

using replication::ReplicationFilter;
using ReplicaStatus = std::map<std::string, std::string>;

ReplicationFilter FilterOfReplica(const ReplicaStatus& status) {
  ReplicationFilter filter;
  for (const auto& [column, text] : status) {
    for (const std::string_view rule : ReplicationFilter::kRuleNames) {
      const bool has_pairs = rule == ReplicationFilter::kRuleNames[ReplicationFilter::kRewriteDb];
      if (EqualNames(column, rule))
        filter.Set(rule, absl::StrSplit(text, absl::ByAnyChar(has_pairs ? "(,)" : ","),
                                        absl::SkipEmpty()));
    }
  }
  return filter;
}

Definitions ReplicatedDefinitions(Connection& source, const Request& request,
                                  const ReplicationFilter& filter) {
  Definitions definitions = Definitions::Read(source, request.databases);
  for (auto& [schema, target_schema] : definitions.target_schemas)
    target_schema = filter.Rewrite(schema);
  std::erase_if(definitions.target_schemas,
                [&](const auto& entry) { return filter.ExcludesAllOf(entry.second); });
  for (const std::string& schema : request.databases) {
    if (!definitions.target_schemas.contains(schema))
      throw MigrationError(fmt::format("database {} {}", QuoteName(schema),
                                       definitions.collations.contains(schema)
                                           ? "is excluded by the replication filters"
                                           : "does not exist on the source"));
  }
  const auto is_excluded = [&](const ObjectName& object) {
    const auto trigger = definitions.trigger_tables.find(object);
    const ObjectName& subject =
        trigger == definitions.trigger_tables.end() ? object : trigger->second;
    const bool is_table = subject.kind == "TABLE" || subject.kind == "VIEW";
    return !definitions.target_schemas.contains(subject.schema) ||
           !filter.Includes(filter.Rewrite(subject.schema), is_table ? subject.name : "");
  };
  std::set<ObjectName> excluded;
  for (const auto& [schema, collation] : definitions.collations)
    std::ranges::copy_if(ListObjects(source, schema), std::inserter(excluded, excluded.end()),
                         is_excluded);
  definitions.Remove(excluded);
  for (Table& table : definitions.tables) table.target_schema = filter.Rewrite(table.name.schema);
  return definitions;
}

void RequireComparableReplica(ReplicaStatus& status) {
  if (status.empty()) throw MigrationError("the cluster is not the replica of an external source");
  if (status["Replica_IO_Running"] != "Yes" || status["Replica_SQL_Running"] != "Yes") {
    for (const char* column : {"Last_SQL_Error", "Last_IO_Error"})
      if (!status[column].empty())
        throw MigrationError("replication is not running: " + status[column]);
    throw MigrationError("replication is not running. Start it with START REPLICA");
  }
  if (status["SQL_Delay"] != "0")
    throw MigrationError(
        "a delayed replica cannot be compared with its source. Set SOURCE_DELAY to 0 first");
}

}  // namespace

void VerifyReplica(Request request, Report& report) {
  Connection target(request.target, Side::kTarget);
  ReplicaStatus status = target.QueryRecord("SHOW REPLICA STATUS");
  RequireComparableReplica(status);
  report.set_phase("following");
  if (request.source.host.empty()) {
    request.source.host =
        status["Source_Host"] == "localhost" ? "127.0.0.1" : status["Source_Host"];
    request.source.port = static_cast<int>(ToNumber(status["Source_Port"]));
    request.source.user = status["Source_User"];
  }
  Connection source(request.source, Side::kSource);
  const SourceServer server = SourceServer::Read(source);
  if (server.Variable("server_id") != status["Source_Server_Id"] ||
      server.Variable("server_uuid") != status["Source_UUID"])
    throw MigrationError(fmt::format("--from does not name the replica's source, which is {}:{}",
                                     status["Source_Host"], status["Source_Port"]));
  request.follow = false;  // The account does not have to read the binary log.
  RequireNoPartialRevokes(source, request, report);
  CheckSourcePrivileges(source, request, report);
  if (report.error_count() != 0)
    throw MigrationError(
        "the source account lacks privileges. Grant them, or name another account with --from");

  ReplicationFilter filter = FilterOfReplica(status);
  filter.set_ignores_case(server.Variable("lower_case_table_names") != "0");
  const Definitions definitions = ReplicatedDefinitions(source, request, filter);
  Replication replication(target, server);
  const std::optional<BinlogPosition> position =
      VerifyCluster(request, definitions, &replication, report);
  if (!position)
    throw MigrationError(
        "the replica differs from its source. Correct the differences above, or follow \"Copy a "
        "table again\" in docs/how-to/replicate-from-mysql.md");
  report.Step(fmt::format("The replica equals its source at {}. Tables compared: {}.",
                          position->ToString(), definitions.tables.size()));
}

}  // namespace sixfold::migrate
