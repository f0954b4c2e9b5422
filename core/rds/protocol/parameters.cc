#include "core/rds/protocol/parameters.h"

#include <absl/strings/match.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {
namespace {

constexpr double kMaxUnixSeconds = 253'402'300'799;  // The end of the year 9999.

/// Converts a JSON number, or a string that contains nothing but a number.
template <typename Number>
std::optional<Number> ToNumber(const Json& value) {
  if (!value.is_string() && !value.is_number()) return std::nullopt;
  const std::string text = value.is_string() ? value.get<std::string>() : FormatJson(value);
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

/// The query protocol encodes an empty list as a name without a value.
bool IsEmptyText(const Json& value) {
  return value.is_string() && value.get_ref<const std::string&>().empty();
}

}  // namespace

Parameters::Parameters(Json object, std::string prefix)
    : object_(std::move(object)), prefix_(std::move(prefix)) {}

const Json* Parameters::Find(std::string_view name) const {
  const auto member = object_.find(std::string(name));
  return member == object_.end() || member->is_null() ? nullptr : &*member;
}

void Parameters::ThrowExpected(std::string_view name, std::string_view what) const {
  throw AwsError(kInvalidParameterValue, "The parameter {}{} must be {}.", prefix_, name, what);
}

void Parameters::ThrowMissing(std::string_view name) const {
  throw AwsError(kMissingParameter, "The parameter {}{} is required.", prefix_, name);
}

void Parameters::CheckSupported(std::span<const std::string_view> supported) const {
  for (const auto& [name, value] : object_.items()) {
    if (value.is_null() || std::ranges::contains(supported, name)) continue;
    throw AwsError(kInvalidParameterCombination,
                   "Sixfold does not support the parameter {}{} in this action. Remove it from the "
                   "request.",
                   prefix_, name);
  }
}

std::optional<std::string> Parameters::Text(std::string_view name) const {
  const Json* const value = Find(name);
  if (value == nullptr) return std::nullopt;
  if (!value->is_string()) ThrowExpected(name, "a string");
  return value->get<std::string>();
}

std::string Parameters::RequiredText(std::string_view name) const {
  std::string text = Text(name).value_or("");
  if (text.empty()) ThrowMissing(name);
  return text;
}

std::optional<bool> Parameters::Bool(std::string_view name) const {
  const Json* const value = Find(name);
  if (value == nullptr) return std::nullopt;
  if (value->is_boolean()) return value->get<bool>();
  const std::string text = value->is_string() ? value->get<std::string>() : "";
  if (absl::EqualsIgnoreCase(text, "true")) return true;
  if (absl::EqualsIgnoreCase(text, "false")) return false;
  ThrowExpected(name, "true or false");
}

std::optional<int64_t> Parameters::Integer(std::string_view name, int64_t min, int64_t max) const {
  const Json* const value = Find(name);
  if (value == nullptr) return std::nullopt;
  const auto number = ToNumber<int64_t>(*value);
  if (!number || *number < min || *number > max)
    ThrowExpected(name, fmt::format("an integer from {} to {}", min, max));
  return number;
}

std::optional<double> Parameters::Double(std::string_view name) const {
  const Json* const value = Find(name);
  if (value == nullptr) return std::nullopt;
  const auto number = ToNumber<double>(*value);
  if (!number || !std::isfinite(*number)) ThrowExpected(name, "a number");
  return number;
}

std::optional<int64_t> Parameters::Time(std::string_view name) const {
  const Json* const value = Find(name);
  if (value == nullptr) return std::nullopt;
  if (const auto seconds = ToNumber<double>(*value)) {
    if (*seconds >= 0 && *seconds <= kMaxUnixSeconds) return std::llround(*seconds * 1e6);
  } else if (value->is_string()) {
    if (const auto time_us = ParseUtcTime(value->get<std::string>()); time_us.ok()) return *time_us;
  }
  ThrowExpected(name, "a time such as 2026-03-01T14:30:00Z");
}

int64_t Parameters::RequiredTime(std::string_view name) const {
  const auto time_us = Time(name);
  if (!time_us) ThrowMissing(name);
  return *time_us;
}

std::optional<Parameters> Parameters::Structure(std::string_view name) const {
  const Json* const value = Find(name);
  if (value == nullptr) return std::nullopt;
  if (!value->is_object()) ThrowExpected(name, "a structure");
  return Parameters(*value, fmt::format("{}{}.", prefix_, name));
}

const Json& Parameters::ListOrEmpty(std::string_view name) const {
  static const Json kEmptyList = Json::array();
  const Json* const value = Find(name);
  if (value == nullptr || IsEmptyText(*value)) return kEmptyList;
  if (!value->is_array()) ThrowExpected(name, "a list");
  return *value;
}

std::vector<std::string> Parameters::TextList(std::string_view name) const {
  std::vector<std::string> texts;
  for (const Json& item : ListOrEmpty(name)) {
    if (!item.is_string()) ThrowExpected(name, "a list of strings");
    texts.push_back(item.get<std::string>());
  }
  return texts;
}

std::vector<Parameters> Parameters::StructureList(std::string_view name) const {
  std::vector<Parameters> structures;
  for (const Json& item : ListOrEmpty(name)) {
    if (!item.is_object()) ThrowExpected(name, "a list of structures");
    structures.emplace_back(item, fmt::format("{}{}.{}.", prefix_, name, structures.size() + 1));
  }
  return structures;
}

}  // namespace sixfold::rds
