// Binder: resolves names and types of one statement and makes its plan. Lives only while a plan is
// made; what it makes lives in PlanMemory.
//
// Files: bind_expression (operators, literals), bind_call (functions, casts), bind_aggregate,
// bind_window, bind_name (columns), bind_from (tables, joins, views), bind_select (one SELECT),
// bind_query (set operations, ORDER BY, LIMIT, CTEs), bind_subquery, semi_join (EXISTS as a join),
// batch_subquery, subquery_keys, subquery_probe (other ways to run subqueries), locking_clauses,
// required_privileges.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/plan/bind/scope.h"
#include "core/plan/known_parameters.h"
#include "core/plan/optimize/optimizer_context.h"
#include "core/plan/query/plan_memory.h"
#include "core/sql/ast/select.h"
#include "core/types/error/tree_depth.h"

namespace sixfold::plan {

class FunctionLibrary;
class ResolvedNames;
class SessionContext;
class SlotExpr;
class SubqueryExpr;
struct FunctionDef;
struct Parameter;
struct RecursiveTable;
struct SubqueryBatch;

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
std::string_view ClauseName(Clause clause);  // as in MySQL's messages: "field list"

/// What a query around asks of a subquery's rows.
enum class SubqueryUse : uint8_t {
  kRows,       // all of them, in order
  kUnordered,  // IN, ANY, ALL, a part of a UNION: ORDER BY without LIMIT means nothing
  kExistence,  // EXISTS: nor does the select list
};

class Binder final : public OptimizerContext {
 public:
  /// Parameter types beyond `types`' end are not known yet.
  Binder(SessionContext& session, const FunctionLibrary& functions, PlanMemory& memory,
         const KnownParameters& parameters, std::string_view text);

  SessionContext& session() override { return session_; }
  const RangeCounter* range_counter() const override { return range_counter_; }
  PlanMemory& memory() override { return memory_; }
  const FunctionLibrary& functions() const override { return functions_; }
  std::string_view text() const { return text_; }

  // Queries.
  std::shared_ptr<BoundQuery> BindQuery(const sql::QueryExpression& query, Scope* parent,
                                        uint32_t level, const CteEntry* ctes);
  /// As a derived table of a statement's top: level 0 without parent.
  std::shared_ptr<BoundQuery> BindTopQuery(const sql::QueryExpression& query);

  // Expressions, in the current scope and clause.
  Expression* Bind(const sql::Expression& expression);
  Expression* BindScalarIn(const sql::Expression& expression, Scope* scope, Clause clause) {
    return Scalar(BindIn(expression, scope, clause));
  }
  Expression* BindIn(const sql::Expression& expression, Scope* scope, Clause clause);
  /// Splits AND; constant-true conjuncts vanish.
  void BindConjuncts(const sql::Expression& expression, Scope* scope, Clause clause,
                     std::vector<Expression*>* out);
  Expression* Call(std::string_view function, std::vector<Expression*> args) override;
  Expression* CallDef(const FunctionDef* def, std::vector<Expression*> args,
                      const types::DataType* type = nullptr) override;
  /// 1582 under the name the function is called by.
  Expression* StringLiteral(std::string_view text);
  /// Catalog text: utf8mb4 whatever the connection's character set is.
  Expression* StringLiteral8(std::string_view text) override;
  Expression* IntLiteral(int64_t value) override;
  Expression* BoolLiteral(bool value);
  Expression* NullLiteral();
  /// x'…' where a number is wanted, also as a result of IF or CASE: the number.
  Expression* HexToNumber(Expression* expression);
  /// What date arithmetic makes of a text is a text, and where a number is wanted the date's;
  /// DAYNAME is WEEKDAY there.
  Expression* DateTextToNumber(Expression* expression);
  Expression* Conjunction(const std::vector<Expression*>& conjuncts) override;
  /// Converts to the type as CAST or assignment between expressions would; the same when equal.
  Expression* CastTo(Expression* expression, const types::DataType& type);

  /// The column's default, converted; 1364 where there is none.
  Expression* DefaultOf(const catalog::ColumnDef& column, const catalog::TableDef& table);
  /// Catalog text (defaults, generated columns, CHECK) in a scope; the tree is kept.
  Expression* BindText(std::string_view text, Scope* scope, Clause clause);
  /// What a generated column of the table is computed by. Of a multi-valued key's column it is the
  /// call "cast array", which stands nowhere else.
  Expression* BindGenerated(const catalog::TableDef& table, const catalog::ColumnDef& column,
                            Scope* scope, Clause clause);
  Expression* GeneratedColumnPattern(QueryBlock* block, TableRef* table, uint32_t ordinal) override;

