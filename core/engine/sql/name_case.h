// Converts the names of databases, tables and table aliases to the form in which a server with
// lower_case_table_names=1 stores and compares them (MySQL manual, section 11.2.3).
#pragma once

#include <string>
#include <string_view>

#include "core/base/arena.h"

namespace sixfold::sql {

/// Returns `name`, which is in utf8mb4, with all letters in lower case, including those outside
/// ASCII.
std::string LowerCaseName(std::string_view name);
/// Returns `name` itself if it is in lower case, and otherwise a converted copy in `arena`.
std::string_view LowerCaseName(std::string_view name, Arena* arena);

}  // namespace sixfold::sql
