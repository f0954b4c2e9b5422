// The files of core/types/weights/tables, which embed.cmake puts into the program.
#pragma once

#include <string_view>

namespace sixfold::types {

/// What NAME.txt holds; empty where there is none.
std::string_view WeightTableText(std::string_view name);

}  // namespace sixfold::types