  // Tables.
  /// The definition of a table that the statement calls `called` (empty: a view names it); null:
  /// there is none. Table locks of others are waited for before it is looked up, so that what is
  /// resolved is what they leave behind. Throws 1100, 1205.
  catalog::TablePtr FindTable(std::string_view schema, std::string_view table,
                              std::string_view called, bool writes = false);
  /// The same for a view that was found.
  void UseView(const catalog::ViewDef& view, std::string_view called);
  TableRef* AddBaseTable(QueryBlock* block, Scope* scope, const sql::TableName& name,
                         std::string_view alias);
  FromTable* AddFromTable(Scope* scope, TableRef* ref, bool with_columns);
  /// Fills the scope and the nest with a block's FROM. `hints` may be null.
  void BindTables(const sql::TableReference& from, const sql::OptimizerHints* hints, Scope* scope,
                  JoinNest* nest);
  /// The same for the tables of UPDATE and DELETE. To be changed, a view is read as its tables
  /// even where its select list has subqueries, unless those depend on its rows (as in MySQL).
  /// `command`: what is denied where the session has no privilege on a table.
  void BindChangedTables(const sql::TableReference& from, const sql::OptimizerHints* hints,
                         std::string_view command, Scope* scope, JoinNest* nest);
  Expression* NewColumn(TableRef* table, uint32_t ordinal) override;
  Expression* BindFromColumn(const FromColumn& column);
  /// Null: no such column in this scope (parents are not searched). Throws 1052.
  /// What the result calls a select item.
  std::string ResultName(const Scope& scope, const sql::SelectItem& item);
  const FromColumn* FindColumn(const Scope& scope, const sql::ColumnReference& name,
                               FromColumn* storage);

  /// Throws 1142 at once where the session has no privilege at all on a table that it names: no
  /// other error tells it whether the table is there, or what columns it has.
  void RequireSight(std::string_view command, std::string_view schema, std::string_view table);
  void RequirePrivilege(std::string_view privilege, std::string_view schema,
                        std::string_view table);
  /// The privilege on those columns of the table that UseColumn() names.
  void RequireColumns(std::string_view privilege, std::string_view schema, std::string_view table);
  /// Nothing where the privilege was not required of the table, or is on all of it.
  void UseColumn(std::string_view privilege, std::string_view schema, std::string_view table,
                 std::string_view column, bool wildcard = false);
  /// The table is changed: to read no column of it takes no SELECT.
  void ReadsOnlyColumns(std::string_view schema, std::string_view table);
  /// The table takes new rows: SELECT is needed on those of its columns that are named, if any.
  void MayReadColumns(std::string_view schema, std::string_view table);

  /// While it lives, names are those of the view's text, and privileges those of its definer
  /// unless it runs with its invoker's. `view` may be null: a derived table, which changes nothing.
  class BehindView {
   public:
    BehindView(Binder* binder, const catalog::ViewPtr& view);
    ~BehindView();
    BehindView(const BehindView&) = delete;

   private:
    Binder& binder_;
    catalog::ViewPtr outer_view_, outer_definer_view_;
  };
  /// A table that a subquery reads in place, not a copy of it as a derived table's rows are.
  struct ReadInPlace {
    uint64_t table;                // its id
    std::string_view alias;        // its own, within the view
    const catalog::ViewDef* view;  // by which the statement names it; null: itself
    std::string_view called;       // that view
  };
  const std::vector<ReadInPlace>& read_by_subqueries() const { return read_by_subqueries_; }
  void set_scope(Scope* scope) { scope_ = scope; }
  uint32_t level() const override { return level_; }
  void set_level(uint32_t level) override { level_ = level; }
  void set_clause(Clause clause) { clause_ = clause; }
  const CteEntry* AddCtes(const sql::List<sql::CommonTableExpression*>& with, bool recursive,
                          const CteEntry* outer, Scope* scope);
  uint32_t NewState() { return memory_.state_count++; }
  Arena* arena() override { return &memory_.arena; }
  /// VALUES(column) and DEFAULT of an INSERT are bound through these.
  std::function<Expression*(const sql::ColumnReference&)> values_column;
  /// Asked for names that no scope knows: source columns in ON DUPLICATE KEY UPDATE.
  std::function<Expression*(const sql::ColumnReference&)> fallback_column;
  bool locking_possible = true;
  /// Told what the names outside of views are resolved to; null: nobody asks.
  ResolvedNames* resolved = nullptr;
  /// Tables of FROM are read with this lock (UPDATE, DELETE); also asks for all columns and the row
  /// id.
  txn::LockMode forced_lock = txn::LockMode::kNone;

