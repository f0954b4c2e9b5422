// Limits how often subqueries are bound again in order to plan another strategy for them. Without a
// limit, the work would grow exponentially with their nesting depth.
#pragma once

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class RebindBudget {
 public:
  /// Marks a subquery as being bound a second time, in order to plan another strategy for it. The
  /// destructor discards the blocks and tables that were recorded meanwhile, so that EXPLAIN and
  /// the plan's table list do not repeat them.
  class Attempt {
   public:
    explicit Attempt(RebindBudget* budget)
        : state_(budget->state_),
          blocks_(state_.memory.blocks.size()),
          used_tables_(state_.memory.used_tables.size()),
          selects_(state_.nesting.select_count) {
      budget->CountRebind();
    }
    ~Attempt() {
      state_.memory.blocks.resize(blocks_);
      state_.memory.used_tables.resize(used_tables_);
      state_.nesting.select_count = selects_;
    }
    Attempt(const Attempt&) = delete;

   private:
    BindState& state_;
    const size_t blocks_, used_tables_;
    const uint32_t selects_;
  };

  explicit RebindBudget(BindState& state) : state_(state) {}

  /// Returns true if a subquery may be bound again.
  bool MayRebind() const { return state_.memory.optimized && rebinds_ < kMaxRebinds; }
  /// Counts one repeated binding. An Attempt calls this itself.
  void CountRebind() { rebinds_++; }

 private:
  static constexpr uint32_t kMaxRebinds = 96;

  BindState& state_;
  uint32_t rebinds_ = 0;
};

}  // namespace sixfold::plan
