#include "core/server/replication/replica/row_applier.h"

#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/server/replication/replica/applier_session.h"
#include "core/server/replication/replica/table_applier.h"
#include "core/server/server.h"
#include "core/server/variables/server_variables.h"

namespace sixfold::server {
namespace {

/// Returns the replica's table for a table of the source, or null if there is none.
catalog::TablePtr FindReplicatedTable(Session& session, std::string_view schema,
                                      const binlog::SourceTable& source) {
  const std::string name = session.server().variables().table_name_case().StoredName(source.name);
  return session.transaction().catalog().FindPermanentTable(schema, name);
}

}  // namespace

RowApplier::RowApplier(ApplierSession& session, FilteredParents& parents,
                       TypeConversions conversions)
    : session_(session), parents_(parents), conversions_(conversions) {}

RowApplier::~RowApplier() = default;

void RowApplier::Apply(const binlog::RowsEvent& event, std::string_view schema) {
  if (!event.table->unsupported.empty())
    throw MakeError(ErrorCode::kReplicaFatalError, event.table->unsupported);
  UseSettings(event, NeedsForeignKeys(event, schema));
  session_.TransactionForChanges();
  ApplierFor(*event.table, schema).Apply(event);
  session_.session().CheckInterrupted();
}

void RowApplier::Skip(const binlog::RowsEvent& event, std::string_view schema) {
  if (event.kind == binlog::RowsEvent::Kind::kInsert || !event.foreign_key_checks) return;
  BeginStatement();
  parents_.RequireNoAction(session_.session().transaction().catalog(), schema, event);
}

bool RowApplier::NeedsForeignKeys(const binlog::RowsEvent& event, std::string_view schema) {
  if (!event.foreign_key_checks || !parents_.can_exist()) return event.foreign_key_checks;
  // The source has found the parent row, which is not here.
  BeginStatement();
  const catalog::TablePtr table = FindReplicatedTable(session_.session(), schema, *event.table);
  return table == nullptr || !parents_.MustSkipChecks(*table, event.kind);
}

void RowApplier::UseSettings(const binlog::RowsEvent& event, bool foreign_key_checks) {
  // The source has validated the values, so no mode may reject or replace them. The source's other
  // settings matter to virtual columns.
  const uint64_t sql_mode = types::kSqlModeNoAutoValueOnZero | types::kSqlModeAllowInvalidDates |
                            (event.sql_mode & (types::kSqlModeNoUnsignedSubtraction |
                                               types::kSqlModeTimeTruncateFractional));
  const SessionSettings& current = session_.session().settings();
  const bool has_new_zone = !event.time_zone.empty() && event.time_zone != current.time_zone() &&
                            types::TimeZone::Find(event.time_zone) != nullptr;
  if (has_new_zone || current.sql_mode() != sql_mode ||
      current.foreign_key_checks() != foreign_key_checks) {
    Finish();  // A TableApplier reads the settings when it is created.
    session_.SetVariable("sql_mode", {.integer = static_cast<int64_t>(sql_mode)});
    session_.SetVariable("foreign_key_checks", {.integer = foreign_key_checks ? 1 : 0});
    if (has_new_zone) session_.SetVariable("time_zone", {.text = std::string(event.time_zone)});
  }
  BeginStatement();
}

void RowApplier::BeginStatement() {
  if (in_statement_) return;
  txn::Transaction& transaction = session_.session().OpenTransaction(/*explicitly=*/true);
  session_.BeginStatement({}, /*time_us=*/0);
  transaction.BeginStatement();
  in_statement_ = true;
}

void RowApplier::Finish() {
  tables_.clear();
  if (std::exchange(in_statement_, false)) session_.session().transaction().EndStatement();
}

TableApplier& RowApplier::ApplierFor(const binlog::SourceTable& source, std::string_view schema) {
  std::unique_ptr<TableApplier>& applier = tables_[{std::string(schema), source.name}];
  if (applier != nullptr && applier->Accepts(source)) return *applier;
  const catalog::TablePtr table = FindReplicatedTable(session_.session(), schema, source);
  if (table == nullptr) throw MakeError(ErrorCode::kNoSuchTable, schema, source.name);
  applier = std::make_unique<TableApplier>(session_.session(), source, table, conversions_);
  return *applier;
}

}  // namespace sixfold::server
