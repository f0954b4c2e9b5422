// Implements the cursor that runs an aggregation or a top-N sort in two phases.
//
// Both operators read all of their input before they return a row. The attempt can therefore be
// abandoned without a trace, and the ordinary operator then runs from the start. That happens:
//
// - If a worker meets a warning or an error. The ordinary operator then runs serially, and raises
//   exactly the conditions of the serial plan.
// - If the partial phase does not reduce the number of rows much, as in a GROUP BY with many
//   groups. The ordinary operator then gathers the rows of the fragment from the workers.
#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/parallel/parallel_cursors.h"
#include "core/engine/exec/parallel/slice_exchange.h"
#include "core/engine/exec/parallel/two_phase_plan.h"

namespace sixfold::exec {
namespace {

/// Larger slices have relatively smaller results, but a thread finishes its slice before it yields.
constexpr double kMaxPartialSliceWork = 65'536;
/// The partial phase pays off if it returns at most one row for this many rows that it reads.
constexpr uint64_t kMinPartialReduction = 8;
/// The reduction is measured once, on the first slices that have read this many rows.
constexpr uint64_t kReductionSampleRows = 2048;

/// Unwinds the final phase when the attempt is abandoned.
struct TwoPhasesAbandoned : std::exception {};

/// Returns the rows of the partial phase, slice by slice.
class PartialRowsCursor final : public Cursor {
 public:
  explicit PartialRowsCursor(SliceExchange& exchange) : exchange_(exchange) {}

  void Open(const EvalContext*) override {}

  RowBatch* Next() override {
    while (true) {
      if (RowBatch* batch = output_ == nullptr ? nullptr : output_->Next()) return batch;
      const std::optional<SliceExchange::Result> next = exchange_.Next();
      output_ = next ? next->output : nullptr;
      if (!next) return nullptr;
      if (output_ == nullptr || !ReducesRows(*output_)) throw TwoPhasesAbandoned();
    }
  }

 private:
  bool ReducesRows(const SliceOutput& output) {
    if (rows_read_ >= kReductionSampleRows) return true;
    rows_read_ += output.work.counters.rows_examined;
    rows_returned_ += output.rows();
    return rows_read_ < kReductionSampleRows || rows_returned_ * kMinPartialReduction <= rows_read_;
  }

  SliceExchange& exchange_;
  SliceOutput* output_ = nullptr;
  uint64_t rows_read_ = 0, rows_returned_ = 0;
};

/// Supplies a PartialRowsCursor as the child of the final phase.
class PartialRowsFactory final : public CursorFactory {
 public:
  explicit PartialRowsFactory(SliceExchange& exchange) : exchange_(exchange) {}
  std::unique_ptr<Cursor> Make(const PlanNode&, Execution&) override {
    return std::make_unique<PartialRowsCursor>(exchange_);
  }

 private:
  SliceExchange& exchange_;
};

class TwoPhaseCursor final : public Cursor {
 public:
  TwoPhaseCursor(const PlanNode& node, const Fragment& fragment,
                 std::shared_ptr<SlicePlanner> planner, Execution& execution)
      : node_(node),
        fragment_(fragment),
        planner_(std::move(planner)),
        execution_(execution),
        ordinary_(NewPlainCursor(node, execution)) {}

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
    } else if (!TryTwoPhases(&batch)) {
      ordinary_->Open(outer_);
      return ordinary_->Next();
    }
    return batch == nullptr ? nullptr : plan_->Finish(batch);
  }

 private:
  /// Runs both phases and sets `*first` to the first batch of the final one. Returns false if the
  /// ordinary operator must run instead.
  bool TryTwoPhases(RowBatch** first) {
    if (planner_->Refusal(fragment_)) return false;
    plan_ = TwoPhasePlan::Create(node_, execution_);
    if (plan_ == nullptr) return false;
    const std::vector<txn::KeySlice> keys = planner_->DivideScan(fragment_, kMaxPartialSliceWork);
    if (keys.empty()) return false;
    const uint32_t width = plan_->partial_width();
    SliceExchange exchange(
        {&fragment_, &plan_->partial_phase(), {0, width, width}, &planner_->memory()},
        SlicesOf(keys), SliceExchange::CallerReads::kNone, execution_);
    return TryFinalPhase(exchange, first);
  }

  bool TryFinalPhase(SliceExchange& exchange, RowBatch** first) {
    PartialRowsFactory factory(exchange);
    const CursorFactoryScope scope(execution_, &factory);
    const txn::StatementWork work_before = execution_.work();
    try {
      final_ = NewPlainCursor(plan_->final_phase(), execution_);
      final_->Open(outer_);
      *first = final_->Next();  // This reads all partial rows, so `exchange` is not used again.
      return true;
    } catch (const TwoPhasesAbandoned&) {
      final_.reset();
      execution_.environment().CheckInterrupted();
      execution_.work() = work_before;
      exchange.DiscardWork();
      if (exchange.has_failed()) planner_->RecordFailure();
      return false;
    }
  }

  const PlanNode& node_;
  const Fragment fragment_;
  const std::shared_ptr<SlicePlanner> planner_;
  Execution& execution_;
  const std::unique_ptr<Cursor> ordinary_;
  const EvalContext* outer_ = nullptr;
  bool started_ = false;
  std::unique_ptr<TwoPhasePlan> plan_;
  std::unique_ptr<Cursor> final_;  // Null if the ordinary operator runs.
};

}  // namespace

std::unique_ptr<Cursor> MakeTwoPhaseCursor(const PlanNode& node, const Fragment& fragment,
                                           std::shared_ptr<SlicePlanner> planner,
                                           Execution& execution) {
  return std::make_unique<TwoPhaseCursor>(node, fragment, std::move(planner), execution);
}

}  // namespace sixfold::exec
