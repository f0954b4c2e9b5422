// LMDB's byte strings as ours, and back. For source files only: it brings lmdb.h along.
#pragma once

#include <lmdb.h>

#include <string_view>

namespace sixfold::storage {

inline MDB_val ValOf(std::string_view bytes) {
  return MDB_val{bytes.size(), const_cast<char*>(bytes.data())};
}
inline std::string_view ViewOf(const MDB_val& val) {
  return {static_cast<const char*>(val.mv_data), val.mv_size};
}

}  // namespace sixfold::storage