  // Used by the files of this directory.
  /// ORDER BY and LIMIT are the query expression's; null where they belong to something outside.
  void BindSelect(const sql::QuerySpecification& select, const sql::QueryExpression* owner,
                  Scope* parent, uint32_t level, const CteEntry* ctes, BoundQuery* query);

 private:
  bool InView() const { return inner_view_ != nullptr; }
  /// Of a table's definition: neither the session's sql_mode nor its privileges count.
  Expression* BindDefined(const sql::Expression& tree, Scope* scope, Clause clause);

  friend class SelectBinder;
  friend class QueryBinder;
  struct OpenQuery {
    uint32_t level;  // of its blocks
    BoundQuery* query;
  };
  /// One level more for as long as this lives.
  class Deeper {
   public:
    explicit Deeper(uint32_t* depth) : depth_(depth) { ++*depth_; }
    ~Deeper() { --*depth_; }
    Deeper(const Deeper&) = delete;

   private:
    uint32_t* depth_;
  };

  /// While it lives, what is bound was bound before: EXPLAIN does not show it again, nor does it
  /// name its tables a second time.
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

  // bind_expression.cc
  Expression* BindLiteral(const sql::Literal& literal);
  Expression* BindNegatedLiteral(const sql::Literal& literal);  // null: not folded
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
  Expression* CompareCase(Expression* operand, Expression* when);
  Expression* BindCollate(const sql::Collate& collate);
  void RefuseInView() const;
  Expression* BindUserVariable(const sql::UserVariable& variable);
  Expression* BindAssignment(const sql::UserVariableAssignment& assignment);
  Expression* BindSystemVariable(const sql::SystemVariable& variable);
  Expression* Compare(sql::BinaryOperator op, Expression* left, Expression* right);
  Expression* CompareRows(sql::BinaryOperator op, const std::vector<Expression*>& left,
                          const std::vector<Expression*>& right);
  /// The items of a row operand; empty when it is no row.
  std::vector<Expression*> RowItems(Expression* operand);
  Expression* Scalar(Expression* operand);  // 1241 for rows
  Expression* BindScalar(const sql::Expression& expression) { return Scalar(Bind(expression)); }
  enum class Warns : uint8_t { kOnce, kEachRow };
  Expression* CacheConstant(Expression* expression, Warns warns = Warns::kEachRow);
  void ReadNumbersOnce(const FunctionDef& def, std::vector<Expression*>* args);

  // bind_call.cc
  Expression* BindFunction(const sql::FunctionCall& call);
  Expression* BindStoredFunction(const sql::FunctionCall& call);  // null: there is none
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

  // bind_aggregate.cc
  Expression* BindAggregate(const sql::AggregateCall& call);
  Aggregate BindArgumentsOf(const sql::AggregateCall& call);
  void PrepareArguments(Aggregate* aggregate);
  /// Null: it belongs to the query that it stands in. `may_stay`: its clause can have aggregates.
  Scope* EnclosingOwnerOf(const Aggregate& aggregate, bool may_stay);
  SlotExpr* BindEnclosingAggregate(const sql::AggregateCall& call, Scope* owner);
  /// Its result, as the current query reads it.
  SlotExpr* AddAggregate(Aggregate aggregate, QueryBlock* block);
  Expression* BindAnyValue(const sql::AggregateCall& call);

  // bind_window.cc
  Expression* BindWindow(const sql::AggregateCall& call);
  void BindWindowSpecification(const sql::WindowSpecification& over, WindowCall* window, int depth);
  void BindRangeFrame(const sql::WindowSpecification& over, WindowCall* window);

