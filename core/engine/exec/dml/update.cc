// Implements single-table and multiple-table UPDATE.
//
// The rows come from a query block that outputs, and locks, the full row of each target. The new
// values are assigned to that row, which then passes through the row pipeline (see
// pipeline/row_pipeline.h). Each target row is updated once per alias, using the first joined row
// that contains it.
//
// MySQL updates a single table, and the first table of a join, while it reads it. The assignments
// are then evaluated once per row, from left to right, and see the results of earlier ones. For
// the other tables they are evaluated for every joined row, and see the values that were read.
//
// Row numbers in messages ("at row 3") follow MySQL. A single-table UPDATE counts the rows read,
// including those that WHERE rejects. However, it counts only matching rows where MySQL collects
// them before updating any: with ORDER BY, or when the update moves rows within the index being
// read. A multiple-table UPDATE counts joined rows.
#include <algorithm>
#include <unordered_map>
#include <unordered_set>

#include "core/engine/exec/dml/batched_assignment.h"
#include "core/engine/exec/dml/change_privileges.h"
#include "core/engine/exec/dml/joined_row_binder.h"
#include "core/engine/exec/dml/pipeline/row_pipeline.h"
#include "core/engine/exec/dml/safe_updates.h"
#include "core/engine/exec/dml/target.h"
#include "core/engine/exec/dml/view_target.h"
#include "core/engine/exec/functions/json/json_changes.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/exec/plan.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/expression/model_call.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/plan_block.h"
#include "core/engine/plan/physical/scans.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {

namespace {

struct UpdateTarget {
  ChangeTarget change;
  RowProgram* program = nullptr;
  struct Assignment {
    uint32_t column = 0;
    Expression* value = nullptr;  // Bound to the program's slots. Null stands for DEFAULT.
  };
  std::vector<Assignment> assignments;
  // The query columns that are copied into the program's extra values.
  std::vector<uint32_t> joined_columns;
  // True if each assignment sees the results of the earlier ones.
  bool assigns_in_order = true;
};

bool AssignsPartOf(const catalog::IndexDef& index, const UpdateTarget& target) {
  for (const UpdateTarget::Assignment& assignment : target.assignments) {
    for (const catalog::KeyPart& part : index.parts)
      if (part.column == assignment.column) return true;
  }
  return false;
}

/// Returns true if the update assigns to a primary key column or a partitioning column.
bool MovesRows(const UpdateTarget& target) {
  const catalog::TableDef& table = *target.change.table;
  const auto& by = table.partitioning.by.columns;
  for (const UpdateTarget::Assignment& assignment : target.assignments)
    if (std::ranges::contains(by, assignment.column)) return true;
  return std::any_of(table.indexes.begin(), table.indexes.end(), [&](const auto& index) {
    return index.kind == catalog::IndexKind::kPrimary && AssignsPartOf(index, target);
  });
}

/// Tracks the latest values of rows in a table that is updated under two aliases, so that the
/// second alias sees the changes made through the first.
class ChangedRows {
 public:
  explicit ChangedRows(const std::deque<UpdateTarget>& targets) {
    std::unordered_set<uint64_t> tables;
    for (const UpdateTarget& target : targets) {
      const uint64_t id = target.change.table->id.value();
      if (!tables.insert(id).second) shared_.insert(id);
    }
  }

  void Record(const ChangeTarget& target, const std::string& identity, std::span<const Value> row) {
    if (!shared_.contains(target.table->id.value())) return;
    std::vector<Value>& stored = rows_[KeyOf(target, identity)];
    stored.clear();
    for (const Value& value : row) stored.push_back(types::CopyValue(value, &arena_));
  }

  /// Overwrites the columns of `*row`, but not its row ID, with the recorded values. Does nothing
  /// if the row has not changed since it was read.
  void Apply(const ChangeTarget& target, const std::string& identity,
             std::vector<Value>* row) const {
    if (rows_.empty()) return;
    const auto at = rows_.find(KeyOf(target, identity));
    if (at != rows_.end()) std::copy(at->second.begin(), at->second.end(), row->begin());
  }

 private:
  static std::string KeyOf(const ChangeTarget& target, const std::string& identity) {
    return std::to_string(target.table->id.value()) + ' ' + identity;
  }

