#include "core/engine/types/json/typed_json.h"

#include <absl/strings/escaping.h>
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "core/engine/types/json/json_layout.h"
#include "core/engine/types/json/json_numbers.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/temporal/temporal.h"

namespace sixfold::types {
namespace {

/// The results of JSON_TYPE(). Their letters start at 'B'. 'A' stands for a result of NULL.
constexpr std::pair<std::string_view, Json::Type> kJsonTypeLetters[] = {
    {"STRING", Json::Type::kString},
    {"INTEGER", Json::Type::kInt},
    {"OBJECT", Json::Type::kObject},
    {"ARRAY", Json::Type::kArray},
    {"DOUBLE", Json::Type::kDouble},
    {"BOOLEAN", Json::Type::kBool},
    {"UNSIGNED INTEGER", Json::Type::kUint},
    {"DECIMAL", Json::Type::kDecimal},
    {"DATE", Json::Type::kDate},
    {"TIME", Json::Type::kTime},
    {"DATETIME", Json::Type::kDatetime},
    {"TIMESTAMP", Json::Type::kTimestamp},
    {"BLOB", Json::Type::kOpaque},
    {"BIT", Json::Type::kOpaque},
    {"OPAQUE", Json::Type::kOpaque}};

/// Turns the numbers of a JSON text into strings, so that parsing keeps all their digits.
std::string QuoteJsonNumbers(std::string_view text) {
  return RewriteJsonNumbers(text,
                            [](std::string_view number) { return fmt::format("\"{}\"", number); });
}

template <typename Number>
bool ParseWholeNumber(std::string_view text, Number* number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), *number);
  return error == std::errc() && end == text.data() + text.size();
}

bool RestoreJsonTemporal(Json& json) {
  ParsedTemporal parsed;
  if (json.type == Json::Type::kTime) {
    if (!ParseTime(json.text, &parsed)) return false;
    json.integer = TimeMicros(parsed.value);
    return true;
  }
  if (!ParseDatetime(json.text, {.allow_invalid_dates = true}, &parsed)) return false;
  json.integer =
      json.type == Json::Type::kDate ? PackDate(parsed.value) : PackDatetime(parsed.value);
  return true;
}

/// Restores a value from the form "base64:type15:AA==".
bool RestoreJsonOpaque(Json& json) {
  constexpr std::string_view kPrefix = "base64:type";
  constexpr JsonField kInterpreted[] = {JsonField::kTimestamp, JsonField::kDate, JsonField::kTime,
                                        JsonField::kDatetime, JsonField::kDecimal};
  const std::string text = std::move(json.text);
  const size_t colon = text.find(':', kPrefix.size());
  uint8_t field = 0;
  if (!text.starts_with(kPrefix) || colon == text.npos ||
      !ParseWholeNumber(text.substr(kPrefix.size(), colon - kPrefix.size()), &field))
    return false;
  json.integer = field;
  return !std::ranges::contains(kInterpreted, JsonField{field}) &&
         absl::Base64Unescape(text.substr(colon + 1), &json.text);
}

/// Converts the text of `json` to its type.
bool RestoreJsonScalar(Json& json) {
  switch (json.type) {
    case Json::Type::kInt:
      return ParseWholeNumber(json.text, &json.integer);
    case Json::Type::kUint:
      return ParseWholeNumber(json.text, reinterpret_cast<uint64_t*>(&json.integer));
    case Json::Type::kDouble:
      json.real = std::strtod(json.text.c_str(), nullptr);
      return std::isfinite(json.real);
    case Json::Type::kDecimal: {
      Decimal decimal;
      size_t consumed = 0;
      return Decimal::FromString(json.text, &decimal, &consumed) == DecimalStatus::kOk &&
             consumed == json.text.size();
    }
    case Json::Type::kOpaque:
      return RestoreJsonOpaque(json);
    default:
      return json.type >= Json::Type::kDate && RestoreJsonTemporal(json);
  }
}

/// Gives `json` the type of the first of `letters`, and removes that letter.
bool RestoreJsonType(Json& json, std::string_view& letters) {
  if (letters.empty()) return false;
  const auto position = static_cast<size_t>(letters.front() - 'A');
  letters.remove_prefix(1);
  if (position > std::size(kJsonTypeLetters)) return false;
  const Json::Type type = position == 0 ? Json::Type::kNull : kJsonTypeLetters[position - 1].second;
  if (json.type == type) return true;
  return std::exchange(json.type, type) == Json::Type::kString && RestoreJsonScalar(json);
}

/// Visits the values in the order of a path with **: all children before any of their children.
bool RestoreJsonChildren(Json& json, std::string_view& elements, std::string_view& members) {
  std::vector<Json*> children;
  for (Json& item : json.items) children.push_back(&item);
  for (auto& member : json.members) children.push_back(&member.second);
  std::string_view& letters = json.type == Json::Type::kArray ? elements : members;
  return std::ranges::all_of(children,
                             [&](Json* child) { return RestoreJsonType(*child, letters); }) &&
         std::ranges::all_of(
             children, [&](Json* child) { return RestoreJsonChildren(*child, elements, members); });
}

}  // namespace

std::string TypedJsonExpression(std::string_view column) {
  std::string names;
  for (const auto& [name, type] : kJsonTypeLetters) names += fmt::format(", '{}'", name);
  const auto letter = [&](std::string_view value) {
    return fmt::format("CHAR(65 + FIELD(JSON_TYPE({}){}))", value, names);
  };
  const auto letters = [&](std::string_view path) {
    return fmt::format(
        "IFNULL((SELECT GROUP_CONCAT({} SEPARATOR '') FROM JSON_TABLE({}, '{}' COLUMNS (`#value` "
        "JSON PATH '$')) AS `#values`), '')",
        letter("`#value`"), column, path);
  };
  return fmt::format("CONCAT(CAST({} AS BINARY), X'01', {}, {}, X'01', {})", column, letter(column),
                     letters("$**[*]"), letters("$**.*"));
}

std::optional<Json> ParseTypedJson(std::string_view text) {
  const size_t first = text.find('\1'), second = text.rfind('\1');
  Json json;
  std::string error;
  size_t error_at = 0;
  if (first == second)
    return ParseJson(text, &json, &error, &error_at) ? std::optional(std::move(json))
                                                     : std::nullopt;
  std::string_view elements = text.substr(first + 1, second - first - 1),
                   members = text.substr(second + 1);
  if (!ParseJson(QuoteJsonNumbers(text.substr(0, first)), &json, &error, &error_at) ||
      !RestoreJsonType(json, elements) || !RestoreJsonChildren(json, elements, members) ||
      !elements.empty() || !members.empty())
    return std::nullopt;
  return json;
}

}  // namespace sixfold::types
