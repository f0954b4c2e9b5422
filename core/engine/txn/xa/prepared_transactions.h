// PreparedTransactions manages the XA branches of one compute process.
//
//   none --Begin--> active --Prepare--> prepared --Decide--> none
//                     '------End------> none
//
// XA PREPARE stores the branch's changes and locks as separate catalog rows (see
// docs/internals/formats/prepared.md). The changes become visible with XA COMMIT, whose log record
// also deletes those rows. Until the decision, this process keeps the transaction in memory,
// detached from any session. A new writer, in this process or another, reads the rows and restores
// the locks before it accepts any writes.
//
// Invariants:
// 1. A branch whose XA PREPARE was acknowledged is never lost and never decided twice, because its
//    rows are deleted by the record of its decision.
// 2. Its locks are held until that record is durable.
//
// Threads: all members are thread-safe.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::txn {

class TransactionManager;
class VolumeTransaction;

/// Identifies an XA branch.
struct Xid {
  uint64_t format_id = 1;
  std::string gtrid;
  std::string bqual;

  /// Compares only gtrid and bqual, as in MySQL, so two branches cannot differ only in their format
  /// id. A statement that refers to a branch must still give the matching format id.
  bool operator==(const Xid& other) const { return gtrid == other.gtrid && bqual == other.bqual; }
  std::strong_ordering operator<=>(const Xid& other) const {
    const std::strong_ordering order = gtrid <=> other.gtrid;
    return order != 0 ? order : bqual <=> other.bqual;
  }
};

class PreparedTransactions {
 public:
  explicit PreparedTransactions(TransactionManager& manager);
  ~PreparedTransactions();
  PreparedTransactions(const PreparedTransactions&) = delete;
  PreparedTransactions& operator=(const PreparedTransactions&) = delete;

  /// Reserves `xid` for a new branch. Returns false if it is in use.
  bool Begin(const Xid& xid);
  /// Releases the XID of a branch that ended without being prepared.
  void End(const Xid& xid);

  /// Prepares a branch and waits for the outcome. On kOk, the prepared state is durable. On
  /// kRefused, the branch is rolled back and its XID is released.
  CommitResult Prepare(std::unique_ptr<Transaction> transaction, const Xid& xid);
  /// Commits or rolls back a prepared branch and waits for the outcome. Returns nullopt if there is
  /// no such branch. On kRefused, the branch stays prepared.
  std::optional<CommitResult> Decide(const Xid& xid, bool commit);
  /// Returns the XIDs of the prepared branches on the volume. This also works on a reader instance.
  std::vector<Xid> List();

  /// Replaces the branches in memory with those on the volume, and restores their locks. Call this
  /// before `writer` accepts writes.
  void Load(storage::VolumeWriter& writer);

 private:
  struct Branch {
    std::unique_ptr<VolumeTransaction> transaction;  // Null while active or being decided.
    std::vector<std::string> keys;                   // The keys of its catalog rows.
    bool in_doubt = false;                           // The outcome of XA PREPARE is unknown.
  };

  bool IsOnVolume(const Branch& branch);
  void StoreBranch(const Xid& xid, Branch branch);
  /// Releases the branch's locks and memory in this process. Its catalog rows remain.
  void Forget(Branch* branch);

  TransactionManager& manager_;
  Mutex mutex_;
  std::map<Xid, Branch> branches_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn
