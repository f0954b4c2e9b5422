// Adapts version comments to a server that is newer than the one that the lexer imitates.
#pragma once

#include <cstdint>
#include <string>

namespace sixfold::sql {

/// Blanks out the number of each comment that the lexer would skip and a server of `version`
/// executes, such as /*!80400 ... */. Every later reader of the text, including a replica, then
/// executes it too. `is_mariadb` also enables the comments that begin with /*M!. The length of the
/// text does not change.
void EnableVersionComments(uint32_t version, bool is_mariadb, uint64_t sql_mode, std::string* text);

}  // namespace sixfold::sql
