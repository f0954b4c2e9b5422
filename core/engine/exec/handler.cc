#include "core/engine/exec/handler.h"

#include "core/engine/exec/dml/pipeline/row_program.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/statement.h"
#include "core/engine/exec/subquery_run.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/printer.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/missing_table.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/lock/definition_hold.h"
#include "core/engine/txn/table/table_reader.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::exec {
namespace {

using Side = HandlerPosition::Side;
using sql::HandlerMatch;
using sql::HandlerStep;
using types::Value;

constexpr uint32_t kBatchRows = 64;
// Marks a READ that names no index. Its position is not shared with reads of PRIMARY.
constexpr uint32_t kNaturalOrder = UINT32_MAX;

std::string_view NameOf(const sql::HandlerStatement& tree) {
  return tree.alias.empty() ? tree.table.table : tree.alias;
}

uint32_t IndexOrdinal(const catalog::TableDef& table, std::string_view name) {
  if (name.empty()) return 0;
  const catalog::IndexDef* found = table.FindIndex(name);
  if (found == nullptr || !found->stored())
    throw MakeError(ErrorCode::kKeyDoesNotExist, std::string(name), table.name);
  // A multi-valued index can have several entries for one row.
  if (table.ArrayPart(*found) != nullptr)
    throw MakeError(ErrorCode::kNotSupportedYet, "HANDLER through a multi-valued index");
  return static_cast<uint32_t>(found - table.indexes.data());
}

/// Executes one HANDLER ... READ: scans from the start position and applies WHERE and LIMIT.
class HandlerRead {
 public:
  HandlerRead(SessionContext& session, const sql::HandlerStatement& tree, std::string_view text,
              OpenHandler* handler)
      : session_(session),
        tree_(tree),
        handler_(*handler),
        table_(*handler->table),
        index_(IndexOrdinal(table_, tree.index)),
        binder_(session, BuiltinFunctions(), memory_, {}, text),
        program_(NewRowProgram(binder_, handler->table, NameOf(tree))) {
    for (const sql::Expression* part : tree.key) key_.push_back(Bind(*part));
    if (tree.where != nullptr) where_ = Bind(*tree.where);
    if (tree.has_limit) {
      count_ = Bind(*tree.limit.count);
      if (tree.limit.offset != nullptr) offset_ = Bind(*tree.limit.offset);
    }
    AssignRowSlots(program_);
  }

  StatementResult Run(ResultSink& sink) {
    Execution execution(session_, Subqueries(), {}, memory_.constant_count, memory_.state_count);
    RowBuilder work(*program_, execution, /*ignore=*/true);
    uint64_t skip = offset_ == nullptr ? 0 : ToCount(offset_->Eval(work.context()));
    const uint64_t wanted = count_ == nullptr ? 1 : ToCount(count_->Eval(work.context()));
    OpenScan(work);
    sink.BeginRows(handler_.result_columns);
    RowBatch out(static_cast<uint32_t>(handler_.columns.size()), kBatchRows);
    StatementResult result;
    result.has_rows = true;
    while (result.affected_rows < wanted && NextRow(work)) {
      if (where_ != nullptr && !IsTrue(where_->Eval(work.context()))) continue;
      if (skip > 0) {
        --skip;
        continue;
      }
      const uint32_t at = out.AddRow();
      for (uint32_t c = 0; c < handler_.columns.size(); ++c) {
        out.at(c, at) = RetainValue(work.column(handler_.columns[c]), out.arena());
      }
      ++result.affected_rows;
      if (out.full()) Send(sink, &out);
    }
    Send(sink, &out);
    sink.EndRows();
    return result;
  }

 private:
  Expression* Bind(const sql::Expression& expression) {
    return binder_.expressions().BindScalarIn(expression, program_->scope, plan::Clause::kWhere);
  }

  static void Send(ResultSink& sink, RowBatch* batch) {
    if (batch->rows() > 0) sink.AddRows(*batch);
    batch->Reset();
  }

