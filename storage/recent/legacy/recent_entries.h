// A cursor over the LMDB entries of a LmdbRecentEnv. They are in shared memory, so it trusts
// nothing that it reads. Every read of the environment's tree goes through it.
//
//  1. An entry is returned only if its checksum, which covers key and payload, matches.
//  2. A seek also verifies the entry before its result. A corrupt key or branch page misleads the
//     binary search, and would otherwise make a version appear to be absent.
//
// Every error marks the environment as corrupt (LmdbRecentEnv::faulted()). One thread at a time.
#pragma once

#include <string_view>

#include "core/base/status.h"
#include "storage/recent/legacy/lmdb_recent_env.h"

namespace sixfold::storage {

/// A cursor that verifies every entry that it returns.
class RecentEntries {
 public:
  explicit RecentEntries(const LmdbRecentEnv& env) : env_(env) {}
  /// Must run before a write transaction that the cursor belongs to ends.
  ~RecentEntries();
  RecentEntries(const RecentEntries&) = delete;
  RecentEntries& operator=(const RecentEntries&) = delete;

  /// Attaches the cursor to a transaction. A read transaction needs this after each renewal.
  Status Attach(MDB_txn* txn);

  // Each of the next four functions moves the cursor, and returns false if there is no such entry.
  StatusOr<bool> Seek(std::string_view target);
  StatusOr<bool> Next();
  StatusOr<bool> Prev();
  StatusOr<bool> Last();

  /// Deletes the current entry. Requires a write transaction.
  Status Delete();

  /// Returns the stored key, with its version. Views live as long as the transaction's state.
  std::string_view key() const { return key_; }
  /// Returns the entry's value, without its checksum.
  std::string_view payload() const { return payload_; }

 private:
  StatusOr<bool> Move(int operation, std::string_view target = {});
  Status VerifyPredecessor(int operation, std::string_view target);
  /// Moves the LMDB cursor back to key() if a seek has left it on the preceding entry.
  Status ReturnToEntry();

  const LmdbRecentEnv& env_;
  MDB_cursor* cursor_ = nullptr;
  bool on_predecessor_ = false;  // True if the LMDB cursor is one entry before key().
  std::string_view key_;
  std::string_view payload_;
};

}  // namespace sixfold::storage
