#include "core/engine/plan/bind/from/cte_binder.h"

#include <set>

#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/from/derived_table_binder.h"
#include "core/engine/plan/bind/from/recursive.h"
#include "core/engine/plan/bind/query_binder.h"
#include "core/engine/plan/bind/state/scope_tables.h"
#include "core/engine/plan/physical/union_nodes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

namespace {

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

}  // namespace

CteBinder::CteBinder(BindState& state, DerivedTableBinder& derived_tables, QueryBinder& queries)
    : state_(state), derived_tables_(derived_tables), queries_(queries) {}

const CteEntry* CteBinder::AddCtes(const sql::List<sql::CommonTableExpression*>& with,
                                   bool recursive, const CteEntry* outer, Scope* scope) {
  std::set<std::string_view> names;
  for (const sql::CommonTableExpression* cte : with) {
    if (!names.insert(cte->name).second)
      throw MakeError(ErrorCode::kNonuniqTable, std::string(cte->name));
    auto* entry = state_.arena()->New<CteEntry>();
    entry->cte = cte;
    entry->outer = outer;
    entry->scope = scope;
    entry->recursive = recursive;
    outer = entry;
  }
  return outer;
}

void CteBinder::BindCte(CteEntry* entry, std::string_view alias, Scope* scope, JoinNest* nest) {
  if (entry->working != nullptr) {
    if (entry->working->nesting != state_.nesting.subquery_depth + state_.nesting.derived_depth)
      throw MakeError(ErrorCode::kCteRecursiveRequiresSingleReference, entry->cte->name);
    if (state_.position.outer_join_depth > 0)
      throw MakeError(ErrorCode::kCteRecursiveForbiddenJoinOrder, entry->cte->name);
    TableRef* ref = NewTableRef(state_.position, scope, TableKind::kRecursive);
    ref->name = std::string(entry->cte->name);
    ref->alias = std::string(alias);
    ref->columns = entry->working->columns;
    ref->temporary_id = entry->working->state_id;
    AddFromTable(scope, ref, true);
    nest->tables.push_back(ref);
    return;
  }
  const ScopedIncrement within(&state_.nesting.derived_depth);
  std::vector<std::string> names;
  for (std::string_view name : entry->cte->columns) names.push_back(std::string(name));
  const bool recursive = entry->recursive && ReadsItself(*entry->cte);
  const CteEntry* visible = VisibleInDefinition(state_.arena(), *entry);
  if (!recursive && derived_tables_.TryMerge(*entry->cte->query, "", alias, names, scope,
                                             entry->scope, visible, nest))
    return;
  // The first reference may already have pushed its conditions into the plan, which then cannot be
  // shared with this reference.
  const bool was_narrowed = entry->bound != nullptr && entry->bound->narrowed;
  if (entry->bound == nullptr || was_narrowed || !entry->bound->outer_references.empty()) {
    const TreeDepth::Scope subtree(&state_.nesting.depth, recursive ? kLevelsPerQuery : 0);
    const uint32_t saved_level = state_.position.level;
    state_.position.level = scope->block->level;
    entry->bound = recursive ? BindRecursive(entry, visible, state_.position.level)
                             : queries_.BindQuery(*entry->cte->query, entry->scope,
                                                  state_.position.level, visible);
    state_.position.level = saved_level;
    entry->height = subtree.height();
    entry->temporary_id = state_.NewState();
    if (was_narrowed) entry->bound->readers++;  // Prevents another pushdown and a third copy.
  }
  state_.nesting.depth.AddSubtree(entry->height);
  if (!names.empty() && names.size() != entry->bound->columns.size())
    throw MakeError(ErrorCode::kViewWrongList);
  derived_tables_.AddDerived(entry->bound, "", alias, names, scope, nest, false,
                             entry->temporary_id);
  // Later references share this plan, which can run only once at a time, so materialize its rows.
  scope->tables.back().ref->shared = true;
  scope->tables.back().defines_result_names = HasMergeableForm(*entry->cte->query);
}

std::shared_ptr<BoundQuery> CteBinder::BindRecursive(const CteEntry* entry, const CteEntry* self,
                                                     uint32_t level) {
  const sql::QueryExpression& query = *entry->cte->query;
  const RecursiveParts parts = SplitRecursive(*entry->cte, state_.arena());
  const bool distinct = !sql::As<sql::SetOperation>(*query.body).all;
  auto bound = std::make_shared<BoundQuery>();
  bound->level = level;
  state_.nesting.open_queries.push_back({level, bound.get()});
  const CteEntry* ctes = AddCtes(query.with, query.recursive, self, entry->scope);
  BoundQuery seed;
  queries_.BindBody(*parts.seed, nullptr, entry->scope, level, ctes, &seed);
  bound->columns = seed.columns;
  for (size_t c = 0; c < bound->columns.size(); c++) {
    bound->columns[c].type.nullable = true;
    if (c < entry->cte->columns.size())
      bound->columns[c].info.name = std::string(entry->cte->columns[c]);
  }
  bound->side_blocks.push_back(state_.arena()->New<std::deque<QueryBlock>>(std::move(seed.blocks)));
  RecursiveTable* working = self->working;
  working->columns = bound->columns;
  working->state_id = state_.NewState();
  working->nesting = state_.nesting.subquery_depth + state_.nesting.derived_depth;
  std::vector<const PlanNode*> recursive_roots;
  std::vector<std::vector<types::DataType>> part_types;
  for (const sql::QueryBody* part : parts.recursive) {
    BoundQuery recursive;
    queries_.BindBody(*part, nullptr, entry->scope, level, ctes, &recursive);
    if (recursive.columns.size() != bound->columns.size())
      throw MakeError(ErrorCode::kWrongNumberOfColumnsInSelect);
    CheckRecursivePart(recursive, entry->cte->name);
    recursive_roots.push_back(recursive.root);
    std::vector<types::DataType> list;
    for (const OutputColumn& column : recursive.columns) list.push_back(column.type);
    part_types.push_back(std::move(list));
    bound->side_blocks.push_back(
        state_.arena()->New<std::deque<QueryBlock>>(std::move(recursive.blocks)));
  }
  std::vector<types::DataType> types;
  for (const OutputColumn& column : bound->columns) types.push_back(column.type);
  auto* root = state_.arena()->New<RecursiveUnion>(seed.root, std::move(recursive_roots),
                                                   std::move(part_types), types, distinct,
                                                   working->state_id);
  for (const OutputColumn& column : bound->columns)
    root->columns.push_back({column.info.name, column.has_unknown_size});
  bound->root = root;
  state_.nesting.open_queries.pop_back();
  if (!entry->cte->query->order_by.empty() || entry->cte->query->has_limit) {
    auto wrapped = std::make_shared<BoundQuery>();
    wrapped->level = level;
    wrapped->outer_references = bound->outer_references;
    wrapped->volatile_result = bound->volatile_result;
    wrapped->variables = bound->variables;
    wrapped->calls_stored_function = bound->calls_stored_function;
    wrapped->calls_model = bound->calls_model;
    queries_.WrapQuery(std::move(bound), *entry->cte->query, entry->scope, level, wrapped.get());
    return wrapped;
  }
  return bound;
}

}  // namespace sixfold::plan
