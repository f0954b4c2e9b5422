// Checks and copies the two meta pages at the start of an LMDB data file. They have no checksum,
// and LMDB trusts their page size, roots and counts, so they are validated before LMDB opens the
// file.
//
// Layout of pages 0 and 1 (LMDB 0.9, data version 1, little-endian):
//
//   offset  type      field
//   0       u64       page number
//   10      u16       flags (8: meta page)
//   16      u32       magic
//   20      u32       version
//   40      database  free pages
//   88      database  table of tables
//   136     u64       last page in use
//   144     u64       transaction id; even ids write page 0, and odd ids write page 1
//
// A database record consists of u32 padding (the page size, in the first record), u16 flags, u16
// depth, and as u64 three page counts, the entry count and the root page. A root of all ones means
// that the tree is empty.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::storage {

class LmdbEnv;

/// Returns DataLoss if either meta page cannot have been written by LMDB for a map of `map_bytes`.
/// Returns OK if the file is missing or empty, because LMDB then creates it.
Status CheckLmdbMetas(const std::string& path, size_t map_bytes);

/// Returns two meta pages that both describe the state after the transaction `txn`. Returns
/// Unavailable if a later transaction has committed, since the page may have been overwritten.
/// The pages list no frozen layers.
StatusOr<std::string> ReadLmdbMetasAsOf(const LmdbEnv& env, size_t txn);
/// Returns two meta pages that both describe the newer state in `metas`, but with an empty free
/// list.
std::string BranchLmdbMetas(std::string_view metas);
/// Returns the number of pages of a file that has these meta pages.
uint64_t PageCountFromLmdbMetas(std::string_view metas);

}  // namespace sixfold::storage
