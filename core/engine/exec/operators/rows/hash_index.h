// A hash index over the rows of a RowStore.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/types/compare.h"
#include "core/engine/types/data_type.h"

namespace sixfold::exec {

/// Returns true if the value is stored as a 64-bit integer, as integers and temporal values are.
inline bool HasIntegerBits(const types::Value& value) {
  using enum types::ValueKind;
  const types::ValueKind kind = value.kind();
  return kind == kInt || kind == kUint || kind == kDate || kind == kTime || kind == kDatetime;
}

/// Returns true if two values belong to the same group. NULL equals NULL. Unlike sorting, this
/// compares SET values by their text, which does not show a leading empty member.
inline bool IsSameKeyValue(const types::Value& a, const types::Value& b,
                           const types::DataType& type) {
  if (a.kind() == b.kind()) {
    if (HasIntegerBits(a)) return a.int_value() == b.int_value();
    if (a.is_string() && type.id != types::TypeId::kEnum && a.bytes() == b.bytes()) return true;
  }
  return CompareSameType(a, b, type) == 0;
}

/// Finds the rows of a RowStore by the values of its key columns. The table uses open addressing
/// and stores row numbers. Rows with equal keys are chained in insertion order. NULL equals NULL.
class HashIndex {
 public:
  static constexpr uint32_t kNone = UINT32_MAX;

  HashIndex(const RowStore* store, std::vector<uint32_t> columns,
            std::vector<types::DataType> types)
      : store_(store), columns_(std::move(columns)), types_(std::move(types)) {
    Clear();
  }

  void Clear() {
    slots_.assign(kFirstSlots, {});
    links_.clear();
    distinct_ = 0;
  }

  /// Returns the hash of `key`, which has one value per key column.
  uint64_t Hash(const types::Value* key) const {
    uint64_t hash = 0x9e3779b97f4a7c15ull;
    for (size_t i = 0; i < types_.size(); i++) {
      hash ^= HasIntegerBits(key[i]) ? key[i].uint_value() : HashOf(key[i], types_[i]);
      hash *= 0xff51afd7ed558ccdull;
      hash ^= hash >> 32;
    }
    hash *= 0xc4ceb9fe1a85ec53ull;
    return hash ^ hash >> 32;
  }

  /// Returns the number of the first row with this key, or kNone if there is none.
  uint32_t Find(const types::Value* key, uint64_t hash) const {
    const auto tag = static_cast<uint32_t>(hash);
    const size_t mask = slots_.size() - 1;
    for (size_t at = tag & mask;; at = (at + 1) & mask) {
      const Slot slot = slots_[at];
      if (slot.row == kNone || (slot.tag == tag && Matches(slot.row, key))) return slot.row;
    }
  }
  /// Returns the number of the next row with the same key as `row`, or kNone if there is none.
  uint32_t NextEqual(uint32_t row) const { return links_[row].next; }

  /// Indexes the next row of the store, whose key is `key`. This or AddDistinct() must be called
  /// once for each row of the store, in order.
  void Add(const types::Value* key, uint64_t hash) {
    const uint32_t first = Find(key, hash);
    if (first == kNone) return AddDistinct(hash);
    const auto row = static_cast<uint32_t>(links_.size());
    links_.push_back({.last = row});
    links_[std::exchange(links_[first].last, row)].next = row;
  }
  /// Indexes the next row of the store, for whose key Find() has just returned kNone.
  void AddDistinct(uint64_t hash) {
    const auto row = static_cast<uint32_t>(links_.size());
    links_.push_back({.last = row});
    if (++distinct_ * 2 > slots_.size()) Rehash(slots_.size() * 4);
    Place({.tag = static_cast<uint32_t>(hash), .row = row});
  }
  /// Indexes all rows of the store, whose key columns must be its first columns. The index must be
  /// empty. This is faster than calling Add() for each row, because the table never grows and the
  /// cache misses of several rows overlap.
  void AddAll() {
    constexpr size_t kRowsAhead = 16;
    const size_t rows = store_->size();
    links_.reserve(rows);
    if (rows * 2 > slots_.size()) Rehash(std::bit_ceil(rows * 2));
    std::array<uint64_t, kRowsAhead> hashes;
    for (size_t first = 0; first < rows; first += kRowsAhead) {
      const size_t count = std::min(kRowsAhead, rows - first);
      CountWork(count);
      for (size_t i = 0; i < count; i++) {
        hashes[i] = Hash(store_->row(first + i));
        __builtin_prefetch(&slots_[hashes[i] & (slots_.size() - 1)]);
      }
      for (size_t i = 0; i < count; i++) Add(store_->row(first + i), hashes[i]);
    }
  }

 private:
  static constexpr size_t kFirstSlots = 64;

  /// Refers to the first row of one distinct key. The tag, which is the low half of the hash, lets
  /// a search pass other keys without reading their rows.
  struct Slot {
    uint32_t tag = 0;
    uint32_t row = kNone;
  };
  struct Link {
    uint32_t next = kNone;  // The next row with the same key.
    uint32_t last = kNone;  // For the first row of a chain, the last row of the chain.
  };

  bool Matches(uint32_t row, const types::Value* key) const {
    const types::Value* values = store_->row(row);
    for (size_t i = 0; i < columns_.size(); i++) {
      if (!IsSameKeyValue(values[columns_[i]], key[i], types_[i])) return false;
    }
    return true;
  }
  void Place(Slot slot) {
    const size_t mask = slots_.size() - 1;
    size_t at = slot.tag & mask;
    while (slots_[at].row != kNone) at = (at + 1) & mask;
    slots_[at] = slot;
  }
  void Rehash(size_t slot_count) {
    for (const Slot slot : std::exchange(slots_, std::vector<Slot>(slot_count))) {
      if (slot.row != kNone) Place(slot);
    }
  }

  const RowStore* store_;
  std::vector<uint32_t> columns_;
  std::vector<types::DataType> types_;
  std::vector<Slot> slots_;  // The size is a power of two, and at most half are used.
  std::vector<Link> links_;  // One for each row.
  size_t distinct_ = 0;
};

}  // namespace sixfold::exec