  void OpenScan(RowBuilder& work) {
    HandlerPosition& position = handler_.position;
    const uint32_t order = tree_.index.empty() ? kNaturalOrder : index_;
    if (position.index != order) position = {};
    request_.index = index_;
    for (uint32_t c = 0; c < table_.columns.size(); ++c) wanted_.push_back(c);
    if (table_.implicit_row_id) wanted_.push_back(static_cast<uint32_t>(table_.columns.size()));
    request_.columns = wanted_;
    start_ = std::exchange(position, {});
    position.index = order;
    switch (tree_.step) {
      case HandlerStep::kFirst:
        start_ = {};
        break;
      case HandlerStep::kNext:
        ResumeScan(Side::kAfterLast);
        break;
      case HandlerStep::kLast:
        start_ = {};
        request_.backward = true;
        break;
      case HandlerStep::kPrevious:
        request_.backward = true;
        ResumeScan(Side::kBeforeFirst);
        break;
      case HandlerStep::kKey:
        SearchKey(work);
        break;
    }
    // If no row is found, the next READ starts from the end of the index that this one reached.
    if (position.side == Side::kUnset) {
      position.side = request_.backward ? Side::kBeforeFirst : Side::kAfterLast;
    }
    reader_ = session_.transaction().NewReader(handler_.table);
    if (!exhausted_) reader_->Open(request_);
  }

  /// Resumes the scan at the entry that was read last. `end` is the position at which no rows
  /// remain in the scan direction.
  void ResumeScan(Side end) {
    exhausted_ = start_.side == end;
    if (start_.side != Side::kAtKey) return;
    SetBound(start_.values, /*inclusive=*/true);
  }

  /// Sets the bound at which the scan starts. Bounds refer to the order of values, which is the
  /// reverse of the index order for a descending key part.
  void SetBound(std::span<const Value> values, bool inclusive) {
    const auto& parts = table_.indexes[index_].parts;
    const bool descending = !values.empty() && parts[values.size() - 1].descending;
    txn::KeyBound& bound = request_.backward != descending ? request_.upper : request_.lower;
    bound = {values, inclusive};
  }

  void SearchKey(RowBuilder& work) {
    const auto& parts = table_.indexes[index_].parts;
    if (key_.size() > parts.size()) throw MakeError(ErrorCode::kTooManyKeyParts, parts.size());
    HandlerPosition& position = handler_.position;
    position.arena = std::make_shared<Arena>();
    txn::AppendIndexPrefix(&position.entry, table_.id, table_.indexes[index_].id);
    work.NextRow(1);
    for (size_t i = 0; i < key_.size(); ++i) {
      work.Assign(parts[i].column, key_[i], false);
      position.values.push_back(RetainValue(work.column(parts[i].column), position.arena.get()));
      txn::AppendKeyPart(&position.entry, table_, parts[i], position.values.back());
    }
    const bool closed = tree_.match != HandlerMatch::kGreater && tree_.match != HandlerMatch::kLess;
    request_.backward =
        tree_.match == HandlerMatch::kLess || tree_.match == HandlerMatch::kLessEqual;
    SetBound(position.values, closed);
    if (tree_.match != HandlerMatch::kEqual) return;
    request_.lower = request_.upper = {position.values, true};
    position.side = Side::kAtKey;
  }

  bool NextRow(RowBuilder& work) {
    if (exhausted_) return false;
    for (;;) {
      session_.CheckInterrupted();
      work.NextRow(1);
      RowBatch row(static_cast<uint32_t>(wanted_.size()), 1);
      if (!reader_->Next(&row)) {
        exhausted_ = true;
        return false;
      }
      for (uint32_t c = 0; c < table_.columns.size(); ++c) {
        work.column(c) = RetainValue(row.at(c, 0), work.arena());
      }
      const uint64_t row_id =
          table_.implicit_row_id
              ? row.at(static_cast<uint32_t>(table_.columns.size()), 0).uint_value()
              : 0;
      std::string entry = EntryOf(work.Row(), row_id);
      if (WasRead(entry)) continue;
      SetPosition(work, std::move(entry));
      return true;
    }
  }

