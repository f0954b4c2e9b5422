// Implements single-table and multiple-table DELETE.
#include <algorithm>
#include <unordered_set>

#include "core/base/bytes.h"
#include "core/engine/exec/dml/change_privileges.h"
#include "core/engine/exec/dml/inner_statement.h"
#include "core/engine/exec/dml/pipeline/row_pipeline.h"
#include "core/engine/exec/dml/safe_updates.h"
#include "core/engine/exec/dml/target.h"
#include "core/engine/exec/dml/view_target.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/exec/plan.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/optimize/plan_block.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {

namespace {

class DeletePlan final : public Plan {
 public:
  const PlanNode* root() const override { return root_; }

  StatementResult Run(Execution& execution, ResultSink&) const override {
    execution.ignores_errors = ignore_;
    RequireKeyInSafeMode(execution, block_);
    CheckLimitWithoutKey(execution.session(), view_without_key_, "DELETE");
    StatementResult result;
    result.affected_rows =
        targets_.size() == 1 && single_ ? RunSingle(execution) : RunJoined(execution);
    result.matched_rows = result.affected_rows;
    return result;
  }

  std::deque<ChangeTarget> targets_;
  bool single_ = true;
  bool ignore_ = false;
  // Set if the statement has a LIMIT and its target is a view that omits the table's key.
  std::string view_without_key_;
  const PlanNode* root_ = nullptr;
  QueryBlock block_;
  uint32_t width_ = 0;

 private:
  RowPipeline NewPipeline(const ChangeTarget& target, Execution& execution) const {
    return {execution.session(),
            target.table,
            nullptr,
            {.ignore = ignore_, .stores = target.ref->stores}};
  }

  uint64_t RunSingle(Execution& execution) const {
    RowPipeline pipeline = NewPipeline(targets_[0], execution);
    bool lost_rows = DeleteQueryRows(execution, pipeline, UINT64_MAX);
    if (!lost_rows || block_.limit == nullptr) return pipeline.counts().deleted;
    // Rows that a cascade has removed do not count for LIMIT, so the query must find others.
    EvalContext context = execution.Context(execution.arena());
    const uint64_t limit = ToCount(block_.limit->Eval(context));
    while (lost_rows && pipeline.counts().deleted < limit) {
      const ScopedInnerStatement sees_deletions(execution.instance().transaction());
      lost_rows = DeleteQueryRows(execution, pipeline, limit);
    }
    return pipeline.counts().deleted;
  }

  /// Runs the query and deletes its rows, until the statement has reached `limit` rows. Returns
  /// true if a cascade had already removed one of them.
  bool DeleteQueryRows(Execution& execution, RowPipeline& pipeline, uint64_t limit) const {
    const ChangeTarget& target = targets_[0];
    auto cursor = NewCursor(*root_, execution);
    cursor->Open(nullptr);
    std::vector<Value> row(target.output_width());
    Arena arena;
    bool lost_rows = false;
    // A row that IGNORE keeps counts too. Each run of the query finds it again.
    uint64_t counted = pipeline.counts().deleted;
    while (RowBatch* batch = counted < limit ? cursor->Next() : nullptr) {
      execution.environment().CheckInterrupted();
      arena.Reset();
      for (uint32_t r = 0; r < batch->rows() && counted < limit; r++) {
        for (uint32_t c = 0; c < row.size(); c++) row[c] = batch->at(target.begin + c, r);
        const bool exists = DeleteRow(target, row, pipeline, &arena);
        counted += exists ? 1 : 0;
        lost_rows |= !exists;
      }
    }
    return lost_rows;
  }

  uint64_t RunJoined(Execution& execution) const {
    RowStore rows(width_);
    auto cursor = NewCursor(*root_, execution);
    cursor->Open(nullptr);
    while (RowBatch* batch = cursor->Next()) {
      execution.environment().CheckInterrupted();
      for (uint32_t r = 0; r < batch->rows(); r++) rows.Append(*batch, r);
    }
    uint64_t deleted = 0;
    std::vector<Value> row;
    // Shared by all targets, because a table can be a target under two aliases.
    std::unordered_set<std::string> seen;
    for (const ChangeTarget& target : targets_) {
      RowPipeline pipeline = NewPipeline(target, execution);
      Arena arena;
      for (size_t i = 0; i < rows.size(); i++) {
        row.assign(rows.row(i) + target.begin, rows.row(i) + target.begin + target.output_width());
        if (IsNullComplemented(target, row.data())) continue;
        std::string key;
        PutFixed(&key, target.table->id.value());
        AppendRowIdentity(target, row.data(), &key);
        if (seen.insert(key).second) DeleteRow(target, row, pipeline, &arena);
      }
      deleted += pipeline.counts().deleted;
    }
    return deleted;
  }

