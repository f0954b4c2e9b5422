// Prints text tables.
#pragma once

#include <string>
#include <vector>

namespace sixfold::control {

/// Prints the rows in aligned columns, followed by an empty line. The first row holds the headings
/// and must exist. No other row may be longer.
void PrintTable(const std::vector<std::vector<std::string>>& rows);

}  // namespace sixfold::control
