// The information_schema and performance_schema tables that describe the server itself: variables,
// the process list, connection attributes, engines, character sets, plugins, and Aurora's
// replica_host_status.
#include "core/server/server.h"

#include "core/base/arena.h"
#include "core/base/clock.h"
#include "core/base/versions/version_differences.h"
#include "core/cluster/topology/instance_status.h"
#include "core/cluster/topology/topology.h"
#include "core/engine/catalog/storage_engines.h"
#include "core/engine/types/names.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"
#include "core/instance/running_instances.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/replication/forwarding/write_forwarding.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/system_tables/visible_sessions.h"
#include "core/server/variables/persisted_variables.h"
#include "core/server/variables/variable_def.h"
#include "core/server/variables/versioned_variables.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kPerformance = "performance_schema";
constexpr std::string_view kMaster = "MASTER_SESSION_ID";

// ---- Variables ----

constexpr Column kVariableColumns[] = {{"VARIABLE_NAME", Type::kText, 64, false},
                                       {"VARIABLE_VALUE", Type::kText, 1024}};

/// Sends the global or session variables. With `upper_case`, the names are in upper case, as in the
/// information_schema tables of MySQL 5.
void FillVariablesOf(Session& session, bool global, bool upper_case, const VirtualHints& hints,
                     VirtualRow& row) {
  const auto all = AllVariables();
  const std::string_view wanted = hints.Get("VARIABLE_NAME");
  const VariableIndex only = wanted.empty() ? kNoVariable : FindVariable(wanted);
  for (VariableIndex index = 0; index < all.size(); ++index) {
    if (!wanted.empty() && index != only) continue;
    const VariableDef& def = all[index];
    if ((global && !def.has_global()) || !IsVariableIn(session.settings().engine_version(), def))
      continue;
    // Tools take the presence of these variables to mean that password validation is enabled.
    if (def.name.starts_with("validate_password.") &&
        session.UnsignedVariable("sixfold_validate_password") == 0)
      continue;
    const VariableValue value = session.settings().CurrentValue(index, global);
    row.Text(upper_case ? UpperName(def.name) : std::string(def.name));
    row.Text(value.null ? std::string() : VariableText(def, value)).Send();
  }
}

void FillSessionVariables(Session& session, const VirtualHints& hints, VirtualRow& row) {
  FillVariablesOf(session, /*global=*/false, /*upper_case=*/false, hints, row);
}

void FillGlobalVariables(Session& session, const VirtualHints& hints, VirtualRow& row) {
  FillVariablesOf(session, /*global=*/true, /*upper_case=*/false, hints, row);
}

void FillOldSessionVariables(Session& session, const VirtualHints& hints, VirtualRow& row) {
  FillVariablesOf(session, /*global=*/false, /*upper_case=*/true, hints, row);
}

void FillOldGlobalVariables(Session& session, const VirtualHints& hints, VirtualRow& row) {
  FillVariablesOf(session, /*global=*/true, /*upper_case=*/true, hints, row);
}

constexpr VirtualColumn kPersistedColumns[] = {
    {"VARIABLE_NAME", VirtualColumn::Type::kText, 64, false},
    {"VARIABLE_VALUE", VirtualColumn::Type::kText, 1024}};

void FillPersistedVariables(Session& session, const VirtualHints&, VirtualRow& row) {
  auto& manager = *session.server().instance().transactions();
  for (const txn::PersistedVariable& variable : txn::ReadPersistedVariables(manager)) {
    row.Text(variable.name).Text(variable.value).Send();
  }
}

// ---- Process list ----

constexpr Column kProcesslist[] = {
    {"ID", Type::kUint, 0, false},       {"USER", Type::kText, 32, false},
    {"HOST", Type::kText, 261, false},   {"DB", Type::kText, 64},
    {"COMMAND", Type::kText, 16, false}, {"TIME", Type::kInt, 0, false},
    {"STATE", Type::kText, 64},          {"INFO", Type::kLongText}};

