#include "core/engine/exec/pushdown/pushed_cursors.h"

#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/parallel/sliced_cursor.h"
#include "core/engine/exec/parallel/two_phase_plan.h"
#include "core/engine/exec/pushdown/reply_stream.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::exec::pushdown {
namespace {

Fragment FragmentOfScan(const plan::TableScan& scan) {
  const TableAccess& access = scan.access;
  const auto slot_end = access.slot_begin + static_cast<uint32_t>(access.columns.size());
  return {.root = &scan, .scan = &scan, .slots = {access.slot_begin, slot_end, access.width}};
}

class PushedScanCursor final : public Cursor {
 public:
  PushedScanCursor(const PushedNode& pushed, Execution& execution)
      : pushed_(pushed),
        execution_(execution),
        fragment_(FragmentOfScan(*pushed.scan)),
        plain_(fragment_, *pushed.scan, execution) {}

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    started_ = reads_plain_ = false;
    stream_.reset();
    unfinished_.clear();
    next_unfinished_ = 0;
  }

  RowBatch* Next() override {
    if (!std::exchange(started_, true)) Start();
    if (stream_ != nullptr) {
      if (RowBatch* batch = stream_->Next()) return batch;
      unfinished_ = std::exchange(stream_, nullptr)->Unfinished();
    }
    while (true) {
      if (RowBatch* batch = reads_plain_ ? plain_.Next() : nullptr) return batch;
      if (next_unfinished_ == unfinished_.size()) return nullptr;
      OpenPlain({.keys = &unfinished_[next_unfinished_++]});
    }
  }

 private:
  void Start() {
    if (plain_.accepts_slices())
      stream_ = ReplyStream::Open(*pushed_.scan, pushed_.program, fragment_.slots, *pushed_.memory,
                                  execution_);
    if (stream_ == nullptr) OpenPlain(Slice());
  }

  void OpenPlain(const Slice& slice) {
    plain_.Open(slice, outer_);
    reads_plain_ = true;
  }

  const PushedNode pushed_;
  Execution& execution_;
  const Fragment fragment_;
  const EvalContext* outer_ = nullptr;
  bool started_ = false;
  std::unique_ptr<ReplyStream> stream_;
  std::vector<txn::KeySlice> unfinished_;  // The key ranges that are left to `plain_`.
  size_t next_unfinished_ = 0;
  SlicedCursor plain_;
  bool reads_plain_ = false;
};

/// Ends the final phase of an aggregation whose partial rows are incomplete.
struct RequestFailed {};

/// Supplies the partial rows as the child of the final phase.
class PushedPartialRows final : public Cursor, public CursorFactory {
 public:
  explicit PushedPartialRows(ReplyStream& stream) : stream_(stream) {}

  std::unique_ptr<Cursor> Make(const PlanNode&, Execution&) override {
    return std::make_unique<PushedPartialRows>(stream_);
  }
  void Open(const EvalContext*) override {}
  RowBatch* Next() override {
    RowBatch* const batch = stream_.Next();
    if (batch == nullptr && !stream_.Unfinished().empty()) throw RequestFailed();
    return batch;
  }

 private:
  ReplyStream& stream_;
};

class PushedAggregateCursor final : public Cursor {
 public:
  PushedAggregateCursor(const PlanNode& node, const PushedNode& pushed, Execution& execution)
      : pushed_(pushed), execution_(execution), plan_(TwoPhasePlan::Create(node, execution)) {
    const CursorFactoryScope no_pushdown(execution, nullptr);
    ordinary_ = NewPlainCursor(node, execution);
  }

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    started_ = false;
    final_.reset();
  }

  RowBatch* Next() override {
    RowBatch* batch = nullptr;
    if (std::exchange(started_, true)) {
      if (final_ == nullptr) return ordinary_->Next();
      batch = final_->Next();
    } else if (!TryFinalPhase(&batch)) {
      ordinary_->Open(outer_);
      return ordinary_->Next();
    }
    return batch == nullptr ? nullptr : plan_->Finish(batch);
  }

 private:
  /// Combines the partial rows and sets `*first` to the first batch of the result. Returns false if
  /// the ordinary operator must run instead.
  bool TryFinalPhase(RowBatch** first) {
    const uint32_t width = plan_->partial_width();
    const auto stream = ReplyStream::Open(*pushed_.scan, pushed_.program, {0, width, width},
                                          *pushed_.memory, execution_);
    if (stream == nullptr) return false;
    txn::StatementWork work_before = execution_.work();
    PushedPartialRows partial_rows(*stream);
    const CursorFactoryScope scope(execution_, &partial_rows);
    try {
      final_ = NewPlainCursor(plan_->final_phase(), execution_);
      final_->Open(outer_);
      *first = final_->Next();  // This reads all partial rows, so `stream` is not used again.
      return true;
    } catch (const RequestFailed&) {
      final_.reset();
      // The ordinary operator counts the same work again.
      work_before.pushdown_fallbacks = execution_.work().pushdown_fallbacks;
      execution_.work() = work_before;
      return false;
    }
  }

  const PushedNode pushed_;
  Execution& execution_;
  const std::unique_ptr<TwoPhasePlan> plan_;
  std::unique_ptr<Cursor> ordinary_;
  const EvalContext* outer_ = nullptr;
  bool started_ = false;
  std::unique_ptr<Cursor> final_;  // Null if the ordinary operator runs.
};

}  // namespace

std::unique_ptr<Cursor> MakePushedScanCursor(const PushedNode& pushed, Execution& execution) {
  return std::make_unique<PushedScanCursor>(pushed, execution);
}

std::unique_ptr<Cursor> MakePushedAggregateCursor(const PlanNode& node, const PushedNode& pushed,
                                                  Execution& execution) {
  return std::make_unique<PushedAggregateCursor>(node, pushed, execution);
}

}  // namespace sixfold::exec::pushdown
