// Implements ParseSqlParameters() of sql_statement.h.
#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <absl/time/civil_time.h>

#include <algorithm>
#include <optional>

#include "core/rds/data_api/data_api_errors.h"
#include "core/rds/data_api/sql_statement.h"

namespace sixfold::rds {
namespace {

constexpr size_t kFractionDigits = 6;

/// Returns true if `text` equals `shape`, in which "9" stands for a decimal digit and "f" for a
/// hexadecimal one.
bool HasShape(std::string_view text, std::string_view shape) {
  return std::ranges::equal(text, shape, [](char c, char wanted) {
    if (wanted == '9') return absl::ascii_isdigit(c);
    return wanted == 'f' ? absl::ascii_isxdigit(c) : c == wanted;
  });
}

bool IsAllDigits(std::string_view text) { return std::ranges::all_of(text, absl::ascii_isdigit); }

unsigned DigitsValue(std::string_view digits) {
  unsigned value = 0;
  for (const char digit : digits) value = value * 10 + (digit - '0');
  return value;
}

bool ParseDatePart(std::string_view text, SqlTemporal* value) {
  if (!HasShape(text, "9999-99-99")) return false;
  value->year = DigitsValue(text.substr(0, 4));
  value->month = DigitsValue(text.substr(5, 2));
  value->day = DigitsValue(text.substr(8, 2));
  const absl::CivilDay normalized(value->year, value->month, value->day);
  return std::cmp_equal(normalized.month(), value->month) &&
         std::cmp_equal(normalized.day(), value->day);
}

bool ParseTimePart(std::string_view text, SqlTemporal* value) {
  const size_t point = text.find('.');
  std::string fraction(point == std::string_view::npos ? "0" : text.substr(point + 1));
  if (!HasShape(text.substr(0, point), "99:99:99") || fraction.empty() ||
      fraction.size() > kFractionDigits || !IsAllDigits(fraction))
    return false;
  fraction.resize(kFractionDigits, '0');
  value->hour = DigitsValue(text.substr(0, 2));
  value->minute = DigitsValue(text.substr(3, 2));
  value->second = DigitsValue(text.substr(6, 2));
  value->microsecond = DigitsValue(fraction);
  return value->hour < 24 && value->minute < 60 && value->second < 60;
}

bool IsDecimalText(std::string text) {
  if (text.starts_with('-') || text.starts_with('+')) text.erase(0, 1);
  if (const size_t e = text.find_first_of("eE"); e != std::string::npos) {
    std::string_view exponent = std::string_view(text).substr(e + 1);
    if (exponent.starts_with('-') || exponent.starts_with('+')) exponent.remove_prefix(1);
    if (exponent.empty() || !IsAllDigits(exponent)) return false;
    text.erase(e);
  }
  if (const size_t point = text.find('.'); point != std::string::npos) text.erase(point, 1);
  return !text.empty() && IsAllDigits(text);
}

std::optional<SqlValue> HintedValue(std::string_view hint, const std::string& text) {
  const std::string_view view = text;
  if (SqlTemporal date{SqlTemporal::Type::kDate}; hint == "DATE" && ParseDatePart(view, &date))
    return date;
  if (SqlTemporal time{SqlTemporal::Type::kTime}; hint == "TIME" && ParseTimePart(view, &time))
    return time;
  const size_t space = view.find(' ');
  if (SqlTemporal both{SqlTemporal::Type::kTimestamp};
      hint == "TIMESTAMP" && space != std::string_view::npos &&
      ParseDatePart(view.substr(0, space), &both) && ParseTimePart(view.substr(space + 1), &both))
    return both;
  if (hint == "DECIMAL" && IsDecimalText(text)) return SqlBytes{SqlBytes::Type::kDecimal, text};
  if (hint == "JSON") return SqlBytes{SqlBytes::Type::kJson, text};  // The server validates it.
  if (hint == "UUID" && HasShape(view, "ffffffff-ffff-ffff-ffff-ffffffffffff"))
    return SqlBytes{SqlBytes::Type::kText, text};
  return std::nullopt;
}

SqlValue FieldValue(const std::string& name, const Parameters& field) {
  if (field.Has("arrayValue"))
    throw AwsError(kBadRequest, "Array parameters are not supported (parameter {}).", name);
  std::vector<SqlValue> values;
  if (field.Bool("isNull").value_or(false)) values.emplace_back();
  if (const auto flag = field.Bool("booleanValue")) values.emplace_back(int64_t{*flag});
  if (const auto number = field.Integer("longValue", INT64_MIN, INT64_MAX))
    values.emplace_back(*number);
  if (const auto number = field.Double("doubleValue")) values.emplace_back(*number);
  if (const auto text = field.Text("stringValue")) values.emplace_back(SqlBytes{.bytes = *text});
  if (const auto base64 = field.Text("blobValue")) {
    SqlBytes blob{SqlBytes::Type::kBlob};
    if (!absl::Base64Unescape(*base64, &blob.bytes))
      throw AwsError(kBadRequest, "The blobValue of parameter {} is not valid base64.", name);
    values.emplace_back(std::move(blob));
  }
  if (values.size() != 1)
    throw AwsError(kBadRequest, "The parameter {} must have exactly one value.", name);
  return std::move(values.front());
}

SqlValue ParameterValue(const std::string& name, const Parameters& parameter) {
  const auto field = parameter.Structure("value");
  if (!field) throw AwsError(kBadRequest, "The parameter {} has no value.", name);
  SqlValue value = FieldValue(name, *field);
  const auto hint = parameter.Text("typeHint");
  if (!hint || std::holds_alternative<std::monostate>(value)) return value;
  const auto text = field->Text("stringValue");
  if (const auto hinted = text ? HintedValue(*hint, *text) : std::nullopt) return *hinted;
  throw AwsError(kBadRequest,
                 "The parameter {} does not match its typeHint {}. Pass a stringValue with one of "
                 "the hints DATE (YYYY-MM-DD), TIME (HH:MM:SS[.FFFFFF]), TIMESTAMP (YYYY-MM-DD "
                 "HH:MM:SS[.FFFFFF]), DECIMAL, JSON and UUID.",
                 name, *hint);
}

}  // namespace

NamedValues ParseSqlParameters(const std::vector<Parameters>& parameters) {
  NamedValues values;
  for (const Parameters& parameter : parameters) {
    parameter.CheckSupported({"name", "value", "typeHint"});
    const std::string name = parameter.RequiredText("name");
    if (!values.emplace(name, ParameterValue(name, parameter)).second)
      throw AwsError(kBadRequest, "The parameter {} is given more than once.", name);
  }
  return values;
}

}  // namespace sixfold::rds
