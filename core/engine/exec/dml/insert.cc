// Implements INSERT and REPLACE.
//
// The statement supplies the values of each row. InsertRun passes the row to the row pipeline (see
// pipeline/row_pipeline.h), and runs ON DUPLICATE KEY UPDATE.
#include <algorithm>
#include <optional>

#include "core/engine/exec/dml/change_privileges.h"
#include "core/engine/exec/dml/inner_statement.h"
#include "core/engine/exec/dml/insert_run.h"
#include "core/engine/exec/dml/target.h"
#include "core/engine/exec/dml/view_target.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/plan.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/bind/named_partitions.h"
#include "core/engine/plan/bind/state/scope_tables.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/parser.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/missing_table.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

namespace {

/// Returns true if the view exposes a base column more than once. Such a view is not insertable,
/// because the column's value would be ambiguous.
bool ExposesColumnTwice(const ViewTarget& view) {
  std::vector<uint32_t> ordinals;
  for (const ViewTarget::Column& column : view.columns) ordinals.push_back(column.ordinal);
  std::sort(ordinals.begin(), ordinals.end());
  return std::adjacent_find(ordinals.begin(), ordinals.end()) != ordinals.end();
}

bool ContainsSubquery(const sql::Expression& expression) {
  using Kind = sql::Expression::Kind;
  bool found = expression.kind == Kind::kSubquery || expression.kind == Kind::kExists ||
               expression.kind == Kind::kInSubquery || expression.kind == Kind::kQuantified;
  plan::ForEachOperand(expression,
                       [&](const sql::Expression& operand) { found |= ContainsSubquery(operand); });
  return found;
}

class InsertPlan final : public Plan {
 public:
  StatementResult Run(Execution& execution, ResultSink&) const override {
    execution.ignores_errors = target_.ignore;
    for (const std::string& column : ignored_generated_columns_) {
      execution.environment().diagnostics().Warn(ErrorCode::kNonDefaultValueForGeneratedColumn,
                                                 column, target_.table->name);
    }
    RowBuilder row_builder(*target_.program, execution, target_.ignore);
    InsertRun run(target_, row_builder, query_ != nullptr ? 0 : rows_.size());
    if (query_ != nullptr) {
      RunQuery(run, execution);
    } else {
      RunValues(run, execution.session());
    }
    return run.Finish(query_ != nullptr || rows_.size() > 1);
  }

  InsertTarget target_;
  std::vector<uint32_t> columns_;  // The ordinals of the assigned columns, in statement order.
  std::vector<std::vector<Expression*>> rows_;  // A null expression stands for DEFAULT.
  std::shared_ptr<BoundQuery> query_;
  bool reads_target_ = false;  // True if a subquery reads the table that is inserted into.
  // The generated columns whose explicit values are ignored with a warning.
  std::vector<std::string> ignored_generated_columns_;

 private:
  void RunValues(InsertRun& run, SessionContext& session) const {
    const bool several = rows_.size() > 1;
    for (const std::vector<Expression*>& row : rows_) {
      std::optional<ScopedInnerStatement> sees_earlier_rows;
      if (several && reads_target_) sees_earlier_rows.emplace(session.transaction());
      run.BeginRow();
      AssignValues(run.row_builder(), row);
      run.WriteRow();
    }
  }

  void AssignValues(RowBuilder& builder, const std::vector<Expression*>& row) const {
    const int id = target_.program->auto_increment;
    bool requests_id = false;
    for (size_t i = 0; i < columns_.size(); i++) {
      if (row[i] == nullptr) {
        builder.AssignDefault(columns_[i]);
      } else {
        builder.Assign(columns_[i], row[i], rows_.size() > 1);
      }
      // Later values of the row read 0 from an AUTO_INCREMENT column that was set to NULL.
      if (target_.values_read_columns && static_cast<int>(columns_[i]) == id &&
          builder.column(id).is_null()) {
        builder.Set(id, builder.EmptyValue(id));
        requests_id = true;
      }
    }
    if (requests_id) builder.Set(id, types::Value::Null());
  }

