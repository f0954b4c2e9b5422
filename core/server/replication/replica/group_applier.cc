#include "core/server/replication/replica/group_applier.h"

#include "core/base/text.h"
#include "core/engine/binlog/decode/event_reader.h"
#include "core/engine/binlog/decode/transaction_decoder.h"
#include "core/engine/sql/ast/statement.h"
#include "core/engine/sql/parser.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/catalog/replica_records.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/instance.h"
#include "core/server/logs/logged_text.h"
#include "core/server/replication/replica/applier_session.h"
#include "core/server/replication/replica/statement_applier.h"
#include "core/server/server.h"
#include "core/server/variables/server_variables.h"

namespace sixfold::server {
namespace {

using replication::FilterResult;

using binlog::SourceTransaction;

/// MariaDB logs REPLACE as an update, and leaves the columns that got their defaults out of a
/// partial image. They would keep their old values here.
void RequireFullAfterImage(const binlog::RowsEvent& rows) {
  for (size_t c = 0; rows.rows != 0 && c < rows.table->columns.size(); ++c) {
    if (binlog::IsBitSet(rows.after_columns, c)) continue;
    throw MakeError(ErrorCode::kReplicaFatalError,
                    "MariaDB can leave changed columns out of a partial row image; set "
                    "binlog_row_image to FULL on the source, and copy the table again");
  }
}

/// Returns `error` with a description of the event that caused it.
SqlError DescribeFailedChange(const SqlError& error, const binlog::SourceChange& change) {
  constexpr std::string_view kEventNames[] = {"Write_rows", "Update_rows", "Delete_rows"};
  constexpr size_t kMaxShownQueryBytes = 512;
  if (const auto* rows = std::get_if<binlog::RowsEvent>(&change.event)) {
    return SqlError(error.code(), error.sqlstate(),
                    fmt::format("Could not execute {} event on table {}.{}; {}, Error_code: {}",
                                kEventNames[static_cast<size_t>(rows->kind)], rows->table->schema,
                                rows->table->name, error.message(), error.number()));
  }
  const binlog::QueryEvent& query = *std::get<const binlog::QueryEvent*>(change.event);
  const std::string text = LoggedText(query.text, {}, query.sql_mode);
  return SqlError(
      error.code(), error.sqlstate(),
      fmt::format("Error '{}' on query. Default database: '{}'. Query: '{}'", error.message(),
                  query.schema, TruncateUtf8(text, kMaxShownQueryBytes)));
}

}  // namespace

GroupApplier::GroupApplier(const ReplicaContext& context, const ReplicaConfiguration& configuration,
                           FilteredParents& parents, ApplierSession& session,
                           ApplierProgress progress)
    : context_(context),
      configuration_(configuration),
      session_(session),
      progress_(std::move(progress)) {
  const uint64_t conversions = context.Variable("replica_type_conversions");
  const bool non_lossy = (conversions & 2) != 0 || configuration.source.is_production();
  rows_.emplace(session, parents,
                TypeConversions{.lossy = (conversions & 1) != 0, .non_lossy = non_lossy});
  if (context.server.instance().transactions()->binlog().enabled())
    own_server_id_ = static_cast<uint32_t>(context.Variable("server_id"));
  session_.session().BeginClientStatement();
  session_.BeginStatement({}, /*time_us=*/0);
}

GroupApplier::~GroupApplier() {
  rows_.reset();
  session_.Rollback();
}

void GroupApplier::Add(const SourceTransaction& transaction) {
  using Kind = SourceTransaction::Kind;
  const std::optional<binlog::Gtid>& gtid = transaction.origin.gtid;
  progress_.position = transaction.end;
  if (transaction.kind == Kind::kPosition || (gtid && progress_.executed.Contains(*gtid))) return;
  if (transaction.origin.server_id == own_server_id_) return;  // It has come back around a ring.
  if (gtid && !gtid->tag.empty() && !progress_.applied.HasTags()) context_.RequireTaggedGtids();
  session_.BeginSourceTransaction(transaction.origin);
  const bool skips = Skips(transaction);
  if (transaction.kind == Kind::kXaCommit || transaction.kind == Kind::kXaRollback) {
    EndPrepared(transaction, !skips && transaction.kind == Kind::kXaCommit);
  } else if (!skips && transaction.kind == Kind::kIncident) {
    throw MakeError(ErrorCode::kReplicaIncident, "LOST_EVENTS", transaction.incident_message);
  } else if (!skips && transaction.kind == Kind::kXaPrepare) {
    ChangeRecords([&](ReplicaStore& store) { store.AddPrepared(transaction); });
  } else if (!skips) {
    ApplyChanges(transaction);
  }
  session_.EndSourceTransaction();
  counts_.transactions += skips ? 0 : 1;
  if (!gtid) return;
  progress_.applied.Add(*gtid);
  progress_.executed.Add(*gtid);
  has_new_gtids_ = true;
}

bool GroupApplier::Skips(const SourceTransaction& transaction) {
  if (configuration_.source.IgnoresServer(transaction.origin.server_id)) {
    counts_.filtered_events += transaction.changes.size();
    return true;
  }
  if (progress_.events_to_skip == 0) return false;
  // As in MySQL, the counter is in events, but a transaction is skipped as a whole.
  progress_.events_to_skip -= std::min<uint64_t>(progress_.events_to_skip, transaction.events);
  ++counts_.skipped_transactions;
  return true;
}

void GroupApplier::ApplyChanges(const SourceTransaction& transaction) {
  for (const binlog::SourceChange& change : transaction.changes) {
    FilterResult result = FilterResult::kApply;
    try {
      if (const auto* query = std::get_if<const binlog::QueryEvent*>(&change.event)) {
        rows_->Finish();
        result =
            ApplySourceStatement(session_, configuration_.filter, transaction.dialect, **query);
      } else {
        result = ApplyRows(std::get<binlog::RowsEvent>(change.event), transaction.dialect);
      }
    } catch (const SqlError& error) {
      // Any error is thrown again with a description of the event.
      throw DescribeFailedChange(error, change);
    }
    if (result == FilterResult::kFiltered) ++counts_.filtered_events;
    if (result == FilterResult::kSystemSchema) ++counts_.system_schema_events;
  }
}

FilterResult GroupApplier::ApplyRows(const binlog::RowsEvent& rows,
                                     const binlog::SourceDialect& dialect) {
  const std::string schema = context_.server.variables().table_name_case().StoredName(
      configuration_.filter.Rewrite(rows.table->schema));
  const FilterResult result = configuration_.filter.Check(schema, rows.table->name);
  if (result == FilterResult::kSystemSchema)
    ignored_system_tables_.insert(fmt::format("{}.{}", schema, rows.table->name));
  if (result == FilterResult::kFiltered) rows_->Skip(rows, schema);
  if (result != FilterResult::kApply) return result;
  if (dialect.is_mariadb && rows.kind == binlog::RowsEvent::Kind::kUpdate)
    RequireFullAfterImage(rows);
  rows_->Apply(rows, schema);
  counts_.rows += rows.rows;
  return result;
}

void GroupApplier::EndPrepared(const SourceTransaction& decision, bool commits) {
  Arena arena;
  const std::string_view text =
      std::get<const binlog::QueryEvent*>(decision.changes.back().event)->text;
  const auto* xa = sql::TryAs<sql::XaStatement>(sql::Parse(text, {}, &arena).statement);
  if (xa == nullptr || decision.changes.size() != 1)
    throw MakeError(ErrorCode::kReplicaCorruptEvent, "an XA statement is malformed");
  std::optional<std::string> events;
  ChangeRecords([&](ReplicaStore& store) {
    events = store.Prepared(xa->gtrid, xa->bqual);
    store.RemovePrepared(xa->gtrid, xa->bqual);
  });
  if (!commits) return;
  if (!events) throw MakeError(ErrorCode::kXaerNota);
  const auto prepared =
      binlog::TransactionDecoder::DecodePrepared(*events, context_.MaxTransactionBytes());
  prepared->dialect = decision.dialect;
  ApplyChanges(*prepared);
}

void GroupApplier::ChangeRecords(const ReplicaStore::Body& body) {
  rows_->Finish();
  txn::Transaction& transaction = session_.session().OpenTransaction(/*explicitly=*/true);
  transaction.BeginStatement();
  // Wait for FLUSH TABLES WITH READ LOCK first, so that STOP REPLICA IO_THREAD is not blocked too.
  transaction.LockCommitIntention();
  txn::LockReplicaRecords(transaction);
  ReplicaStore store(transaction);
  body(store);
  transaction.EndStatement();
}

void GroupApplier::Commit() {
  ChangeRecords([this](ReplicaStore& store) {
    store.SetPosition(progress_.position);
    if (std::exchange(progress_.has_unfinished_attempt, false)) store.SetUnfinishedAttempts(0);
    if (has_new_gtids_) store.SetAppliedGtids(progress_.applied);
  });
  session_.Commit();
  ++counts_.commits;
}

}  // namespace sixfold::server
