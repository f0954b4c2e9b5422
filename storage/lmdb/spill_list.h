// Works around a memory leak in LMDB 0.9.24, the version in Debian 12.
//
// A write transaction that spills (page_spiller.h) allocates 1 MiB for a list of the spilled pages.
// That version never frees the list (OpenLDAP ITS#9155, fixed in 0.9.25), so a storage daemon would
// grow with each large checkpoint. With any other version, this file does nothing.
#pragma once

struct MDB_txn;

namespace sixfold::storage {

/// Frees the spill list of a write transaction that ends while this object exists. The environment
/// must outlive the object. If the transaction has spilled, no other thread may begin a write
/// transaction in that environment before the object is destroyed.
class SpillListRelease {
 public:
  explicit SpillListRelease(MDB_txn* txn);
  ~SpillListRelease();
  SpillListRelease(const SpillListRelease&) = delete;
  SpillListRelease& operator=(const SpillListRelease&) = delete;

 private:
  MDB_txn* txn_ = nullptr;  // Null if there is nothing to free.
};

}  // namespace sixfold::storage
