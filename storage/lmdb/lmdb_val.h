// Converts between LMDB's MDB_val and std::string_view without copying the bytes.
#pragma once

#include <string_view>

struct MDB_val;

namespace sixfold::storage {

MDB_val ValOf(std::string_view bytes);
std::string_view ViewOf(const MDB_val& val);

}  // namespace sixfold::storage
