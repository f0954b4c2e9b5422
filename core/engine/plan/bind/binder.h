// Defines Binder, which resolves the names and types of one statement ("binds" it) and has the
// optimizer plan each query block. A Binder exists only while the statement is being planned, and
// one thread uses it. Everything that it creates is owned by a PlanMemory. Errors are thrown as
// SqlError.
//
// This file uses the following terms:
//
// - A query block, or block, is one SELECT. Its level is 0 in the top-level query and increases
//   with each nested subquery (core/engine/plan/query/block.h).
// - A scope holds the names that the expressions of a block can refer to (scope.h).
// - A nest is a set of inner-joined tables, together with the outer joins attached to them.
// - A conjunct is one of the conditions that AND combines.
// - A view or derived table is merged if its tables and conditions become part of the enclosing
//   block. Otherwise it is materialized: it is planned as a query of its own.
//
// The implementation is divided by the part of the statement:
//
//   bind_query.cc           set operations, VALUES and common table expressions
//   bind_select.cc          the clauses of one SELECT
//   bind_from.cc            table names; see also bind_join, bind_derived and bind_json_table
//   bind_as_of.cc           tables that are read AS OF TIMESTAMP
//   expression/             literals, names, operators, calls, aggregates and window functions
//   subquery/               subqueries, semijoins and other subquery strategies
//   locking_clauses.cc      FOR UPDATE and FOR SHARE
//   required_privileges.cc  the privileges that the statement needs
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/plan/bind/state/assigned_variables.h"
#include "core/engine/plan/bind/state/scope.h"
#include "core/engine/plan/known_parameters.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/sql/ast/select.h"
#include "core/engine/types/error/tree_depth.h"

namespace sixfold::plan {

class FunctionLibrary;
class ResolvedNames;
class SessionContext;
class SlotExpr;
class SubqueryExpr;
struct FunctionDef;
struct Parameter;
struct RecursiveTable;
struct StoredFunction;
struct SubqueryBatch;

/// The clause in which an expression appears. It affects name resolution and error messages.
enum class Clause : uint8_t {
  kSelect,
  kFrom,
  kOn,
  kWhere,
  kGroupBy,
  kHaving,
  kOrderBy,
  kWindow,
  kValues,
  kSet,
  kLimit
};
/// Returns the name that MySQL's error messages use for the clause, such as "field list".
std::string_view ClauseName(Clause clause);

/// Specifies how the enclosing query uses the rows of a subquery.
enum class SubqueryUse : uint8_t {
  kRows,       // All rows are used, in order.
  kUnordered,  // IN, ANY, ALL or a UNION member. ORDER BY without LIMIT has no effect.
  kExistence,  // EXISTS. The order and the select list have no effect.
};

/// Turns the syntax tree of one statement into bound expressions and planned query blocks.
class Binder final : public OptimizerContext {
 public:
  /// Creates a binder for the statement `text`. Parameters beyond the end of `parameters.types`
  /// have no known type yet.
  Binder(SessionContext& session, const FunctionLibrary& functions, PlanMemory& memory,
         const KnownParameters& parameters, std::string_view text);

  SessionContext& session() override { return session_; }
  const RangeCounter* range_counter() const override { return range_counter_; }
  PlanMemory& memory() override { return memory_; }
  const FunctionLibrary& functions() const override { return functions_; }
  std::string_view text() const { return text_; }

  // Queries.

  /// Binds and plans a query expression at nesting level `level`. `parent` is the enclosing scope,
  /// and `ctes` lists the visible common table expressions. Both may be null.
  std::shared_ptr<BoundQuery> BindQuery(const sql::QueryExpression& query, Scope* parent,
                                        uint32_t level, const CteEntry* ctes);
  /// Binds and plans a top-level query, which has level 0 and no enclosing scope.
  std::shared_ptr<BoundQuery> BindTopQuery(const sql::QueryExpression& query);

  // Expressions.

  /// Binds an expression in the current scope and clause. The result may be a row value, such as
  /// (a, b).
  Expression* Bind(const sql::Expression& expression);
  /// Binds an expression in `scope` and `clause`. Throws ER_OPERAND_COLUMNS (1241) if it is a row.
  Expression* BindScalarIn(const sql::Expression& expression, Scope* scope, Clause clause) {
    return Scalar(BindIn(expression, scope, clause));
  }
  /// Binds an expression in `scope` and `clause`. The result may be a row.
  Expression* BindIn(const sql::Expression& expression, Scope* scope, Clause clause);
  /// Binds a condition, splits it at AND and appends the conjuncts to `out`. A conjunct that is
  /// converted to a semijoin is not appended.
  void BindConjuncts(const sql::Expression& expression, Scope* scope, Clause clause,
                     std::vector<Expression*>* out);
  Expression* Call(std::string_view function, std::vector<Expression*> args) override;
  Expression* CallDef(const FunctionDef* def, std::vector<Expression*> args,
                      const types::DataType* type = nullptr) override;
  /// Returns a string literal with the collation of the connection.
  Expression* StringLiteral(std::string_view text);
  /// Returns a utf8mb4 string literal, whatever the character set of the connection is.
  Expression* Utf8StringLiteral(std::string_view text) override;
  Expression* IntLiteral(int64_t value) override;
  Expression* BoolLiteral(bool value);
  Expression* NullLiteral();
  /// Converts a hexadecimal or bit literal to a number, for use in a numeric context. This includes
  /// literals that IF or CASE returns. Returns other expressions unchanged.
  Expression* HexToNumber(Expression* expression);
  /// Adapts a date function that returns a string to a numeric context: date arithmetic yields the
  /// date as a number, and DAYNAME becomes WEEKDAY. Returns other expressions unchanged.
  Expression* DateTextToNumber(Expression* expression);
  Expression* Conjunction(const std::vector<Expression*>& conjuncts) override;
  /// Returns an expression that converts `expression` to `type`, as CAST does.
  Expression* CastTo(Expression* expression, const types::DataType& type);

  /// Returns the value of DEFAULT(column). The caller converts it to the column's type. Throws
  /// ER_NO_DEFAULT_FOR_FIELD (1364) if the column has no default, and ER_DEFAULT_AS_VAL_GENERATED
  /// if the default is an expression other than CURRENT_TIMESTAMP.
  Expression* DefaultOf(const catalog::ColumnDef& column, const catalog::TableDef& table);
  /// Parses and binds an expression that is stored in the catalog, such as a default, a generated
  /// column or a CHECK constraint. The plan owns the syntax tree.
  Expression* BindText(std::string_view text, Scope* scope, Clause clause);
  /// Returns the expression that computes a generated column of `table`. For the column of a
  /// multi-valued index, this is a call of the internal function "cast array".
  Expression* BindGenerated(const catalog::TableDef& table, const catalog::ColumnDef& column,
                            Scope* scope, Clause clause);
  Expression* GeneratedColumnPattern(QueryBlock* block, TableRef* table, uint32_t ordinal) override;

  // Tables.

  /// Returns the definition of a table, or null if it does not exist. `called` is the name or alias
  /// in the statement, and is empty if a view refers to the table. Waits for the table locks of
  /// other sessions first, so that the result reflects their changes. Throws ER_TABLE_NOT_LOCKED
  /// (1100) or ER_LOCK_WAIT_TIMEOUT (1205).
  catalog::TablePtr FindTable(std::string_view schema, std::string_view table,
                              std::string_view called, bool writes = false);
  /// Waits for table locks on `view` as FindTable() does, and records that the plan depends on it.
  void UseView(const catalog::ViewDef& view, std::string_view called);
  /// Resolves `name` to a base or virtual table, and adds that table to the block of `scope`.
  /// Throws if no database is selected or the table does not exist.
  TableRef* AddBaseTable(QueryBlock* block, Scope* scope, const sql::TableName& name,
                         std::string_view alias);
  /// Makes `ref` visible in `scope` under its alias. If `with_columns` is true, `*` and unqualified
  /// names also see its columns. Throws ER_NONUNIQ_TABLE (1066) if the alias is already in use.
  FromTable* AddFromTable(Scope* scope, TableRef* ref, bool with_columns);
  /// Binds a FROM clause and adds its tables to `scope` and `nest`. `hints` may be null.
  void BindTables(const sql::TableReference& from, const sql::OptimizerHints* hints, Scope* scope,
                  JoinNest* nest);
  /// Binds the tables of UPDATE or DELETE, like BindTables(). A view must be merged to be modified,
  /// so, as in MySQL, it is merged even if its select list has uncorrelated subqueries. `command`
  /// is the operation that is reported as denied if the session has no privilege on a table.
  void BindTargetTables(const sql::TableReference& from, const sql::OptimizerHints* hints,
                        std::string_view command, Scope* scope, JoinNest* nest);
  Expression* NewColumn(TableRef* table, uint32_t ordinal) override;
  /// Returns a new expression that reads `column`, and records the SELECT privilege that it needs.
  /// The column of a merged view is replaced by the expression that defines it.
  Expression* BindFromColumn(const FromColumn& column);
  /// Adopts the ORDER BY of a merged view or derived table if that is the only table of a block
  /// without grouping, DISTINCT or window functions.
  void InheritOrder(Scope* scope, QueryBlock* block);
  /// Returns the name of the result column for a select item.
  std::string ResultName(const Scope& scope, const sql::SelectItem& item);
  /// Returns the column that `name` refers to in `scope`, or null if there is none. Enclosing
  /// scopes are not searched. The result may point to `*storage`. Throws ER_NON_UNIQ_ERROR (1052)
  /// if the name is ambiguous.
  const FromColumn* FindColumn(const Scope& scope, const sql::ColumnReference& name,
                               FromColumn* storage);