  void RunQuery(InsertRun& run, Execution& execution) const {
    auto cursor = NewCursor(*query_->root, execution);
    cursor->Open(nullptr);
    while (RowBatch* batch = cursor->Next()) {
      execution.environment().CheckInterrupted();
      for (uint32_t r = 0; r < batch->rows(); r++) {
        run.BeginRow();
        for (size_t i = 0; i < columns_.size(); i++) {
          const OutputColumn& source = query_->columns[i];
          const types::Value& value = batch->at(static_cast<uint32_t>(i), r);
          if (source.info.source == plan::ColumnSource::kStored) {
            run.row_builder().AssignColumnValue(columns_[i], value, source.type, true);
          } else {
            run.row_builder().AssignValue(columns_[i], value, source.type, true);
          }
        }
        for (uint32_t i = 0; i < target_.program->extra_values; i++) {
          run.row_builder().column(target_.program->extra_begin() + i) = RetainValue(
              batch->at(static_cast<uint32_t>(columns_.size()) + i, r), run.row_builder().arena());
        }
        run.WriteRow();
      }
    }
  }
};

class InsertBinder {
 public:
  InsertBinder(SessionContext& session, const sql::InsertStatement& insert, InsertPlan* plan,
               Binder* binder)
      : session_(session), insert_(insert), plan_(plan), binder_(*binder) {}

  void Bind() {
    const catalog::TablePtr table = FindTarget();
    InsertTarget& target = plan_->target_;
    target.table = table;
    target.replace = insert_.replace;
    target.stores = view_.stores;
    if (!insert_.partitions.empty()) target.stores = plan::StoresOf(*table, insert_.partitions);
    target.ignore = insert_.ignore;
    target.from_query = insert_.query != nullptr;
    plan_->strict = !insert_.ignore;
    target.program =
        NewRowProgram(binder_, table, view_.table != nullptr ? view_.alias : table->name);
    if (view_.table != nullptr) {
      target.shows_auto_increment =
          std::any_of(view_.columns.begin(), view_.columns.end(), [&](const auto& column) {
            return static_cast<int>(column.ordinal) == target.program->auto_increment;
          });
    }
    if (view_def_ != nullptr) {
      target.program->through = view_def_;
      AddViewChecks(binder_, *view_def_, view_, target.program);
      if (insert_.replace) AddReplaceFilters(binder_, view_def_, target.program);
      ExposeViewColumns(binder_, view_, target.program);
    }
    BindColumns(*table);
    TargetPrivileges privileges(binder_, *table, view_);
    privileges.RequireOnColumns("INSERT", plan_->columns_, insert_.columns.empty());
    if (insert_.replace) privileges.RequireOnTable("DELETE");
    if (view_def_ == nullptr) binder_.privileges().RequireSelectIfRead(table->schema, table->name);
    target.assigned.assign(table->columns.size(), false);
    for (uint32_t c : plan_->columns_) target.assigned[c] = true;
    if (insert_.query != nullptr) {
      plan_->query_ = binder_.queries().BindTopQuery(*QueryWithSources(*table));
      if (plan_->query_->columns.size() != plan_->columns_.size() + sources_.size())
        throw MakeError(ErrorCode::kWrongValueCountOnRow, 1);
      RejectAmbiguousColumns();
      target.program->extra_values = static_cast<uint32_t>(sources_.size());
      for (const uint32_t c : plan_->columns_)
        if (table->columns[c].generated) RejectGeneratedColumnValue(table->columns[c], *table);
    } else {
      const size_t read_before = target.program->ref->references.size();
      BindRows(*table);
      target.values_read_columns = target.program->ref->references.size() > read_before;
    }
    BindOnDuplicate(*table);
    // INSERT ... SELECT may read its target, because the rows are then materialized first.
    if (insert_.query == nullptr)
      RejectReadsOfTarget(binder_, *table,
                          {"INSERT", insert_.table.table, view_def_.get(),
                           view_def_ != nullptr ? std::string_view(view_.alias) : table->name});
    plan_->reads_target_ = std::ranges::any_of(binder_.memory().used_tables, [&](const auto& used) {
      return !used.writes && used.schema == table->schema && used.name == table->name;
    });
    AssignRowSlots(target.program);
  }

