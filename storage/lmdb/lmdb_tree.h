// Reads the B-tree pages of an LMDB table directly, to validate them before a change, to prefetch
// them, or to sample keys.
//
// LMDB trusts its pages. If corruption has changed the size of an entry, deleting that entry
// overwrites the memory of the process. Only the structure of pages is validated here, not the
// contents of values.
//
// Layout of a page (LMDB 0.9, little-endian):
//
//   offset  type   field
//   0       u64    page number
//   10      u16    flags (1: branch, 2: leaf, 4: overflow)
//   12      u16    end of the entry offsets; in an overflow page, a u32 page count
//   14      u16    start of the entries
//   16      u16[]  offset of each entry
//
// Layout of an entry. Entries have even sizes and are packed against the end of the page.
//
//   offset  type   in a leaf                           in a branch
//   0       u32    value size                          child page number, low 32 bits
//   4       u16    flags (1: value on overflow pages)  child page number, next 16 bits
//   6       u16    key size                            key size
//   8              key, then value or overflow page    key
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/log/key_sample.h"

namespace sixfold::storage {

/// Validates the pages that lead to the entries in [begin, end), and their neighbors, with which
/// LMDB may merge them. An empty `end` means no upper bound. The table must use KeyOrder::kBytes,
/// and `txn` must be a read transaction. Returns DataLoss if a page is corrupt. May block on the
/// disk.
Status CheckLmdbTree(const LmdbEnv& env, MDB_txn* txn, std::string_view table,
                     std::string_view begin, std::string_view end);

/// Returns the numbers of up to `max_leaves` leaf pages that a forward scan from `key` will visit,
/// in scan order. The list may start with a few preceding leaves. Reads only branch pages.
StatusOr<std::vector<uint64_t>> FindLeafPages(const LmdbEnv& env, MDB_txn* txn,
                                              std::string_view table, std::string_view key,
                                              size_t max_leaves);

/// The leaf page in which a key is stored or would be inserted.
struct TreeLeaf {
  uint64_t page = 0;  // It is 0 if the table is empty.
  std::string end;    // The lowest key that belongs to the next leaf; empty for the last leaf.

  /// Returns true if `key`, which must not belong to an earlier leaf, belongs to this one.
  bool Reaches(std::string_view key) const { return end.empty() || key < end; }
};
/// Returns the leaf of `key`. Reads only branch pages, and returns DataLoss if one is corrupt.
StatusOr<TreeLeaf> FindLeaf(MDB_txn* txn, std::string_view table, std::string_view key);

/// Estimates the bytes of leaf pages that rewriting a table in key order would save. Reads the
/// branch pages and a sample of the leaves.
StatusOr<uint64_t> EstimateLeafSlackBytes(const LmdbEnv& env, MDB_txn* txn, std::string_view table);

/// Returns ascending keys that divide a table into ranges with about equal numbers of pages.
/// Returns at least `min_keys` keys if the table has enough entries. Unless the table is small, it
/// reads only some of the branch pages.
StatusOr<std::vector<std::string>> SampleKeys(const LmdbEnv& env, MDB_txn* txn,
                                              std::string_view table, size_t min_keys);

/// Appends a sample of the stored keys in [begin, end) to `*sample`. Their bytes include the unused
/// parts of their pages.
Status SampleTreeRange(const LmdbEnv& env, MDB_txn* txn, std::string_view table,
                       std::string_view begin, std::string_view end, SampleShare share,
                       KeySample* sample);

}  // namespace sixfold::storage