  std::unordered_set<uint64_t> shared_;
  std::unordered_map<std::string, std::vector<Value>> rows_;
  Arena arena_;
};

/// Updates the rows of one target during one execution.
class TargetUpdater {
 public:
  TargetUpdater(const UpdateTarget& target, Execution& execution, bool ignore)
      : target_(target),
        builder_(*target.program, execution, ignore),
        pipeline_(execution.session(), target.change.table, &builder_,
                  {.ignore = ignore, .stores = target.change.ref->stores}) {
    builder_.set_several_rows(true);
  }

  /// Begins the row with this number. `joined` is the row of the query.
  void BeginRow(uint64_t number, const Value* joined) {
    builder_.NextRow(number);
    builder_.MarkAutoIncrementAssigned();
    for (uint32_t e = 0; e < target_.joined_columns.size(); e++)
      builder_.column(target_.program->extra_begin() + e) = joined[target_.joined_columns[e]];
    if (target_.assigns_in_order) return;
    builder_.LoadRow({joined + target_.change.begin, target_.change.width()});
    values_.clear();
    for (const UpdateTarget::Assignment& assignment : target_.assignments) {
      const Expression* value = assignment.value;
      values_.push_back(value == nullptr
                            ? Value::Null()
                            : types::CopyValue(value->Eval(builder_.context()), builder_.arena()));
    }
  }

  /// Applies the assignments to `old_full`, which includes the row ID. Returns true if the row was
  /// changed.
  bool Update(std::span<Value> old_full) {
    const std::span<Value> old_row = old_full.first(target_.change.width());
    const Value row_id = target_.change.RowIdOf(old_full);
    if (!pipeline_.Reread(old_row, row_id, builder_.arena())) return false;
    matched_++;
    pipeline_.BeginUpdate(old_row);
    for (size_t i = 0; i < target_.assignments.size(); i++) {
      const auto& [column, value] = target_.assignments[i];
      if (value == nullptr) {
        builder_.AssignDefault(column);
      } else if (target_.assigns_in_order) {
        builder_.Assign(column, value, true);
      } else {
        builder_.AssignValue(column, values_[i], value->type(), true);
      }
    }
    return pipeline_.Update(old_row, row_id) == RowOutcome::kDone;
  }

  std::span<const Value> new_row() { return builder_.Row(); }
  uint64_t matched() const { return matched_; }
  void AddCountsTo(StatementResult* result) const {
    result->matched_rows += matched_;
    result->affected_rows += pipeline_.counts().updated;
  }

 private:
  const UpdateTarget& target_;
  RowBuilder builder_;
  RowPipeline pipeline_;
  std::vector<Value> values_;  // The new values, unless the target assigns in order.
  uint64_t matched_ = 0;
};

class UpdatePlan final : public Plan {
 public:
  const PlanNode* root() const override { return root_; }

  StatementResult Run(Execution& execution, ResultSink&) const override {
    execution.ignores_errors = ignore_;
    RequireKeyInSafeMode(execution, block_);
    CheckLimitWithoutKey(execution.session(), view_without_key_, "UPDATE");
    StatementResult result;
    if (targets_.size() == 1 && single_) {
      RunSingle(execution, &result);
    } else {
      RunJoined(execution, &result);
    }
    result.info = fmt::format("Rows matched: {}  Changed: {}  Warnings: {}", result.matched_rows,
                              result.affected_rows, execution.environment().diagnostics().total());
    if (execution.sets_insert_id) result.insert_id = execution.session().last_insert_id();
    execution.environment().diagnostics().set_row(1);
    return result;
  }

  std::deque<UpdateTarget> targets_;
  bool single_ = true;
  bool ignore_ = false;
  // Set if the statement has a LIMIT and its target is a view that omits the table's key.
  std::string view_without_key_;
  const PlanNode* root_ = nullptr;
  QueryBlock block_;
  uint32_t width_ = 0;

 private:
  void RunSingle(Execution& execution, StatementResult* result) const {
    const UpdateTarget& target = targets_[0];
    TargetUpdater updater(target, execution, ignore_);
    const std::vector<uint64_t>& numbers = execution.read_numbers.rows;
    execution.read_numbers.scan = NumberedScan();
    auto cursor = NewCursor(*root_, execution);
    cursor->Open(nullptr);
    std::vector<Value> row(width_);
    while (RowBatch* batch = cursor->Next()) {
      execution.environment().CheckInterrupted();
      for (uint32_t r = 0; r < batch->rows(); r++) {
        for (uint32_t c = 0; c < width_; c++) row[c] = batch->at(c, r);
        updater.BeginRow(numbers.empty() ? updater.matched() + 1 : numbers[r], row.data());
        updater.Update(std::span(row).subspan(target.change.begin, target.change.output_width()));
      }
    }
    updater.AddCountsTo(result);
  }

