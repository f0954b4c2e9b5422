// PreparedTransactions: the XA branches of one compute process.
//
//   none --Begin--> active --Prepare--> prepared --Decide--> none
//                     '------End------> none
//
// PREPARE commits the branch's changes and locks as rows of their own (docs/formats/prepared.md):
// what it changed becomes visible with the decision, in one record that also takes those rows away.
// Until then this process keeps the transaction in memory, for no session. A new writer, in this
// process or another, reads the rows, takes the locks again and only then lets anybody else write.
//
// Invariants: 1. a branch that PREPARE was acknowledged for is never lost and never decided twice:
// its rows go in the record of its decision. 2. Its locks are held until that record is durable.
//
// Threads: all members thread-safe.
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
#include "core/txn/transaction.h"

namespace sixfold::txn {

class TransactionManager;
class VolumeTransaction;

/// The name of an XA branch.
struct Xid {
  uint64_t format_id = 1;
  std::string gtrid;
  std::string bqual;

  /// By gtrid and bqual, as in MySQL: there are no two that differ in their format alone. But who
  /// names a branch names its format, too.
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

  /// Takes the name for a branch that begins. False: there is one of that name.
  bool Begin(const Xid& xid);
  /// The branch ended without having been prepared.
  void End(const Xid& xid);

  /// Durable when it returns kOk. kRefused: rolled back, and the name is free again.
  CommitResult Prepare(std::unique_ptr<Transaction> transaction, const Xid& xid);
  /// Commits or rolls back; nothing: no such branch is prepared. kRefused: it still is.
  std::optional<CommitResult> Decide(const Xid& xid, bool commit);
  /// The prepared ones on the volume; on readers, too.
  std::vector<Xid> List();

  /// Before `writer` takes over: all there is on the volume, with its locks.
  void Load(storage::VolumeWriter& writer);

 private:
  struct Branch {
    std::unique_ptr<VolumeTransaction> transaction;  // null: active, or being decided
    std::vector<std::string> keys;                   // of its rows
    bool in_doubt = false;                           // whether PREPARE became durable
  };

  bool IsOnVolume(const Branch& branch);
  void Keep(const Xid& xid, Branch branch);
  void Forget(Branch* branch);

  TransactionManager& manager_;
  Mutex mutex_;
  std::map<Xid, Branch> branches_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn
