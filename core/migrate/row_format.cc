#include "core/migrate/row_format.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "core/base/checksum.h"
#include "core/engine/types/json/json_numbers.h"
#include "core/engine/types/json/typed_json.h"

namespace sixfold::migrate {
namespace {

/// Maps a byte to the character that follows the backslash in a file for LOAD DATA, or to 0.
constexpr std::array<char, 256> kLoadEscapes = [] {
  std::array<char, 256> escapes = {};
  escapes['\\'] = '\\', escapes['\t'] = 't', escapes['\n'] = 'n';
  return escapes;
}();

void AppendEscapedField(const std::string& value, std::string* text) {
  size_t copied = 0;
  for (size_t i = 0; i < value.size(); ++i) {
    const char escape = kLoadEscapes[static_cast<unsigned char>(value[i])];
    if (escape == 0) continue;
    text->append(value, copied, i - copied).append({'\\', escape});
    copied = i + 1;
  }
  text->append(value, copied);
}

bool IsReadAsNumber(const Column& column) {
  return column.kind == ColumnKind::kBits || column.kind == ColumnKind::kEnum;
}

std::string ReadExpression(const Column& column, bool with_member_names) {
  const std::string name = QuoteName(column.name);
  if (with_member_names && IsReadAsNumber(column) && !column.charset.empty())
    return fmt::format("CONCAT(CAST({0} AS UNSIGNED), ':', HEX(CONVERT({0} USING utf8mb4)))", name);
  if (column.kind == ColumnKind::kJson) return types::TypedJsonExpression(name);
  if (column.kind == ColumnKind::kFloat) return name + " * 1e0";
  return IsReadAsNumber(column) ? fmt::format("CAST({} AS UNSIGNED)", name) : name;
}

/// Returns the shortest text of a double. Both zeros are "0", because they compare as equal.
std::string CanonicalDouble(const char* text) {
  return fmt::format("{}", std::strtod(text, nullptr) + 0.0);
}

/// Returns true if a number has more significant digits than any double is printed with.
bool ExceedsDouble(std::string number) {
  number.resize(std::min(number.find_first_of("eE"), number.size()));
  std::erase(number, '.');
  const size_t first = number.find_first_not_of('0');
  return first != number.npos && number.find_last_not_of('0') - first >= 17;
}

uint64_t HashField(const Column& column, const Field& value, uint64_t seed) {
  if (!value) return Checksum64("", ~seed);
  if (column.kind == ColumnKind::kFloat) return Checksum64(CanonicalDouble(value->c_str()), seed);
  if (column.kind == ColumnKind::kUntypedJson)
    return Checksum64(NormalizeJsonNumbers(*value), seed);
  return Checksum64(*value, seed);
}

}  // namespace

RowFormat::RowFormat(const Table& table, Purpose purpose) : table_(table), purpose_(purpose) {
  for (const Column& column : table.columns)
    if (!column.is_virtual || (purpose == Purpose::kVerify && !column.depends_on_reader))
      columns_.push_back(&column);
}

std::string RowFormat::Select(Side side, const std::string& condition) const {
  std::vector<std::string> items, order;
  for (const Column* column : columns_)
    items.push_back(ReadExpression(*column, purpose_ == Purpose::kVerify));
  for (const size_t part : table_.key) order.push_back(QuoteName(table_.columns[part].name));
  // Without HIGH_PRIORITY, the read would queue behind a writer that waits for the snapshot's lock.
  const bool is_locked = side == Side::kSource && !table_.is_transactional();
  const std::string select = fmt::format("SELECT {}{} FROM {}", is_locked ? "HIGH_PRIORITY " : "",
                                         fmt::join(items, ", "), table_.NameOn(side).Quoted());
  if (order.empty()) return fmt::format("{} WHERE {}", select, condition);
  const std::string hint =
      side == Side::kSource ? " FORCE INDEX (" + QuoteName(table_.key_name) + ")" : "";
  return fmt::format("{}{} WHERE {} ORDER BY {}", select, hint, condition, fmt::join(order, ", "));
}

uint64_t RowFormat::Hash(std::span<const Field> row) const {
  uint64_t hash = 0;
  for (size_t i = 0; i < row.size(); ++i) hash = HashField(*columns_[i], row[i], hash);
  return hash;
}

std::string RowFormat::KeyValue(std::span<const Field> row, const Column& column) const {
  return row[std::ranges::find(columns_, &column) - columns_.begin()].value_or("");
}

std::string RowFormat::KeyText(std::span<const Field> row) const {
  std::vector<std::string> values;
  for (const size_t part : table_.key) {
    const Column& column = table_.columns[part];
    const std::string value = KeyValue(row, column);
    const bool is_plain_text =
        column.kind == ColumnKind::kString &&
        std::ranges::all_of(value, [](char c) { return c >= ' ' && c <= '~'; });
    values.push_back(is_plain_text ? QuoteString(value) : KeyLiteral(column, value));
  }
  return values.size() == 1 ? values[0] : fmt::format("({})", fmt::join(values, ", "));
}

std::string RowFormat::KeyCondition(std::span<const Field> row) const {
  std::vector<std::string> terms;
  for (const size_t part : table_.key) {
    const Column& column = table_.columns[part];
    terms.push_back(QuoteName(column.name) + " = " + KeyLiteral(column, KeyValue(row, column)));
  }
  return fmt::format("({})", fmt::join(terms, " AND "));
}

std::string RowFormat::LoadStatement(const std::string& path) const {
  std::vector<std::string> fields;
  for (const Column* column : columns_) fields.push_back(QuoteName(column->name));
  return fmt::format("LOAD DATA LOCAL INFILE {} INTO TABLE {} CHARACTER SET binary ({})",
                     QuoteString(path), table_.name.Quoted(), fmt::join(fields, ", "));
}

void RowFormat::AppendLine(std::span<const Field> row, std::string* text) const {
  for (size_t i = 0; i < row.size(); ++i) {
    if (row[i]) {
      AppendEscapedField(*row[i], text);
    } else {
      text->append("\\N");
    }
    text->push_back(i + 1 < row.size() ? '\t' : '\n');
  }
}

std::string KeyLiteral(const Column& column, const std::string& value) {
  if (column.kind == ColumnKind::kNumber) return value;
  if (column.kind == ColumnKind::kTemporal) return QuoteString(value);
  return fmt::format("_{} {}", column.charset.empty() ? "binary" : column.charset,
                     HexLiteral(value));
}

std::string NormalizeJsonNumbers(const std::string& json) {
  return types::RewriteJsonNumbers(json, [](std::string_view text) {
    const std::string sign = text.starts_with('-') ? "-" : "", number(text.substr(sign.size()));
    const bool is_double = number.find_first_of(".eE") != number.npos && !ExceedsDouble(number);
    return sign + (is_double ? CanonicalDouble(number.c_str()) : number);
  });
}

}  // namespace sixfold::migrate
