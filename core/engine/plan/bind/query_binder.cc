#include "core/engine/plan/bind/query_binder.h"

#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/bind/expression/name_resolver.h"
#include "core/engine/plan/bind/from/cte_binder.h"
#include "core/engine/plan/bind/from/locking_clauses.h"
#include "core/engine/plan/bind/from/recursive.h"
#include "core/engine/plan/bind/result_names.h"
#include "core/engine/plan/bind/select_binder.h"
#include "core/engine/plan/bind/state/scope_tables.h"
#include "core/engine/plan/bind/subquery/subquery_binder.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/plan_block.h"
#include "core/engine/plan/physical/scans.h"
#include "core/engine/plan/physical/union_nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

namespace {

/// Returns `root`, which is the plan of `body`, and updates `types` to its column types. If `body`
/// is a part of a longer chain of UNION operators, its members are converted directly to `common`,
/// the types of that chain. A conversion in steps could lose digits or change the text of a value.
const PlanNode* WithCommonTypes(Arena* arena, const sql::QueryBody* body, const PlanNode* root,
                                const std::vector<types::DataType>& common,
                                std::vector<types::DataType>* types) {
  const sql::SetOperation* syntax = AsUnion(body);
  const auto is_final = [](const types::DataType& from, const types::DataType& to) {
    return !NeedsConversion(from, to) && from.collation == to.collation;
  };
  if (syntax == nullptr || std::ranges::equal(*types, common, is_final)) return root;
  CHECK(root->kind == NodeKind::kSetOperation);
  CountWork(common.size());
  auto* node = arena->New<SetOperation>(static_cast<const SetOperation&>(*root));
  node->left = WithCommonTypes(arena, syntax->left, node->left, common, &node->left_types);
  node->right = WithCommonTypes(arena, syntax->right, node->right, common, &node->right_types);
  *types = node->types = common;
  return node;
}

/// Returns true if the first SELECT of `body` has SQL_CALC_FOUND_ROWS.
bool CountsFoundRows(const sql::QueryBody& body) {
  if (const auto* operation = sql::TryAs<sql::SetOperation>(&body))
    return CountsFoundRows(*operation->left);
  if (const auto* part = sql::TryAs<sql::ParenthesizedQuery>(&body))
    return CountsFoundRows(*part->query->body);
  const auto* select = sql::TryAs<sql::QuerySpecification>(&body);
  return select != nullptr && select->sql_calc_found_rows;
}

/// The coercibility of a string that combines different collations of equal precedence.
constexpr uint8_t kNoCollationWins = 1;

/// Throws ER_CANT_AGGREGATE_NCOLLATIONS if a column has no definite collation. This is checked
/// after the whole chain of set operations, because COLLATE in a later member can resolve the
/// conflict.
void RequireCollations(const BoundQuery& query) {
  for (const OutputColumn& column : query.columns) {
    if (column.coercibility == kNoCollationWins)
      throw MakeError(ErrorCode::kCantAggregateNcollations, "UNION");
  }
}

}  // namespace

void SetRole(BoundQuery* query, std::string_view role) {
  for (QueryBlock& block : query->blocks) {
    if (block.role == "SIMPLE") block.role = role;
  }
  for (std::deque<QueryBlock>* side : query->side_blocks) {
    for (QueryBlock& block : *side) {
      if (block.role == "SIMPLE") block.role = role;
    }
  }
}

QueryBinder::QueryBinder(BindState& state, OptimizerContext& optimizer, LockingClauses& locks,
                         NameResolver& names, ExpressionBinder& expressions,
                         SubqueryBinder& subqueries, CteBinder& ctes, SelectBinder& selects)
    : state_(state),
      optimizer_(optimizer),
      locks_(locks),
      names_(names),
      expressions_(expressions),
      subqueries_(subqueries),
      ctes_(ctes),
      selects_(selects) {}

std::shared_ptr<BoundQuery> QueryBinder::BindTopQuery(const sql::QueryExpression& query) {
  return BindQuery(query, nullptr, 0, nullptr);
}