  /// Throws ER_TABLEACCESS_DENIED_ERROR (1142) immediately if the session has no privilege at all
  /// on the table. This prevents other errors from revealing whether the table or its columns
  /// exist.
  void RequireTableVisible(std::string_view command, std::string_view schema,
                           std::string_view table);
  /// Records that the statement needs `privilege` on the whole table. Recorded privileges are
  /// checked on every execution.
  void RequirePrivilege(std::string_view privilege, std::string_view schema,
                        std::string_view table);
  /// Records that the statement needs `privilege` on the columns that are passed to UseColumn().
  void RequireColumns(std::string_view privilege, std::string_view schema, std::string_view table);
  /// Adds `column` to the requirement that RequireColumns() recorded. Does nothing if there is no
  /// such requirement. `wildcard` is true if the statement selects the column through `*`.
  void UseColumn(std::string_view privilege, std::string_view schema, std::string_view table,
                 std::string_view column, bool wildcard = false);
  /// Waives the recorded SELECT requirement on a table that is modified, provided that the
  /// statement reads none of its columns.
  void MakeSelectOptional(std::string_view schema, std::string_view table);
  /// Records that the target table of an INSERT needs SELECT on the columns that are read, if any.
  void RequireSelectIfRead(std::string_view schema, std::string_view table);

  /// While this object exists, names are resolved as part of the definition of `view`. Privileges
  /// are required of the view's definer, unless it has SQL SECURITY INVOKER. If `view` is null, as
  /// it is for a derived table, the object has no effect.
  class ScopedViewContext {
   public:
    ScopedViewContext(Binder* binder, const catalog::ViewPtr& view);
    ~ScopedViewContext();
    ScopedViewContext(const ScopedViewContext&) = delete;

   private:
    Binder& binder_;
    catalog::ViewPtr outer_view_, outer_definer_view_;
  };
  /// A table that a subquery reads directly, rather than through a derived table.
  struct SubqueryTableRead {
    uint64_t table;                // The table ID.
    std::string_view alias;        // The table's own alias, which may be inside a view.
    const catalog::ViewDef* view;  // The view that the statement names, or null if there is none.
    std::string_view called;       // The name or alias of that view in the statement.
  };
  const std::vector<SubqueryTableRead>& read_by_subqueries() const { return read_by_subqueries_; }
  void set_scope(Scope* scope) { scope_ = scope; }
  uint32_t level() const override { return level_; }
  void set_level(uint32_t level) override { level_ = level; }
  void set_clause(Clause clause) { clause_ = clause; }
  /// Puts the common table expressions of a WITH clause in front of the list `outer`, and returns
  /// the new list. Throws ER_NONUNIQ_TABLE (1066) if a name is repeated.
  const CteEntry* AddCtes(const sql::List<sql::CommonTableExpression*>& with, bool recursive,
                          const CteEntry* outer, Scope* scope);
  /// Allocates the ID of a new per-execution state (see Execution::state()).
  uint32_t NewState() { return memory_.state_count++; }
  Arena* arena() override { return &memory_.arena; }
  /// Binds VALUES(column) in an INSERT statement. If it is not set, VALUES(column) is NULL.
  std::function<Expression*(const sql::ColumnReference&)> values_column;
  /// Resolves the names that no scope contains, such as source columns in ON DUPLICATE KEY UPDATE.
  std::function<Expression*(const sql::ColumnReference&)> fallback_column;
  /// Returns true if UPDATE or DELETE may modify `column` of the table or view that it calls
  /// `alias`.
  std::function<bool(std::string_view alias, std::string_view column)> may_modify;
  /// If not null, receives the resolution of every name outside of view definitions.
  ResolvedNames* resolved = nullptr;
  /// The lock mode with which UPDATE and DELETE read the tables of their FROM clause.
  txn::LockMode forced_lock = txn::LockMode::kNone;
  /// The user variables that the statement assigns. If unset, they are found in its text.
  std::optional<AssignedVariables> assigned_variables;

  /// Binds and plans one SELECT, and stores the result in `query`. `owner` is the query expression
  /// whose ORDER BY and LIMIT apply to this SELECT, or null if there is none. Only the files of
  /// this directory call this.
  void BindSelect(const sql::QuerySpecification& select, const sql::QueryExpression* owner,
                  Scope* parent, uint32_t level, const CteEntry* ctes, BoundQuery* query);

 private:
  bool InView() const { return inner_view_ != nullptr; }
  /// Binds an expression of a table definition, which needs no privileges and ignores SQL modes
  /// such as PAD_CHAR_TO_FULL_LENGTH.
  Expression* BindDefinitionExpression(const sql::Expression& tree, Scope* scope, Clause clause);

  /// A query whose binding has begun but not finished.
  struct OpenQuery {
    uint32_t level;  // The nesting level of its blocks.
    BoundQuery* query;
  };
  /// Increments a depth counter for the lifetime of this object.
  class ScopedIncrement {
   public:
    explicit ScopedIncrement(uint32_t* depth) : depth_(depth) { ++*depth_; }
    ~ScopedIncrement() { --*depth_; }
    ScopedIncrement(const ScopedIncrement&) = delete;

   private:
    uint32_t* depth_;
  };

  /// Marks a subquery as being bound a second time, in order to plan another strategy for it. The
  /// destructor discards the blocks and tables that were recorded meanwhile, so that EXPLAIN and
  /// the plan's table list do not repeat them.
  class Rebinding {
   public:
    explicit Rebinding(Binder* binder);
    ~Rebinding();
    Rebinding(const Rebinding&) = delete;

   private:
    Binder& binder_;
    const size_t blocks_, used_tables_;
    const uint32_t selects_;
  };

