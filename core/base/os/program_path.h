// Finds the programs that are installed together. A build and the archive have them in one
// directory, but the packages divide them between `bin` and `sbin`.
#pragma once

#include <string>
#include <string_view>

namespace sixfold {

/// Returns the directory of the running program.
std::string OwnProgramDirectory();

/// Returns the path of the program `name` that belongs to the programs in `directory`. If it is not
/// installed, returns the path that it would have in `directory`.
std::string FindSiblingProgram(const std::string& directory, std::string_view name);

}  // namespace sixfold
