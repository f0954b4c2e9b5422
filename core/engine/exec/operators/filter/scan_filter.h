// ScanFilter applies the conditions of a table scan, with typed filters where it can.
//
// Conditions are evaluated in order, and a condition that may raise a warning must see the same
// rows as it would without typed filters. The conditions therefore form three groups:
//
//   leading   Typed filters. The table reader can apply them before it decodes the rows.
//   middle    Evaluated as expressions, one row at a time, from the first condition that has no
//             typed filter to the last.
//   trailing  Typed filters.
//
// At first all conditions are in the middle group, so that a short scan compiles nothing. Later
// attempts are made at growing intervals, because a constant is known only once it was evaluated.
#pragma once

#include <vector>

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/operators/filter/typed_filters.h"

namespace sixfold::exec {

/// Filters the batches of one table for one execution. As a txn::ChunkFilter, it stands for the
/// leading group.
class ScanFilter final : public txn::ChunkFilter {
 public:
  /// `access` and `conditions` must outlive the filter.
  ScanFilter(const TableAccess& access, const std::vector<Expression*>& conditions)
      : access_(access), conditions_(conditions) {}

  /// Must be called before each batch is read. It may move conditions out of the middle group.
  void Prepare(EvalContext& context) {
    if (++batches_ == next_attempt_) Compile(context);
  }
  bool has_leading() const { return leading_ > 0; }
  txn::RowMask Select(txn::ChunkColumns& columns, txn::RowMask rows) const override;

  /// Works like FilterBatch(). `leading_applied` is true if the reader has applied the leading
  /// group to the batch.
  void Apply(bool leading_applied, EvalContext& context, RowBatch* batch,
             std::vector<uint64_t>* numbers) const;

 private:
  void Compile(EvalContext& context);
  void ApplyTyped(std::span<const FilterPtr> filters, RowBatch* batch,
                  std::vector<uint64_t>* numbers) const;
  uint32_t slot_end() const;

  const TableAccess& access_;
  const std::vector<Expression*>& conditions_;
  /// Has an element for each condition, which may be null. It is empty before the first attempt.
  std::vector<FilterPtr> typed_;
  size_t leading_ = 0;
  std::vector<Expression*> middle_;
  uint64_t batches_ = 0;
  uint64_t next_attempt_ = 3;
};

}  // namespace sixfold::exec
