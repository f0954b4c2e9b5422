#include "core/exec/operators/window_input.h"

#include <algorithm>
#include <utility>

#include "core/plan/bind/block.h"
#include "core/plan/expression/nodes.h"
#include "core/plan/session_context.h"
#include "core/txn/transaction.h"

namespace sixfold::exec {

namespace {
/// What is too large still, after so many partings, is a few large partitions.
constexpr uint32_t kWindowPartingsMax = 3;
}  // namespace

WindowInput::WindowInput(const QueryBlock& block, uint32_t input_width, Execution& execution)
    : block_(block),
      input_width_(input_width),
      execution_(execution),
      rows_(LayOut(), &execution.memory()),
      row_(rows_.width() + 1) {
  FindCommonKeys();
}

uint32_t WindowInput::LayOut() {
  uint32_t width = input_width_;
  for (const WindowCall& call : block_.windows) {
    WindowSlots& in = slots_.emplace_back();
    in.partition = width;
    in.order = in.partition + static_cast<uint32_t>(call.partition_by.size());
    in.args = in.order + static_cast<uint32_t>(call.order_by.size());
    width = in.args + static_cast<uint32_t>(call.args.size());
  }
  return width;
}

void WindowInput::FindCommonKeys() {
  const std::vector<Expression*>& keys = block_.windows.front().partition_by;
  std::vector<types::DataType> types;
  for (uint32_t k = 0; k < keys.size(); k++) {
    const auto is_key = [&](const Expression* e) { return plan::SameExpression(e, keys[k]); };
    const auto has_key = [&](const WindowCall& call) {
      return std::ranges::any_of(call.partition_by, is_key);
    };
    if (!std::ranges::all_of(block_.windows, has_key)) continue;
    key_slots_.push_back(slots_.front().partition + k);
    types.push_back(keys[k]->type());
  }
  key_.resize(key_slots_.size());
  if (!key_.empty()) hasher_ = std::make_unique<HashIndex>(&rows_, key_slots_, std::move(types));
}

void WindowInput::Clear() {
  rows_.Clear();
  is_new_ = true;
  depth_ = 0;
  spilled_ = nullptr;
  pending_.clear();
}

void WindowInput::Add(EvalContext& context) {
  uint32_t at = 0;
  for (; at < input_width_; at++) row_[at] = context.batch->at(at, context.row);
  for (const WindowCall& call : block_.windows) {
    for (Expression* e : call.partition_by) row_[at++] = e->Eval(context);
    for (const SortKey& key : call.order_by) row_[at++] = key.expression->Eval(context);
    for (Expression* e : call.args) row_[at++] = e->Eval(context);
  }
  Take(row_.data());
}

void WindowInput::Take(const types::Value* row) {
  if (spilled_ != nullptr) return spilled_->Append(HashOfKeys(row), row);
  rows_.Append(row);
  const bool can_part = hasher_ != nullptr && depth_ < kWindowPartingsMax;
  if (can_part && rows_.bytes() > execution_.SpillBytes()) BeginSpill();
}

uint64_t WindowInput::HashOfKeys(const types::Value* row) {
  scratch_.Reset();
  for (size_t k = 0; k < key_.size(); k++) {
    const Expression* key = block_.windows.front().partition_by[key_slots_[k] - input_width_];
    key_[k] = AsKey(row[key_slots_[k]], key->type(), &scratch_);
  }
  return hasher_->Hash(key_.data());
}

void WindowInput::BeginSpill() {
  ++execution_.work().internal_tables_on_disk;
  spilled_ = std::make_shared<SpillPartitions>(execution_, rows_.width(), depth_);
  for (const types::Value* row : rows_.rows()) spilled_->Append(HashOfKeys(row), row);
  rows_.Clear();
}

bool WindowInput::NextPart() {
  if (std::exchange(is_new_, false) && spilled_ == nullptr) return !rows_.empty();
  do {
    if (spilled_ != nullptr) AddPending(std::exchange(spilled_, nullptr), &pending_);
    if (pending_.empty()) return false;
    const PendingPart source = std::move(pending_.back());
    pending_.pop_back();
    rows_.Clear();
    depth_ = source.of->depth() + 1;
    SpillFile::Reader reader(source.of->part(source.part));
    for (Arena arena; reader.Next(row_.data(), &arena); arena.Reset()) Take(row_.data());
    execution_.session().CheckInterrupted();
  } while (spilled_ != nullptr);
  return true;
}

}  // namespace sixfold::exec