  /// Passes the row to the pipeline. Returns false if a cascade has already removed it.
  static bool DeleteRow(const ChangeTarget& target, std::span<Value> full, RowPipeline& pipeline,
                        Arena* arena) {
    const Value row_id = target.RowIdOf(full);
    const std::span<Value> row = full.first(target.width());
    if (!pipeline.Reread(row, row_id, arena)) return false;
    pipeline.Delete(row, row_id, arena);
    return true;
  }
};

TableRef* BaseOf(const FromTable& table) {
  if (table.merged == nullptr)
    return table.ref->kind == plan::TableKind::kBase ? table.ref : nullptr;
  if (table.merged->view == nullptr) return nullptr;  // Derived tables are read-only.
  const Scope& inner = *table.merged->scope;
  return inner.tables.size() == 1 ? BaseOf(inner.tables[0]) : nullptr;
}

bool IsJoinView(const FromTable& table) {
  if (table.merged == nullptr || table.merged->view == nullptr) return false;
  const Scope& inner = *table.merged->scope;
  return inner.tables.size() > 1 || (!inner.tables.empty() && IsJoinView(inner.tables[0]));
}

/// Finds the table that a target of a multiple-table DELETE refers to: an alias, or a table that
/// has no alias. A qualified name never matches an alias, and an unqualified table name refers to
/// the current database.
const FromTable& FindTarget(const Scope& scope, const sql::TableName& name,
                            std::string_view current_schema) {
  const FromTable* found = nullptr;
  for (const FromTable& table : scope.tables) {
    const bool aliased = table.aliased || table.schema.empty();
    const std::string_view schema = name.schema.empty() ? current_schema : name.schema;
    if (table.alias != name.table) continue;
    if (aliased ? !name.schema.empty() : table.schema != schema) continue;
    if (found != nullptr) throw MakeError(ErrorCode::kNonuniqTable, table.alias);
    found = &table;
  }
  if (found == nullptr)
    throw MakeError(ErrorCode::kUnknownTable, std::string(name.table), "MULTI DELETE");
  return *found;
}

void BindDelete(SessionContext& session, const sql::DeleteStatement& statement, DeletePlan* plan,
                Binder& binder) {
  for (const sql::TableName& target : statement.targets) {
    if (target.schema.empty() && session.current_schema().empty())
      throw MakeError(ErrorCode::kNoDbError);
  }
  QueryBlock* block = &plan->block_;
  auto* scope = binder.arena()->New<Scope>();
  scope->block = block;
  binder.state().position.scope = scope;
  if (!statement.with.empty())
    scope->ctes = binder.ctes().AddCtes(statement.with, statement.recursive, nullptr, nullptr);
  binder.derived_tables().set_may_modify([&statement](std::string_view alias, std::string_view) {
    return std::any_of(statement.targets.begin(), statement.targets.end(),
                       [&](const sql::TableName& target) { return target.table == alias; });
  });
  binder.from().BindTargetTables(*statement.tables, statement.hints, "DELETE", scope,
                                 &block->joins);
  plan->single_ = statement.targets.empty();
  plan->ignore_ = statement.ignore;
  plan->strict = !statement.ignore;
  std::vector<const FromTable*> names;  // The FROM clause entry of each target.
  auto add_target = [&](const FromTable& table) {
    names.push_back(&table);
    TableRef* ref = BaseOf(table);
    const catalog::ViewDef* view = plan::ViewOf(table);
    if (ref == nullptr && view != nullptr && IsJoinView(table))
      throw MakeError(ErrorCode::kViewDeleteMergeView, view->schema, view->name);
    if (table.ref != nullptr && table.ref->kind == plan::TableKind::kVirtual)
      binder.session().RequirePrivilege("DELETE", table.ref->schema, table.ref->name, "");
    if (ref == nullptr) throw MakeError(ErrorCode::kNonUpdatableTable, table.alias, "DELETE");
    for (const ChangeTarget& other : plan->targets_) {
      if (other.ref == ref) throw MakeError(ErrorCode::kNonuniqTable, table.alias);
    }
    ChangeTarget& target = plan->targets_.emplace_back();
    target.ref = ref;
    target.table = ref->table;
    RequireDeleteFrom(binder, table);
  };
  if (statement.targets.empty()) {
    add_target(scope->tables[0]);
  }
  for (const sql::TableName& name : statement.targets) {
    add_target(FindTarget(*scope, name, session.current_schema()));
  }
  if (statement.where != nullptr)
    binder.conditions().BindConjuncts(*statement.where, scope, plan::Clause::kWhere,
                                      &block->conditions);
  for (ChangeTarget& target : plan->targets_) {
    MakeTarget(binder, target.ref);
    OutputTarget(binder, block, &target);
  }
  block->visible = static_cast<uint32_t>(block->output.size());
  for (const sql::OrderItem& item : statement.order_by) {
    Expression* key =
        binder.expressions().BindScalarIn(*item.expression, scope, plan::Clause::kOrderBy);
    if (key->IsConstant()) continue;
    block->order_by.push_back({static_cast<uint32_t>(block->output.size()), item.descending});
    block->output.push_back(key);
  }
  if (statement.targets.empty() && statement.order_by.empty())
    binder.selects().InheritOrder(scope, block);
  if (statement.limit != nullptr) {
    block->limit = binder.expressions().BindScalarIn(*statement.limit, scope, plan::Clause::kLimit);
    if (LacksKey(binder, scope->tables[0], *plan->targets_[0].table))
      plan->view_without_key_ = scope->tables[0].alias;
  }
  for (size_t t = 0; t < plan->targets_.size(); t++) {
    const FromTable& named = *names[t];
    RejectReadsOfTarget(binder, *plan->targets_[t].table,
                        {"DELETE", named.alias, plan::ViewOf(named)});
  }
  plan->root_ = plan::PlanBlock(binder, block);
  plan->width_ = block->visible;
  // As in MySQL, rows are deleted in the order of the join, which matters for foreign keys.
  std::ranges::stable_sort(plan->targets_, {}, [block](const ChangeTarget& target) {
    return JoinPosition(*block, *target.ref);
  });
}

}  // namespace

std::unique_ptr<Plan> PlanDelete(SessionContext& session, const sql::Statement& tree,
                                 std::string_view text, const plan::KnownParameters& known) {
  auto plan = std::make_unique<DeletePlan>();
  Binder binder(session, BuiltinFunctions(), plan->memory, known, text);
  BindDelete(session, sql::As<sql::DeleteStatement>(tree), plan.get(), binder);
  return plan;
}

}  // namespace sixfold::exec