  /// Returns the scan whose rows determine the row numbers in messages, or null if only matching
  /// rows are counted.
  const PlanNode* NumberedScan() const {
    if (!block_.order_by.empty()) return nullptr;
    using Kind = plan::NodeKind;
    const PlanNode* node = root_;
    while (node->kind == Kind::kLimit || node->kind == Kind::kProject) node = node->children()[0];
    if (node->kind == Kind::kFilter) node = node->children()[0];
    if (node->kind != Kind::kTableScan) return nullptr;
    const TableAccess& access = static_cast<const plan::TableScan*>(node)->access;
    if (!access.branches.empty()) return nullptr;
    const catalog::IndexDef& read = access.table->indexes[access.path.index];
    const UpdateTarget& target = targets_[0];
    return MovesRows(target) || AssignsPartOf(read, target) ? nullptr : node;
  }

  void RunJoined(Execution& execution, StatementResult* result) const {
    RowStore rows(width_);
    auto cursor = NewCursor(*root_, execution);
    cursor->Open(nullptr);
    while (RowBatch* batch = cursor->Next()) {
      execution.environment().CheckInterrupted();
      for (uint32_t r = 0; r < batch->rows(); r++) rows.Append(*batch, r);
    }
    ChangedRows changed_rows(targets_);
    for (const UpdateTarget& target : targets_) {
      TargetUpdater updater(target, execution, ignore_);
      UpdateJoinedRows(target, rows, updater, changed_rows, execution.session());
      updater.AddCountsTo(result);
    }
  }

  static void UpdateJoinedRows(const UpdateTarget& target, const RowStore& rows,
                               TargetUpdater& updater, ChangedRows& changed_rows,
                               SessionContext& session) {
    std::unordered_set<std::string> seen;
    std::vector<Value> old_row;
    for (size_t i = 0; i < rows.size(); i++) {
      if (i % types::kMaxBatchRows == 0) session.CheckInterrupted();
      const Value* own = rows.row(i) + target.change.begin;
      if (IsNullComplemented(target.change, own)) continue;
      updater.BeginRow(i + 1, rows.row(i));
      std::string key;
      AppendRowIdentity(target.change, own, &key);
      if (!seen.insert(key).second) continue;
      old_row.assign(own, own + target.change.output_width());
      changed_rows.Apply(target.change, key, &old_row);
      if (updater.Update(old_row)) changed_rows.Record(target.change, key, updater.new_row());
    }
  }
};

class UpdateBinder {
 public:
  UpdateBinder(SessionContext& session, const sql::UpdateStatement& update, UpdatePlan* plan,
               Binder* binder)
      : session_(session), update_(update), plan_(plan), binder_(*binder) {}

  void Bind() {
    plan_->ignore_ = update_.ignore;
    plan_->strict = !update_.ignore;
    QueryBlock* block = &plan_->block_;
    auto* scope = binder_.arena()->New<Scope>();
    scope->block = block;
    binder_.state().position.scope = scope;
    if (!update_.with.empty())
      scope->ctes = binder_.ctes().AddCtes(update_.with, update_.recursive, nullptr, nullptr);
    binder_.derived_tables().set_may_modify(std::bind_front(AssignsTo, std::cref(update_)));
    binder_.from().BindTargetTables(*update_.tables, update_.hints, "UPDATE", scope, &block->joins);
    plan_->single_ =
        update_.tables->kind == sql::TableReference::Kind::kBase && block->tables.size() == 1;
    FindTargets(scope);
    if (update_.where != nullptr)
      binder_.conditions().BindConjuncts(*update_.where, scope, plan::Clause::kWhere,
                                         &block->conditions);
    for (UpdateTarget& target : plan_->targets_) {
      MakeTarget(binder_, target.change.ref);
      // A semi-consistent read evaluates the conditions twice for a locked row.
      target.change.ref->semi_consistent = binder_.memory().external_call_count == 0;
      OutputTarget(binder_, block, &target.change);
    }
    for (UpdateTarget& target : plan_->targets_) {
      AddUpdateChecks(binder_, *scope, block, *target.change.ref, target.program,
                      &target.joined_columns);
    }
    BindAssignments(scope, block);
    RejectKeyConflicts();
    block->visible = static_cast<uint32_t>(block->output.size());
    BindOrder(scope, block);
    const FromTable& first = scope->tables[0];  // Error messages name the first table.
    for (const UpdateTarget& target : plan_->targets_)
      RejectReadsOfTarget(binder_, *target.change.table,
                          {"UPDATE", first.alias, plan::ViewOf(first)});
    for (UpdateTarget& target : plan_->targets_) AssignRowSlots(target.program);
    plan_->root_ = plan::PlanBlock(binder_, block);
    plan_->width_ = block->visible;
    for (UpdateTarget& target : plan_->targets_) target.assigns_in_order = IsUpdatedAsRead(target);
  }