  // bind_name.cc
  Expression* BindColumn(const sql::ColumnReference& name);
  /// A CHAR column or variable as the sql_mode PAD_CHAR_TO_FULL_LENGTH has it; others as they are.
  Expression* PadIfAsked(Expression* stored);
  Expression* BindAlias(const Scope& scope, const SelectAlias& alias);
  bool IsGroupColumn(const Scope& scope, const sql::ColumnReference& name);
  bool HavingSees(const Scope& scope, const FromColumn& column);
  void NoteItemColumn(const Scope& scope, const sql::ColumnReference& name,
                      const SelectAlias& alias);
  Expression* GroupKeyOf(const Scope& scope, const SelectAlias& alias);
  const SelectAlias* FindAlias(const Scope& scope, std::string_view name);

  // bind_subquery.cc
  Expression* BindExists(const sql::Exists& exists);
  Expression* BindScalarSubquery(const sql::Subquery& subquery);
  Expression* BindInSubquery(const sql::InSubquery& in);
  SubqueryExpr* NewIn(std::vector<Expression*> left, BoundQuery* query);
  Expression* BindQuantified(const sql::Quantified& quantified);
  std::shared_ptr<BoundQuery> BindNested(const sql::QueryExpression& query,
                                         SubqueryUse use = SubqueryUse::kRows);

  // batch_subquery.cc
  void AddBatch(const sql::QueryExpression& query, SubqueryExpr* node);
  bool GroupByOuterKeys(QueryBlock* block, BoundQuery* query);

  // subquery_keys.cc
  /// What follows from a condition of WHERE, bound as `bound`, goes to the block's `implied`.
  void AddImplied(const sql::Expression& condition, Expression* bound, Scope* scope);
  void AddImpliedIn(const Expression& operand, const BoundQuery& query, uint32_t column,
                    QueryBlock* block);
  bool SelectOuterKeys(QueryBlock* block, BoundQuery* query);

  // subquery_probe.cc
  void AddProbe(const sql::QueryExpression& query, SubqueryExpr* node);

  // semi_join.cc
  /// True where the condition, bound as `bound`, was made a join instead.
  bool BecomesJoin(const sql::Expression& condition, Expression* bound, Scope* scope);
  void AddSemiJoin(const sql::QuerySpecification& select, const sql::Expression* operand,
                   JoinKind kind, Scope* scope);

  // bind_from.cc
  void BindFrom(const sql::TableReference& from, Scope* scope, JoinNest* nest);
  void BindBaseTable(const sql::BaseTable& base, Scope* scope, JoinNest* nest);
  void BindDerived(const sql::DerivedTable& derived, Scope* scope, JoinNest* nest);
  void BindJsonTable(const sql::JsonTable& json, Scope* scope, JoinNest* nest);
  std::vector<FromColumn> ShowAllTables(Scope* scope);
  bool NeedsPrivileges(std::string_view schema, std::string_view table) const;
  PlanMemory::Privilege* FindRequired(std::string_view privilege, std::string_view schema,
                                      std::string_view table, bool by_column);
  void ReadColumn(const FromColumn& column, bool wildcard);
  void BindJoin(const sql::JoinTable& join, Scope* scope, JoinNest* nest);
  void BindUsing(const sql::JoinTable& join, Scope* scope, std::vector<FromColumn> left,
                 std::vector<FromColumn> right, std::vector<Expression*>* on);
  /// `read`: false where no value of the columns is looked at, which then take no privilege.
  std::vector<FromColumn> ExpandWildcard(const sql::Wildcard& wildcard, const Scope& scope,
                                         bool read = true);
  Expression* BindViewItem(const MergedView& merged, const sql::Expression& item);
  std::vector<FromColumn> ColumnsOfTable(const sql::Wildcard& wildcard, const Scope& scope);
  void BindView(const catalog::ViewPtr& view, std::string_view alias, Scope* scope, JoinNest* nest);
  void BindCte(CteEntry* entry, std::string_view alias, Scope* scope, JoinNest* nest);
  void AddDerived(std::shared_ptr<BoundQuery> query, std::string_view schema,
                  std::string_view alias, const std::vector<std::string>& names, Scope* scope,
                  JoinNest* nest, bool lateral, uint32_t temporary_id);
  bool TryMerge(const sql::QueryExpression& query, std::string_view schema, std::string_view alias,
                const std::vector<std::string>& names, Scope* scope, Scope* inner_parent,
                const CteEntry* ctes, JoinNest* nest, bool eagerly = false);
  /// Whether the view is merged in spite of subqueries and of functions that may give another value
  /// each time, so that the statement changes or locks just the rows it names.
  bool MergesEagerly(const catalog::ViewDef& view, const sql::QueryExpression& query);
  TableRef* NewTableRef(Scope* scope, TableKind kind);

