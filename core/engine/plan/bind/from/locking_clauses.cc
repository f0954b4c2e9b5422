#include "core/engine/plan/bind/from/locking_clauses.h"

#include <algorithm>

#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/state/required_privileges.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {
namespace {

txn::LockMode LockOf(sql::LockStrength strength) {
  return strength == sql::LockStrength::kUpdate ? txn::LockMode::kExclusive
                                                : txn::LockMode::kShared;
}

txn::LockWait WaitOf(sql::LockWait wait) {
  switch (wait) {
    case sql::LockWait::kNoWait:
      return txn::LockWait::kNoWait;
    case sql::LockWait::kSkipLocked:
      return txn::LockWait::kSkipLocked;
    case sql::LockWait::kWait:
      break;
  }
  return txn::LockWait::kWait;
}

std::string QuotedLockName(const sql::TableName& name) {
  const std::string table = sql::PrintIdentifier(name.table);
  return name.schema.empty() ? table : sql::PrintIdentifier(name.schema) + "." + table;
}

bool MatchesLockTarget(const sql::TableName& name, std::string_view schema,
                       std::string_view alias) {
  return alias == name.table && (name.schema.empty() || schema == name.schema);
}

const FromTable& TableToLock(const Scope& scope, const sql::TableName& name) {
  const auto found = std::ranges::find_if(scope.tables, [&](const FromTable& table) {
    return MatchesLockTarget(name, table.schema, table.alias);
  });
  if (found == scope.tables.end())
    throw MakeError(ErrorCode::kUnresolvedTableLock, QuotedLockName(name));
  return *found;
}

/// Returns the right operand of a set operation or the body in parentheses, and otherwise null.
const sql::QueryBody* LastPartOf(const sql::QueryBody& body) {
  if (const auto* operation = sql::TryAs<sql::SetOperation>(&body)) return operation->right;
  const auto* parenthesized = sql::TryAs<sql::ParenthesizedQuery>(&body);
  return parenthesized == nullptr ? nullptr : parenthesized->query->body;
}

/// Returns the locking clause of `query` that covers the table, or null. `query` may be null.
const sql::LockingClause* FindLockingClause(const sql::QueryExpression* query,
                                            std::string_view schema, std::string_view alias) {
  if (query == nullptr) return nullptr;
  const auto names_target = [&](const sql::TableName& name) {
    return MatchesLockTarget(name, schema, alias);
  };
  for (const sql::LockingClause& clause : query->locking) {
    if (clause.of.empty() || std::ranges::any_of(clause.of, names_target)) return &clause;
  }
  return nullptr;
}

void LockUnderlyingTables(const sql::LockingClause& clause, const FromTable& table) {
  if (ViewOf(table) != nullptr) {
    for (const FromTable& inner : table.merged->scope->tables) LockUnderlyingTables(clause, inner);
  } else if (table.ref != nullptr && table.ref->kind == TableKind::kBase) {
    if (table.ref->table->as_of) {
      throw SqlError(ErrorCode::kWrongUsage, "HY000",
                     fmt::format("Cannot lock the rows of '{}' because it is read AS OF TIMESTAMP; "
                                 "name the other tables in FOR UPDATE OF or FOR SHARE OF",
                                 table.alias));
    }
    table.ref->lock = std::max(table.ref->lock, LockOf(clause.strength));
    table.ref->wait = WaitOf(clause.wait);
  }
}

}  // namespace

LockingClauses::LockingClauses(RequiredPrivileges& privileges) : privileges_(privileges) {}

void LockingClauses::ApplyLock(const sql::LockingClause& clause, const FromTable& table) {
  LockUnderlyingTables(clause, table);
  if (clause.strength != sql::LockStrength::kUpdate) return;
  if (const catalog::ViewDef* view = table.view != nullptr ? table.view.get() : ViewOf(table)) {
    privileges_.RequirePrivilege(PlanMemory::kLockRows, view->schema, view->name);
  } else if (table.ref != nullptr && table.ref->kind == TableKind::kBase) {
    privileges_.RequirePrivilege(PlanMemory::kLockRows, table.ref->schema, table.ref->name);
  }
}

void LockingClauses::RecordTrailingLockingClauses(const sql::QueryExpression& query) {
  const sql::QueryBody* last = query.body;
  while (const sql::QueryBody* inner = LastPartOf(*last)) last = inner;
  if (last != query.body && !query.locking.empty()) last_selects_[last] = &query;
}

// A materialized view is planned before ApplyLocks() runs, so it must know its clause in advance.
void LockingClauses::RecordViewLockingClause(const Scope& scope, std::string_view schema,
                                             std::string_view alias,
                                             const sql::QueryExpression& query) {
  if (!HasMergeableForm(query)) return;
  const sql::LockingClause* clause = FindLockingClause(scope.owner, schema, alias);
  if (const auto outer = last_selects_.find(scope.specification);
      clause == nullptr && outer != last_selects_.end())
    clause = FindLockingClause(outer->second, schema, alias);
  if (const auto view = locked_views_.find(scope.specification); view != locked_views_.end())
    clause = view->second;
  if (clause != nullptr) locked_views_[query.body] = clause;
}

void LockingClauses::ApplyLocks(const Scope& scope) {
  if (const auto view = locked_views_.find(scope.specification); view != locked_views_.end()) {
    for (const FromTable& table : scope.tables) LockUnderlyingTables(*view->second, table);
  }
  if (const auto outer = last_selects_.find(scope.specification); outer != last_selects_.end()) {
    ApplyLocksOf(outer->second, scope);
  }
  ApplyLocksOf(scope.owner, scope);
}

void LockingClauses::ApplyLocksOf(const sql::QueryExpression* owner, const Scope& scope) {
  if (owner == nullptr) return;
  std::vector<const FromTable*> locked;
  const auto lock = [&](const sql::LockingClause& clause, const FromTable& table,
                        std::string_view name) {
    if (std::ranges::contains(locked, &table))
      throw MakeError(ErrorCode::kDuplicateTableLock, name);
    locked.push_back(&table);
    ApplyLock(clause, table);
  };
  for (const sql::LockingClause& clause : owner->locking) {
    for (const sql::TableName& name : clause.of)
      lock(clause, TableToLock(scope, name), QuotedLockName(name));
    if (!clause.of.empty()) continue;
    for (const FromTable& table : scope.tables) lock(clause, table, table.alias);
  }
}

}  // namespace sixfold::plan