 private:
  /// Returns true if MySQL would update the target's rows while it reads them.
  bool IsUpdatedAsRead(const UpdateTarget& target) const {
    const QueryBlock& block = plan_->block_;
    if (plan_->single_ || block.tables.size() == 1) return true;
    const auto is_target_table = [&](const TableRef& ref) {
      return ref.kind == plan::TableKind::kBase && ref.table->id == target.change.table->id;
    };
    return JoinPosition(block, *target.change.ref) == 0 && !MovesRows(target) &&
           std::ranges::count_if(block.tables, is_target_table) == 1;
  }

  /// Returns the base table column that the left side of an assignment refers to.
  FromColumn Resolve(Scope* scope, const sql::ColumnReference& name) {
    FromColumn storage;
    binder_.state().position.clause = plan::Clause::kSelect;
    const FromColumn* found = binder_.names().FindColumn(*scope, name, &storage);
    if (found == nullptr)
      throw MakeError(ErrorCode::kBadFieldError, std::string(name.column), "field list");
    FromColumn column = *found;
    const std::string& written = column.table->alias;
    while (column.table->merged != nullptr) {
      // Derived tables are read-only, even when they are merged.
      if (plan::ViewOf(*column.table) == nullptr)
        throw MakeError(ErrorCode::kNonUpdatableTable, written, "UPDATE");
      if (!FollowOneLevel(binder_, &column))
        throw MakeError(ErrorCode::kNonupdateableColumn, std::string(name.column));
    }
    const TableRef& table = *column.table->ref;
    if (table.kind == plan::TableKind::kVirtual)
      session_.RequirePrivilege("UPDATE", table.schema, table.name, "");
    if (table.kind != plan::TableKind::kBase)
      throw MakeError(ErrorCode::kNonUpdatableTable, written, "UPDATE");
    return column;
  }

  UpdateTarget& TargetOf(TableRef* ref) {
    for (UpdateTarget& target : plan_->targets_) {
      if (target.change.ref == ref) return target;
    }
    UpdateTarget& target = plan_->targets_.emplace_back();
    target.change.ref = ref;
    target.change.table = ref->table;
    target.program = NewRowProgram(binder_, ref->table, ref->alias);
    return target;
  }

  void FindTargets(Scope* scope) {
    for (const sql::Assignment& assignment : update_.assignments) {
      TargetOf(Resolve(scope, *assignment.column).table->ref);
    }
  }

  /// Requires the UPDATE privilege on the column as the statement names it, in a view or a table.
  /// Throws ER_VIEW_MULTIUPDATE (1393) if a second base table is modified through the same view.
  void RequireUpdate(Scope* scope, const sql::ColumnReference& name, const FromColumn& underlying) {
    FromColumn storage;
    const FromColumn& column = *binder_.names().FindColumn(*scope, name, &storage);
    const catalog::ViewDef* view = plan::ViewOf(*column.table);
    const TableRef& table = *underlying.table->ref;
    if (view != nullptr &&
        changed_by_view_.emplace(column.table->merged, &table).first->second != &table)
      throw MakeError(ErrorCode::kViewMultiupdate, view->schema, view->name);
    RequireUpdateOf(binder_, column);
  }

  /// Binds the right side of an assignment to the slots of the target's row program.
  Expression* BindValue(const sql::Expression& value, Scope* scope, QueryBlock* block,
                        UpdateTarget& target) {
    if (!plan_->single_) {
      return JoinedRowBinder(binder_, block, *target.change.ref, target.program,
                             &target.joined_columns)
          .Bind(value, scope, plan::Clause::kSelect);
    }
    return BindToUpdatedRow(binder_, value, scope, target.program);
  }

