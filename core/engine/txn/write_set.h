// WriteSet holds the uncommitted changes of one transaction, ordered by key.
//
// Each entry holds the versions of its key, newest first, and each version carries the number of
// the statement that wrote it. A scan in statement n sees the versions of statements before n.
// Constraint checks see the newest version. Undo() removes all versions added after a mark; it
// leaves the entries in place, and readers skip those that have no version.
//
// Entries are stored in an arena, linked in key order and indexed by a KeyTree. They never move, so
// cursors stay valid while the set grows. The arena only grows until the transaction ends. A change
// that would exceed the memory limit throws ER_TRANS_CACHE_FULL (1197).
//
// A large set may defer the insertion of secondary index entries into the list and the tree (see
// deferred_keys.h). Every search first inserts the deferred entries if it could find one of them.
//
// Threads: one thread at a time, even for the const members.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/txn/deferred_keys.h"
#include "core/engine/txn/key_tree.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// A statement limit that makes the changes of all statements visible.
inline constexpr uint32_t kSeeAllStatements = UINT32_MAX;

class WriteSet {
 public:
  struct Version {
    Version* older = nullptr;
    uint32_t statement = 0;
    storage::MutationKind kind = storage::MutationKind::kPut;
    std::string_view value;
  };
  struct Entry : KeyTree::Item {
    Version* newest = nullptr;
    Entry* next = nullptr;

    /// Returns the newest version written by a statement numbered below `limit`, or null.
    const Version* Visible(uint32_t limit) const {
      const Version* v = newest;
      while (v != nullptr && v->statement >= limit) v = v->older;
      return v;
    }
  };

  /// A key range [begin, end) in which the transaction has deleted every row of the view at `lsn`,
  /// and has added none. It lets a cursor pass over those rows in one step.
  struct DeletedRun {
    std::string begin, end;
    Lsn lsn;
    uint32_t statement = 0;  // The highest number of the statements that deleted the rows.
  };

  explicit WriteSet(uint64_t limit_bytes);
  WriteSet(const WriteSet&) = delete;
  WriteSet& operator=(const WriteSet&) = delete;

  bool empty() const { return undo_.empty(); }
  uint64_t bytes() const { return bytes_; }
  size_t changes() const { return undo_.size(); }

  /// Sets the value of `key`. Copies both strings. Like Delete() and Max(), throws ER_TOO_LONG_KEY
  /// (1071) if the key is too long to store.
  void Put(std::string_view key, std::string_view value, uint32_t statement);
  void Delete(std::string_view key, uint32_t statement);
  /// Works like Put() or Delete() for an index entry that is unlikely to be read soon. Cursors that
  /// are already positioned need not see the change.
  void ChangeDeferred(const storage::Mutation& change, uint32_t statement);
  /// Makes the commit raise the value of `key` to at least `value`, in bytewise order.
  void Max(std::string_view key, std::string_view value, uint32_t statement);
  /// Makes the commit drop all keys that start with `prefix`.
  void DropPrefix(std::string_view prefix);

  /// Returns the current position, for use with Undo().
  size_t Mark() const { return undo_.size(); }
  /// Undoes all changes made after `mark`.
  void Undo(size_t mark);

  /// Returns the entry for `key`, or null. The entry may have no versions.
  const Entry* Find(std::string_view key) const;
  /// Returns the first entry with key >= `target`, or null. If `end` is not empty, this and Next()
  /// may omit entries with key >= `end`.
  const Entry* LowerBound(std::string_view target, std::string_view end = {}) const;
  /// Returns the last entry with key < `target`, or null. An empty `target` means no upper bound.
  const Entry* Before(std::string_view target) const;
  const Entry* First() const { return LowerBound({}); }
  static const Entry* Next(const Entry* entry) { return entry->next; }

  /// Returns the run that was recorded last, or null if a change may have made it untrue.
  const DeletedRun* deleted_run() const { return deleted_run_ ? &*deleted_run_ : nullptr; }
  void RecordDeletedRun(DeletedRun run) const { deleted_run_ = std::move(run); }

  /// Appends the newest version of every entry to `request`, and sets its dropped prefixes. The
  /// mutations point into this set.
  void Collect(storage::CommitRequest* request) const;
  void Clear();

 private:
  struct UndoRecord {
    Entry* entry;  // Null for a DropPrefix() call.
  };

  Entry* NewEntry(std::string_view key);
  /// Adds `entry` to the list and the tree. `position` is the result of a search for its key.
  void Link(const KeyTree::Position& position, Entry* entry);
  Entry* FindOrInsert(std::string_view key);
  /// Inserts all deferred entries. It is const because no result depends on when it is called.
  void InsertDeferred() const;
  /// Inserts a deferred entry, or moves its version to the entry that already has its key.
  void InsertOrMerge(const DeferredKeys::Slot& slot);
  void Push(Entry* entry, storage::MutationKind kind, std::string_view value, uint32_t statement);

  Arena arena_;
  uint64_t limit_bytes_;
  uint64_t bytes_ = 0;
  KeyTree tree_{arena_};
  DeferredKeys deferred_;
  std::vector<UndoRecord> undo_;
  std::vector<std::string> dropped_;
  mutable std::optional<DeletedRun> deleted_run_;
};

}  // namespace sixfold::txn