  // Literals, operators and variables (expression/).
  Expression* BindLiteral(const sql::Literal& literal);
  Expression* BindNegatedLiteral(const sql::Literal& literal);  // Null if it is not a number.
  Expression* NumberLiteral(const sql::Literal& literal, bool negative);
  Expression* TextLiteral(const sql::Literal& literal);
  Expression* TemporalLiteral(const sql::Literal& literal);
  Expression* BindUnary(const sql::Unary& unary);
  Expression* BindBinary(const sql::Binary& binary);
  Expression* BindLogical(const sql::Logical& logical);
  Expression* BindIsTest(const sql::IsTest& test);
  Expression* BindBetween(const sql::Between& between);
  Expression* BindInList(const sql::InList& in);
  Expression* BindLike(const sql::Like& like);
  Expression* BindCase(const sql::Case& node);
  /// Returns the equality that tests one WHEN value of CASE against its operand.
  Expression* CompareCase(Expression* operand, Expression* when);
  Expression* BindCollate(const sql::Collate& collate);
  /// Throws ER_VIEW_SELECT_VARIABLE (1351) if the definition of a new view is being bound.
  void RejectVariableInView() const;
  Expression* BindUserVariable(const sql::UserVariable& variable);
  Expression* BindAssignment(const sql::UserVariableAssignment& assignment);
  Expression* BindSystemVariable(const sql::SystemVariable& variable);
  Expression* Compare(sql::BinaryOperator op, Expression* left, Expression* right);
  Expression* CompareRows(sql::BinaryOperator op, const std::vector<Expression*>& left,
                          const std::vector<Expression*>& right);
  /// Returns the items of a row operand, or an empty vector if the operand is a scalar.
  std::vector<Expression*> RowItems(Expression* operand);
  /// Returns `operand`. Throws ER_OPERAND_COLUMNS (1241) if it is a row.
  Expression* Scalar(Expression* operand);
  Expression* BindScalar(const sql::Expression& expression) { return Scalar(Bind(expression)); }
  /// Specifies how often a constant in a select list raises its warnings.
  enum class Warns : uint8_t { kOnce, kEachRow };
  /// Wraps a constant call or system variable so that it is evaluated once per execution. Returns
  /// other expressions unchanged.
  Expression* CacheConstant(Expression* expression, Warns warns = Warns::kEachRow);
  /// Wraps constant strings that `def` uses as numbers in a conversion, so that an invalid string
  /// raises one warning rather than one for each row.
  void ConvertNumericStringsOnce(const FunctionDef& def, std::vector<Expression*>* args);

  // Function calls (expression/bind_call.cc).
  Expression* BindFunction(const sql::FunctionCall& call);
  Expression* BindStoredFunction(const sql::FunctionCall& call);     // Null if it does not exist.
  Expression* BindSentimentFunction(const sql::FunctionCall& call);  // Null for other functions.
  Expression* BindStoredCall(std::shared_ptr<StoredFunction> function,
                             const sql::FunctionCall& call);
  Expression* BindCast(const sql::Cast& cast);
  Expression* BindConvertUsing(const sql::ConvertUsing& convert);
  Expression* BindExtract(const sql::Extract& extract);
  Expression* BindTrim(const sql::Trim& trim);
  Expression* BindDateArithmetic(const sql::DateArithmetic& arithmetic);
  Expression* BindTimestampDiff(const sql::TimestampDiff& diff);
  Expression* BindWeightString(const sql::WeightString& node);
  Expression* BindMatch(const sql::MatchAgainst& match);
  Expression* BindDefault(const sql::Default& node);
  Expression* BindJsonValue(const sql::JsonValue& node);
  std::string_view session_function_schema() const;
  types::DataType session_text_type() const;

  // Aggregates (expression/bind_aggregate.cc).
  Expression* BindAggregate(const sql::AggregateCall& call);
  /// Returns an aggregate with the bound arguments of `call`, without adding it to a block.
  Aggregate BindArgumentsOf(const sql::AggregateCall& call);
  /// Converts the arguments to the types that the aggregate computes with.
  void PrepareArguments(Aggregate* aggregate);
  /// Returns the scope of the enclosing query to which the aggregate belongs, or null if it belongs
  /// to the current query. `may_stay` is true if the current clause allows aggregates.
  Scope* EnclosingOwnerOf(const Aggregate& aggregate, bool may_stay);
  /// Binds `call` as an aggregate of the enclosing query `owner`, and returns a reference to its
  /// result.
  SlotExpr* BindEnclosingAggregate(const sql::AggregateCall& call, Scope* owner);
  /// Adds the aggregate to `block` unless the block already has an equal one. Returns an expression
  /// through which the current query reads the result.
  SlotExpr* AddAggregate(Aggregate aggregate, QueryBlock* block);
  Expression* BindAnyValue(const sql::AggregateCall& call);

  // Window functions (expression/bind_window.cc).
  Expression* BindWindow(const sql::AggregateCall& call);
  void BindWindowSpecification(const sql::WindowSpecification& over, WindowCall* window, int depth);
  void BindRangeFrame(const sql::WindowSpecification& over, WindowCall* window);