 private:
  catalog::TablePtr FindTarget() {
    const std::string schema(insert_.table.schema.empty()
                                 ? std::string_view(session_.current_schema())
                                 : insert_.table.schema);
    if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
    binder_.privileges().RequireTableVisible(insert_.replace ? "INSERT, DELETE" : "INSERT", schema,
                                             insert_.table.table);
    catalog::TablePtr table = binder_.tables().FindTable(schema, insert_.table.table,
                                                         insert_.table.table, /*writes=*/true);
    if (table == nullptr) {
      const catalog::ViewPtr view =
          session_.transaction().catalog().FindView(schema, insert_.table.table);
      if (view == nullptr) {
        session_.RequirePrivilege("INSERT", schema, insert_.table.table, "");
        txn::ThrowMissingTable(session_.transaction().catalog(), schema, insert_.table.table);
      }
      binder_.tables().UseView(*view, insert_.table.table);
      view_ = FindViewTarget(binder_, view, false, 0);
      if (view_.table == nullptr) {
        std::vector<std::string_view> wanted;
        for (const sql::ColumnReference* name : insert_.columns) wanted.push_back(name->column);
        view_ = FindJoinViewTarget(binder_, view, wanted, 0);
        if (view_.table != nullptr && insert_.replace)
          throw MakeError(ErrorCode::kViewDeleteMergeView, view->schema, view->name);
      }
      for (const sql::ColumnReference* name : insert_.columns) view_.RequireStored(name->column);
      if (insert_.columns.empty() && !view_.computed.empty())
        view_.RequireStored(view_.computed.front().name);
      if (view_.table == nullptr || !view_.computed.empty() || ExposesColumnTwice(view_))
        throw MakeError(ErrorCode::kNonInsertableTable, view->name, "INSERT");
      view_def_ = view;
      table = view_.table;
      binder_.memory().UseTable(table->schema, table->name, *table, "", /*writes=*/true);
      return table;
    }
    binder_.memory().UseTable(schema, insert_.table.table, *table, insert_.table.table,
                              /*writes=*/true);
    return table;
  }

  /// Returns the ordinal of a column that ON DUPLICATE KEY UPDATE assigns or passes to VALUES().
  /// Throws ER_BAD_FIELD_ERROR (1054) if the target has no such column.
  uint32_t TargetColumn(const catalog::TableDef& table, const sql::ColumnReference& name) const {
    const bool own = name.table.empty() || name.table == insert_.table.table;
    const int ordinal = own ? OrdinalOf(table, name.column) : -1;
    if (ordinal >= 0) return static_cast<uint32_t>(ordinal);
    const std::string qualifier = name.table.empty() ? "" : std::string(name.table) + ".";
    throw MakeError(ErrorCode::kBadFieldError, qualifier + std::string(name.column), "field list");
  }

  /// Returns the base table ordinal of the column that the target table or view calls `name`, or -1
  /// if there is none.
  int OrdinalOf(const catalog::TableDef& table, std::string_view name) const {
    if (view_.table == nullptr) return table.ColumnOrdinal(name);
    for (const ViewTarget::Column& column : view_.columns) {
      if (EqualNames(column.name, name)) return static_cast<int>(column.ordinal);
    }
    return -1;
  }

  void BindColumns(const catalog::TableDef& table) {
    // VALUES () without a column list inserts the default of every column.
    const bool empty_rows =
        insert_.query == nullptr && !insert_.rows.empty() && insert_.rows[0]->items.empty();
    if (insert_.columns.empty() && !empty_rows) {
      if (view_.table != nullptr) {
        for (const ViewTarget::Column& column : view_.columns)
          plan_->columns_.push_back(column.ordinal);
        return;
      }
      for (uint32_t c = 0; c < table.columns.size(); c++) {
        if (!table.columns[c].invisible) plan_->columns_.push_back(c);
      }
      return;
    }
    for (const sql::ColumnReference* name : insert_.columns) {
      const int ordinal = OrdinalOf(table, name->column);
      if (ordinal < 0)
        throw MakeError(ErrorCode::kBadFieldError, std::string(name->column), "field list");
      for (uint32_t other : plan_->columns_) {
        if (other == static_cast<uint32_t>(ordinal))
          throw MakeError(ErrorCode::kFieldSpecifiedTwice, table.columns[other].name);
      }
      plan_->columns_.push_back(static_cast<uint32_t>(ordinal));
    }
  }

  void BindRows(const catalog::TableDef& table) {
    size_t number = 0;
    for (const sql::RowExpression* row : insert_.rows) {
      number++;
      if (row->items.size() != plan_->columns_.size())
        throw MakeError(ErrorCode::kWrongValueCountOnRow, number);
      std::vector<Expression*> bound;
      for (size_t i = 0; i < row->items.size(); i++) {
        const sql::Expression& item = *row->items[i];
        const auto* keyword = sql::TryAs<sql::Default>(&item);
        const bool is_default = keyword != nullptr && keyword->column == nullptr;
        const catalog::ColumnDef& column = table.columns[plan_->columns_[i]];
        if (column.generated && !is_default) RejectGeneratedColumnValue(column, table);
        bound.push_back(is_default ? nullptr : BindValue(item, column));
      }
      plan_->rows_.push_back(std::move(bound));
    }
    // Generated columns are always computed, so drop their values.
    for (size_t i = 0; i < plan_->columns_.size(); i++) {
      if (!table.columns[plan_->columns_[i]].generated) continue;
      for (auto& row : plan_->rows_) row.erase(row.begin() + static_cast<long>(i));
      plan_->columns_.erase(plan_->columns_.begin() + static_cast<long>(i));
      i--;
    }
  }

  /// Rejects an explicit value for a generated column in strict mode. Otherwise the value is
  /// ignored with a warning, because mariadb-dump writes such values and disables strict mode for
  /// the restore.
  void RejectGeneratedColumnValue(const catalog::ColumnDef& column,
                                  const catalog::TableDef& table) {
    if ((session_.sql_mode() & types::kSqlModeStrict) != 0)
      throw MakeError(ErrorCode::kNonDefaultValueForGeneratedColumn, column.name, table.name);
    std::vector<std::string>& known = plan_->ignored_generated_columns_;
    if (!std::ranges::contains(known, column.name)) known.push_back(column.name);
  }

  Expression* BindValue(const sql::Expression& item, const catalog::ColumnDef& column) {
    Expression* value = binder_.expressions().BindScalarIn(item, plan_->target_.program->scope,
                                                           plan::Clause::kSelect);
    const bool is_number = column.type.IsNumeric() && value->type().IsHexLiteral();
    return is_number ? binder_.calls().HexToNumber(value) : value;
  }

  /// Sorts the column references of an ON DUPLICATE KEY UPDATE expression into columns of the
  /// target (`own_names_`) and columns of the SELECT's tables (`sources_`).
  void CollectSources(const sql::Expression& expression, const catalog::TableDef& table) {
    if (const auto* name = sql::TryAs<sql::ColumnReference>(&expression)) {
      const bool own = name->table.empty() ? OrdinalOf(table, name->column) >= 0
                                           : name->table == insert_.table.table;
      if (!own) sources_.push_back(name);
      if (own) own_names_.push_back(name);
    }
    plan::ForEachOperand(expression,
                         [&](const sql::Expression& operand) { CollectSources(operand, table); });
  }

