#include "core/engine/plan/bind/grouping.h"

#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

namespace {

class GroupRewriter {
 public:
  GroupRewriter(Arena* arena, QueryBlock* block) : arena_(arena), block_(block) {}

  Expression* Rewrite(Expression* e) {
    if (auto* constant = dynamic_cast<ConstantExpr*>(e)) {
      // ROLLUP can set a constant key to NULL, so an expression over it is no longer constant.
      Expression* inner = Rewrite(constant->inner());
      return inner->IsConstant() ? e : inner;
    }
    for (uint32_t k = 0; k < block_->group_by.size(); k++) {
      if (!SameExpression(e, block_->group_by[k])) continue;
      if (auto* column = dynamic_cast<ColumnExpr*>(e); column != nullptr && column->depth() == 0) {
        column->Redirect(k);
        return e;
      }
      auto* slot = arena_->New<SlotExpr>(k, 0, e->type());
      slot->set_coercibility(e->coercibility());
      return slot;
    }
    if (auto* column = dynamic_cast<ColumnExpr*>(e)) {
      if (column->depth() == 0) ToFirstValue(column);
      return e;
    }
    if (auto* subquery = dynamic_cast<SubqueryExpr*>(e)) RewriteOuterReferences(subquery);
    e->ForEachChild([this](Expression*& child) { child = Rewrite(child); });
    return e;
  }

  /// Makes `*output`, which GROUP BY named, read key `k`. With ROLLUP, several keys can be equal.
  void ToKey(uint32_t k, Expression** output) {
    Expression* item = *output;
    auto* column = dynamic_cast<ColumnExpr*>(item);
    if (column != nullptr && column->depth() == 0) return column->Redirect(k);
    types::DataType type = item->type();
    type.nullable |= block_->rollup;
    auto* slot = arena_->New<SlotExpr>(k, 0, std::move(type));
    slot->set_coercibility(item->coercibility());
    *output = slot;
  }

 private:
  void ToFirstValue(ColumnExpr* column) {
    if (column->table() == nullptr) return;
    auto& firsts = block_->first_values;
    uint32_t index = 0;
    while (index < firsts.size() && (firsts[index]->table() != column->table() ||
                                     firsts[index]->ordinal() != column->ordinal())) {
      index++;
    }
    if (index == firsts.size()) {
      auto* copy = arena_->New<ColumnExpr>(column->table(), column->ordinal(), 0, column->type());
      column->table()->references.push_back(copy);
      firsts.push_back(copy);
    }
    column->Redirect(
        static_cast<uint32_t>(block_->group_by.size() + block_->aggregates.size() + index));
  }

  void RewriteOuterReferences(SubqueryExpr* subquery) {
    for (const OuterReference& reference : subquery->query().outer_references) {
      if (reference.level != block_->level || reference.column == nullptr) continue;
      ColumnExpr* column = reference.column;
      if (column->table() == nullptr) continue;
      bool is_key = false;
      for (uint32_t k = 0; k < block_->group_by.size() && !is_key; k++) {
        const auto* key = dynamic_cast<const ColumnExpr*>(block_->group_by[k]);
        if (key == nullptr || key->table() != column->table() ||
            key->ordinal() != column->ordinal())
          continue;
        column->Redirect(k);
        is_key = true;
      }
      if (!is_key) ToFirstValue(column);
    }
  }

  Arena* arena_;
  QueryBlock* block_;
};

/// Throws if `aggregate` is a call of GROUPING() with an argument that is not a group key.
void RequireGroupKeys(const QueryBlock& block, const Aggregate& aggregate) {
  if (aggregate.kind != AggregateKind::kGrouping) return;
  for (size_t i = 0; i < aggregate.args.size(); i++) {
    const auto is_match = [&](const Expression* key) {
      return SameExpression(key, aggregate.args[i]);
    };
    if (std::ranges::none_of(block.group_by, is_match))
      throw MakeError(ErrorCode::kInvalidUseOfGrouping, i + 1);
  }
}

}  // namespace

void RewriteGrouped(Arena* arena, QueryBlock* block) {
  const auto keys = static_cast<uint32_t>(block->group_by.size());
  for (uint32_t a = 0; a < block->aggregates.size(); a++) {
    RequireGroupKeys(*block, block->aggregates[a]);
    for (SlotExpr* slot : block->aggregates[a].references) slot->set_slot(keys + a);
  }
  GroupRewriter rewriter(arena, block);
  for (uint32_t k = 0; k < keys; k++) {
    if (block->group_outputs[k] >= 0)
      rewriter.ToKey(k, &block->output[static_cast<size_t>(block->group_outputs[k])]);
  }
  for (Expression*& e : block->output) e = rewriter.Rewrite(e);
  for (Expression*& e : block->having) e = rewriter.Rewrite(e);
  for (WindowCall& window : block->windows) {
    for (Expression*& e : window.args) e = rewriter.Rewrite(e);
    for (Expression*& e : window.partition_by) e = rewriter.Rewrite(e);
    for (SortKey& key : window.order_by) key.expression = rewriter.Rewrite(key.expression);
  }
}

}  // namespace sixfold::plan
