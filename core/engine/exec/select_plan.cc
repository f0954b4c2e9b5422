// Plans for SELECT, SELECT ... INTO variables, and DO.
#include <algorithm>

#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/operators/limit.h"
#include "core/engine/exec/operators/scan/key_ranges.h"
#include "core/engine/exec/parallel/parallel_query.h"
#include "core/engine/exec/plan.h"
#include "core/engine/exec/pushdown/pushed_query.h"
#include "core/engine/exec/select_file.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/physical/row_nodes.h"
#include "core/engine/plan/physical/scans.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/txn/table/table_reader.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::exec {

namespace {

/// Sets the value of FOUND_ROWS() after `query` has returned `rows` rows.
void SetFoundRows(const BoundQuery& query, uint64_t rows, Execution& execution) {
  execution.session().set_found_rows(execution.found_rows_known
                                         ? execution.found_rows
                                         : rows + RowsSkippedByOffset(*query.root, execution));
}

/// Returns the factory that pushes scans down or runs them in parallel, or null if there is none.
std::unique_ptr<CursorFactory> CursorFactoryFor(const BoundQuery& query, const PlanMemory& memory,
                                                Execution& execution) {
  if (auto pushed = pushdown::PushedQuery::Create(query, memory, execution)) return pushed;
  return ParallelQuery::Create(query, memory, execution);
}

/// The scale of a DECIMAL that is computed from a parameter
/// (core/engine/exec/parameter_conversion.h).
constexpr int kParameterScale = 30;

/// Pads the values of a DECIMAL column with zeros to kParameterScale, as MySQL sends them.
void PadToParameterScale(uint32_t column, RowBatch* batch) {
  for (uint32_t row = 0; row < batch->rows(); row++) {
    Value& value = batch->at(column, row);
    if (value.kind() != types::ValueKind::kDecimal) continue;
    auto* padded = batch->arena()->New<types::Decimal>();
    const types::DecimalStatus status = types::Decimal::Round(
        value.decimal(), kParameterScale, types::DecimalRounding::kHalfUp, padded);
    if (status == types::DecimalStatus::kOk) value = Value::DecimalRef(padded);
  }
}

class SelectPlan final : public Plan {
 public:
  const PlanNode* root() const override { return query_->root; }
  const BoundQuery* parallel_candidate() const override { return query_.get(); }

  StatementResult Run(Execution& execution, ResultSink& sink) const override {
    const bool by_point = point_ != nullptr && execution.profile == nullptr;
    return by_point ? RunPoint(execution, sink) : RunOperators(execution, sink);
  }

  /// Enables the fast path for SELECT columns FROM t WHERE unique_key = value, which reads the row
  /// directly without creating cursors.
  void FindPointPlan() {
    const auto* project = dynamic_cast<const plan::Project*>(query_->root);
    if (project == nullptr) return;
    const auto* scan = dynamic_cast<const plan::TableScan*>(project->child);
    if (scan == nullptr || !scan->access.path.unique_point || !scan->filters.empty()) return;
    if (scan->access.slot_begin != 0) return;
    for (const Expression* output : project->output) {
      const auto* column = dynamic_cast<const ColumnExpr*>(output);
      if (column == nullptr || column->depth() != 0) return;
      point_columns_.push_back(scan->access.columns[column->slot()]);
    }
    point_ = &scan->access;
  }

  std::shared_ptr<BoundQuery> query_;
  bool limited_ = false;  // True if the query has a LIMIT clause, which overrides sql_select_limit.
  double examined_ = 0;   // The estimated number of rows that the largest join examines.
  std::vector<uint32_t> padded_columns_;  // The columns for PadToParameterScale().

 private:
  StatementResult RunPoint(Execution& execution, ResultSink& sink) const {
    RowBatch batch(static_cast<uint32_t>(point_columns_.size()), 1);
    EvalContext context = execution.Context(batch.arena());
    std::array<Value, 16> key;
    const std::span<Value> parts(key.data(), point_->path.parts.size());
    const PointState state = EvaluatePoint(point_->path, context, batch.arena(), key.data());
    if (state == PointState::kRanges) return RunOperators(execution, sink);
    sink.BeginRows(columns);
    StatementResult result;
    result.has_rows = true;
    if (state == PointState::kKey) {
      auto reader = execution.instance().transaction().NewReader(point_->table);
      if (!point_->stores.empty()) reader->SelectStores(point_->stores);
      if (reader->Get(point_->path.index, parts, point_columns_, point_->lock, point_->wait,
                      batch.column(0), batch.arena())) {
        batch.set_rows(1);
        result.affected_rows = 1;
        sink.AddRows(batch);
      }
    }
    sink.EndRows();
    execution.session().set_found_rows(result.affected_rows);
    return result;
  }

  /// Throws ER_TOO_BIG_SELECT (1104) if sql_big_selects is OFF and the estimate exceeds
  /// max_join_size.
  void RequireSmallJoin(SessionContext& session) const {
    if (session.UnsignedVariable("sql_big_selects") != 0) return;
    if (examined_ > static_cast<double>(session.UnsignedVariable("max_join_size")))
      throw MakeError(ErrorCode::kTooBigSelect);
  }

  StatementResult RunOperators(Execution& execution, ResultSink& sink) const {
    RequireSmallJoin(execution.session());
    StatementResult result;
    result.has_rows = true;
    const auto replacements = CursorFactoryFor(*query_, memory, execution);
    const CursorFactoryScope factory(execution, replacements.get());
    auto cursor = NewCursor(*query_->root, execution);
    cursor->Open(nullptr);
    // Fetch first, so that an early error is reported before the result set starts.
    RowBatch* batch = cursor->Next();
    sink.BeginRows(columns);
    uint64_t left =
        limited_ ? UINT64_MAX : execution.environment().UnsignedVariable("sql_select_limit");
    for (; batch != nullptr && left > 0; batch = cursor->Next()) {
      batch->set_rows(static_cast<uint32_t>(std::min<uint64_t>(batch->rows(), left)));
      left -= batch->rows();
      result.affected_rows += batch->rows();
      for (const uint32_t column : padded_columns_) PadToParameterScale(column, batch);
      sink.AddRows(*batch);
      execution.environment().CheckInterrupted();
    }
    sink.EndRows();
    SetFoundRows(*query_, result.affected_rows, execution);
    return result;
  }

  const TableAccess* point_ = nullptr;
  std::vector<uint32_t> point_columns_;
};

/// Executes SELECT ... INTO @a, @b. If any target is a stored program variable, the row is sent to
/// the sink instead, and the stored program assigns the values.
class SelectIntoPlan final : public Plan {
 public:
  StatementResult Run(Execution& execution, ResultSink& sink) const override {
    StatementResult result;
    const auto replacements = CursorFactoryFor(*query_, memory, execution);
    const CursorFactoryScope factory(execution, replacements.get());
    auto cursor = NewCursor(*query_->root, execution);
    cursor->Open(nullptr);
    RowBatch* batch = cursor->Next();
    SessionContext& session = execution.session();
    if (batch == nullptr) {
      SetFoundRows(*query_, 0, execution);
      session.diagnostics().Warn(ErrorCode::kSpFetchNoData);
      return result;
    }
    const bool more = batch->rows() > 1;
    batch->set_rows(1);
    if (for_program_) {
      sink.BeginRows(columns);
      sink.AddRows(*batch);
      sink.EndRows();
    }
    for (size_t i = 0; i < names_.size(); i++) {
      session.SetUserVariable(names_[i], batch->at(static_cast<uint32_t>(i), 0),
                              query_->columns[i].type);
    }
    if (more || cursor->Next() != nullptr) throw MakeError(ErrorCode::kTooManyRows);
    SetFoundRows(*query_, 1, execution);
    result.affected_rows = 1;
    return result;
  }

  std::shared_ptr<BoundQuery> query_;
  std::vector<std::string> names_;  // The target user variables. Empty if `for_program_` is set.
  bool for_program_ = false;
};

class DoPlan final : public Plan {
 public:
  StatementResult Run(Execution& execution, ResultSink& sink) const override {
    EvalContext context = execution.Context(execution.arena());
    if (columns.empty()) {
      for (Expression* e : expressions_) e->Eval(context);
      return {};
    }
    RowBatch row(static_cast<uint32_t>(columns.size()), 1);
    for (uint32_t i = 0; i < columns.size(); i++) row.at(i, 0) = expressions_[i]->Eval(context);
    row.set_rows(1);
    sink.BeginRows(columns);
    sink.AddRows(row);
    sink.EndRows();
    return {};
  }
  std::vector<Expression*> expressions_;
};

std::unique_ptr<Plan> PlanSelectInto(Binder& binder, std::unique_ptr<SelectIntoPlan> plan,
                                     const sql::QueryExpression& query) {
  plan->query_ = binder.queries().BindTopQuery(query);
  if (plan->query_->columns.size() != query.into.variables.size())
    throw MakeError(ErrorCode::kWrongNumberOfColumnsInSelect);
  for (const sql::Expression* target : query.into.variables) {
    const auto* variable = sql::TryAs<sql::UserVariable>(target);
    plan->for_program_ |= variable == nullptr;
    if (variable != nullptr) plan->names_.push_back(LowerName(variable->name));
  }
  if (plan->for_program_) {
    plan->names_.clear();
    for (const OutputColumn& column : plan->query_->columns) {
      plan->columns.push_back(column.info);
      plan->columns.back().type.nullable |= column.type.nullable;
    }
  }
  return plan;
}

/// Estimates the number of row combinations that the largest join examines. Query blocks without
/// base tables are ignored, so that SHOW statements work regardless of max_join_size.
double RowsExamined(const BoundQuery& query) {
  double max_rows = 0;
  for (const plan::QueryBlock& block : query.blocks) {
    const bool reads = std::any_of(block.tables.begin(), block.tables.end(), [](const auto& table) {
      return table.kind == plan::TableKind::kBase;
    });
    if (!reads) continue;
    double joined = 1;
    for (const plan::ExplainStep& step : block.steps) {
      max_rows = std::max(max_rows, joined * step.rows);
      joined *= step.rows;
    }
  }
  return max_rows;
}

/// Wraps `item` in the subquery (SELECT item). DO behaves like a SELECT whose row is discarded.
sql::Expression* SelectOf(sql::Expression* item, Arena* arena) {
  auto* select = arena->New<sql::QuerySpecification>();
  select->items.Add(arena, {.expression = item});
  auto* subquery = arena->New<sql::Subquery>();
  subquery->query = arena->New<sql::QueryExpression>();
  subquery->query->body = select;
  return subquery;
}

}  // namespace

std::unique_ptr<Plan> PlanSelect(SessionContext& session, const sql::Statement& tree,
                                 std::string_view text, const plan::KnownParameters& known) {
  const sql::QueryExpression& query = *sql::As<sql::SelectStatement>(tree).query;
  if (query.into.kind == sql::IntoKind::kOutfile || query.into.kind == sql::IntoKind::kDumpfile)
    return PlanSelectIntoFile(session, query, text, known);
  if (query.into.kind != sql::IntoKind::kNone) {
    auto plan = std::make_unique<SelectIntoPlan>();
    Binder binder(session, BuiltinFunctions(), plan->memory, known, text);
    return PlanSelectInto(binder, std::move(plan), query);
  }
  auto plan = std::make_unique<SelectPlan>();
  Binder binder(session, BuiltinFunctions(), plan->memory, known, text);
  plan->query_ = binder.queries().BindTopQuery(query);
  plan->limited_ = query.has_limit;
  plan->examined_ = RowsExamined(*plan->query_);
  for (const OutputColumn& column : plan->query_->columns) {
    if (plan->memory.parameter_count > 0 && column.has_unknown_size &&
        column.type.id == types::TypeId::kDecimal && column.type.scale == kParameterScale) {
      plan->padded_columns_.push_back(static_cast<uint32_t>(plan->columns.size()));
    }
    plan->columns.push_back(column.info);
    plan->columns.back().type.nullable |= column.type.nullable;
  }
  plan->FindPointPlan();
  return plan;
}

std::unique_ptr<Plan> PlanDo(SessionContext& session, const sql::Statement& tree,
                             std::string_view text, const plan::KnownParameters& known) {
  auto plan = std::make_unique<DoPlan>();
  Binder binder(session, BuiltinFunctions(), plan->memory, known, text);
  auto* scope = binder.arena()->New<Scope>();
  scope->block = binder.arena()->New<QueryBlock>();
  const auto& statement = sql::As<sql::DoStatement>(tree);
  for (sql::Expression* e : statement.expressions) {
    const bool needs_query = plan::ContainsAggregate(*e) || plan::ContainsWindowCall(*e);
    if (needs_query && !statement.returns_values) e = SelectOf(e, binder.arena());
    plan->expressions_.push_back(
        binder.expressions().BindScalarIn(*e, scope, plan::Clause::kSelect));
    if (!statement.returns_values) continue;
    ResultColumn column;
    column.type = plan->expressions_.back()->type();
    plan->columns.push_back(std::move(column));
  }
  return plan;
}

}  // namespace sixfold::exec
