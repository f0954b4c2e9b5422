#include "core/engine/plan/bind/from/join_binder.h"

#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/expression/condition_binder.h"
#include "core/engine/plan/bind/expression/name_resolver.h"
#include "core/engine/plan/bind/from/from_binder.h"
#include "core/engine/plan/bind/state/resolved_names.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::plan {

JoinBinder::JoinBinder(BindState& state, CallBuilder& calls, NameResolver& names,
                       ConditionBinder& conditions, FromBinder& from)
    : state_(state), calls_(calls), names_(names), conditions_(conditions), from_(from) {}

void JoinBinder::BindJoin(const sql::JoinTable& join, Scope* scope, JoinNest* nest) {
  const bool left = join.type == sql::JoinType::kLeft;
  const bool right = join.type == sql::JoinType::kRight;
  std::vector<FromColumn> before;
  before.swap(scope->columns);
  const size_t first_table = scope->tables.size();

  auto inner_nest = std::make_unique<JoinNest>();
  const size_t condition_mark = scope->block->conditions.size();
  if (right) state_.position.outer_join_depth++;
  from_.BindFrom(*join.left, scope, right ? inner_nest.get() : nest);
  if (right) state_.position.outer_join_depth--;
  std::vector<FromColumn> left_columns;
  left_columns.swap(scope->columns);
  if (left) state_.position.outer_join_depth++;
  const size_t right_mark = scope->block->conditions.size();
  from_.BindFrom(*join.right, scope, left ? inner_nest.get() : nest);
  if (left) state_.position.outer_join_depth--;
  std::vector<FromColumn> right_columns;
  right_columns.swap(scope->columns);
  if (join.type == sql::JoinType::kStraight) nest->straight = true;

  // The conditions of inner joins and merged views on the NULL-complemented side belong to the
  // outer join's ON.
  std::vector<Expression*> on;
  if (left || right) {
    auto& conditions = scope->block->conditions;
    const size_t begin = left ? right_mark : condition_mark;
    const size_t end = left ? conditions.size() : right_mark;
    on.insert(on.end(), conditions.begin() + begin, conditions.begin() + end);
    conditions.erase(conditions.begin() + begin, conditions.begin() + end);
  }

  if (join.natural || !join.using_columns.empty()) {
    BindUsing(join, scope, std::move(left_columns), std::move(right_columns), &on);
  } else {
    scope->columns = left_columns;
    scope->columns.insert(scope->columns.end(), right_columns.begin(), right_columns.end());
    const size_t tables_before = std::exchange(scope->tables_begin, first_table);
    if (join.on != nullptr) conditions_.BindConjuncts(*join.on, scope, Clause::kOn, &on);
    scope->tables_begin = tables_before;
  }
  if (left || right) {
    nest->outer_joins.push_back({std::move(inner_nest), std::move(on)});
  } else {
    scope->block->conditions.insert(scope->block->conditions.end(), on.begin(), on.end());
  }
  before.insert(before.end(), scope->columns.begin(), scope->columns.end());
  scope->columns.swap(before);
}

void JoinBinder::BindUsing(const sql::JoinTable& join, Scope* scope, std::vector<FromColumn> left,
                           std::vector<FromColumn> right, std::vector<Expression*>* on) {
  std::vector<std::string> names;
  if (join.natural) {
    for (const FromColumn& l : left) {
      int matches = 0;
      for (const FromColumn& r : right) matches += EqualNames(l.name, r.name) ? 1 : 0;
      if (matches > 1) throw MakeError(ErrorCode::kNonUniqError, l.name, "from clause");
      if (matches == 1) names.push_back(l.name);
    }
  } else {
    for (std::string_view name : join.using_columns) names.push_back(std::string(name));
  }
  const bool keep_right = join.type == sql::JoinType::kRight;
  std::vector<FromColumn> merged;
  auto find = [&](std::vector<FromColumn>& side, const std::string& name) {
    int found = -1;
    for (size_t i = 0; i < side.size(); i++) {
      if (!EqualNames(side[i].name, name)) continue;
      if (found >= 0) throw MakeError(ErrorCode::kNonUniqError, name, "from clause");
      found = static_cast<int>(i);
    }
    if (found < 0) throw MakeError(ErrorCode::kBadFieldError, name, "from clause");
    return static_cast<size_t>(found);
  };
  std::vector<bool> left_used(left.size()), right_used(right.size());
  std::vector<std::pair<FromColumn, FromColumn>> equal;
  Scope* saved = state_.position.scope;
  state_.position.scope = scope;
  for (const std::string& name : names) {
    const size_t l = find(left, name), r = find(right, name);
    left_used[l] = right_used[r] = true;
    equal.emplace_back(left[l], right[r]);
    on->push_back(
        calls_.Call("=", {names_.BindFromColumn(left[l]), names_.BindFromColumn(right[r])}));
    merged.push_back(keep_right ? right[r] : left[l]);
  }
  state_.position.scope = saved;
  if (state_.RecordsNames()) state_.resolved->AddJoin(join, equal);
  // The common columns come first, in the order of the left table, or of the right table for a
  // RIGHT JOIN. The remaining columns of that table follow, and then those of the other table.
  if (join.natural) {
    std::vector<FromColumn> ordered;
    const auto& source = keep_right ? right : left;
    for (const FromColumn& c : source) {
      for (const FromColumn& m : merged) {
        if (EqualNames(m.name, c.name)) ordered.push_back(m);
      }
    }
    merged = std::move(ordered);
  } else {
    std::vector<FromColumn> ordered;
    const auto& source = keep_right ? right : left;
    for (const FromColumn& c : source) {
      for (const FromColumn& m : merged) {
        if (EqualNames(m.name, c.name) && m.table == c.table) ordered.push_back(m);
      }
    }
    merged = std::move(ordered);
  }
  scope->columns = merged;
  auto append = [&](const std::vector<FromColumn>& side, const std::vector<bool>& used) {
    for (size_t i = 0; i < side.size(); i++) {
      if (!used[i]) scope->columns.push_back(side[i]);
    }
  };
  if (keep_right) {
    append(right, right_used);
    append(left, left_used);
  } else {
    append(left, left_used);
    append(right, right_used);
  }
}

}  // namespace sixfold::plan
