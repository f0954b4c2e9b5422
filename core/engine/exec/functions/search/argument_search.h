// Speeds up IN, FIELD, OR and CASE when they compare the same operands with many constants. A row
// list such as (a, b) IN ((1, 2), (3, 4)) is bound as an OR, and is therefore covered too.
//
// The constants may be parameters, so each execution builds its own EqualityIndex. It does so once
// the call has been evaluated for a few rows, because a scan of the list is cheaper until then.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "core/engine/exec/functions/arguments.h"

namespace sixfold::exec {

/// The shortest list that is worth indexing.
inline constexpr size_t kMinIndexedAlternatives = 16;
/// The number of times that a list is scanned before it is indexed.
inline constexpr uint32_t kScansBeforeIndexing = 2;

/// The numbers of the alternatives that a call has to evaluate, in ascending order.
class Candidates {
 public:
  /// Selects all of `count` alternatives.
  explicit Candidates(size_t count) : count_(count) {}
  explicit Candidates(std::span<const uint32_t> selected)
      : selected_(selected.data()), count_(selected.size()) {}

  size_t size() const { return count_; }
  size_t operator[](size_t i) const { return selected_ == nullptr ? i : selected_[i]; }

 private:
  const uint32_t* selected_ = nullptr;
  size_t count_;
};

/// Returns the items of IN or FIELD that may be equal to `operand` or NULL. Item i is argument
/// i + 1, and the call's state must be a ComparisonState.
Candidates SearchItems(const FunctionCall& call, const types::Value& operand, EvalContext& context);

/// Returns the conditions of OR or CASE that may be true or NULL for the current row. Condition i
/// is argument i * `stride`.
Candidates SearchConditions(const FunctionCall& call, size_t stride, EvalContext& context);

}  // namespace sixfold::exec
