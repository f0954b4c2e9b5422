// Collects the per-operator statistics that EXPLAIN ANALYZE shows.
#pragma once

#include "core/base/clock.h"
#include "core/engine/exec/operators/cursor.h"
#include "core/engine/plan/execution_environment.h"

namespace sixfold::exec {

/// Wraps another cursor and records its loops, rows and elapsed time in the execution's profile.
class ProfiledCursor final : public Cursor {
 public:
  ProfiledCursor(const PlanNode& node, std::unique_ptr<Cursor> cursor, Execution& execution)
      : cursor_(std::move(cursor)),
        clock_(execution.instance().clock()),
        profile_((*execution.profile)[&node]) {}

  void Open(const EvalContext* outer) override {
    profile_.loops++;
    first_ = true;
    const uint64_t begin = clock_.MonotonicNanos();
    cursor_->Open(outer);
    RecordElapsed(begin);
  }

  RowBatch* Next() override {
    const uint64_t begin = clock_.MonotonicNanos();
    RowBatch* batch = cursor_->Next();
    RecordElapsed(begin);
    first_ = false;
    if (batch != nullptr) profile_.rows += batch->rows();
    return batch;
  }

 private:
  void RecordElapsed(uint64_t begin) {
    const uint64_t ns = clock_.MonotonicNanos() - begin;
    profile_.total_ns += ns;
    if (first_) profile_.first_ns += ns;
  }

  std::unique_ptr<Cursor> cursor_;
  Clock& clock_;
  plan::NodeProfile& profile_;  // References into an unordered_map remain valid on insertion.
  /// True until the first Next() after Open() has returned.
  bool first_ = true;
};

}  // namespace sixfold::exec
