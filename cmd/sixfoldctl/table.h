// Prints text tables, and formats sizes for them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace sixfold::control {

/// Prints the rows in aligned columns, followed by an empty line. The first row holds the headings
/// and must exist. No other row may be longer.
void PrintTable(const std::vector<std::vector<std::string>>& rows);

/// Formats a size in KiB or a larger unit, such as "17.5 MiB".
std::string SizeText(uint64_t bytes);

}  // namespace sixfold::control