  /// Adds to `sources_` the names in the subqueries of `expression` that neither a subquery nor the
  /// target resolves. Only binding can tell which these are, so the subqueries are bound on trial.
  void CollectSourcesOfSubqueries(const sql::Expression& expression) {
    if (!ContainsSubquery(expression)) return;
    const auto unknown = [this](const sql::ColumnReference&) -> Expression* {
      types::DataType type;
      type.id = types::TypeId::kVarchar;
      type.collation = &types::kUtf8mb4Collation;
      return binder_.arena()->New<SlotExpr>(0, 0, type);
    };
    binder_.expressions().set_values_column(unknown);
    binder_.names().set_fallback_column([&](const sql::ColumnReference& name) {
      if (!std::ranges::contains(sources_, &name)) sources_.push_back(&name);
      return unknown(name);
    });
    binder_.expressions().BindScalarIn(expression, plan_->target_.program->scope,
                                       plan::Clause::kSelect);
    binder_.expressions().set_values_column(nullptr);
    binder_.names().set_fallback_column(nullptr);
  }

  /// Turns SELECT DISTINCT into GROUP BY on the inserted columns, so that the source columns that
  /// follow them in the select list do not make rows distinct.
  void GroupByInsertedColumns(sql::QuerySpecification* select) {
    select->distinct = false;
    for (size_t position = 1; position <= plan_->columns_.size(); position++) {
      const std::string_view text = binder_.arena()->Copy(std::to_string(position));
      select->group_by.Add(binder_.arena(), {sql::ParseExpression(text, {}, binder_.arena())});
    }
  }

  sql::Expression* AnyValueOf(sql::Expression* argument) {
    auto* call =
        static_cast<sql::AggregateCall*>(sql::ParseExpression("ANY_VALUE(0)", {}, binder_.arena()));
    call->arguments = {};
    call->arguments.Add(binder_.arena(), argument);
    return call;
  }

  /// Returns the query of INSERT ... SELECT, with its select list extended by the source columns
  /// that ON DUPLICATE KEY UPDATE reads, such as source.b in "a = source.b".
  const sql::QueryExpression* QueryWithSources(const catalog::TableDef& table) {
    for (const sql::Assignment& assignment : insert_.on_duplicate) {
      CollectSources(*assignment.value, table);
      CollectSourcesOfSubqueries(*assignment.value);
    }
    const auto* select = sql::TryAs<sql::QuerySpecification>(insert_.query->body);
    if (const auto* whole = sql::TryAs<sql::TableStatementBody>(insert_.query->body))
      select = plan::SelectAllOf(*whole, binder_.arena());
    // A grouped query has no single source row to take the values from.
    if (select != nullptr &&
        (!select->group_by.empty() ||
         std::any_of(select->items.begin(), select->items.end(), [](const sql::SelectItem& item) {
           return plan::ContainsAggregate(*item.expression);
         })))
      sources_.clear();
    if (sources_.empty() || select == nullptr) return insert_.query;
    auto* copy = binder_.arena()->New<sql::QuerySpecification>(*select);
    copy->items = {};
    for (const sql::SelectItem& item : select->items) copy->items.Add(binder_.arena(), item);
    for (const sql::ColumnReference* name : sources_) {
      sql::SelectItem item;
      item.expression = const_cast<sql::ColumnReference*>(name);
      if (select->distinct) item.expression = AnyValueOf(item.expression);
      item.has_alias = true;  // The alias is empty, so that ORDER BY cannot refer to the item.
      copy->items.Add(binder_.arena(), item);
    }
    if (select->distinct) GroupByInsertedColumns(copy);
    auto* query = binder_.arena()->New<sql::QueryExpression>(*insert_.query);
    query->body = copy;
    return query;
  }

  /// Throws ER_NON_UNIQ_ERROR (1052) if a column name in ON DUPLICATE KEY UPDATE exists both in the
  /// target and in the SELECT's tables.
  void RejectAmbiguousColumns() const {
    if (plan_->query_->blocks.size() != 1 || plan_->query_->blocks[0].grouped) return;
    for (const sql::ColumnReference* name : own_names_) {
      FromColumn storage;
      if (binder_.names().FindColumn(*plan_->query_->blocks[0].scope, *name, &storage) != nullptr)
        throw MakeError(
            ErrorCode::kNonUniqError,
            (name->table.empty() ? "" : std::string(name->table) + ".") + std::string(name->column),
            "field list");
    }
  }