std::shared_ptr<BoundQuery> QueryBinder::BindQuery(const sql::QueryExpression& query, Scope* parent,
                                                   uint32_t level, const CteEntry* ctes) {
  const TreeDepth::Scope levels(&state_.nesting.depth, kLevelsPerQuery);
  CountWork();
  auto bound = std::make_shared<BoundQuery>();
  bound->level = level;
  bound->select_number = state_.nesting.select_count + 1;
  state_.nesting.open_queries.push_back({level, bound.get()});
  if (!query.with.empty()) ctes = ctes_.AddCtes(query.with, query.recursive, ctes, parent);
  locks_.RecordTrailingLockingClauses(query);
  if (query.body->kind == sql::QueryBody::Kind::kSpecification ||
      query.body->kind == sql::QueryBody::Kind::kTable) {
    BindBody(*query.body, &query, parent, level, ctes, bound.get());
  } else if (query.order_by.empty() && !query.has_limit) {
    BindBody(*query.body, nullptr, parent, level, ctes, bound.get());
  } else {
    auto inner = std::make_shared<BoundQuery>();
    inner->level = level;
    state_.nesting.open_queries.push_back({level, inner.get()});
    BindBody(*query.body, nullptr, parent, level, ctes, inner.get());
    state_.nesting.open_queries.pop_back();
    WrapQuery(std::move(inner), query, parent, level, bound.get());
  }
  if (query.body->kind == sql::QueryBody::Kind::kSetOperation) RequireCollations(*bound);
  state_.nesting.open_queries.pop_back();
  return bound;
}

void QueryBinder::BindBody(const sql::QueryBody& body, const sql::QueryExpression* owner,
                           Scope* parent, uint32_t level, const CteEntry* ctes, BoundQuery* query) {
  switch (body.kind) {
    case sql::QueryBody::Kind::kSpecification:
      return selects_.BindSelect(sql::As<sql::QuerySpecification>(body), owner, parent, level, ctes,
                                 query);
    case sql::QueryBody::Kind::kSetOperation:
      return BindSetOperation(sql::As<sql::SetOperation>(body), parent, level, ctes, query);
    case sql::QueryBody::Kind::kParenthesized: {
      auto inner = BindQuery(*sql::As<sql::ParenthesizedQuery>(body).query, parent, level, ctes);
      query->columns = inner->columns;
      query->root = inner->root;
      query->at_most_one_row = inner->at_most_one_row;
      state_.arena()->New<std::shared_ptr<BoundQuery>>(
          std::move(inner));  // Keeps its blocks alive.
      return;
    }
    case sql::QueryBody::Kind::kTable: {
      const auto* select = SelectAllOf(sql::As<sql::TableStatementBody>(body), state_.arena());
      return selects_.BindSelect(*select, owner, parent, level, ctes, query);
    }
    case sql::QueryBody::Kind::kValues:
      return BindValues(sql::As<sql::ValuesBody>(body), parent, level, ctes, query);
  }
}

/// Strings get their collation by the rules of COALESCE, which throws ER_CANT_AGGREGATE_2COLLATIONS
/// (1267) if a conversion would lose characters.
types::DataType QueryBinder::SetColumnType(const OutputColumn& left, const OutputColumn& right,
                                           uint8_t* coercibility) {
  *coercibility = std::min(left.coercibility, right.coercibility);
  types::DataType type = UnionType(left.type, right.type);
  const bool alike = left.type.collation != nullptr && left.type.collation == right.type.collation;
  if (alike || !type.IsString() || type.collation->IsBinary()) return type;
  const auto operand = [this](const OutputColumn& column) -> Expression* {
    if (column.constant != nullptr) return column.constant;
    auto* value = state_.arena()->New<SlotExpr>(0, 0, column.type);
    value->set_coercibility(column.coercibility);
    return value;
  };
  FunctionDef either = *state_.functions.Find("coalesce");
  either.name = "UNION";
  FunctionCall call(&either, {operand(left), operand(right)});
  BindContext context{&state_.session, &state_.session.diagnostics()};
  context.memory = &state_.memory;
  either.bind(call, context);
  const types::Collation* agreed = call.type().collation;
  if (agreed != nullptr && !agreed->IsBinary()) type.collation = agreed;
  if (call.coercibility() == kNoCollationWins) *coercibility = kNoCollationWins;
  return type;
}

