#include "core/engine/plan/bind/from/recursive.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {
namespace {

bool QueryReads(const sql::QueryExpression& query, std::string_view name);

bool FromReads(const sql::TableReference& from, std::string_view name) {
  if (const auto* join = sql::TryAs<sql::JoinTable>(&from))
    return FromReads(*join->left, name) || FromReads(*join->right, name);
  const auto* base = sql::TryAs<sql::BaseTable>(&from);
  return base != nullptr && base->name.schema.empty() && base->name.table == name;
}

bool BodyReads(const sql::QueryBody& body, std::string_view name) {
  CountWork();
  if (const auto* select = sql::TryAs<sql::QuerySpecification>(&body))
    return select->from != nullptr && FromReads(*select->from, name);
  if (const auto* operation = sql::TryAs<sql::SetOperation>(&body))
    return BodyReads(*operation->left, name) || BodyReads(*operation->right, name);
  if (const auto* part = sql::TryAs<sql::ParenthesizedQuery>(&body))
    return QueryReads(*part->query, name);
  const auto* table = sql::TryAs<sql::TableStatementBody>(&body);
  return table != nullptr && table->name.schema.empty() && table->name.table == name;
}

bool QueryReads(const sql::QueryExpression& query, std::string_view name) {
  for (const sql::CommonTableExpression* inner : query.with) {
    if (inner->name == name) return false;  // It hides the outer table of the same name.
  }
  return BodyReads(*query.body, name);
}

/// Returns an equivalent chain whose right operand is its last member. The parser balances long
/// chains of UNION operators, so the right operand may be a chain itself.
const sql::SetOperation& WithLastMemberAtRight(Arena* arena, const sql::SetOperation& chain) {
  const sql::SetOperation* right = AsUnion(chain.right);
  if (right == nullptr) return chain;
  auto* left = arena->New<sql::SetOperation>(chain);
  left->right = right->left;
  auto* rotated = arena->New<sql::SetOperation>(*right);
  rotated->left = left;
  return WithLastMemberAtRight(arena, *rotated);
}

}  // namespace

const sql::SetOperation* AsUnion(const sql::QueryBody* body) {
  const auto* operation = sql::TryAs<sql::SetOperation>(body);
  return operation != nullptr && operation->op == sql::SetOperator::kUnion ? operation : nullptr;
}

bool ReadsItself(const sql::CommonTableExpression& cte) { return QueryReads(*cte.query, cte.name); }

RecursiveParts SplitRecursive(const sql::CommonTableExpression& cte, Arena* arena) {
  RecursiveParts parts{.seed = cte.query->body};
  if (AsUnion(parts.seed) == nullptr)
    throw MakeError(ErrorCode::kCteRecursiveRequiresUnion, cte.name);
  while (BodyReads(*parts.seed, cte.name)) {
    const sql::SetOperation* chain = AsUnion(parts.seed);
    if (chain != nullptr) chain = &WithLastMemberAtRight(arena, *chain);
    if (chain == nullptr || !BodyReads(*chain->right, cte.name))
      throw MakeError(ErrorCode::kCteRecursiveRequiresNonrecursiveFirst, cte.name);
    if (chain->right->kind == sql::QueryBody::Kind::kSetOperation)
      throw MakeError(ErrorCode::kCteRecursiveRequiresUnion, cte.name);
    parts.recursive.push_back(chain->right);
    parts.seed = chain->left;
  }
  std::ranges::reverse(parts.recursive);
  return parts;
}

}  // namespace sixfold::plan
