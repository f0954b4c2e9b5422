// Storage does not know how many keys a range has, so the boundaries are found by bisection of the
// key space. Each half is first narrowed to the keys that exist in it. Gaps between clusters of
// keys, and the unused values of a key byte, therefore do not produce empty slices.
#include "core/engine/txn/table/key_slice.h"

#include <algorithm>
#include <deque>
#include <optional>

#include "core/base/bytes.h"
#include "core/base/work_monitor.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/table/index_range.h"
#include "core/engine/txn/table/row_chunk.h"

namespace sixfold::txn {
namespace {

/// Every slice opens the scan in every partition, so the cost grows with the square of this number.
constexpr size_t kMaxSlicedStores = 128;

/// Two keys, of which the first is not greater than the second.
struct KeyPair {
  std::string low, high;
};

/// Returns a key in (low, high] that lies about halfway between the two different keys.
std::string KeyInTheMiddle(const KeyPair& keys) {
  std::string middle(keys.low.begin(), std::ranges::mismatch(keys.low, keys.high).in1);
  const auto next_word = [&](const std::string& key) {
    std::string word = key.substr(middle.size(), sizeof(uint64_t));
    word.resize(sizeof(uint64_t), '\0');
    return LoadBigEndian64(word.data());
  };
  const uint64_t low = next_word(keys.low), high = next_word(keys.high);
  PutBigEndian64(&middle, high - (high - low) / 2);
  return std::min(middle, keys.high);
}

/// Returns at most `count` existing keys, in ascending order, that divide the range [low, high).
std::vector<std::string> FindSliceBoundaries(storage::ReadView& view, const KeyPair& range,
                                             size_t count) {
  MergedCursor cursor(view, nullptr, kSeeAllStatements, range.low, range.high);
  const auto current = [&] { return cursor.Valid() ? std::string(cursor.key()) : std::string(); };
  std::deque<KeyPair> undivided(1);
  cursor.SeekForward(range.low);
  undivided[0].low = current();
  cursor.SeekBackward({});
  undivided[0].high = current();
  std::vector<std::string> boundaries;
  for (; !undivided.empty() && boundaries.size() < count; undivided.pop_front()) {
    CountWork(range.low.size());
    const KeyPair& keys = undivided.front();
    if (keys.low >= keys.high) continue;
    const std::string middle = KeyInTheMiddle(keys);
    cursor.SeekBackward(middle);
    undivided.push_back({keys.low, current()});
    cursor.SeekForward(middle);
    if (!cursor.Valid()) break;
    boundaries.push_back(current());
    undivided.push_back({current(), keys.high});
  }
  std::ranges::sort(boundaries);
  return boundaries;
}

/// Returns the smallest key range [low, high) that contains all `ranges`, which is empty if they
/// are. Returns nullopt if the ranges are not in key order.
std::optional<KeyPair> EnclosingKeyRange(const catalog::TableDef& store,
                                         std::span<const ScanRequest> ranges) {
  KeyPair all, one;
  for (const ScanRequest& range : ranges) {
    const RangeShape shape = EncodeRange(store, store.indexes[range.index], range.lower,
                                         range.upper, &one.low, &one.high);
    if (shape == RangeShape::kEmpty) continue;
    if (one.low < all.high || one.high.empty()) return std::nullopt;
    if (all.low.empty()) all.low = one.low;
    all.high = one.high;
  }
  return all;
}

/// Returns the number of rows of `store` in `ranges`, but stops counting at about `limit`.
size_t CountRowsUpTo(size_t limit, storage::ReadView& view, const catalog::TableDef& store,
                     std::span<const ScanRequest> ranges) {
  size_t rows = 0;
  KeyPair keys;
  RowChunk chunk;
  for (const ScanRequest& range : ranges) {
    if (rows >= limit) break;
    const RangeShape shape = EncodeRange(store, store.indexes[range.index], range.lower,
                                         range.upper, &keys.low, &keys.high);
    if (shape == RangeShape::kEmpty) continue;
    MergedCursor cursor(view, nullptr, kSeeAllStatements, keys.low, keys.high);
    for (cursor.SeekForward(keys.low); cursor.Valid() && rows < limit;)
      rows += chunk.Fill(cursor, false, kChunkRows).size();
  }
  return rows;
}

/// Appends about `count` slices of `store`. Returns false if the scan cannot be divided.
bool AppendSlicesOfStore(storage::ReadView& view, const catalog::TableDef& store,
                         std::span<const ScanRequest> ranges, size_t count,
                         std::vector<KeySlice>* slices) {
  const std::optional<KeyPair> keys = EnclosingKeyRange(store, ranges);
  if (!keys) return false;
  slices->push_back({.store = store.id});
  if (keys->low.empty() || count < 2) return true;
  for (std::string& boundary : FindSliceBoundaries(view, *keys, count - 1)) {
    slices->back().end = boundary;
    slices->push_back({.store = store.id, .begin = std::move(boundary)});
  }
  return true;
}

}  // namespace

KeySlice::Overlap KeySlice::Clip(TableId range_store, std::string* range_begin,
                                 std::string* range_end) const {
  if (range_store != store) return Overlap::kNone;
  const bool has_start = *range_begin >= begin;
  if (!has_start) *range_begin = begin;
  if (!end.empty() && (range_end->empty() || end < *range_end)) *range_end = end;
  if (!range_end->empty() && *range_begin >= *range_end) return Overlap::kNone;
  return has_start ? Overlap::kWithStart : Overlap::kWithoutStart;
}

std::vector<std::string> DivideKeyRange(storage::ReadView& view, std::string begin, std::string end,
                                        size_t count) {
  return FindSliceBoundaries(view, {std::move(begin), std::move(end)}, count);
}

std::vector<KeySlice> SliceScan(storage::ReadView& view, const catalog::TableDef& table,
                                std::span<const ScanRequest> ranges, const SliceOptions& options) {
  if (ranges.empty()) return {};
  std::vector<const catalog::TableDef*> stores;
  if (table.partitioning.active()) {
    // These scans alternate between the partitions.
    if (ranges.size() > 1 || ranges[0].ordered || ranges[0].backward) return {};
    if (table.stores.size() > kMaxSlicedStores) return {};
    for (const catalog::TablePtr& store : table.stores) stores.push_back(store.get());
  } else {
    stores.push_back(&table);
  }
  size_t missing_rows = options.min_rows;
  for (const catalog::TableDef* store : stores)
    missing_rows -= std::min(missing_rows, CountRowsUpTo(missing_rows, view, *store, ranges));
  if (missing_rows > 0) return {};
  std::vector<KeySlice> slices;
  for (const catalog::TableDef* store : stores) {
    if (!AppendSlicesOfStore(view, *store, ranges, options.count / stores.size(), &slices))
      return {};
  }
  if (ranges[0].backward) std::ranges::reverse(slices);
  return slices;
}

}  // namespace sixfold::txn