  std::string EntryOf(std::span<const Value> row, uint64_t row_id) const {
    std::string clustered, entry;
    txn::AppendClusteredKey(&clustered, table_, row, row_id);
    if (index_ == 0) return clustered;
    txn::AppendIndexColumns(&entry, table_, table_.indexes[index_], row);
    return entry.append(txn::ClusteredSuffix(clustered));
  }

  /// Returns true if `entry` is at or before the previous position in the scan direction. A resumed
  /// scan starts at the first entry with the same key values, so it can encounter such entries.
  bool WasRead(std::string_view entry) const {
    if (start_.side != Side::kAtKey || tree_.step == HandlerStep::kKey) return false;
    return request_.backward ? entry >= start_.entry : entry <= start_.entry;
  }

  void SetPosition(RowBuilder& work, std::string entry) {
    HandlerPosition& position = handler_.position;
    position.side = Side::kAtKey;
    position.entry = std::move(entry);
    position.arena = std::make_shared<Arena>();
    position.values.clear();
    for (const catalog::KeyPart& part : table_.indexes[index_].parts) {
      position.values.push_back(RetainValue(work.column(part.column), position.arena.get()));
    }
  }

  SessionContext& session_;
  const sql::HandlerStatement& tree_;
  OpenHandler& handler_;
  const catalog::TableDef& table_;
  const uint32_t index_;
  PlanMemory memory_;
  Binder binder_;
  RowProgram* program_;
  std::vector<Expression*> key_;
  Expression* where_ = nullptr;
  Expression* count_ = nullptr;
  Expression* offset_ = nullptr;
  txn::ScanRequest request_;
  std::vector<uint32_t> wanted_;
  HandlerPosition start_;  // The position at which the previous READ ended.
  std::unique_ptr<txn::TableReader> reader_;
  bool exhausted_ = false;
};

/// Returns the result columns of SELECT * on the table. Throws if the session lacks the privileges
/// for that query.
std::vector<ResultColumn> SelectStarColumns(SessionContext& session,
                                            const catalog::TableDef& table) {
  std::string text = "SELECT * FROM ";
  sql::AppendIdentifier(&text, table.schema);
  text += '.';
  sql::AppendIdentifier(&text, table.name);
  Arena arena;
  const sql::ParseResult parsed = sql::Parse(text, {}, &arena);
  const auto prepared = exec::Prepare(session, *parsed.statement, text);
  return {prepared->columns().begin(), prepared->columns().end()};
}

/// Checks the SELECT privilege on all columns. This is repeated for each READ because privileges
/// can be revoked. Invisible columns are included because keys and WHERE can refer to them.
void RequireSelectOnAllColumns(SessionContext& session, const OpenHandler& handler) {
  const catalog::TableDef& table = *handler.table;
  if (!table.temporary)
    session.RequireColumns("SELECT", table.schema, table.name, handler.readable,
                           /*wildcard=*/true);
}

/// Points the handler at the given table definition and clears its position.
void AttachTable(SessionContext& session, const catalog::TablePtr& table, OpenHandler* handler) {
  handler->table = table;
  handler->position = {};
  handler->result_columns = SelectStarColumns(session, *table);
  handler->readable.clear();
  for (const catalog::ColumnDef& column : table->columns) {
    if (!column.hidden) handler->readable.insert(column.name);
  }
  handler->columns.clear();
  for (const ResultColumn& column : handler->result_columns) {
    handler->columns.push_back(static_cast<uint32_t>(table->ColumnOrdinal(column.original_name)));
  }
}

}  // namespace

Handlers::Handlers() = default;
Handlers::~Handlers() = default;

