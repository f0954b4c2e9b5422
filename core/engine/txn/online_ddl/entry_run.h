// EntryRun collects changes to index entries in memory, sorts them, and hands them out in key
// order. Storage applies and checkpoints ascending keys much faster than scattered ones.
//
// States: filling -> (Sort) -> draining -> (the last TakeInto) -> empty. Each key may be added
// once.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

class EntryRun {
 public:
  /// Copies an entry into the run. An empty `value` stands for the deletion of the key.
  void Add(std::string_view key, std::string_view value);
  /// Returns the memory that the added entries take.
  size_t bytes() const { return bytes_; }

  void Sort();
  /// Returns true if no entry is left to take.
  bool empty() const { return taken_ == slots_.size(); }
  /// Appends the next entries to `mutations`, until they have freed `bytes` of bytes() or the run
  /// is empty. The mutations point into the run.
  void TakeInto(size_t bytes, std::vector<storage::Mutation>* mutations);

 private:
  struct Slot {
    uint64_t head;     // The part of the key by which the slot is being sorted (see key_sort.h).
    const char* data;  // The key, followed by the value.
    uint32_t key_bytes;
    uint32_t value_bytes;

    std::string_view key() const { return {data, key_bytes}; }
    int order() const { return 0; }  // No two keys are equal.
    size_t bytes() const { return sizeof(Slot) + key_bytes + value_bytes; }
  };

  Arena arena_;
  std::vector<Slot> slots_;
  size_t bytes_ = 0;
  size_t taken_ = 0;
};

}  // namespace sixfold::txn
