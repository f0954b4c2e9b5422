// Implements the cursor that concatenates the results of the slices of a fragment.
//
// The rows of a slice come either from a worker or from the session's own cursors. The latter is
// the case if no worker has claimed the slice when its turn comes, or if the worker has failed. A
// warning or an error is therefore raised by the session's thread, at the row that causes it.
//
// A scan is divided once. Any other source is read in rounds, and each round is divided.
#include "core/engine/exec/parallel/parallel_cursors.h"
#include "core/engine/exec/parallel/slice_exchange.h"

namespace sixfold::exec {
namespace {

/// The results of the slices are held in memory, so the slices are small.
constexpr double kMaxGatheredSliceWork = 8192;
constexpr size_t kMaxRowsPerRound = 32'768;

class GatherCursor final : public Cursor {
 public:
  GatherCursor(const Fragment& fragment, std::shared_ptr<SlicePlanner> planner,
               Execution& execution)
      : fragment_(fragment),
        planner_(std::move(planner)),
        execution_(execution),
        input_(fragment.input == nullptr ? nullptr : NewCursor(*fragment.input, execution)),
        input_rows_(fragment.input_slots.end - fragment.input_slots.begin),
        own_(fragment_, *fragment.root, execution, input_.get()) {}

  void Open(const EvalContext* outer) override {
    exchange_.reset();
    outer_ = outer;
    output_ = nullptr;
    started_ = reads_own_ = has_more_input_ = false;
  }

  RowBatch* Next() override {
    if (!std::exchange(started_, true)) Start();
    do {
      if (RowBatch* batch = NextOfSlice()) return batch;
    } while (OpenNextSlice());
    return nullptr;
  }

 private:
  void Start() {
    std::optional<plan::ParallelEvent> refusal = planner_->Refusal(fragment_);
    if (!refusal && !(own_.accepts_slices() && OpenSource()))
      refusal = plan::ParallelEvent::kNotChosen;
    if (!refusal) return;
    execution_.session().parallel_workers()->Count(*refusal);
    OpenOwn(Slice());
  }

  /// Prepares to read the source in slices. Returns false if it cannot be divided.
  bool OpenSource() {
    if (input_ != nullptr) {
      input_->Open(outer_);
      has_more_input_ = true;
      return true;
    }
    keys_ = planner_->DivideScan(fragment_, kMaxGatheredSliceWork);
    if (!keys_.empty()) StartExchange(SlicesOf(keys_));
    return !keys_.empty();
  }

  void StartExchange(std::vector<Slice> slices) {
    using enum SliceExchange::CallerReads;
    // A forced query uses both ways of computing a slice, even if it gets no other thread.
    exchange_.emplace(SliceTask{&fragment_, fragment_.root, fragment_.slots, &planner_->memory()},
                      std::move(slices), planner_->forced() ? kEveryOther : kAll, execution_);
  }

  void OpenOwn(const Slice& slice) {
    own_.Open(slice, outer_);
    reads_own_ = true;
  }

  RowBatch* NextOfSlice() {
    if (reads_own_) return own_.Next();
    return output_ == nullptr ? nullptr : output_->Next();
  }

  /// Moves to the next slice or round. Returns false at the end.
  bool OpenNextSlice() {
    reads_own_ = false;
    output_ = nullptr;
    if (!exchange_) return StartRound();
    if (const std::optional<SliceExchange::Result> next = exchange_->Next()) {
      output_ = next->output;
      if (output_ == nullptr) OpenOwn(*next->slice);
      return true;
    }
    if (exchange_->has_failed()) planner_->RecordFailure();
    exchange_.reset();
    return true;
  }

  /// Reads and divides the next rows of the input. Returns false if there are none.
  bool StartRound() {
    ReadInputRows();
    if (input_rows_.empty()) return false;
    std::vector<Slice> slices = planner_->DivideRows(fragment_, input_rows_, kMaxGatheredSliceWork);
    if (slices.size() > 1 && !planner_->Refusal(fragment_)) {
      StartExchange(std::move(slices));
    } else {
      OpenOwn({.rows = &input_rows_, .end = input_rows_.size()});
    }
    return true;
  }

  void ReadInputRows() {
    input_rows_.Clear();
    while (has_more_input_ && input_rows_.size() < kMaxRowsPerRound &&
           input_rows_.bytes() <= execution_.SpillBytes() / 4) {
      const RowBatch* const batch = input_->Next();
      has_more_input_ = batch != nullptr;
      for (uint32_t row = 0; has_more_input_ && row < batch->rows(); ++row)
        input_rows_.Append(*batch, row, fragment_.input_slots.begin);
    }
  }

  const Fragment fragment_;
  const std::shared_ptr<SlicePlanner> planner_;
  Execution& execution_;
  const EvalContext* outer_ = nullptr;
  bool started_ = false;

  // The source. The workers read it, so it is declared before the exchange.
  std::vector<txn::KeySlice> keys_;
  const std::unique_ptr<Cursor> input_;
  RowStore input_rows_;
  bool has_more_input_ = false;

  SlicedCursor own_;
  bool reads_own_ = false;  // True if the rows of the current slice come from `own_`.
  std::optional<SliceExchange> exchange_;
  SliceOutput* output_ = nullptr;  // The result of the current slice, if a worker has computed it.
};

}  // namespace

std::unique_ptr<Cursor> MakeGatherCursor(const Fragment& fragment,
                                         std::shared_ptr<SlicePlanner> planner,
                                         Execution& execution) {
  return std::make_unique<GatherCursor>(fragment, std::move(planner), execution);
}

}  // namespace sixfold::exec
