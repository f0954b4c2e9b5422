// Binds query expressions: set operations, VALUES, common table expressions, and the ORDER BY and
// LIMIT clauses that apply to them.
#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/bind/from/recursive.h"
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

/// Throws if the recursive part of a common table expression refers to the table more than once, or
/// uses grouping or window functions. These need all rows at once, so they cannot be iterated.
void CheckRecursivePart(const BoundQuery& part, std::string_view name) {
  for (const QueryBlock& block : part.blocks) {
    int references = 0;
    for (const TableRef& table : block.tables) references += table.kind == TableKind::kRecursive;
    if (references > 1)
      throw MakeError(ErrorCode::kCteRecursiveRequiresSingleReference, std::string(name));
    if (references == 1 && (block.grouped || !block.windows.empty()))
      throw MakeError(ErrorCode::kCteRecursiveForbidsAggregation, std::string(name));
  }
}

/// Returns the list of the tables that the query of `entry` can refer to. With RECURSIVE, it starts
/// with an entry for the table itself, which stands for the working table.
const CteEntry* VisibleInDefinition(Arena* arena, const CteEntry& entry) {
  if (!entry.recursive) return entry.outer;
  return arena->New<CteEntry>(
      CteEntry{.cte = entry.cte, .outer = entry.outer, .working = arena->New<RecursiveTable>()});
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

std::shared_ptr<BoundQuery> Binder::BindTopQuery(const sql::QueryExpression& query) {
  return BindQuery(query, nullptr, 0, nullptr);
}

std::shared_ptr<BoundQuery> Binder::BindQuery(const sql::QueryExpression& query, Scope* parent,
                                              uint32_t level, const CteEntry* ctes) {
  const TreeDepth::Scope levels(&depth_, kLevelsPerQuery);
  CountWork();
  auto bound = std::make_shared<BoundQuery>();
  bound->level = level;
  bound->select_number = select_count_ + 1;
  open_queries_.push_back({level, bound.get()});
  if (!query.with.empty()) ctes = AddCtes(query.with, query.recursive, ctes, parent);
  RecordTrailingLockingClauses(query);
  if (query.body->kind == sql::QueryBody::Kind::kSpecification ||
      query.body->kind == sql::QueryBody::Kind::kTable) {
    BindBody(*query.body, &query, parent, level, ctes, bound.get());
  } else if (query.order_by.empty() && !query.has_limit) {
    BindBody(*query.body, nullptr, parent, level, ctes, bound.get());
  } else {
    auto inner = std::make_shared<BoundQuery>();
    inner->level = level;
    open_queries_.push_back({level, inner.get()});
    BindBody(*query.body, nullptr, parent, level, ctes, inner.get());
    open_queries_.pop_back();
    WrapQuery(std::move(inner), query, parent, level, bound.get());
  }
  if (query.body->kind == sql::QueryBody::Kind::kSetOperation) RequireCollations(*bound);
  open_queries_.pop_back();
  return bound;
}

void Binder::BindBody(const sql::QueryBody& body, const sql::QueryExpression* owner, Scope* parent,
                      uint32_t level, const CteEntry* ctes, BoundQuery* query) {
  switch (body.kind) {
    case sql::QueryBody::Kind::kSpecification:
      return BindSelect(sql::As<sql::QuerySpecification>(body), owner, parent, level, ctes, query);
    case sql::QueryBody::Kind::kSetOperation:
      return BindSetOperation(sql::As<sql::SetOperation>(body), parent, level, ctes, query);
    case sql::QueryBody::Kind::kParenthesized: {
      auto inner = BindQuery(*sql::As<sql::ParenthesizedQuery>(body).query, parent, level, ctes);
      query->columns = inner->columns;
      query->root = inner->root;
      query->at_most_one_row = inner->at_most_one_row;
      arena()->New<std::shared_ptr<BoundQuery>>(std::move(inner));  // Keeps its blocks alive.
      return;
    }
    case sql::QueryBody::Kind::kTable: {
      auto* select = arena()->New<sql::QuerySpecification>();
      auto* table = arena()->New<sql::BaseTable>();
      table->name = sql::As<sql::TableStatementBody>(body).name;
      sql::SelectItem item;
      item.expression = arena()->New<sql::Wildcard>();
      select->items.Add(arena(), item);
      select->from = table;
      return BindSelect(*select, owner, parent, level, ctes, query);
    }
    case sql::QueryBody::Kind::kValues:
      return BindValues(sql::As<sql::ValuesBody>(body), parent, level, ctes, query);
  }
}

/// Strings get their collation by the rules of COALESCE, which throws ER_CANT_AGGREGATE_2COLLATIONS
/// (1267) if a conversion would lose characters.
types::DataType Binder::SetColumnType(const OutputColumn& left, const OutputColumn& right,
                                      uint8_t* coercibility) {
  *coercibility = std::min(left.coercibility, right.coercibility);
  types::DataType type = UnionType(left.type, right.type);
  const bool alike = left.type.collation != nullptr && left.type.collation == right.type.collation;
  if (alike || !type.IsString() || type.collation->IsBinary()) return type;
  const auto operand = [this](const OutputColumn& column) -> Expression* {
    if (column.constant != nullptr) return column.constant;
    auto* value = arena()->New<SlotExpr>(0, 0, column.type);
    value->set_coercibility(column.coercibility);
    return value;
  };
  FunctionDef either = *functions_.Find("coalesce");
  either.name = "UNION";
  FunctionCall call(&either, {operand(left), operand(right)});
  BindContext context{&session_, &session_.diagnostics()};
  context.memory = &memory_;
  either.bind(call, context);
  const types::Collation* agreed = call.type().collation;
  if (agreed != nullptr && !agreed->IsBinary()) type.collation = agreed;
  if (call.coercibility() == kNoCollationWins) *coercibility = kNoCollationWins;
  return type;
}

void Binder::BindSetOperation(const sql::SetOperation& operation, Scope* parent, uint32_t level,
                              const CteEntry* ctes, BoundQuery* query) {
  const TreeDepth::Scope subtree(&depth_, 1);
  BoundQuery sides[2];
  const uint32_t first_select = select_count_ + 1;
  const sql::QueryBody* bodies[2] = {operation.left, operation.right};
  for (int i = 0; i < 2; i++) {
    if (const auto* part = sql::TryAs<sql::ParenthesizedQuery>(bodies[i]))
      subquery_uses_.try_emplace(part->query, SubqueryUse::kUnordered);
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
    sides[i].root = WithCommonTypes(arena(), bodies[i], sides[i].root, types, &side_types[i]);
  query->root = arena()->New<SetOperation>(kind, operation.all, sides[0].root, sides[1].root,
                                           side_types[0], side_types[1], types);
  const char* roles[] = {"UNION", "INTERSECT", "EXCEPT"};
  for (QueryBlock& block : sides[1].blocks) {
    block.role = roles[static_cast<int>(kind)];
    if (!operation.all) block.union_of = first_select;
  }
  if (sides[1].blocks.empty()) SetRole(&sides[1], roles[static_cast<int>(kind)]);
  for (BoundQuery& side : sides) {
    // Expressions point to the tables of these blocks, so the blocks must keep their addresses.
    auto* retained = arena()->New<std::deque<QueryBlock>>(std::move(side.blocks));
    query->side_blocks.push_back(retained);
    query->side_blocks.insert(query->side_blocks.end(), side.side_blocks.begin(),
                              side.side_blocks.end());
  }
}

void Binder::BindValues(const sql::ValuesBody& values, Scope* parent, uint32_t level,
                        const CteEntry* ctes, BoundQuery* query) {
  auto* scope = arena()->New<Scope>();
  scope->parent = parent;
  scope->block = &query->blocks.emplace_back();
  scope->block->level = level;
  scope->ctes = ctes;
  std::vector<std::vector<Expression*>> rows;
  const uint32_t saved_level = level_;
  level_ = level;
  for (const sql::RowExpression* row : values.rows) {
    std::vector<Expression*> bound;
    for (const sql::Expression* item : row->items) {
      if (const auto* word = sql::TryAs<sql::Default>(item);
          word != nullptr && word->column == nullptr)
        throw MakeError(ErrorCode::kValuesClauseCannotUseDefaultValues);
      bound.push_back(Scalar(BindIn(*item, scope, Clause::kValues)));
    }
    if (!rows.empty() && rows[0].size() != bound.size())
      throw MakeError(ErrorCode::kWrongValueCountOnRow, rows.size() + 1);
    rows.push_back(std::move(bound));
  }
  level_ = saved_level;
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
  query->root = arena()->New<ValuesRows>(std::move(rows), std::move(types));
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

void Binder::WrapQuery(std::shared_ptr<BoundQuery> inner, const sql::QueryExpression& owner,
                       Scope* parent, uint32_t level, BoundQuery* query) {
  QueryBlock* block = &query->blocks.emplace_back();
  block->level = level;
  auto* scope = arena()->New<Scope>();
  scope->parent = parent;
  scope->block = block;
  const uint32_t saved_level = level_;
  Scope* saved_scope = scope_;
  level_ = level;
  scope_ = scope;
  query->columns = inner->columns;
  TableRef* ref = NewTableRef(scope, TableKind::kDerived);
  ref->columns = inner->columns;
  ref->derived = std::move(inner);
  ref->temporary_id = NewState();
  AddFromTable(scope, ref, true);
  block->joins.tables.push_back(ref);
  auto* aliases = arena()->New<std::vector<SelectAlias>>();
  for (const FromColumn& column : scope->columns) {
    block->output.push_back(BindFromColumn(column));
    aliases->push_back({column.name, nullptr, column});
  }
  block->visible = static_cast<uint32_t>(block->output.size());
  scope->aliases = aliases;
  block->windows_allowed = true;
  CheckOuterOrder(owner, /*outermost=*/level == 0);
  BindOrderBy(owner.order_by, scope, block);
  if (owner.has_limit) BindLimit(owner.limit, scope, block);
  block->calc_found_rows = CountsFoundRows(*owner.body);
  query->root = PlanBlock(*this, block);
  level_ = saved_level;
  scope_ = saved_scope;
}

const CteEntry* Binder::AddCtes(const sql::List<sql::CommonTableExpression*>& with, bool recursive,
                                const CteEntry* outer, Scope* scope) {
  std::set<std::string_view> names;
  for (const sql::CommonTableExpression* cte : with) {
    if (!names.insert(cte->name).second)
      throw MakeError(ErrorCode::kNonuniqTable, std::string(cte->name));
    auto* entry = arena()->New<CteEntry>();
    entry->cte = cte;
    entry->outer = outer;
    entry->scope = scope;
    entry->recursive = recursive;
    outer = entry;
  }
  return outer;
}

void Binder::BindCte(CteEntry* entry, std::string_view alias, Scope* scope, JoinNest* nest) {
  if (entry->working != nullptr) {
    if (entry->working->nesting != subquery_depth_ + derived_depth_)
      throw MakeError(ErrorCode::kCteRecursiveRequiresSingleReference, entry->cte->name);
    if (outer_join_depth_ > 0)
      throw MakeError(ErrorCode::kCteRecursiveForbiddenJoinOrder, entry->cte->name);
    TableRef* ref = NewTableRef(scope, TableKind::kRecursive);
    ref->name = std::string(entry->cte->name);
    ref->alias = std::string(alias);
    ref->columns = entry->working->columns;
    ref->temporary_id = entry->working->state_id;
    AddFromTable(scope, ref, true);
    nest->tables.push_back(ref);
    return;
  }
  const ScopedIncrement within(&derived_depth_);
  std::vector<std::string> names;
  for (std::string_view name : entry->cte->columns) names.push_back(std::string(name));
  const bool recursive = entry->recursive && ReadsItself(*entry->cte);
  const CteEntry* visible = VisibleInDefinition(arena(), *entry);
  if (!recursive &&
      TryMerge(*entry->cte->query, "", alias, names, scope, entry->scope, visible, nest))
    return;
  // The first reference may already have pushed its conditions into the plan, which then cannot be
  // shared with this reference.
  const bool was_narrowed = entry->bound != nullptr && entry->bound->narrowed;
  if (entry->bound == nullptr || was_narrowed || !entry->bound->outer_references.empty()) {
    const TreeDepth::Scope subtree(&depth_, recursive ? kLevelsPerQuery : 0);
    const uint32_t saved_level = level_;
    level_ = scope->block->level;
    entry->bound = recursive ? BindRecursive(entry, visible, level_)
                             : BindQuery(*entry->cte->query, entry->scope, level_, visible);
    level_ = saved_level;
    entry->height = subtree.height();
    entry->temporary_id = NewState();
    if (was_narrowed) entry->bound->readers++;  // Prevents another pushdown and a third copy.
  }
  depth_.AddSubtree(entry->height);
  if (!names.empty() && names.size() != entry->bound->columns.size())
    throw MakeError(ErrorCode::kViewWrongList);
  AddDerived(entry->bound, "", alias, names, scope, nest, false, entry->temporary_id);
  // Later references share this plan, which can run only once at a time, so materialize its rows.
  scope->tables.back().ref->shared = true;
  scope->tables.back().defines_result_names = HasMergeableForm(*entry->cte->query);
}

std::shared_ptr<BoundQuery> Binder::BindRecursive(const CteEntry* entry, const CteEntry* self,
                                                  uint32_t level) {
  const sql::QueryExpression& query = *entry->cte->query;
  const RecursiveParts parts = SplitRecursive(*entry->cte, arena());
  const bool distinct = !sql::As<sql::SetOperation>(*query.body).all;
  auto bound = std::make_shared<BoundQuery>();
  bound->level = level;
  open_queries_.push_back({level, bound.get()});
  const CteEntry* ctes = AddCtes(query.with, query.recursive, self, entry->scope);
  BoundQuery seed;
  BindBody(*parts.seed, nullptr, entry->scope, level, ctes, &seed);
  bound->columns = seed.columns;
  for (size_t c = 0; c < bound->columns.size(); c++) {
    bound->columns[c].type.nullable = true;
    if (c < entry->cte->columns.size())
      bound->columns[c].info.name = std::string(entry->cte->columns[c]);
  }
  bound->side_blocks.push_back(arena()->New<std::deque<QueryBlock>>(std::move(seed.blocks)));
  RecursiveTable* working = self->working;
  working->columns = bound->columns;
  working->state_id = NewState();
  working->nesting = subquery_depth_ + derived_depth_;
  std::vector<const PlanNode*> recursive_roots;
  std::vector<std::vector<types::DataType>> part_types;
  for (const sql::QueryBody* part : parts.recursive) {
    BoundQuery recursive;
    BindBody(*part, nullptr, entry->scope, level, ctes, &recursive);
    if (recursive.columns.size() != bound->columns.size())
      throw MakeError(ErrorCode::kWrongNumberOfColumnsInSelect);
    CheckRecursivePart(recursive, entry->cte->name);
    recursive_roots.push_back(recursive.root);
    std::vector<types::DataType> list;
    for (const OutputColumn& column : recursive.columns) list.push_back(column.type);
    part_types.push_back(std::move(list));
    bound->side_blocks.push_back(arena()->New<std::deque<QueryBlock>>(std::move(recursive.blocks)));
  }
  std::vector<types::DataType> types;
  for (const OutputColumn& column : bound->columns) types.push_back(column.type);
  auto* root =
      arena()->New<RecursiveUnion>(seed.root, std::move(recursive_roots), std::move(part_types),
                                   types, distinct, working->state_id);
  for (const OutputColumn& column : bound->columns)
    root->columns.push_back({column.info.name, column.has_unknown_size});
  bound->root = root;
  open_queries_.pop_back();
  if (!entry->cte->query->order_by.empty() || entry->cte->query->has_limit) {
    auto wrapped = std::make_shared<BoundQuery>();
    wrapped->level = level;
    wrapped->outer_references = bound->outer_references;
    wrapped->volatile_result = bound->volatile_result;
    wrapped->variables = bound->variables;
    wrapped->calls_stored_function = bound->calls_stored_function;
    wrapped->calls_model = bound->calls_model;
    WrapQuery(std::move(bound), *entry->cte->query, entry->scope, level, wrapped.get());
    return wrapped;
  }
  return bound;
}

}  // namespace sixfold::plan