  // locking_clauses.cc
  /// Throws 3568, 3569.
  void ApplyLocks(const Scope& scope);
  /// The clauses behind a set operation or parentheses are those of its last SELECT.
  void NoteLocksOfLast(const sql::QueryExpression& query);
  /// Before a view of the scope's FROM is bound: its tables are to be locked with the name.
  void NoteLockOfView(const Scope& scope, std::string_view schema, std::string_view alias,
                      const sql::QueryExpression& query);
  void ApplyLocksOf(const sql::QueryExpression* owner, const Scope& scope);
  void ApplyLock(const sql::LockingClause& clause, const FromTable& table);

  // bind_select.cc, bind_query.cc
  void BindGroupBy(const sql::QuerySpecification& select, Scope* scope, QueryBlock* block);
  Expression* BindGroupKey(const sql::Expression& written, Scope* scope, int* output);
  void BindOrderBy(const sql::List<sql::OrderItem>& order_by, Scope* scope, QueryBlock* block);
  void AddOrderKey(Expression* key, bool descending, QueryBlock* block);
  void InheritOrder(Scope* scope, QueryBlock* block);
  void BindOutput(const sql::QuerySpecification& select, const sql::QueryExpression* owner,
                  Scope* scope, BoundQuery* query);
  bool Group(const sql::QuerySpecification& select, const sql::QueryExpression* owner,
             QueryBlock* block, BoundQuery* query);
  SubqueryUse UseOf(const sql::QueryExpression* query) const;
  void BindLimit(const sql::Limit& limit, Scope* scope, QueryBlock* block);
  void BindBody(const sql::QueryBody& body, const sql::QueryExpression* owner, Scope* parent,
                uint32_t level, const CteEntry* ctes, BoundQuery* query);
  types::DataType SetColumnType(const OutputColumn& left, const OutputColumn& right,
                                uint8_t* coercibility);
  void BindSetOperation(const sql::SetOperation& operation, Scope* parent, uint32_t level,
                        const CteEntry* ctes, BoundQuery* query);
  void BindValues(const sql::ValuesBody& values, Scope* parent, uint32_t level,
                  const CteEntry* ctes, BoundQuery* query);
  std::shared_ptr<BoundQuery> BindRecursive(CteEntry* entry, const sql::SetOperation& operation,
                                            uint32_t level);
  /// SELECT * FROM (inner) with the owner's ORDER BY and LIMIT.
  void WrapQuery(std::shared_ptr<BoundQuery> inner, const sql::QueryExpression& owner,
                 Scope* parent, uint32_t level, BoundQuery* query);

  /// Conditions of views merged into the inner side of the outer join being bound.
  std::vector<Expression*> pending_inner_conditions_;
  /// Set while the inner side of an outer join is bound.
  uint32_t outer_join_depth_ = 0;

  SessionContext& session_;
  const FunctionLibrary& functions_;
  PlanMemory& memory_;
  std::vector<types::DataType> parameter_types_;
  const RangeCounter* range_counter_;
  std::string_view text_;

  /// A query counts as this many levels, because its plan is a stack of several nodes.
  static constexpr size_t kLevelsPerQuery = 24;
  TreeDepth depth_;  // of the plan with its expressions, and with views expanded