/// Opens a handler. As in MySQL, tables that were created with ENGINE=CSV do not support HANDLER.
void Handlers::Open(SessionContext& session, const sql::HandlerStatement& tree) {
  const std::string schema(tree.table.schema.empty() ? std::string_view(session.current_schema())
                                                     : tree.table.schema);
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  const std::string name = LowerName(NameOf(tree));
  txn::CatalogView& catalog = session.transaction().catalog();
  if (const auto known = open_.find(name); known != open_.end()) {
    // A handler whose table has been dropped or altered counts as closed.
    const catalog::TableDef& table = *known->second.table;
    const catalog::TablePtr now = catalog.FindTable(table.schema, table.name);
    if (known->second.lock_yielded || (now != nullptr && now->version == table.version))
      throw MakeError(ErrorCode::kNonuniqTable, std::string(NameOf(tree)));
    open_.erase(known);
  }
  const catalog::TablePtr seen = catalog.FindTable(schema, tree.table.table);
  if (seen == nullptr || !seen->temporary)
    session.RequireColumns("SELECT", schema, tree.table.table, {}, /*wildcard=*/true);
  OpenHandler handler;
  handler.hold = session.transaction().HoldTable(schema, tree.table.table);
  const catalog::TablePtr table = catalog.FindTable(schema, tree.table.table);
  if (table == nullptr) {
    if (catalog.FindView(schema, tree.table.table) != nullptr) {
      throw MakeError(ErrorCode::kWrongObject, schema, std::string(tree.table.table), "BASE TABLE");
    }
    txn::ThrowMissingTable(session.transaction().catalog(), schema, tree.table.table);
  }
  if (table->engine == "CSV") throw MakeError(ErrorCode::kIllegalHa, table->name);
  AttachTable(session, table, &handler);
  open_.emplace(name, std::move(handler));
}

void Handlers::ReleaseMetadataLocks(bool all) {
  for (auto& [name, handler] : open_) {
    if (handler.hold == nullptr) continue;
    handler.lock_yielded = !all && handler.hold->HasWaiters();
    if (all || handler.lock_yielded) handler.hold.reset();
  }
}

std::map<std::string, OpenHandler>::iterator Handlers::Find(SessionContext& session,
                                                            const sql::HandlerStatement& tree) {
  const auto found = open_.find(LowerName(tree.table.table));
  if (found != open_.end()) {
    OpenHandler& handler = found->second;
    if (handler.lock_yielded && tree.action == sql::HandlerAction::kClose) return found;
    const catalog::TablePtr table = handler.table;
    if (handler.hold == nullptr)
      handler.hold = session.transaction().HoldTable(table->schema, table->name);
    const catalog::TablePtr now =
        session.transaction().catalog().FindTable(table->schema, table->name);
    if (handler.lock_yielded) {
      if (now == nullptr) handler.hold.reset();
      if (now == nullptr) throw MakeError(ErrorCode::kNoSuchTable, table->schema, table->name);
      AttachTable(session, now, &handler);
      handler.lock_yielded = false;
    }
    if (now != nullptr && now->version == handler.table->version) return found;
    open_.erase(found);
  }
  throw MakeError(ErrorCode::kUnknownTable, std::string(tree.table.table), "HANDLER");
}

void Handlers::ResetPositions(std::string_view schema, std::string_view table) {
  for (auto& [name, handler] : open_) {
    const bool named = handler.table->schema == schema && handler.table->name == table;
    if (table.empty() || named) handler.position = {};
  }
}

StatementResult Handlers::Run(SessionContext& session, const sql::HandlerStatement& tree,
                              std::string_view text, ResultSink& sink) {
  if (tree.action == sql::HandlerAction::kOpen) {
    Open(session, tree);
    return {};
  }
  const auto found = Find(session, tree);
  if (tree.action == sql::HandlerAction::kClose) {
    open_.erase(found);
    return {};
  }
  RequireSelectOnAllColumns(session, found->second);
  return HandlerRead(session, tree, text, &found->second).Run(sink);
}

}  // namespace sixfold::exec
