// Holds the protection groups that one process has open for reading (see base_reader.h), and closes
// the least recently used ones beyond a limit.
//
// An open group costs address space and two file descriptors. A group stays open beyond the limit
// only while a view reads it. Views of a base store that does not fit therefore return their read
// transactions, which are kept here with their group. GroupCache is thread-safe.
#pragma once

#include <absl/container/flat_hash_map.h>

#include <memory>
#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "storage/copy/group/base_group.h"
#include "storage/copy/manifest/manifest.h"

namespace sixfold::storage {

/// The environment and the table handles of an open group.
struct ReadableGroup {
  std::shared_ptr<LmdbEnv> env;
  GroupTables tables;
};

/// A view's read transaction on one group. One thread at a time.
struct GroupRead {
  GroupId id;
  ReadableGroup group;
  std::unique_ptr<LmdbReadTxn> txn;
  MDB_cursor* history = nullptr;
  bool active = false;           // The view has to call End().
  uint64_t renewal = 0;          // The view's count of renewals when `txn` was last renewed.
  uint64_t history_renewal = 0;  // The view's count of renewals when `history` was last renewed.
  size_t state_of_txn = 0;       // The id of the transaction in which `state` was read.
  GroupState state;
  RunList runs;

  ~GroupRead();
  /// Moves the transaction to the newest committed state, and updates `state` and `runs`.
  Status Renew();
  /// Ends the transaction until the next Renew().
  void End();
  RunTable run_table() const { return {txn->get(), group.tables.meta}; }
};

class GroupCache {
 public:
  GroupCache(std::string base_directory, size_t open_groups_max)
      : base_directory_(std::move(base_directory)), open_groups_max_(open_groups_max) {}

  /// Returns true if a base store of this many groups can have all of them open.
  bool Fits(size_t groups) const { return groups <= open_groups_max_; }
  /// Returns the group at `index` in the manifest. Returns NotFound if its files are gone.
  StatusOr<ReadableGroup> Open(const Manifest& manifest, size_t index);
  /// Returns a transaction on that group, which has not begun.
  StatusOr<std::unique_ptr<GroupRead>> Take(const Manifest& manifest, size_t index);
  /// Keeps a transaction that has ended for a later Take(), unless its group has been closed.
  void Return(std::unique_ptr<GroupRead> read);
  /// Returns true if a page of a group could not be read and was replaced by zeros.
  bool faulted() const;

 private:
  struct Entry {
    uint32_t incarnation;
    ReadableGroup group;
    std::vector<std::unique_ptr<GroupRead>> idle;
    uint64_t last_use = 0;  // The value of `uses_` at the last use.
  };
  using Entries = absl::flat_hash_map<uint64_t, Entry>;  // By group ID.

  StatusOr<Entry*> Use(const Manifest& manifest, size_t index)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Evict(Entries::iterator entry) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const std::string base_directory_;
  const size_t open_groups_max_;
  mutable Mutex mutex_;
  Entries entries_ ABSL_GUARDED_BY(mutex_);
  uint64_t uses_ ABSL_GUARDED_BY(mutex_) = 0;
  /// Evicted environments that a view may still be reading.
  std::vector<std::weak_ptr<LmdbEnv>> evicted_ ABSL_GUARDED_BY(mutex_);
  bool evicted_faulted_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace sixfold::storage
