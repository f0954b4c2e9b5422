// A look at the pages of a table: before somebody changes them, and for who wants to read them
// soon. LMDB believes its pages: where rot changed the size of an entry, removing that entry writes
// over the process's memory. Their contents, keys and values, may be anything.
//
// Layout (LMDB 0.9, little-endian): a page has its number at 0, flags (u16: 1 branch, 2 leaf, 4
// overflow) at 10, the end of its list of entries (u16) at 12 and the beginning of the entries at
// 14; the list, from 16 on, is a u16 each. An entry is u16 and u16 (low and high half of the
// value's size, or of the child's number), u16 flags (1: the value lies on overflow pages, whose
// number is here; of a branch: more of the child's number), u16 key bytes, key, value. Entries lie
// side by side up to the end of the page, each of an even size. An overflow page has its count of
// pages (u32) at 12.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "storage/lmdb/lmdb_env.h"

namespace sixfold::storage {

/// Checks what leads to the entries of [begin, end) ("": to the last) of a table whose keys compare
/// as bytes, and their neighbours, which LMDB may merge them with. DataLoss where a page is not as
/// LMDB writes it. Blocks; `txn` is a read transaction.
Status CheckLmdbTree(const LmdbEnv& env, MDB_txn* txn, std::string_view table,
                     std::string_view begin, std::string_view end);

/// The numbers of the leaf pages, `most` of them at most, that a scan from `key` on comes to, in
/// its order; one before may be among them. Reads branch pages only.
StatusOr<std::vector<uint64_t>> LeavesFrom(const LmdbEnv& env, MDB_txn* txn, std::string_view table,
                                           std::string_view key, size_t most);

/// Keys of a table that cut it into parts of about as many pages: ascending, `least` at least where
/// it has as many entries. Reads branch pages only, and not all of them, unless the table is small.
StatusOr<std::vector<std::string>> KeysAcross(const LmdbEnv& env, MDB_txn* txn,
                                              std::string_view table, size_t least);

}  // namespace sixfold::storage