void QueryBinder::BindSetOperation(const sql::SetOperation& operation, Scope* parent,
                                   uint32_t level, const CteEntry* ctes, BoundQuery* query) {
  const TreeDepth::Scope subtree(&state_.nesting.depth, 1);
  BoundQuery sides[2];
  const uint32_t first_select = state_.nesting.select_count + 1;
  const sql::QueryBody* bodies[2] = {operation.left, operation.right};
  for (int i = 0; i < 2; i++) {
    if (const auto* part = sql::TryAs<sql::ParenthesizedQuery>(bodies[i]))
      subqueries_.RecordUse(part->query, SubqueryUse::kUnordered);
    BindBody(*bodies[i], nullptr, parent, level, ctes, &sides[i]);
    for (QueryBlock& block : sides[i].blocks) CHECK(block.level == level);
  }
  if (sides[0].columns.size() != sides[1].columns.size())
    throw MakeError(ErrorCode::kWrongNumberOfColumnsInSelect);
  query->columns = sides[0].columns;
  std::vector<types::DataType> types;
  for (size_t c = 0; c < query->columns.size(); c++) {
    OutputColumn& column = query->columns[c];
    column.has_unknown_size =
        sides[0].columns[c].has_unknown_size || sides[1].columns[c].has_unknown_size;
    types.push_back(SetColumnType(sides[0].columns[c], sides[1].columns[c], &column.coercibility));
    ResultColumn info;
    info.name = info.original_name = column.info.name;
    info.type = types.back();
    info.source = ColumnSource::kStored;
    column.type = types.back();
    column.info = info;
    column.constant = nullptr;
  }
  auto types_of = [](const BoundQuery& side) {
    std::vector<types::DataType> result;
    for (const OutputColumn& column : side.columns) result.push_back(column.type);
    return result;
  };
  SetOperationKind kind = operation.op == sql::SetOperator::kUnion ? SetOperationKind::kUnion
                          : operation.op == sql::SetOperator::kIntersect
                              ? SetOperationKind::kIntersect
                              : SetOperationKind::kExcept;
  std::vector<types::DataType> side_types[2] = {types_of(sides[0]), types_of(sides[1])};
  for (int i = 0; i < 2 && kind == SetOperationKind::kUnion; i++)
    sides[i].root =
        WithCommonTypes(state_.arena(), bodies[i], sides[i].root, types, &side_types[i]);
  query->root = state_.arena()->New<SetOperation>(kind, operation.all, sides[0].root, sides[1].root,
                                                  side_types[0], side_types[1], types);
  const char* roles[] = {"UNION", "INTERSECT", "EXCEPT"};
  for (QueryBlock& block : sides[1].blocks) {
    block.role = roles[static_cast<int>(kind)];
    if (!operation.all) block.union_of = first_select;
  }
  if (sides[1].blocks.empty()) SetRole(&sides[1], roles[static_cast<int>(kind)]);
  for (BoundQuery& side : sides) {
    // Expressions point to the tables of these blocks, so the blocks must keep their addresses.
    auto* retained = state_.arena()->New<std::deque<QueryBlock>>(std::move(side.blocks));
    query->side_blocks.push_back(retained);
    query->side_blocks.insert(query->side_blocks.end(), side.side_blocks.begin(),
                              side.side_blocks.end());
  }
}

