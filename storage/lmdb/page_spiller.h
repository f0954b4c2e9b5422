// Writes the pages of a large LMDB write transaction to disk while the transaction is running.
//
// LMDB copies each page that a transaction changes to the heap. It writes (spills) pages before the
// commit only once they exceed 512 MiB. A large transaction therefore needs that much memory, and
// its commit floods the disk, which delays the writes of the log for seconds. Spilling every few
// megabytes bounds both the memory and the queue of the disk.
//
// A spilled page goes to the place that the commit would have given it, and no committed state
// refers to that place. Atomicity and the file format are therefore not affected.
#pragma once

#include <cstddef>

#include "core/base/status.h"

struct MDB_txn;

namespace sixfold::storage {

/// Estimates the changed pages of one write transaction, which must outlive this object.
class PageSpiller {
 public:
  explicit PageSpiller(MDB_txn* txn) : txn_(txn) {}

  /// Counts a page that is changed for the first time.
  void CountPage() { held_bytes_ += kPageBytes; }
  /// Counts bytes that are added to a table.
  void CountBytes(size_t bytes) { held_bytes_ += bytes; }
  /// Spills if enough has been counted. That waits for the disk to finish the previous spill, and
  /// invalidates keys and values that the transaction has returned, as a put does. After an error
  /// the transaction must be aborted.
  Status SpillIfDue();
  bool has_spilled() const { return spilled_bytes_ > 0; }

 private:
  static constexpr size_t kPageBytes = 4096;

  MDB_txn* const txn_;
  size_t held_bytes_ = 0;
  size_t spilled_bytes_ = 0;
};

}  // namespace sixfold::storage
