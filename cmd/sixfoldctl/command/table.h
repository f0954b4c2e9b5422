// Prints text tables, and formats sizes for them.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

namespace sixfold::control {

/// Prints the rows in aligned columns, followed by an empty line. The first row holds the headings
/// and must exist. No other row may be longer.
void PrintTable(const std::vector<std::vector<std::string>>& rows);

/// The heading of each column, and the key of its value in a JSON object.
using Columns = std::vector<std::pair<std::string, const char*>>;

/// Formats the value of `key` in `object`. A list is joined with commas, and a missing or empty
/// value is "-".
std::string Cell(const nlohmann::ordered_json& object, const char* key);
/// Prints a table with one row for each object in `list`. `list` commands use it.
void PrintList(const nlohmann::ordered_json& list, const Columns& columns);
/// Prints each member of `object` as "name: value", indenting nested objects. `show` commands use
/// it.
void PrintFields(const nlohmann::ordered_json& object);

/// Formats a size in KiB or a larger unit, such as "17.5 MiB".
std::string SizeText(uint64_t bytes);

/// Prepares text that a client has chosen for the terminal: replaces its control characters, and
/// truncates it after `max_bytes`.
std::string PrintableText(const std::string& text, size_t max_bytes = SIZE_MAX);

}  // namespace sixfold::control
