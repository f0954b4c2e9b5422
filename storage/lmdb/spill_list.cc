#include "storage/lmdb/spill_list.h"

#include <lmdb.h>

#include <cstddef>
#include <cstdlib>
#include <utility>

#include "core/base/check.h"

namespace sixfold::storage {
namespace {

/// The first members of MDB_txn in LMDB 0.9.24, which offers no function that reaches the list.
struct LmdbTxnPrefix {
  MDB_txn* parent;
  MDB_txn* child;
  size_t next_page;
  size_t id;
  MDB_env* env;
  size_t* free_pages;
  void* loose_pages;
  int loose_count;
  size_t* spilled_pages;  // It points to the second element of its allocation.
};

LmdbTxnPrefix& PrefixOf(MDB_txn* txn) { return *reinterpret_cast<LmdbTxnPrefix*>(txn); }

bool LmdbLeaksSpillLists() {
  int major = 0, minor = 0, patch = 0;
  mdb_version(&major, &minor, &patch);
  return MDB_VERINT(major, minor, patch) == MDB_VERINT(0, 9, 24);
}

}  // namespace

SpillListRelease::SpillListRelease(MDB_txn* txn) {
  if (!LmdbLeaksSpillLists()) return;
  const LmdbTxnPrefix& prefix = PrefixOf(txn);
  CHECK(prefix.env == mdb_txn_env(txn) && prefix.id == mdb_txn_id(txn));
  if (prefix.spilled_pages != nullptr) txn_ = txn;
}

/// The environment keeps the ended transaction's structure for its next write transaction. The
/// pointer is read only now, because a commit may reallocate the list.
SpillListRelease::~SpillListRelease() {
  if (txn_ == nullptr) return;
  size_t* const list = std::exchange(PrefixOf(txn_).spilled_pages, nullptr);
  CHECK(list != nullptr);
  std::free(list - 1);
}

}  // namespace sixfold::storage