  Scope* scope_ = nullptr;
  uint32_t level_ = 0;
  Clause clause_ = Clause::kSelect;
  bool inside_aggregate_ = false;
  // How often an alias or an aggregate of an enclosing query was bound: an aggregate over one
  // cannot be that query's as well.
  uint32_t outer_results_ = 0;
  bool trusted_ = false;  // inside ANY_VALUE
  std::map<const sql::QueryExpression*, SubqueryUse> subquery_uses_;
  std::map<const sql::QueryBody*, const sql::QueryExpression*> last_selects_;  // and whose locks
  std::map<const sql::QueryBody*, const sql::LockingClause*> locked_views_;    // by their SELECT
  /// Where conjuncts of the WHERE being bound may become joins; null: nowhere.
  JoinNest* semi_joins_ = nullptr;
  /// The subquery that will be a join if it can.
  const sql::QueryExpression* join_candidate_ = nullptr;
  /// Set while a subquery is bound for all outer rows at once.
  SubqueryBatch* batch_ = nullptr;
  const sql::QueryExpression* batch_query_ = nullptr;
  /// The subquery that is being bound for its keys alone.
  const sql::QueryExpression* keys_query_ = nullptr;
  /// Subqueries bound once more for a better way to run them; nested ones would be without end.
  static constexpr uint32_t kRebindsMax = 96;
  uint32_t rebinds_ = 0;
  /// The condition being bound, if it is a test of WHERE, alone or joined to others by AND.
  const sql::IsTest* where_test_ = nullptr;
  bool where_test_alone_ = false;
  bool within_and_ = false;
  bool aliases_visible_ = false;
  uint32_t binding_alias_ = 0;
  uint32_t named_items_ = 0;  // of enclosing queries and merged views, which are being bound
  std::vector<std::pair<std::string, std::string>> open_views_;  // whose bodies are being bound
  const catalog::ViewDef* named_view_ = nullptr;                 // the outermost one
  std::string_view named_view_alias_;
  uint32_t subquery_depth_ = 0;
  uint32_t derived_depth_ = 0;
  std::string_view changing_command_;
  uint32_t changed_depth_ = 0;       // within BindChangedTables()
  bool has_dependent_item_ = false;  // a subquery of the outermost select list reads its row
  std::vector<ReadInPlace> read_by_subqueries_;
  uint32_t definition_depth_ = 0;  // expressions of a table's definition
  catalog::ViewPtr inner_view_;    // of the innermost BehindView
  catalog::ViewPtr definer_view_;  // the innermost that runs with its definer's rights
  uint32_t select_count_ = 0;
  std::vector<OpenQuery> open_queries_;
};

/// Sets the blocks' select_type where EXPLAIN has nothing better to say.
void SetRole(BoundQuery* query, std::string_view role);
/// The name of a select item: its alias, its column's name, or its source text.
std::string_view ItemName(const sql::SelectItem& item);
/// Rows that are its tables' rows: MySQL reads such a view or derived table as its tables.
bool HasRowsOfItsTables(const sql::QueryExpression& query);
/// A select item that may be evaluated anywhere and any number of times: no aggregate, window,
/// variable, nor, unless `eagerly`, a subquery or a function that is stored or not deterministic.
bool IsMergeable(const sql::Expression& expression, const FunctionLibrary& functions, bool eagerly);
bool ContainsAggregate(const sql::Expression& expression);
bool ContainsWindowCall(const sql::Expression& expression);
AggregateKind AggregateKindOf(sql::AggregateFunction function, bool star);
/// The subquery that the condition consists of, where it might become a join; else null.
const sql::QueryExpression* JoinCandidate(const sql::Expression& condition);
/// Names defined twice, circles, impossible frames: 3579 and up.
void CheckNamedWindows(const sql::QuerySpecification& select);
/// 1055 and 1140 for columns of base tables that do not depend on the group's columns.
void CheckOnlyFullGroupBy(const QueryBlock& block);
/// 3065 where DISTINCT leaves open which row's value of an ORDER BY column counts.
void CheckDistinctOrder(const QueryBlock& block);
/// Rewrites what comes after grouping to the grouped layout (bind/grouping.cc).
void RewriteGrouped(Binder& binder, QueryBlock* block);

/// 1582 where the function takes another number of arguments.
void CheckArgumentCount(const FunctionDef& def, size_t count, std::string_view written_name);
/// The column itself where the sql_mode pads it; else the expression.
Expression* Unpadded(Expression* expression);
const Expression* Unpadded(const Expression* expression);
/// For OutputColumn::any_size.
bool HasAnySize(Expression* expression);
/// A result column named as MySQL names it.
ResultColumn ColumnInfo(const Expression& expression);
/// Says of a result's column that it is this one of FROM: of a table, a view or a derived table.
void DescribeAs(const FromColumn& column, ResultColumn* info);
/// Of ANY_VALUE (column), which is bound as the column, but told of as a function.
void ForgetOrigin(ResultColumn* info);
/// f (…) OVER (…), not an expression with one in it; null: false.
bool IsWindowCall(const sql::Expression* written);
/// Says of the columns of a SELECT with window functions what MySQL says of them.
void DescribeWindowed(const Scope& scope, BoundQuery* query);

}  // namespace sixfold::plan
