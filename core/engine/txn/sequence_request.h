// Describes the operations on a sequence as values, so that they can be sent to another instance.
#pragma once

#include <cstdint>

#include "core/engine/txn/catalog/catalog_store.h"

namespace sixfold::txn {

struct SequenceRequest {
  enum class Operation : uint8_t {
    kTake,   // Takes `count` numbers of the form offset + n * increment.
    kRaise,  // Raises the sequence to at least `value`.
    kLower,  // Lowers the sequence to `value` if it is still at `expected`.
    kSet,    // Sets the sequence to `value`.
    kRead,
  };

  Operation operation = Operation::kRead;
  SequenceKind kind = SequenceKind::kIds;
  uint64_t id = 0;
  uint64_t initial = 0;  // The lowest value that the sequence has when it is first used.
  uint64_t value = 0;
  uint64_t expected = 0;
  uint64_t count = 1;
  uint64_t increment = 1;
  uint64_t offset = 0;
};

struct SequenceResult {
  /// The first number for kTake. For kRaise and kLower, 1 if the sequence has changed.
  uint64_t result = 0;
  uint64_t last = 0;  // The highest number that has been taken from the sequence.
};

}  // namespace sixfold::txn