void QueryBinder::BindValues(const sql::ValuesBody& values, Scope* parent, uint32_t level,
                             const CteEntry* ctes, BoundQuery* query) {
  auto* scope = state_.arena()->New<Scope>();
  scope->parent = parent;
  scope->block = &query->blocks.emplace_back();
  scope->block->level = level;
  scope->ctes = ctes;
  std::vector<std::vector<Expression*>> rows;
  const uint32_t saved_level = state_.position.level;
  state_.position.level = level;
  for (const sql::RowExpression* row : values.rows) {
    std::vector<Expression*> bound;
    for (const sql::Expression* item : row->items) {
      if (const auto* word = sql::TryAs<sql::Default>(item);
          word != nullptr && word->column == nullptr)
        throw MakeError(ErrorCode::kValuesClauseCannotUseDefaultValues);
      bound.push_back(Scalar(expressions_.BindIn(*item, scope, Clause::kValues)));
    }
    if (!rows.empty() && rows[0].size() != bound.size())
      throw MakeError(ErrorCode::kWrongValueCountOnRow, rows.size() + 1);
    rows.push_back(std::move(bound));
  }
  state_.position.level = saved_level;
  std::vector<types::DataType> types;
  for (size_t c = 0; c < rows[0].size(); c++) {
    types::DataType type = rows[0][c]->type();
    for (size_t r = 1; r < rows.size(); r++) type = UnionType(type, rows[r][c]->type());
    OutputColumn column;
    column.type = column.info.type = type;
    column.info.source = ColumnSource::kStored;
    column.info.name = "column_" + std::to_string(c);
    column.coercibility = rows[0][c]->coercibility();
    column.has_unknown_size = HasUnknownSize(rows[0][c]);
    query->columns.push_back(column);
    types.push_back(type);
  }
  query->root = state_.arena()->New<ValuesRows>(std::move(rows), std::move(types));
}

namespace {

/// Checks an ORDER BY that follows a set operation or parentheses. It can refer to result columns,
/// but not to tables or aggregates. In a subquery, an aggregate may belong to an enclosing query.
void CheckOuterOrder(const sql::QueryExpression& query, bool outermost) {
  const ErrorCode of_aggregate = sql::TryAs<sql::SetOperation>(query.body) != nullptr
                                     ? ErrorCode::kAggregateOrderForUnion
                                     : ErrorCode::kAggregateOrderNonAggQuery;
  int position = 0;
  for (const sql::OrderItem& item : query.order_by) {
    ++position;
    const auto* name = sql::TryAs<sql::ColumnReference>(item.expression);
    if (name != nullptr && !name->table.empty())
      throw MakeError(ErrorCode::kTablenameNotAllowedHere, std::string(name->table),
                      "global ORDER clause");
    if (outermost && ContainsAggregate(*item.expression)) throw MakeError(of_aggregate, position);
  }
}

}  // namespace

void QueryBinder::WrapQuery(std::shared_ptr<BoundQuery> inner, const sql::QueryExpression& owner,
                            Scope* parent, uint32_t level, BoundQuery* query) {
  QueryBlock* block = &query->blocks.emplace_back();
  block->level = level;
  auto* scope = state_.arena()->New<Scope>();
  scope->parent = parent;
  scope->block = block;
  const uint32_t saved_level = state_.position.level;
  Scope* saved_scope = state_.position.scope;
  state_.position.level = level;
  state_.position.scope = scope;
  query->columns = inner->columns;
  TableRef* ref = NewTableRef(state_.position, scope, TableKind::kDerived);
  ref->columns = inner->columns;
  ref->derived = std::move(inner);
  ref->temporary_id = state_.NewState();
  AddFromTable(scope, ref, true);
  block->joins.tables.push_back(ref);
  auto* aliases = state_.arena()->New<std::vector<SelectAlias>>();
  for (const FromColumn& column : scope->columns) {
    block->output.push_back(names_.BindFromColumn(column));
    aliases->push_back({column.name, nullptr, column});
  }
  block->visible = static_cast<uint32_t>(block->output.size());
  scope->aliases = aliases;
  block->windows_allowed = true;
  CheckOuterOrder(owner, /*outermost=*/level == 0);
  selects_.BindOrderBy(owner.order_by, scope, block);
  if (owner.has_limit) selects_.BindLimit(owner.limit, scope, block);
  block->calc_found_rows = CountsFoundRows(*owner.body);
  query->root = PlanBlock(optimizer_, block);
  state_.position.level = saved_level;
  state_.position.scope = saved_scope;
}

}  // namespace sixfold::plan
