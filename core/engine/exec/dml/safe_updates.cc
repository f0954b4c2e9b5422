#include "core/engine/exec/dml/safe_updates.h"

#include <algorithm>

#include "core/engine/exec/operators/scan/key_ranges.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/optimize/access/sargs.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

class SafeUpdateCheck {
 public:
  SafeUpdateCheck(Execution& execution, const QueryBlock& block)
      : block_(block), context_(execution.Context(&arena_)) {
    AddSargs(block.conditions, block.joins);
  }

  bool HasFalseCondition() {
    types::ConversionContext quiet = context_.execution->Conversion(&arena_);
    quiet.diagnostics = nullptr;
    return std::ranges::any_of(block_.conditions, [&](const Expression* condition) {
      if (!condition->IsConstant()) return false;
      const types::Value value = condition->Eval(context_);
      return value.is_null() || !types::ToBool(value, condition->type(), quiet);
    });
  }

  bool RestrictsIndexOf(const TableRef& table) {
    bool has_key_condition = false;
    for (const catalog::IndexDef& index : table.table->indexes) {
      if (!index.stored() || index.parts.empty()) continue;
      plan::KeyPartAccess part{.column = index.parts[0].column};
      for (const plan::Sarg& sarg : sargs_) {
        if (sarg.table != &table || sarg.column != part.column) continue;
        if (sarg.depends != 0 || std::ranges::any_of(sarg.intervals, IsLookup)) return true;
        part.predicates.push_back(sarg.intervals);
      }
      if (part.predicates.empty()) continue;
      has_key_condition = true;
      part.type = table.table->columns[part.column].key_type();
      if (!CoversAllValues(part)) return true;
    }
    // Only the optimizer recognizes conditions on FULLTEXT and functional indexes.
    return !has_key_condition && std::ranges::any_of(block_.steps, [&](const auto& step) {
      return step.table == table.alias && !step.possible_keys.empty();
    });
  }

 private:
  static bool IsLookup(const plan::IntervalSpec& interval) {
    return interval.in_subquery != nullptr || interval.elements != nullptr ||
           interval.intersects != nullptr;
  }

  void AddSargs(const std::vector<Expression*>& conditions, const plan::JoinNest& nest) {
    for (Expression* condition : conditions) {
      plan::ExtractSargs(plan::MakeConjunct(condition, &block_), plan::kNoConjunct, &block_,
                         &sargs_);
    }
    for (const plan::JoinNest::Outer& outer : nest.outer_joins) {
      const auto before = static_cast<ptrdiff_t>(sargs_.size());
      AddSargs(outer.on, *outer.inner);
      // The condition of an outer join does not restrict the rows of its outer tables.
      const auto is_outer = [](const plan::Sarg& sarg) { return !sarg.table->inner_of_outer_join; };
      sargs_.erase(std::remove_if(sargs_.begin() + before, sargs_.end(), is_outer), sargs_.end());
    }
  }

  bool CoversAllValues(const plan::KeyPartAccess& part) {
    std::vector<KeyRange> ranges;
    EvaluateRanges({.parts = {part}}, context_, &arena_, &ranges);
    return std::ranges::any_of(ranges, [&](const KeyRange& range) {
      if (range.lower_is_prefix) return range.lower[0].bytes().empty();
      if (!range.upper.empty()) return false;
      return range.lower.empty() ||
             (range.lower[0].is_null() && (range.lower_inclusive || !part.type.nullable));
    });
  }

  const QueryBlock& block_;
  Arena arena_;
  EvalContext context_;
  std::vector<plan::Sarg> sargs_;
};

}  // namespace

void RequireKeyInSafeMode(Execution& execution, const QueryBlock& block) {
  if (block.limit != nullptr || execution.environment().UnsignedVariable("sql_safe_updates") == 0)
    return;
  SafeUpdateCheck check(execution, block);
  if (check.HasFalseCondition()) return;
  for (const TableRef& table : block.tables) {
    const bool is_target = table.read_all && table.lock == txn::LockMode::kExclusive;
    if (is_target && !check.RestrictsIndexOf(table))
      throw MakeError(ErrorCode::kUpdateWithoutKeyInSafeMode, "");
  }
}

}  // namespace sixfold::exec
