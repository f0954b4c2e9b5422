// Computes MIN and MAX over a window frame whose start moves.
#pragma once

#include <deque>

#include "core/engine/exec/operators/aggregate/accumulator.h"
#include "core/engine/exec/operators/rows/owned_value.h"

namespace sixfold::exec {

/// An accumulator for MIN or MAX from which rows are removed in the order in which they were added.
/// It keeps only the values that no later value beats, so each row takes constant amortized time.
class SlidingExtreme final : public Accumulator {
 public:
  SlidingExtreme(const types::DataType& type, bool maximum) : type_(type), maximum_(maximum) {
    // MIN and MAX compare ENUM and SET values as strings, not by their index.
    if (type_.id == types::TypeId::kEnum || type_.id == types::TypeId::kSet)
      type_.id = types::TypeId::kVarchar;
  }

  void Reset() override { candidates_.clear(); }
  void Add(const types::Value* args) override {
    if (args[0].is_null()) return;
    while (!candidates_.empty() && Beats(args[0], candidates_.back().get())) candidates_.pop_back();
    candidates_.emplace_back(args[0]);
  }
  bool Remove(const types::Value* args) override {
    if (!args[0].is_null() && !candidates_.empty() && !Beats(candidates_.front().get(), args[0]))
      candidates_.pop_front();
    return true;
  }
  types::Value Result(Arena* arena) override {
    return candidates_.empty() ? types::Value::Null()
                               : RetainValue(candidates_.front().get(), arena);
  }

 private:
  bool Beats(const types::Value& a, const types::Value& b) const {
    const int order = CompareValues(a, b, type_);
    return maximum_ ? order > 0 : order < 0;
  }

  types::DataType type_;
  bool maximum_;
  std::deque<OwnedValue> candidates_;  // In row order, which is also from best to worst.
};

}  // namespace sixfold::exec
