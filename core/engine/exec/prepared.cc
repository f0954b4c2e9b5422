// Implements PreparedStatement. The plan is cached, and is rebuilt when a definition that it
// depends on changes, or when the parameter types, the row counts or the advice differ from those
// it was built for.
#include "core/base/check.h"
#include "core/base/memory_account.h"
#include "core/engine/exec/advice_tracker.h"
#include "core/engine/exec/as_of_times.h"
#include "core/engine/exec/explain_json.h"
#include "core/engine/exec/index_dives.h"
#include "core/engine/exec/parameter_conversion.h"
#include "core/engine/exec/plan.h"
#include "core/engine/exec/statement.h"
#include "core/engine/exec/subquery_run.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimizer_switch.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/compare.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

namespace {

bool SameParameterType(const types::DataType& planned, const Parameter& given) {
  if (given.value.is_null() && planned.id != types::TypeId::kNull) return true;
  if (planned.id != given.type.id || planned.is_unsigned != given.type.is_unsigned ||
      planned.collation != given.type.collation) {
    return false;
  }
  return planned.scale == given.type.scale ||
         !(planned.id == types::TypeId::kDecimal || planned.IsTemporal());
}

/// Throws ER_WRONG_VALUE (1525) if the plan compares a date with a constant string that is not a
/// date. In a strict data change, the error is ER_TRUNCATED_WRONG_VALUE (1292).
void RequireValidDates(const PlanMemory& memory, bool strict, Execution& execution) {
  for (const PlanMemory::DateLiteral& literal : memory.date_literals) {
    EvalContext context = execution.Context(execution.arena());
    const types::Value text = literal.text->Eval(context);
    if (text.is_null()) continue;
    const types::TypeId id = literal.date->type().id;
    const types::Value zero =
        id == types::TypeId::kDate ? types::Value::Date(0) : types::Value::Datetime(0);
    types::ConversionContext quiet = execution.Conversion(execution.arena());
    quiet.diagnostics = nullptr;
    try {
      types::CompareAs(types::CompareKind::kDatetime, text, literal.text->type(), zero,
                       literal.date->type(), nullptr, quiet, /*strict_dates=*/true);
    } catch (const SqlError& error) {
      const auto* column = dynamic_cast<const plan::ColumnExpr*>(literal.date);
      const bool is_column = column != nullptr && column->table() != nullptr;
      if (!strict || !is_column || error.code() != ErrorCode::kWrongValue) throw;
      throw SqlError(ErrorCode::kTruncatedWrongValue, "22007",
                     FormatError(ErrorCode::kTruncatedWrongValueForField,
                                 id == types::TypeId::kDate ? "date" : "datetime", text.bytes(),
                                 column->table()->columns[column->ordinal()].info.name, 1));
    }
  }
}

/// Stands in for the plan of a statement with AS OF TIMESTAMP until the statement is executed.
class DeferredPlan final : public Plan {
 public:
  StatementResult Run(Execution&, ResultSink&) const override {
    CHECK(false, "a statement with AS OF TIMESTAMP must be planned before it runs");
    return {};
  }
};

/// Abandons planning at the first AS OF TIMESTAMP clause, whose time is not known yet.
class DeferringResolver final : public plan::AsOfResolver {
 public:
  struct Deferred {};
  plan::AsOfPoint Resolve(const sql::Expression&) override { throw Deferred(); }
};

class PreparedPlan final : public PreparedStatement {
 public:
  PreparedPlan(SessionContext& session, const sql::Statement& tree, std::string_view text,
               std::span<const types::DataType> types)
      : tree_(tree), text_(text), advice_(tree, text), types_(types.begin(), types.end()) {
    advice_.Refresh(session);
    try {
      DeferringResolver resolver;
      plan_ = NewPlan(session, types, {}, &resolver);
    } catch (const DeferringResolver::Deferred&) {
      plan_ = std::make_shared<DeferredPlan>();
      reads_past_ = true;
    }
    plans_made_ = 1;
    statistics_version_ = StatisticsVersion(session);
    parameter_count_ = plan_->memory.parameter_count;
    columns_ = plan_->columns;
    contexts_ = plan_->memory.parameter_contexts;
    types_known_ = parameter_count_ <= types.size();
    derives_types_ = types.empty() && parameter_count_ > 0;
  }

  std::span<const ResultColumn> columns() const override { return columns_; }

  bool reads_past() const override { return reads_past_; }

  void ResolveAsOf(SessionContext& session, std::span<const Parameter> parameters) override {
    if (!reads_past_) return;
    as_of_resolved_ = false;
    Replan(session, parameters);
    as_of_resolved_ = true;
  }

  StatementResult Execute(SessionContext& session, std::span<const Parameter> parameters,
                          ResultSink& sink) override {
    if (reads_past_) return ExecuteAsOf(session, parameters, sink);
    AcquireDefinitionLocks(session);
    const bool outdated = !IsCurrent(session);
    if (outdated && derives_types_) DeriveContexts(session, parameters);
    if (contexts_.empty()) return PlanAndRun(session, parameters, outdated, sink);
    Arena arena;
    return PlanAndRun(session, ConvertParameters(parameters, contexts_, &arena), outdated, sink);
  }

  bool IsRowCount(uint32_t ordinal) const {
    const auto found = contexts_.find(ordinal);
    return found != contexts_.end() && found->second == plan::ParameterContext::kRowCount;
  }

  void RequirePrivileges(SessionContext& session) const override {
    plan_->memory.RequirePrivileges(session);
  }

  uint32_t plans_made() const override { return plans_made_; }
  size_t plan_bytes() const override { return plan_->bytes; }
  uint32_t outdated_plans() const override { return outdated_plans_; }

  std::unique_ptr<PreparedStatement> Share() const override {
    const PlanMemory& memory = plan_->memory;
    if (reads_past_ || !types_known_ || memory.volatile_plan || memory.session_only) return nullptr;
    return std::unique_ptr<PreparedStatement>(new PreparedPlan(*this));
  }

  bool needs_transaction() const override {
    const PlanMemory& memory = plan_->memory;
    return reads_past_ || !memory.blocks.empty() || !memory.used_tables.empty() ||
           !memory.used_functions.empty() || memory.external_call_count > 0;
  }

  bool IsCurrent(SessionContext& session) const override {
    if (!needs_transaction()) return true;
    txn::CatalogView& catalog = session.transaction().catalog();
    for (const PlanMemory::UsedFunction& used : plan_->memory.used_functions) {
      const catalog::RoutinePtr function =
          catalog.FindRoutine(used.schema, catalog::RoutineType::kFunction, used.name);
      if ((function == nullptr ? 0 : function->version) != used.version) return false;
    }
    for (const PlanMemory::UsedTable& used : plan_->memory.used_tables) {
      if (used.is_past) continue;
      if (used.is_view) {
        const catalog::ViewPtr view = catalog.FindView(used.schema, used.name);
        if (view == nullptr || view->version != used.version) return false;
        continue;
      }
      catalog::TablePtr table;
      if (!used.alias.empty()) table = catalog.FindTable(used.schema, used.name);
      if (table == nullptr || table->id == ignored_temporary_table_)
        table = catalog.FindPermanentTable(used.schema, used.name);
      if (table == nullptr || table->version != used.version) return false;
    }
    return true;
  }

  void IgnoreTemporaryTable(TableId created) override { ignored_temporary_table_ = created; }

  std::span<const txn::Transaction::NamedTable> tables() const override { return plan_->tables; }

  std::vector<std::pair<std::string, std::string>> StoredFunctions() const override {
    std::vector<std::pair<std::string, std::string>> names;
    for (const PlanMemory::UsedFunction& used : plan_->memory.used_functions)
      names.emplace_back(used.schema, used.name);
    return names;
  }

  std::string Trace() const override { return TraceJson(plan_->memory.blocks); }

 private:
  PreparedPlan(const PreparedPlan&) = default;

  /// Derives the contexts of the parameters from the current definitions.
  void DeriveContexts(SessionContext& session, std::span<const Parameter> parameters) {
    AsOfTimes times(session, text_, parameters);
    contexts_ = NewPlan(session, {}, {}, &times)->memory.parameter_contexts;
  }

  /// Runs the statement, and first rebuilds the plan unless it can be reused.
  StatementResult PlanAndRun(SessionContext& session, std::span<const Parameter> parameters,
                             bool outdated, ResultSink& sink) {
    const PlanMemory& memory = plan_->memory;
    if (advice_.Refresh(session) || outdated || !types_known_ || memory.volatile_plan ||
        !memory.optimized || !TypesMatch(parameters) || !plan::IsOptimizerEnabled(session) ||
        StatisticsVersion(session) != statistics_version_ ||
        !IndexDives(session, parameters).ConfirmsAssumptions(memory)) {
      types_known_ = false;  // If planning fails, the old plan must not be used.
      Replan(session, parameters);
      if (outdated) ++outdated_plans_;
      AcquireDefinitionLocks(session);
    }
    return RunPlan(session, parameters, sink);
  }

  StatementResult RunPlan(SessionContext& session, std::span<const Parameter> parameters,
                          ResultSink& sink) {
    RequirePrivileges(session);
    RequireConvertibleParameters(parameters);
    for (const std::string& text : plan_->memory.unresolved_hints)
      session.diagnostics().Add(types::Severity::kWarning, ErrorCode::kUnresolvedHintName, text);
    if (sql::HasTrait(tree_, sql::Trait::kChangesRows)) session.transaction().MarkReadsForChanges();
    if (tree_.kind == sql::Statement::Kind::kDo && needs_transaction())
      session.transaction().MarkLockingReads();
    Execution execution(session, Subqueries(), parameters, plan_->memory.constant_count,
                        plan_->memory.state_count);
    const bool strict = plan_->strict && (session.sql_mode() & types::kSqlModeStrict) != 0;
    const types::StrictScope scope(&session.diagnostics(), strict);
    RequireValidDates(plan_->memory, strict, execution);
    const auto record = [&, before = execution.work().rows_examined] {
      advice_.RecordExecution(session, execution.overrun, execution.work().rows_examined - before);
    };
    try {
      StatementResult result = plan_->Run(execution, sink);
      record();
      return result;
    } catch (const SqlError&) {
      record();  // The worst plans end in a timeout.
      throw;
    }
  }

  StatementResult ExecuteAsOf(SessionContext& session, std::span<const Parameter> parameters,
                              ResultSink& sink) {
    if (!std::exchange(as_of_resolved_, false)) Replan(session, parameters);
    AcquireDefinitionLocks(session);
    if (!IsCurrent(session)) {
      Replan(session, parameters);
      AcquireDefinitionLocks(session);
    }
    try {
      return RunPlan(session, parameters, sink);
    } catch (const SqlError& error) {
      // Storage reports a window that has passed during the statement in terms of LSNs.
      if (error.code() == ErrorCode::kUnknownError && earliest_as_of_us_)
        RequireNotBeforeWindow(session, *earliest_as_of_us_);
      throw;
    }
  }

  std::shared_ptr<const Plan> NewPlan(SessionContext& session,
                                      std::span<const types::DataType> types,
                                      std::span<const Parameter> values,
                                      plan::AsOfResolver* as_of) const {
    const IndexDives dives(session, values);
    const MemoryGrowth growth;
    std::unique_ptr<Plan> plan =
        MakePlan(session, tree_, text_, {types, &dives, as_of, &advice_.advice()});
    for (const PlanMemory::UsedTable& used : plan->memory.used_tables)
      plan->tables.push_back(
          {used.schema, used.name, used.alias, used.writes, used.is_view, used.is_past});
    plan->memory.optimized = plan::IsOptimizerEnabled(session);  // EXPLAIN has no binder.
    plan->bytes = growth.bytes();
    return plan;
  }

  /// Acquires metadata locks on the statement's tables and stored functions before anything is
  /// read. This waits for sessions that are changing the definitions or have locked the tables.
  void AcquireDefinitionLocks(SessionContext& session) const {
    if (!needs_transaction()) return;
    txn::Transaction& transaction = session.transaction();
    for (const PlanMemory::UsedFunction& used : plan_->memory.used_functions)
      transaction.LockRoutineForUse(used.schema, catalog::RoutineType::kFunction, used.name);
    if (transaction.TableLocksInUse() || transaction.RetainsMetadataLocks())
      transaction.LockStatementTables(tables());
  }

  uint64_t StatisticsVersion(SessionContext& session) const {
    if (plan_->memory.used_tables.empty()) return 0;
    return session.transaction().catalog().StatisticsVersion();
  }

  bool TypesMatch(std::span<const Parameter> parameters) const {
    for (size_t i = 0; i < types_.size() && i < parameters.size(); i++) {
      if (!SameParameterType(types_[i], parameters[i])) return false;
    }
    return types_.size() == parameters.size();
  }

  void RequireConvertibleParameters(std::span<const Parameter> parameters) const {
    for (const PlanMemory::NarrowParameter& narrow : plan_->memory.narrow_parameters) {
      const Parameter& given = parameters[narrow.ordinal];
      if (!given.value.is_string() || given.type.collation == nullptr ||
          types::IsAscii(given.value.bytes())) {
        continue;
      }
      std::string converted;
      const size_t lost = types::ConvertCharset(given.value.bytes(), *given.type.collation->charset,
                                                *narrow.charset, &converted);
      if (lost > 0) throw narrow.refusal;
    }
  }

  void Replan(SessionContext& session, std::span<const Parameter> parameters) {
    std::vector<types::DataType> types;
    for (size_t i = 0; i < parameters.size(); i++) {
      // A NULL value carries no type information, so keep the previous type.
      const bool keep = parameters[i].value.is_null() && i < types_.size() &&
                        types_[i].id != types::TypeId::kNull;
      types.push_back(keep ? types_[i] : parameters[i].type);
    }
    AsOfTimes times(session, text_, parameters);
    plan_ = NewPlan(session, types, parameters, &times);
    earliest_as_of_us_ = times.earliest_us();
    reads_past_ |= earliest_as_of_us_.has_value();
    ++plans_made_;
    statistics_version_ = StatisticsVersion(session);
    types_ = std::move(types);
    types_known_ = true;
    columns_ = plan_->columns;
  }

  const sql::Statement& tree_;
  std::string_view text_;
  AdviceTracker advice_;
  std::shared_ptr<const Plan> plan_;
  uint32_t plans_made_ = 0;
  uint32_t outdated_plans_ = 0;
  uint64_t statistics_version_ = 0;  // The version of the statistics that the plan is based on.
  std::vector<ResultColumn> columns_;
  std::vector<types::DataType> types_;
  plan::ParameterContexts contexts_;
  bool derives_types_ = false;  // True if the statement was prepared without parameter types.
  uint32_t parameter_count_ = 0;
  bool types_known_ = false;
  TableId ignored_temporary_table_;
  bool reads_past_ = false;
  bool as_of_resolved_ = false;  // True if ResolveAsOf() has built the plan for the next execution.
  std::optional<int64_t> earliest_as_of_us_;  // The earliest time that the current plan reads.
};

}  // namespace

std::unique_ptr<Plan> MakePlan(SessionContext& session, const sql::Statement& tree,
                               std::string_view text, const plan::KnownParameters& known) try {
  using Kind = sql::Statement::Kind;
  switch (tree.kind) {
    case Kind::kSelect:
      return PlanSelect(session, tree, text, known);
    case Kind::kInsert:
      return PlanInsert(session, tree, text, known);
    case Kind::kUpdate:
      return PlanUpdate(session, tree, text, known);
    case Kind::kDelete:
      return PlanDelete(session, tree, text, known);
    case Kind::kDo:
      return PlanDo(session, tree, text, known);
    case Kind::kLoadData:
      return PlanLoadData(session, tree, text, known);
    case Kind::kExplain:
      return PlanExplain(session, tree, text, known);
    default:
      throw MakeError(ErrorCode::kNotSupportedYet, "this statement");
  }
} catch (const SqlError& error) {
  if (error.code() != ErrorCode::kTooManyTables || known.has_many_tables) throw;
  plan::KnownParameters with_fewer_merges = known;
  with_fewer_merges.has_many_tables = true;
  return MakePlan(session, tree, text, with_fewer_merges);
}

bool IsRowCountParameter(const PreparedStatement& statement, uint32_t ordinal) {
  return static_cast<const PreparedPlan&>(statement).IsRowCount(ordinal);
}

std::unique_ptr<PreparedStatement> Prepare(SessionContext& session, const sql::Statement& tree,
                                           std::string_view text,
                                           std::span<const types::DataType> types) {
  return std::make_unique<PreparedPlan>(session, tree, text, types);
}

}  // namespace sixfold::exec
