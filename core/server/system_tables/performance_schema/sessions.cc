// performance_schema.threads, accounts, users and hosts, which describe the sessions of this
// instance. Without the PROCESS privilege, a user sees only that user's own sessions.
#include <algorithm>

#include "core/base/clock.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/system_tables/visible_sessions.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kSessionSchema = "performance_schema";

/// Returns `host` without the port.
std::string_view HostPart(const std::string& host) {
  return std::string_view(host).substr(0, host.rfind(':'));
}

constexpr Column kThreads[] = {{"THREAD_ID", Type::kUint, 0, false},
                               {"NAME", Type::kText, 128, false},
                               {"TYPE", Type::kText, 10, false},
                               {"PROCESSLIST_ID", Type::kUint},
                               {"PROCESSLIST_USER", Type::kText, 32},
                               {"PROCESSLIST_HOST", Type::kText, 255},
                               {"PROCESSLIST_DB", Type::kText, 64},
                               {"PROCESSLIST_COMMAND", Type::kText, 16},
                               {"PROCESSLIST_TIME", Type::kInt},
                               {"PROCESSLIST_STATE", Type::kText, 64},
                               {"PROCESSLIST_INFO", Type::kLongText},
                               {"PARENT_THREAD_ID", Type::kUint},
                               {"ROLE", Type::kText, 64},
                               {"INSTRUMENTED", Type::kText, 3, false},
                               {"HISTORY", Type::kText, 3, false},
                               {"CONNECTION_TYPE", Type::kText, 16},
                               {"THREAD_OS_ID", Type::kUint},
                               {"RESOURCE_GROUP", Type::kText, 64},
                               {"EXECUTION_ENGINE", Type::kText, 9},
                               {"CONTROLLED_MEMORY", Type::kUint, 0, false},
                               {"MAX_CONTROLLED_MEMORY", Type::kUint, 0, false},
                               {"TOTAL_MEMORY", Type::kUint, 0, false},
                               {"MAX_TOTAL_MEMORY", Type::kUint, 0, false}};

/// Sends the rows of `threads`. A session has no thread of its own, so its connection id serves as
/// the thread id.
void FillThreads(Session& session, const VirtualHints&, VirtualRow& row) {
  const uint64_t now_ms = session.server().clock().MonotonicMillis();
  const auto extract = [](Session& other) { return other.activity().Describe(); };
  for (const auto& [thread, info] : MapVisibleSessions(session, extract)) {
    row.Uint(info.id).Text("thread/sql/one_connection").Text("FOREGROUND").Uint(info.id);
    row.Text(info.user).Text(HostPart(info.host)).TextOrNull(info.schema).Text(info.command);
    row.Int(static_cast<int64_t>((now_ms - std::min(now_ms, info.since_ms)) / 1000));
    row.TextOrNull(info.state);
    info.has_info ? row.Text(info.info) : row.Null();
    row.Nulls(2).Text("YES").Text("YES");  // The last two are INSTRUMENTED and HISTORY.
    row.Text(!info.tls_version.empty()  ? "SSL/TLS"
             : info.host == "localhost" ? "Socket"
                                        : "TCP/IP");
    row.Null().Null().Text("PRIMARY");
    row.Uint(0).Uint(0).Uint(0).Uint(0).Send();
  }
}

constexpr Column kAccountConnections[] = {{"USER", Type::kText, 32},
                                          {"HOST", Type::kText, 255},
                                          {"CURRENT_CONNECTIONS", Type::kInt, 0, false},
                                          {"TOTAL_CONNECTIONS", Type::kInt, 0, false},
                                          {"MAX_SESSION_CONTROLLED_MEMORY", Type::kUint, 0, false},
                                          {"MAX_SESSION_TOTAL_MEMORY", Type::kUint, 0, false}};
constexpr Column kUserConnections[] = {{"USER", Type::kText, 32},
                                       {"CURRENT_CONNECTIONS", Type::kInt, 0, false},
                                       {"TOTAL_CONNECTIONS", Type::kInt, 0, false},
                                       {"MAX_SESSION_CONTROLLED_MEMORY", Type::kUint, 0, false},
                                       {"MAX_SESSION_TOTAL_MEMORY", Type::kUint, 0, false}};
constexpr Column kHostConnections[] = {{"HOST", Type::kText, 255},
                                       {"CURRENT_CONNECTIONS", Type::kInt, 0, false},
                                       {"TOTAL_CONNECTIONS", Type::kInt, 0, false},
                                       {"MAX_SESSION_CONTROLLED_MEMORY", Type::kUint, 0, false},
                                       {"MAX_SESSION_TOTAL_MEMORY", Type::kUint, 0, false}};

template <Grouping kBy>
void FillConnections(Session& session, const VirtualHints&, VirtualRow& row) {
  for (const auto& [group, totals] : TotalsBy(kBy, session)) {
    PutGroup(kBy, group, row);
    row.Int(static_cast<int64_t>(totals.current_connections));
    row.Int(static_cast<int64_t>(totals.total_connections)).Uint(0).Uint(0).Send();
  }
}

constexpr VirtualTableSpec kSessionTables[] = {
    {kSessionSchema, "threads", kThreads, FillThreads},
    {kSessionSchema, "accounts", kAccountConnections, FillConnections<Grouping::kAccount>},
    {kSessionSchema, "users", kUserConnections, FillConnections<Grouping::kUser>},
    {kSessionSchema, "hosts", kHostConnections, FillConnections<Grouping::kHost>},
};

}  // namespace

std::span<const VirtualTableSpec> SessionInformation() { return kSessionTables; }

}  // namespace sixfold::server
