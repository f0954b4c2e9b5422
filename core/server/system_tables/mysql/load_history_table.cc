// mysql.aurora_s3_load_history.
#include "core/engine/txn/catalog/load_history.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

constexpr VirtualColumn kLoadHistoryColumns[] = {
    {"load_prefix", VirtualColumn::Type::kText, 1200, false},
    {"file_name", VirtualColumn::Type::kText, 1024, false},
    {"version_number", VirtualColumn::Type::kText, 1024},
    {"bytes_loaded", VirtualColumn::Type::kUint, 0, false},
    {"load_timestamp", VirtualColumn::Type::kDatetime, 0, false}};

void FillLoadHistory(Session& session, const VirtualHints&, VirtualRow& row) {
  txn::ReadLoadHistory(session.transaction(), [&](const txn::LoadedObject& object) {
    row.Text(object.load_uri).Text(object.key).TextOrNull(object.version).Uint(object.bytes);
    row.Datetime(LocalDatetime(session, object.time_us / 1'000'000)).Send();
  });
}

void TruncateLoadHistory(Session& session) {
  Instance& instance = session.server().instance();
  if (!instance.accepts_writes() || session.statement().changes_refused())
    throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  txn::ClearLoadHistory(*instance.transactions());
}

constexpr VirtualTableSpec kLoadHistoryTables[] = {
    {"mysql", "aurora_s3_load_history", kLoadHistoryColumns, FillLoadHistory, TruncateLoadHistory}};

}  // namespace

std::span<const VirtualTableSpec> LoadHistoryTables() { return kLoadHistoryTables; }

}  // namespace sixfold::server
