// Defines Slice, the unit of work of a parallel query, and SlicedCursor, which runs the ordinary
// cursors of a fragment on one slice at a time.
#pragma once

#include <cstddef>
#include <memory>

#include "core/engine/exec/operators/cursor_factory.h"
#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/exec/parallel/fragment.h"

namespace sixfold::exec {

/// A part of the source of a fragment. The default value stands for the whole source.
struct Slice {
  const txn::KeySlice* keys = nullptr;  // A key range of Fragment::scan.
  const RowStore* rows = nullptr;       // The rows [begin, end) that Fragment::input has returned.
  size_t begin = 0, end = 0;
};

class SlicedCursor final : private CursorFactory {
 public:
  /// Creates the cursors of `root`, which is the root of `fragment` or a node above it.
  /// `whole_input` is a cursor for Fragment::input. It is needed only to read the whole source.
  SlicedCursor(const Fragment& fragment, const PlanNode& root, Execution& execution,
               Cursor* whole_input = nullptr);

  /// Returns false if the cursors would ignore slices, so that only the whole source may be read.
  bool accepts_slices() const { return accepts_slices_; }
  /// Starts to read the result for `slice`, whose data must stay valid while it is read.
  void Open(const Slice& slice, const EvalContext* outer) {
    slice_ = slice;
    cursor_->Open(outer);
  }
  /// Returns the next batch as Cursor::Next() does.
  RowBatch* Next() { return cursor_->Next(); }

 private:
  std::unique_ptr<Cursor> Make(const PlanNode& node, Execution& execution) override;

  const Fragment& fragment_;
  Cursor* const whole_input_;
  Slice slice_;
  bool accepts_slices_ = false;
  std::unique_ptr<Cursor> cursor_;
};

}  // namespace sixfold::exec