  void BindOnDuplicate(const catalog::TableDef& table) {
    if (insert_.on_duplicate.empty()) return;
    RowProgram* program = plan_->target_.program;
    binder_.expressions().set_values_column(
        [this, program, &table](const sql::ColumnReference& name) {
          const uint32_t column = TargetColumn(table, name);
          plan_->target_.values_functions++;
          return binder_.names().NewColumn(program->inserted, column);
        });
    TableRef* source = AddSourceRow();
    binder_.names().set_fallback_column(
        [this, source](const sql::ColumnReference& name) -> Expression* {
          for (uint32_t i = 0; i < sources_.size(); i++) {
            if (sources_[i]->column == name.column && sources_[i]->table == name.table)
              return binder_.names().NewColumn(source, i);
          }
          return nullptr;
        });
    if (!insert_.row_alias.empty()) AddRowAlias(table);
    for (const sql::Assignment& assignment : insert_.on_duplicate) {
      const uint32_t column = TargetColumn(table, *assignment.column);
      TargetPrivileges(binder_, table, view_)
          .RequireOnColumns("UPDATE", {&column, 1}, /*wildcard=*/false);
      const auto* keyword = sql::TryAs<sql::Default>(assignment.value);
      if (keyword != nullptr && keyword->column == nullptr) {
        plan_->target_.updates.push_back({column, nullptr});
        continue;
      }
      if (table.columns[column].generated)
        throw MakeError(ErrorCode::kNonDefaultValueForGeneratedColumn, table.columns[column].name,
                        table.name);
      Expression* value = binder_.expressions().BindScalarIn(*assignment.value, program->scope,
                                                             plan::Clause::kSelect);
      plan_->target_.updates.push_back({column, value});
    }
    binder_.expressions().set_values_column(nullptr);
    binder_.names().set_fallback_column(nullptr);
    for (ColumnExpr* column : source->references)
      column->set_slot(program->extra_begin() + column->ordinal());
  }

  /// Adds a table whose columns are `sources_` to the block of the row program.
  TableRef* AddSourceRow() {
    QueryBlock* block = plan_->target_.program->block;
    TableRef& source = block->tables.emplace_back();
    source.block = block;
    source.ordinal = static_cast<uint32_t>(block->tables.size() - 1);
    for (size_t i = 0; i < sources_.size(); i++)
      source.columns.push_back(plan_->query_->columns[plan_->columns_.size() + i]);
    return &source;
  }

  /// Makes the new row accessible under its alias, as in INSERT ... VALUES (...) AS new(a, b).
  void AddRowAlias(const catalog::TableDef& table) {
    RowProgram* program = plan_->target_.program;
    program->inserted->alias = std::string(insert_.row_alias);
    program->inserted->schema.clear();
    FromTable* alias = plan::AddFromTable(program->scope, program->inserted, false);
    for (size_t i = 0; i < insert_.row_alias_columns.size() && i < plan_->columns_.size(); i++) {
      alias->column_names[plan_->columns_[i]] = std::string(insert_.row_alias_columns[i]);
      program->scope->columns.push_back(
          {alias->column_names[plan_->columns_[i]], alias, plan_->columns_[i]});
    }
  }

  SessionContext& session_;
  const sql::InsertStatement& insert_;
  InsertPlan* plan_;
  Binder& binder_;
  std::vector<const sql::ColumnReference*> sources_;
  // The target columns that ON DUPLICATE KEY UPDATE reads.
  std::vector<const sql::ColumnReference*> own_names_;
  ViewTarget view_;
  catalog::ViewPtr view_def_;
};

}  // namespace

std::unique_ptr<Plan> PlanInsert(SessionContext& session, const sql::Statement& tree,
                                 std::string_view text, const plan::KnownParameters& known) {
  auto plan = std::make_unique<InsertPlan>();
  Binder binder(session, BuiltinFunctions(), plan->memory, known, text);
  InsertBinder(session, sql::As<sql::InsertStatement>(tree), plan.get(), &binder).Bind();
  return plan;
}

}  // namespace sixfold::exec