  /// Returns an expression that reads `value` from the query if its calls of machine learning
  /// functions can be batched there. Otherwise returns `bound`, the result of BindValue().
  Expression* BatchModelCalls(const sql::Expression& value, Expression* bound, Scope* scope,
                              UpdateTarget& target) {
    if (!binder_.memory().calls_model || plan_->targets_.size() > 1 || !plan::CallsModel(bound))
      return bound;
    std::vector<uint32_t> assigned;
    for (const UpdateTarget::Assignment& earlier : target.assignments)
      assigned.push_back(earlier.column);
    Expression* batched = BindBatchedAssignment(binder_, value, scope, *target.change.ref, assigned,
                                                target.program, &target.joined_columns);
    return batched != nullptr ? batched : bound;
  }

  void BindAssignments(Scope* scope, QueryBlock* block) {
    for (const sql::Assignment& assignment : update_.assignments) {
      const FromColumn column = Resolve(scope, *assignment.column);
      UpdateTarget& target = TargetOf(column.table->ref);
      const catalog::ColumnDef& def = target.change.table->columns[column.ordinal];
      RequireUpdate(scope, *assignment.column, column);
      UpdateTarget::Assignment bound;
      bound.column = column.ordinal;
      const auto* keyword = sql::TryAs<sql::Default>(assignment.value);
      const bool is_default = keyword != nullptr && keyword->column == nullptr;
      if (def.generated && !is_default)
        throw MakeError(ErrorCode::kNonDefaultValueForGeneratedColumn, def.name,
                        target.change.table->name);
      if (!is_default) {
        bound.value = BindValue(*assignment.value, scope, block, target);
        bound.value = BatchModelCalls(*assignment.value, bound.value, scope, target);
        if (def.type.IsNumeric() && bound.value->type().IsHexLiteral())
          bound.value = binder_.calls().HexToNumber(bound.value);
        if (def.type.id == types::TypeId::kJson && plan_->single_)
          AllowUpdateInPlace(bound.value, bound.column);
      }
      target.assignments.push_back(std::move(bound));
    }
  }

  /// Throws ER_MULTI_UPDATE_KEY_CONFLICT (1706) if a table is updated under two aliases and one of
  /// them changes the primary key or partition. The result would be unpredictable.
  void RejectKeyConflicts() const {
    for (auto a = plan_->targets_.begin(); a != plan_->targets_.end(); ++a) {
      for (auto b = std::next(a); b != plan_->targets_.end(); ++b) {
        if (a->change.table->id != b->change.table->id || !(MovesRows(*a) || MovesRows(*b)))
          continue;
        throw MakeError(ErrorCode::kMultiUpdateKeyConflict, a->change.ref->alias,
                        b->change.ref->alias);
      }
    }
  }

  void BindOrder(Scope* scope, QueryBlock* block) {
    if (update_.tables->kind != sql::TableReference::Kind::kBase && !update_.order_by.empty() &&
        update_.limit == nullptr)
      throw MakeError(ErrorCode::kWrongUsage, "UPDATE", "ORDER BY");
    for (const sql::OrderItem& item : update_.order_by) {
      Expression* key =
          binder_.expressions().BindScalarIn(*item.expression, scope, plan::Clause::kOrderBy);
      if (key->IsConstant()) continue;
      block->order_by.push_back({static_cast<uint32_t>(block->output.size()), item.descending});
      block->output.push_back(key);
    }
    if (plan_->single_ && update_.order_by.empty()) binder_.selects().InheritOrder(scope, block);
    if (update_.limit == nullptr) return;
    block->limit = binder_.expressions().BindScalarIn(*update_.limit, scope, plan::Clause::kLimit);
    if (scope->tables.size() == 1 &&
        LacksKey(binder_, scope->tables[0], *plan_->targets_[0].change.table))
      plan_->view_without_key_ = scope->tables[0].alias;
  }

  SessionContext& session_;
  const sql::UpdateStatement& update_;
  UpdatePlan* plan_;
  Binder& binder_;
  // The one base table that each view modifies.
  std::unordered_map<const plan::MergedView*, const TableRef*> changed_by_view_;
};

}  // namespace

std::unique_ptr<Plan> PlanUpdate(SessionContext& session, const sql::Statement& tree,
                                 std::string_view text, const plan::KnownParameters& known) {
  auto plan = std::make_unique<UpdatePlan>();
  Binder binder(session, BuiltinFunctions(), plan->memory, known, text);
  UpdateBinder(session, sql::As<sql::UpdateStatement>(tree), plan.get(), &binder).Bind();
  return plan;
}

}  // namespace sixfold::exec
