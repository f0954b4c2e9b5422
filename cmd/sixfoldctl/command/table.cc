#include "cmd/sixfoldctl/command/table.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

std::string ValueText(const nlohmann::ordered_json& value) {
  if (value.is_null()) return "-";
  if (value.is_string()) return value.get<std::string>();
  if (value.is_boolean()) return value.get<bool>() ? "yes" : "no";
  if (!value.is_array()) return FormatJson(value);
  std::string text;
  for (const auto& entry : value) text += (text.empty() ? "" : ", ") + ValueText(entry);
  return text;
}

void PrintIndentedFields(const nlohmann::ordered_json& object, size_t indent) {
  size_t width = 0;
  for (const auto& field : object.items()) width = std::max(width, field.key().size() + 1);
  for (const auto& [name, value] : object.items()) {
    const bool nested =
        value.is_object() || (value.is_array() && !value.empty() && value[0].is_object());
    if (nested && !value.empty()) {
      fmt::print("{:{}}{}:\n", "", indent, name);
      PrintIndentedFields(value, indent + 2);
      continue;
    }
    const std::string text = nested ? "" : ValueText(value);
    fmt::print("{:{}}{:<{}} {}\n", "", indent, name + ":", width, text.empty() ? "-" : text);
  }
}

}  // namespace

void PrintTable(const std::vector<std::vector<std::string>>& rows) {
  std::vector<size_t> widths(rows[0].size());
  for (const auto& row : rows)
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  for (const auto& row : rows) {
    std::string line;
    for (size_t i = 0; i < row.size(); ++i) line += fmt::format("{:<{}}  ", row[i], widths[i]);
    fmt::print("{}\n", line.substr(0, line.find_last_not_of(' ') + 1));
  }
  fmt::print("\n");
}

std::string Cell(const nlohmann::ordered_json& object, const char* key) {
  const std::string text = object.contains(key) ? ValueText(object[key]) : "";
  return text.empty() ? "-" : text;
}

void PrintList(const nlohmann::ordered_json& list, const Columns& columns) {
  std::vector<std::vector<std::string>> rows(1);
  for (const auto& column : columns) rows[0].push_back(column.first);
  for (const auto& entry : list) {
    std::vector<std::string>& row = rows.emplace_back();
    for (const auto& column : columns) row.push_back(Cell(entry, column.second));
  }
  PrintTable(rows);
}

void PrintFields(const nlohmann::ordered_json& object) { PrintIndentedFields(object, 0); }

std::string SizeText(uint64_t bytes) {
  constexpr const char* kUnits[] = {"KiB", "MiB", "GiB", "TiB"};
  double size = static_cast<double>(bytes) / 1024;
  size_t unit = 0;
  for (; size >= 1024 && unit + 1 < std::size(kUnits); ++unit) size /= 1024;
  return fmt::format("{:.1f} {}", size, kUnits[unit]);
}

std::string PrintableText(const std::string& text, size_t max_bytes) {
  std::string cell;
  for (size_t i = 0; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    const bool starts_character = (byte & 0xc0) != 0x80;
    if (starts_character && cell.size() >= max_bytes) return cell + " ...";
    const bool c1_control = byte == 0xc2 && static_cast<unsigned char>(text[i + 1]) < 0xa0;
    cell += byte < 0x20 || byte == 0x7f || c1_control ? ' ' : text[i];
    if (c1_control) ++i;
  }
  return cell;
}

}  // namespace sixfold::control