/// Returns the processes that the session may see, in the order of their IDs.
std::vector<ProcessInfo> VisibleProcesses(Session& session) {
  Server& server = session.server();
  const bool all = server.accounts().HasGlobal(session, catalog::Privilege::kProcess);
  std::vector<ProcessInfo> processes;
  server.connections().ForEachSession([&](Session& other, bool logged_in) {
    ProcessInfo info = other.activity().Describe();
    if (!logged_in) info.user = "unauthenticated user";
    if (all || info.user == session.user()) processes.push_back(std::move(info));
  });
  std::sort(processes.begin(), processes.end(),
            [](const ProcessInfo& a, const ProcessInfo& b) { return a.id < b.id; });
  return processes;
}

VirtualRow& PutProcess(Session& session, const ProcessInfo& info, VirtualRow& row) {
  const uint64_t now_ms = session.clock().MonotonicMillis();
  row.Uint(info.id).Text(info.user).Text(info.host).TextOrNull(info.schema).Text(info.command);
  row.Int(static_cast<int64_t>((now_ms - std::min(now_ms, info.since_ms)) / 1000));
  row.Text(info.state);
  return info.has_info ? row.Text(info.info) : row.Null();
}

void FillProcesslist(Session& session, const VirtualHints&, VirtualRow& row) {
  for (const ProcessInfo& info : VisibleProcesses(session)) PutProcess(session, info, row).Send();
}

// ---- Aurora ----

constexpr Column kForwardingProcesslist[] = {kProcesslist[0],
                                             kProcesslist[1],
                                             kProcesslist[2],
                                             kProcesslist[3],
                                             kProcesslist[4],
                                             kProcesslist[5],
                                             kProcesslist[6],
                                             kProcesslist[7],
                                             {"IS_FORWARDED", Type::kInt, 0, false},
                                             {"REPLICA_SESSION_ID", Type::kUint},
                                             {"REPLICA_INSTANCE_IDENTIFIER", Type::kText, 64},
                                             {"REPLICA_CLUSTER_NAME", Type::kText, 64},
                                             {"REPLICA_REGION", Type::kText, 64}};

void FillForwardingProcesslist(Session& session, const VirtualHints&, VirtualRow& row) {
  if (!session.server().instance().is_writer()) return;
  const auto forwarded = session.server().forwarding().Sessions();
  for (const ProcessInfo& info : VisibleProcesses(session)) {
    const auto found = forwarded.find(ConnectionId(info.id));
    PutProcess(session, info, row).Int(found != forwarded.end());
    if (found == forwarded.end()) {
      row.Nulls(4).Send();
      continue;
    }
    const ForwardingOrigin& origin = found->second;
    row.Uint(origin.connection.value()).Text(origin.instance).Text(origin.cluster);
    row.TextOrNull(origin.region).Send();
  }
}

constexpr Column kReplicaHostStatus[] = {{"SERVER_ID", Type::kText, 100, false},
                                         {"SESSION_ID", Type::kText, 100, false},
                                         {"IOPS", Type::kUint},
                                         {"READ_IOPS", Type::kUint},
                                         {"PENDING_READ_IOPS", Type::kUint},
                                         {"CPU", Type::kDouble},
                                         {"DURABLE_LSN", Type::kUint},
                                         {"ACTIVE_LSN", Type::kUint},
                                         {"LAST_TRANSPORT_ERROR", Type::kInt},
                                         {"LAST_ERROR_TIMESTAMP", Type::kDatetime6},
                                         {"LAST_UPDATE_TIMESTAMP", Type::kDatetime6},
                                         {"MASTER_SLAVE_LATENCY_IN_MICROSECONDS", Type::kUint},
                                         {"REPLICA_LAG_IN_MILLISECONDS", Type::kDouble},
                                         {"LOG_STREAM_SPEED_IN_KiB_PER_SECOND", Type::kDouble},
                                         {"LOG_BUFFER_SEQUENCE_NUMBER", Type::kUint},
                                         {"IS_CURRENT", Type::kInt},
                                         {"OLDEST_READ_VIEW_TRX_ID", Type::kUint},
                                         {"OLDEST_READ_VIEW_LSN", Type::kUint},
                                         {"CURRENT_REPLAY_LATENCY_IN_MICROSECONDS", Type::kUint}};

