#include "core/engine/exec/operators/window/window_input.h"

#include <algorithm>
#include <utility>

#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::exec {

namespace {
/// The maximum depth of recursive splitting. A chunk that is still too large at this depth consists
/// of a few large window partitions.
constexpr uint32_t kMaxWindowSplitDepth = 3;
/// Sorting on disk for every pass is much slower than splitting by hash, so a chunk moves to disk
/// only at this multiple of the spill threshold. That is at most half of a statement's memory.
constexpr uint64_t kWindowSpillFactor = 4;

bool HaveSameKeys(const WindowCall& a, const WindowCall& b) {
  return std::ranges::equal(a.partition_by, b.partition_by, plan::SameExpression) &&
         std::ranges::equal(a.order_by, b.order_by, [](const SortKey& x, const SortKey& y) {
           return x.descending == y.descending && plan::SameExpression(x.expression, y.expression);
         });
}
}  // namespace

WindowInput::WindowInput(const QueryBlock& block, uint32_t input_width, Execution& execution)
    : block_(block),
      input_width_(input_width),
      execution_(execution),
      rows_(LayOut()),
      row_(rows_.width()) {
  FindCommonKeys();
}

uint32_t WindowInput::LayOut() {
  uint32_t result = input_width_;
  uint32_t width = input_width_ + static_cast<uint32_t>(block_.windows.size());
  const auto add_key = [&](Expression* key, bool descending, std::vector<plan::SortColumn>* to) {
    inputs_.push_back(key);
    to->push_back({width++, descending, key->type()});
    passes_.back().keys.push_back(to->back());
  };
  for (const WindowCall& call : block_.windows) {
    if (passes_.empty() || !HaveSameKeys(*passes_.back().calls.back().call, call)) {
      WindowPass& pass = passes_.emplace_back();
      for (Expression* key : call.partition_by) add_key(key, false, &pass.partition);
      for (const SortKey& key : call.order_by) add_key(key.expression, key.descending, &pass.order);
    }
    passes_.back().calls.push_back({&call, width, result++});
    inputs_.insert(inputs_.end(), call.args.begin(), call.args.end());
    width += static_cast<uint32_t>(call.args.size());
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
    key_slots_.push_back(passes_.front().partition[k].column);
    types.push_back(keys[k]->type());
  }
  key_.resize(key_slots_.size());
  if (!key_.empty()) hasher_ = std::make_unique<HashIndex>(&rows_, key_slots_, std::move(types));
}

void WindowInput::Clear() {
  rows_.Clear();
  on_disk_ = nullptr;
  is_new_ = true;
  depth_ = 0;
  spilled_ = nullptr;
  pending_.clear();
}

void WindowInput::Add(EvalContext& context) {
  for (uint32_t c = 0; c < input_width_; c++) row_[c] = context.batch->at(c, context.row);
  size_t at = input_width_;
  // The result slots.
  for (; at < row_.size() - inputs_.size(); at++) row_[at] = types::Value::Null();
  // MySQL stores these values in a temporary table, which rounds a quotient to the scale of its
  // type.
  for (Expression* input : inputs_)
    row_[at++] = AsKey(input->Eval(context), input->type(), context.arena);
  Take(row_.data());
}

void WindowInput::Take(const types::Value* row) {
  if (spilled_ != nullptr) return spilled_->Append(HashOfKeys(row), row);
  if (on_disk_ != nullptr) return on_disk_->Append(row);
  rows_.Append(row);
  if (rows_.bytes() <= execution_.SpillBytes()) return;
  if (hasher_ != nullptr && depth_ < kMaxWindowSplitDepth) return BeginSpill();
  if (rows_.bytes() > kWindowSpillFactor * execution_.SpillBytes()) MoveToDisk();
}

uint64_t WindowInput::HashOfKeys(const types::Value* row) {
  for (size_t k = 0; k < key_.size(); k++) key_[k] = row[key_slots_[k]];
  return hasher_->Hash(key_.data());
}

void WindowInput::BeginSpill() {
  ++execution_.work().internal_tables_on_disk;
  spilled_ = std::make_shared<SpillPartitions>(execution_, rows_.width(), depth_);
  for (const types::Value* row : rows_.rows()) spilled_->Append(HashOfKeys(row), row);
  rows_.Clear();
}

void WindowInput::MoveToDisk() {
  ++execution_.work().internal_tables_on_disk;
  on_disk_ = std::make_unique<PagedRows>(execution_, rows_.width());
  for (const types::Value* row : rows_.rows()) on_disk_->Append(row);
  rows_.Clear();
}

bool WindowInput::NextChunk() {
  if (std::exchange(is_new_, false) && spilled_ == nullptr)
    return !rows_.empty() || on_disk_ != nullptr;
  do {
    if (spilled_ != nullptr) AddPending(std::exchange(spilled_, nullptr), &pending_);
    if (pending_.empty()) return false;
    const PendingPart source = std::move(pending_.back());
    pending_.pop_back();
    rows_.Clear();
    depth_ = source.partitions->depth() + 1;
    SpillFile::Reader reader(source.partitions->part(source.part));
    for (Arena arena; reader.Next(row_.data(), &arena); arena.Reset()) Take(row_.data());
    execution_.environment().CheckInterrupted();
  } while (spilled_ != nullptr);
  return true;
}

}  // namespace sixfold::exec
