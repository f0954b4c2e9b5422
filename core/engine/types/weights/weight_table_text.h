// Provides the files in core/engine/types/weights/tables, which embed.cmake compiles into the
// program.
#pragma once

#include <string_view>

namespace sixfold::types {

/// Returns the contents of tables/NAME.txt, or an empty string if there is no such file.
std::string_view WeightTableText(std::string_view name);

}  // namespace sixfold::types
