// The two pages that lead into an LMDB data file. They are looked at before LMDB believes them: it
// takes their page size, roots and counts as they are, and they have no checksum.
//
// Layout (LMDB 0.9, data version 1, little-endian): page n of 0 and 1 has its number at 0, flags
// (u16, 8: meta) at 10, magic (u32) at 16, version (u32) at 20, then the databases of free pages at
// 40 and of tables at 88, each {pad u32 (the page size, of the first), flags u16, depth u16,
// three counts of pages, entries, root page}, the last page used at 136, the transaction that wrote
// it at 144: even ones write page 0, odd ones page 1. A root of all ones: empty.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::storage {

class LmdbEnv;

/// DataLoss where either of them cannot have been written by LMDB for a map of this size. OK for a
/// file that is missing or empty: LMDB makes it.
Status CheckLmdbMetas(const std::string& path, size_t map_bytes);

/// Both pages, each as what leads to the state that the transaction `txn` left. Unavailable where
/// later ones may have written over that.
StatusOr<std::string> LmdbMetasAsOf(const LmdbEnv& env, size_t txn);
/// How many pages a file with such ones has.
uint64_t PagesByLmdbMetas(std::string_view metas);

}  // namespace sixfold::storage