  // Column names (expression/bind_name.cc).
  Expression* BindColumn(const sql::ColumnReference& name);
  /// Pads a CHAR column or variable with spaces if the SQL mode PAD_CHAR_TO_FULL_LENGTH is on.
  /// Returns other expressions unchanged.
  Expression* PadCharIfEnabled(Expression* stored);
  Expression* BindAlias(const Scope& scope, const SelectAlias& alias);
  /// Returns the column of `scope` that `item` names, or null if it is not one. The result may
  /// point to `*storage`.
  const FromColumn* ColumnOfItem(const Scope& scope, const SelectAlias& item, FromColumn* storage);
  bool IsGroupKey(const Scope& scope, const FromColumn& column);
  bool ColumnHidesAlias(const Scope& scope, std::string_view name);
  /// Works like FindColumn(), but considers only the columns of GROUP BY and the select list.
  const FromColumn* FindHavingColumn(const Scope& scope, const sql::ColumnReference& name,
                                     FromColumn* storage);
  bool IsVisibleInHaving(const Scope& scope, const FromColumn& column);
  /// If `name` refers to a select item that is a column without an explicit alias, records that
  /// column in `resolved`.
  void RecordItemColumn(const Scope& scope, const sql::ColumnReference& name,
                        const SelectAlias& alias);
  /// Returns a reference to the group key that GROUP BY named through `alias`. Returns null if
  /// there is none, or if the item can be bound as a plain column.
  Expression* GroupKeyOf(const Scope& scope, const SelectAlias& alias);
  /// Returns the select item with this name, or null. Throws ER_NON_UNIQ_ERROR (1052), which names
  /// `clause`, if the name is ambiguous.
  const SelectAlias* FindAlias(const Scope& scope, std::string_view name, Clause clause);

  // Subqueries (subquery/bind_subquery.cc).
  Expression* BindExists(const sql::Exists& exists);
  Expression* BindScalarSubquery(const sql::Subquery& subquery);
  Expression* BindInSubquery(const sql::InSubquery& in);
  /// Returns the expression `left` IN (`query`).
  SubqueryExpr* NewIn(std::vector<Expression*> left, BoundQuery* query);
  Expression* BindQuantified(const sql::Quantified& quantified);
  /// Binds and plans a subquery one level below the current scope.
  std::shared_ptr<BoundQuery> BindNested(const sql::QueryExpression& query,
                                         SubqueryUse use = SubqueryUse::kRows);

  /// Returns true if a subquery may be bound again in order to try another strategy.
  bool MayRebind() const { return memory_.optimized && rebinds_ < kRebindsMax; }

  // Decorrelated subqueries (subquery/batch_subquery.cc).

  /// Gives the correlated subquery `node` a second plan, if possible, that computes its results for
  /// all outer rows at once (see SubqueryBatch).
  void AddBatch(const sql::QueryExpression& query, SubqueryExpr* node);
  /// Replaces the conditions of the form inner = outer with a GROUP BY on their inner operands.
  /// Returns false if there are none, or if the subquery has other references to outer rows.
  bool GroupByOuterKeys(QueryBlock* block, BoundQuery* query);

  // Conditions that subqueries imply (subquery/subquery_keys.cc).

  /// Adds the conditions that follow from the WHERE conjunct `condition` to QueryBlock::implied.
  /// `bound` is the bound form of `condition`.
  void AddImplied(const sql::Expression& condition, Expression* bound, Scope* scope);
  /// Adds the implied condition `operand` IN (SELECT `column` FROM `query`) to `block`.
  void AddImpliedIn(const Expression& operand, const BoundQuery& query, uint32_t column,
                    QueryBlock* block);
  /// Removes the correlated conditions, and selects the inner operand of each that has the form
  /// inner = outer. Returns false if the subquery still refers to outer rows.
  bool SelectOuterKeys(QueryBlock* block, BoundQuery* query);

  // Index lookups for IN (subquery/subquery_probe.cc).

  /// Gives the IN subquery `node` a second plan that looks up one set of operands (see
  /// SubqueryProbe), if that is much cheaper than reading the whole subquery.
  void AddProbe(const sql::QueryExpression& query, SubqueryExpr* node);

  // Semijoins and antijoins (subquery/semi_join.cc).

  /// Converts `condition`, whose bound form is `bound`, to a join if possible. Returns true if it
  /// did, in which case the caller drops the condition.
  bool TryConvertToSemiJoin(const sql::Expression& condition, Expression* bound, Scope* scope);
  void AddSemiJoin(const sql::QuerySpecification& select, const sql::Expression* operand,
                   JoinKind kind, Scope* scope);

  // The FROM clause (bind_from.cc, bind_join.cc, bind_derived.cc, bind_json_table.cc).
  void BindFrom(const sql::TableReference& from, Scope* scope, JoinNest* nest);
  void BindBaseTable(const sql::BaseTable& base, Scope* scope, JoinNest* nest);
  /// Resolves `base` at the time of its AS OF TIMESTAMP clause, and adds it to the block of
  /// `scope`. Throws if the time cannot be read or the name did not refer to a base table then.
  TableRef* AddPastTable(const sql::BaseTable& base, const std::string& schema, Scope* scope);
  /// Adds a base table to the block of `scope`, or a virtual table if `virtual_table` is not null.
  TableRef* NewBaseTableRef(Scope* scope, std::string_view schema, std::string_view alias,
                            const catalog::TablePtr& table, const VirtualTable* virtual_table);
  /// Applies the index hints and partitions of `base` to `ref`, and adds it to `scope` and `nest`.
  void FinishBaseTable(const sql::BaseTable& base, TableRef* ref, Scope* scope, JoinNest* nest);
  void BindDerived(const sql::DerivedTable& derived, Scope* scope, JoinNest* nest);
  void BindJsonTable(const sql::JsonTable& json, Scope* scope, JoinNest* nest);
  /// Makes the columns of all tables bound so far visible, as a LATERAL table requires. Returns the
  /// previous column list, which the caller restores.
  std::vector<FromColumn> ExposeAllColumns(Scope* scope);
  bool NeedsPrivileges(std::string_view schema, std::string_view table) const;
  /// Returns the matching privilege requirement, or null if none has been recorded.
  PlanMemory::Privilege* FindRequired(std::string_view privilege, std::string_view schema,
                                      std::string_view table, bool by_column);
  /// Records that the statement needs the SELECT privilege on `column`.
  void RecordColumnRead(const FromColumn& column, bool wildcard);
  void BindJoin(const sql::JoinTable& join, Scope* scope, JoinNest* nest);
  void BindUsing(const sql::JoinTable& join, Scope* scope, std::vector<FromColumn> left,
                 std::vector<FromColumn> right, std::vector<Expression*>* on);
  /// Returns the columns that `*` or `table.*` stands for. If `read` is false, their values are not
  /// used, so they need no privilege.
  std::vector<FromColumn> ExpandWildcard(const sql::Wildcard& wildcard, const Scope& scope,
                                         bool read = true);
  /// Binds a select item of a merged view. Throws ER_VIEW_INVALID (1356) if the item refers to a
  /// column or function that no longer exists.
  Expression* BindViewItem(const MergedView& merged, const sql::Expression& item);
  std::vector<FromColumn> ColumnsOfTable(const sql::Wildcard& wildcard, const Scope& scope);
  void BindView(const catalog::ViewPtr& view, std::string_view alias, Scope* scope, JoinNest* nest);
  void BindCte(CteEntry* entry, std::string_view alias, Scope* scope, JoinNest* nest);
  /// Adds the materialized `query` to `scope` and `nest` as a derived table. `names` overrides its
  /// column names unless it is empty. `temporary_id` identifies the execution state for its rows.
  void AddDerived(std::shared_ptr<BoundQuery> query, std::string_view schema,
                  std::string_view alias, const std::vector<std::string>& names, Scope* scope,
                  JoinNest* nest, bool lateral, uint32_t temporary_id);
  /// Merges a view, derived table or common table expression into the block of `scope`. Returns
  /// false, without changing anything, if the query must be materialized instead. `inner_parent` is
  /// the scope in which the query resolves outer references. For `eagerly`, see MergesEagerly().
  bool TryMerge(const sql::QueryExpression& query, std::string_view schema, std::string_view alias,
                const std::vector<std::string>& names, Scope* scope, Scope* inner_parent,
                const CteEntry* ctes, JoinNest* nest, bool eagerly = false);
  /// Returns true if the view must be merged despite subqueries or nondeterministic functions in
  /// its select list, so that the statement modifies or locks only the rows that it selects.
  bool MergesEagerly(const catalog::ViewDef& view, const sql::QueryExpression& query);
  /// Returns true if the statement names this view as a table that it may modify.
  bool IsModifiedView(const catalog::ViewDef& view, const sql::QueryExpression& query,
                      std::string_view alias) const;
  TableRef* NewTableRef(Scope* scope, TableKind kind);

  // FOR UPDATE and FOR SHARE (locking_clauses.cc).

  /// Applies the locking clauses to the tables of `scope`. Throws ER_UNRESOLVED_TABLE_LOCK (3568)
  /// for an unknown table, and ER_DUPLICATE_TABLE_LOCK (3569) if two clauses cover the same table.
  void ApplyLocks(const Scope& scope);
  /// Records that the locking clauses after a set operation or parentheses apply to the last
  /// SELECT.
  void RecordTrailingLockingClauses(const sql::QueryExpression& query);
  /// Records the locking clause, if any, that covers the view `alias`, so that its underlying
  /// tables are locked. Must be called before the view is bound.
  void RecordViewLockingClause(const Scope& scope, std::string_view schema, std::string_view alias,
                               const sql::QueryExpression& query);
  /// Applies the locking clauses of `owner`, which may be null, to the tables of `scope`.
  void ApplyLocksOf(const sql::QueryExpression* owner, const Scope& scope);
  void ApplyLock(const sql::LockingClause& clause, const FromTable& table);

  // SELECT and query expressions (bind_select.cc, bind_query.cc).
  void BindGroupBy(const sql::QuerySpecification& select, Scope* scope, QueryBlock* block);
  /// Binds one GROUP BY key. Sets `*output` to the index of the select item that it names by
  /// position or alias, or to -1.
  Expression* BindGroupKey(const sql::Expression& written, Scope* scope, int* output);
  void BindOrderBy(const sql::List<sql::OrderItem>& order_by, Scope* scope, QueryBlock* block);
  /// Adds an ORDER BY key. It reuses an equal output column, or else becomes a hidden one.
  void AddOrderKey(Expression* key, bool descending, QueryBlock* block);
  /// Binds one item of the ORDER BY of the merged view `table`.
  Expression* BindViewOrderKey(const FromTable& table, const sql::Expression& written);
  /// Binds the select list and fills in the result columns of `query`.
  void BindOutput(const sql::QuerySpecification& select, const sql::QueryExpression* owner,
                  Scope* scope, BoundQuery* query);
  /// Decides how the rows are grouped, and rewrites the expressions that are evaluated after
  /// grouping to read the grouped rows. Returns false if a subquery is being bound a second time
  /// and GroupByOuterKeys() or SelectOuterKeys() fails.
  bool FinishGrouping(const sql::QuerySpecification& select, const sql::QueryExpression* owner,
                      QueryBlock* block, BoundQuery* query);
  SubqueryUse UseOf(const sql::QueryExpression* query) const;
  void BindLimit(const sql::Limit& limit, Scope* scope, QueryBlock* block);
  void BindBody(const sql::QueryBody& body, const sql::QueryExpression* owner, Scope* parent,
                uint32_t level, const CteEntry* ctes, BoundQuery* query);
  /// Returns the common type of two columns of a set operation, and sets `*coercibility`.
  types::DataType SetColumnType(const OutputColumn& left, const OutputColumn& right,
                                uint8_t* coercibility);
  void BindSetOperation(const sql::SetOperation& operation, Scope* parent, uint32_t level,
                        const CteEntry* ctes, BoundQuery* query);
  void BindValues(const sql::ValuesBody& values, Scope* parent, uint32_t level,
                  const CteEntry* ctes, BoundQuery* query);
  std::shared_ptr<BoundQuery> BindRecursive(const CteEntry* entry, const CteEntry* self,
                                            uint32_t level);
  /// Plans `query` as SELECT * FROM (inner) with the ORDER BY and LIMIT of `owner`.
  void WrapQuery(std::shared_ptr<BoundQuery> inner, const sql::QueryExpression& owner,
                 Scope* parent, uint32_t level, BoundQuery* query);

  /// The number of outer joins whose inner side is being bound.
  uint32_t outer_join_depth_ = 0;

  SessionContext& session_;
  const FunctionLibrary& functions_;
  PlanMemory& memory_;
  std::vector<types::DataType> parameter_types_;
  const RangeCounter* range_counter_;
  AsOfResolver* as_of_resolver_;
  std::string_view text_;

  /// A query counts as this many levels, because its plan is a stack of several nodes.
  static constexpr size_t kLevelsPerQuery = 24;
  TreeDepth depth_;  // The depth of the plan, including expressions and expanded views.

  Scope* scope_ = nullptr;
  uint32_t level_ = 0;
  Clause clause_ = Clause::kSelect;
  bool inside_aggregate_ = false;
  // Counts the bound references to an alias or aggregate of an enclosing query. An aggregate over
  // such a reference cannot belong to that query too.
  uint32_t outer_results_ = 0;
  bool inside_any_value_ = false;  // True while the argument of ANY_VALUE is being bound.
  std::map<const sql::QueryExpression*, SubqueryUse> subquery_uses_;
  /// Maps the last SELECT of a query expression to that expression, if it has locking clauses.
  std::map<const sql::QueryBody*, const sql::QueryExpression*> last_selects_;
  /// Maps the SELECT of a view to the locking clause that covers the view.
  std::map<const sql::QueryBody*, const sql::LockingClause*> locked_views_;
  /// The nest to which the current WHERE clause may add semijoins, or null if it may not.
  JoinNest* semi_joins_ = nullptr;
  /// The subquery that will be converted to a join if possible.
  const sql::QueryExpression* join_candidate_ = nullptr;
  /// The decorrelated plan that AddBatch() is building, or null, and the subquery that it is for.
  SubqueryBatch* batch_ = nullptr;
  const sql::QueryExpression* batch_query_ = nullptr;
  /// The subquery that is being bound again for SelectOuterKeys().
  const sql::QueryExpression* keys_query_ = nullptr;
  /// The maximum number of times that subqueries are bound again to try another strategy. Without a
  /// limit, the work would grow exponentially with their nesting depth.
  static constexpr uint32_t kRebindsMax = 96;
  uint32_t rebinds_ = 0;
  /// The condition that is being bound, if it is an IS test and a top-level conjunct of WHERE.
  const sql::IsTest* where_test_ = nullptr;
  /// True if `where_test_` is the whole WHERE clause.
  bool where_test_alone_ = false;
  /// True while BindConjuncts() is splitting an AND.
  bool within_and_ = false;
  /// True if names may refer to aliases of the select list.
  bool aliases_visible_ = false;
  /// The number of nested alias references being resolved.
  uint32_t binding_alias_ = 0;
  /// The number of select items of enclosing queries and merged views that are being bound.
  uint32_t named_items_ = 0;
  /// The schemas and names of the views whose definitions are being bound, outermost first.
  std::vector<std::pair<std::string, std::string>> open_views_;
  const catalog::ViewDef* named_view_ = nullptr;  // The outermost open view.
  std::string_view named_view_alias_;
  /// True if that view is modified on the inner side of an outer join, and must be merged there.
  bool named_view_is_inner_target_ = false;
  /// The number of subqueries that enclose the current position.
  uint32_t subquery_depth_ = 0;
  /// The number of enclosing derived tables, including materialized views and common table
  /// expressions.
  uint32_t derived_depth_ = 0;
  /// The operation to report as denied in BindTargetTables().
  std::string_view target_command_;
  uint32_t target_depth_ = 0;        // Nonzero within BindTargetTables().
  bool has_dependent_item_ = false;  // True if the outermost select list has a correlated subquery.
  std::vector<SubqueryTableRead> read_by_subqueries_;
  uint32_t definition_depth_ = 0;  // Nonzero within an expression of a table definition.
  catalog::ViewPtr inner_view_;    // The view of the innermost ScopedViewContext.
  catalog::ViewPtr definer_view_;  // The innermost view with SQL SECURITY DEFINER.
  uint32_t select_count_ = 0;
  std::vector<OpenQuery> open_queries_;
};

/// Sets the select_type that EXPLAIN shows for those blocks of `query` that are still SIMPLE.
void SetRole(BoundQuery* query, std::string_view role);
/// Returns the name of a select item: its alias, its column name or its source text.
std::string_view ItemName(const sql::SelectItem& item);
/// Returns true if `query` is one SELECT with tables and without grouping, HAVING, named windows,
/// DISTINCT or LIMIT. MySQL merges a view or derived table of this form into the enclosing query.
bool HasMergeableForm(const sql::QueryExpression& query);
/// Returns true if a select item can be evaluated anywhere and any number of times. It must not
/// contain aggregates, window functions or user variables. Unless `eagerly` is true, it must not
/// contain subqueries, stored functions or nondeterministic functions either.
bool IsMergeable(const sql::Expression& expression, const FunctionLibrary& functions, bool eagerly);
/// Returns true if the expression calls an aggregate outside of its subqueries. Window functions
/// and ANY_VALUE do not count.
bool ContainsAggregate(const sql::Expression& expression);
/// Returns true if the expression calls a window function outside of its subqueries.
bool ContainsWindowCall(const sql::Expression& expression);
/// Returns the kind of an aggregate function. `star` is true for COUNT(*). Throws
/// ER_NOT_SUPPORTED_YET (1235) if the function is not an aggregate.
AggregateKind AggregateKindOf(sql::AggregateFunction function, bool star);
/// Returns the subquery of an EXISTS, NOT EXISTS or IN condition if its syntax allows a conversion
/// to a join, and otherwise null.
const sql::QueryExpression* JoinCandidate(const sql::Expression& condition);
/// Checks the WINDOW clause of `select`. Throws an error such as ER_WINDOW_NO_SUCH_WINDOW (3579)
/// for unknown or duplicate names, circular references and invalid frames.
void CheckNamedWindows(const sql::QuerySpecification& select);
/// Throws ER_WRONG_FIELD_WITH_GROUP (1055) if the block uses a column that is not
/// functionally dependent on the GROUP BY columns. Without GROUP BY, the error is
/// ER_MIX_OF_GROUP_FUNC_AND_FIELDS (1140).
void CheckOnlyFullGroupBy(const QueryBlock& block);
/// Throws ER_FIELD_IN_ORDER_NOT_SELECT (3065) if a DISTINCT block is ordered by a column that is
/// not in its select list.
void CheckDistinctOrder(const QueryBlock& block);
/// Rewrites the expressions that are evaluated after grouping to read the grouped row layout.
void RewriteGrouped(Binder& binder, QueryBlock* block);

/// Makes the scans of base table `ref` read whole rows, and adds the row ID as a last column if the
/// table has no primary key. Returns the ordinal of a column that no stored row has as NULL.
uint32_t ReadWithRowKey(TableRef* ref);

/// Throws ER_WRONG_PARAMCOUNT_TO_NATIVE_FCT (1582) if `def` does not accept `count` arguments.
void CheckArgumentCount(const FunctionDef& def, size_t count, std::string_view written_name);
/// Returns the expression without the padding call that PAD_CHAR_TO_FULL_LENGTH adds, if any.
Expression* Unpadded(Expression* expression);
const Expression* Unpadded(const Expression* expression);
/// Returns true if the expression depends on user variables or parameters, so that its length and
/// scale are not known in advance. See OutputColumn::has_unknown_size.
bool HasUnknownSize(Expression* expression);
/// Returns the result column metadata that MySQL reports for `expression`.
ResultColumn ColumnInfo(const Expression& expression);
/// Records in `info` that the result column comes from `column` of a table, view or derived table.
void SetColumnOrigin(const FromColumn& column, ResultColumn* info);
/// Clears everything but the type. ANY_VALUE(column) needs this, because it is bound as the column
/// but reported to clients as a function.
void ClearColumnOrigin(ResultColumn* info);
/// Returns true if `written` itself is a window function call. Returns false if it is null.
bool IsWindowCall(const sql::Expression* written);
/// Adjusts the result metadata of a SELECT with window functions to match what MySQL reports.
void DescribeWindowedColumns(const Scope& scope, BoundQuery* query);

}  // namespace sixfold::plan
