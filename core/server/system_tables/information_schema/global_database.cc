// Aurora's tables that describe a global database: one row for each member cluster, and one for
// each of their instances. They show the status that sixfoldd publishes about once a second, and
// are empty in a cluster that is not a member.
#include "core/cluster/topology/global_status.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

constexpr VirtualColumn kGlobalDbStatusColumns[] = {
    {"AWS_REGION", VirtualColumn::Type::kText, 100, false},
    {"HIGHEST_LSN_WRITTEN", VirtualColumn::Type::kUint},
    {"DURABILITY_LAG_IN_MILLISECONDS", VirtualColumn::Type::kDouble},
    {"RPO_LAG_IN_MILLISECONDS", VirtualColumn::Type::kDouble},
    {"LAST_LAG_CALCULATION_TIMESTAMP", VirtualColumn::Type::kDatetime6},
    {"OLDEST_READ_VIEW_TRX_ID", VirtualColumn::Type::kUint}};

constexpr VirtualColumn kGlobalDbInstanceColumns[] = {
    {"SERVER_ID", VirtualColumn::Type::kText, 100, false},
    {"SESSION_ID", VirtualColumn::Type::kText, 100, false},
    {"AWS_REGION", VirtualColumn::Type::kText, 100, false},
    {"DURABLE_LSN", VirtualColumn::Type::kUint},
    {"HIGHEST_LSN_RCVD", VirtualColumn::Type::kUint},
    {"OLDEST_READ_VIEW_TRX_ID", VirtualColumn::Type::kUint},
    {"OLDEST_READ_VIEW_LSN", VirtualColumn::Type::kUint},
    {"VISIBILITY_LAG_IN_MSEC", VirtualColumn::Type::kDouble}};

std::vector<topology::GlobalMemberStatus> ReadGlobalMembers(Session& session) {
  auto status = topology::ReadGlobalStatus(
      topology::GlobalStatusFile(session.server().instance().cluster().RunDir()));
  if (status.ok()) return std::move(status->members);
  if (status.status().code() == StatusCode::kNotFound) return {};
  throw SqlError(ErrorCode::kUnknownError, "HY000", std::string(MessageOf(status.status())));
}

void FillGlobalDbStatus(Session& session, const VirtualHints&, VirtualRow& row) {
  for (const topology::GlobalMemberStatus& member : ReadGlobalMembers(session)) {
    row.Text(member.region).Uint(member.position);
    const double lag_ms = static_cast<double>(member.lag_us) / 1000;
    if (member.primary) {  // Aurora marks the primary with the Unix epoch.
      row.Double(0).Double(0).Datetime(types::DatetimeFromUnixMicros(0));
    } else if (member.lag_us == 0 && member.state != "streaming") {
      row.Nulls(3);  // The lag is not known.
    } else {
      row.Double(lag_ms).Double(lag_ms).Datetime(
          LocalDatetimeOfMicros(session, member.measured_us));
    }
    row.Null().Send();
  }
}

void FillGlobalDbInstanceStatus(Session& session, const VirtualHints&, VirtualRow& row) {
  for (const topology::GlobalMemberStatus& member : ReadGlobalMembers(session)) {
    for (const topology::GlobalInstanceStatus& instance : member.instances) {
      const bool is_writer = member.primary && instance.writer;
      row.Text(instance.id).Text(is_writer ? "MASTER_SESSION_ID" : "session-" + instance.id);
      row.Text(member.region).Uint(instance.durable_lsn).Uint(instance.applied_lsn).Nulls(2);
      row.Double(is_writer ? 0 : static_cast<double>(instance.replica_lag_us) / 1000).Send();
    }
  }
}

constexpr VirtualTableSpec kGlobalDatabaseTables[] = {
    {"information_schema", "AURORA_GLOBAL_DB_STATUS", kGlobalDbStatusColumns, FillGlobalDbStatus},
    {"information_schema", "AURORA_GLOBAL_DB_INSTANCE_STATUS", kGlobalDbInstanceColumns,
     FillGlobalDbInstanceStatus},
};

}  // namespace

std::span<const VirtualTableSpec> GlobalDatabaseInformation() { return kGlobalDatabaseTables; }

}  // namespace sixfold::server
