#include "storage/lmdb/lmdb_val.h"

#include <lmdb.h>

namespace sixfold::storage {

MDB_val ValOf(std::string_view bytes) {
  return MDB_val{bytes.size(), const_cast<char*>(bytes.data())};
}

std::string_view ViewOf(const MDB_val& val) {
  return {static_cast<const char*>(val.mv_data), val.mv_size};
}

}  // namespace sixfold::storage