void FillReplicaHostStatus(Session& session, const VirtualHints&, VirtualRow& row) {
  Server& server = session.server();
  const types::TimeZone* zone = types::TimeZone::Find(session.time_zone());
  for (const auto& [id, is_writer, status, updated_us] :
       instance::RunningInstances(server.instance(), server.clock())) {
    int64_t updated = types::DatetimeFromUnixMicros(updated_us);
    if (zone != nullptr) updated = zone->TimestampToLocal(updated);
    const uint64_t lag_us = is_writer ? 0 : status.replica_lag_us;
    row.Text(id).Text(is_writer ? kMaster : std::string_view("session-" + id));
    row.Uint(0).Uint(0).Uint(0).Double(0).Uint(status.durable_lsn).Uint(status.applied_lsn);
    row.Int(0).Null().Datetime(updated);
    row.Uint(lag_us).Double(static_cast<double>(lag_us) / 1000).Double(0);
    row.Uint(status.applied_lsn).Int(1).Uint(0).Uint(0).Uint(lag_us);
    row.Send();
  }
}

// ---- Fixed lists ----

constexpr Column kEngines[] = {{"ENGINE", Type::kText, 64, false},
                               {"SUPPORT", Type::kText, 8, false},
                               {"COMMENT", Type::kText, 80, false},
                               {"TRANSACTIONS", Type::kText, 3},
                               {"XA", Type::kText, 3},
                               {"SAVEPOINTS", Type::kText, 3}};

void FillEngines(Session& session, const VirtualHints&, VirtualRow& row) {
  types::DataType type;
  Arena arena;
  const types::Value preferred = session.SystemVariable(
      "default_storage_engine", plan::VariableScope::kSession, &type, &arena);
  for (const catalog::StorageEngine& engine : catalog::StorageEngines()) {
    if (engine.comment.empty()) continue;
    row.Text(engine.name).Text(engine.name == preferred.bytes() ? "DEFAULT" : "YES");
    row.Text(engine.comment).Text("YES").Text("YES").Text("YES").Send();
  }
}

constexpr Column kCharacterSets[] = {{"CHARACTER_SET_NAME", Type::kText, 64, false},
                                     {"DEFAULT_COLLATE_NAME", Type::kText, 64, false},
                                     {"DESCRIPTION", Type::kText, 2048, false},
                                     {"MAXLEN", Type::kUint, 0, false}};

void FillCharacterSets(Session&, const VirtualHints&, VirtualRow& row) {
  size_t count = 0;
  const types::Charset* all = types::AllCharsets(&count);
  for (size_t i = 0; i < count; ++i) {
    row.Text(all[i].name).Text(all[i].default_collation).Text(all[i].description);
    row.Uint(all[i].mbmaxlen).Send();
  }
}

constexpr Column kCollations[] = {{"COLLATION_NAME", Type::kText, 64, false},
                                  {"CHARACTER_SET_NAME", Type::kText, 64, false},
                                  {"ID", Type::kUint, 0, false},
                                  {"IS_DEFAULT", Type::kText, 3, false},
                                  {"IS_COMPILED", Type::kText, 3, false},
                                  {"SORTLEN", Type::kUint, 0, false},
                                  {"PAD_ATTRIBUTE", Type::kText, 9, false}};

void FillCollations(Session&, const VirtualHints&, VirtualRow& row) {
  size_t count = 0;
  const types::Collation* all = types::AllCollations(&count);
  for (size_t i = 0; i < count; ++i) {
    row.Text(all[i].name).Text(all[i].charset->name).Uint(all[i].id);
    row.Text(all[i].is_default ? "Yes" : "").Text("Yes").Uint(all[i].sortlen);
    row.Text(all[i].pad_space ? "PAD SPACE" : "NO PAD").Send();
  }
}

constexpr Column kApplicability[] = {{"COLLATION_NAME", Type::kText, 64, false},
                                     {"CHARACTER_SET_NAME", Type::kText, 64, false}};

void FillApplicability(Session&, const VirtualHints&, VirtualRow& row) {
  size_t count = 0;
  const types::Collation* all = types::AllCollations(&count);
  for (size_t i = 0; i < count; ++i) row.Text(all[i].name).Text(all[i].charset->name).Send();
}

constexpr Column kPlugins[] = {
    {"PLUGIN_NAME", Type::kText, 64, false},         {"PLUGIN_VERSION", Type::kText, 20, false},
    {"PLUGIN_STATUS", Type::kText, 10, false},       {"PLUGIN_TYPE", Type::kText, 80, false},
    {"PLUGIN_TYPE_VERSION", Type::kText, 20, false}, {"PLUGIN_LIBRARY", Type::kText, 64},
    {"PLUGIN_LIBRARY_VERSION", Type::kText, 20},     {"PLUGIN_AUTHOR", Type::kText, 64},
    {"PLUGIN_DESCRIPTION", Type::kLongText},         {"PLUGIN_LICENSE", Type::kText, 80},
    {"LOAD_OPTION", Type::kText, 64, false}};

void FillPlugins(Session& session, const VirtualHints&, VirtualRow& row) {
  const std::string type_version =
      fmt::format("{}.0", MysqlVersionNumber(session.settings().engine_version()));
  const std::pair<std::string_view, std::string_view> plugins[] = {
      {"mysql_native_password", "AUTHENTICATION"},
      {"caching_sha2_password", "AUTHENTICATION"},
      {"AWSAuthenticationPlugin", "AUTHENTICATION"},
      {"InnoDB", "STORAGE ENGINE"}};
  for (const auto& [name, type] : plugins) {
    row.Text(name).Text("1.0").Text("ACTIVE").Text(type).Text(type_version).Nulls(2);
    row.Text("Sixfold").Text("").Text("Apache-2.0").Text("FORCE").Send();
  }
}

constexpr Column kConnectAttributes[] = {{"PROCESSLIST_ID", Type::kUint, 0, false},
                                         {"ATTR_NAME", Type::kText, 32, false},
                                         {"ATTR_VALUE", Type::kText, 1024},
                                         {"ORDINAL_POSITION", Type::kInt}};

/// Sends the connection attributes of the visible sessions. With `kOwnOnly`, only the sessions of
/// the current user are included, regardless of privileges.
template <bool kOwnOnly>
void FillConnectAttributes(Session& session, const VirtualHints&, VirtualRow& row) {
  const auto extract = [](Session& other) {
    return std::pair(other.activity().Describe().user, other.activity().connect_attributes());
  };
  for (const auto& [id, other] : MapVisibleSessions(session, extract)) {
    if (kOwnOnly && other.first != session.user()) continue;
    int64_t position = 0;
    for (const auto& [name, value] : other.second)
      row.Uint(id).Text(name).Text(value).Int(position++).Send();
  }
}

constexpr VirtualTableSpec kServerTables[] = {
    {kPerformance, "session_variables", kVariableColumns, FillSessionVariables},
    {kPerformance, "global_variables", kVariableColumns, FillGlobalVariables},
    {kPerformance, "persisted_variables", kPersistedColumns, FillPersistedVariables},
    {kPerformance, "processlist", kProcesslist, FillProcesslist},
    {kPerformance, "session_connect_attrs", kConnectAttributes, FillConnectAttributes<false>},
    {kPerformance, "session_account_connect_attrs", kConnectAttributes,
     FillConnectAttributes<true>},
    {kInformationSchema, "SESSION_VARIABLES", kVariableColumns, FillOldSessionVariables},
    {kInformationSchema, "GLOBAL_VARIABLES", kVariableColumns, FillOldGlobalVariables},
    {kInformationSchema, "PROCESSLIST", kProcesslist, FillProcesslist},
    {kInformationSchema, "AURORA_FORWARDING_PROCESSLIST", kForwardingProcesslist,
     FillForwardingProcesslist},
    {kInformationSchema, "REPLICA_HOST_STATUS", kReplicaHostStatus, FillReplicaHostStatus},
    {kInformationSchema, "ENGINES", kEngines, FillEngines},
    {kInformationSchema, "CHARACTER_SETS", kCharacterSets, FillCharacterSets},
    {kInformationSchema, "COLLATIONS", kCollations, FillCollations},
    {kInformationSchema, "COLLATION_CHARACTER_SET_APPLICABILITY", kApplicability,
     FillApplicability},
    {kInformationSchema, "PLUGINS", kPlugins, FillPlugins},
};

}  // namespace

std::span<const VirtualTableSpec> ServerInformation() { return kServerTables; }

}  // namespace sixfold::server
