#include "core/base/input/units.h"

#include <absl/strings/ascii.h>

#include <charconv>
#include <string>
#include <utility>

namespace sixfold {
namespace {

/// Removes the characters that match, and any spaces after them, from the start of `*text`. Returns
/// those that match.
std::string_view TakeLeading(std::string_view* text, bool (*matches)(unsigned char)) {
  size_t length = 0;
  while (length < text->size() && matches((*text)[length])) ++length;
  const std::string_view taken = text->substr(0, length);
  text->remove_prefix(length);
  while (text->starts_with(' ')) text->remove_prefix(1);
  return taken;
}

std::optional<uint64_t> BytesOfUnit(std::string_view name) {
  const std::string lower = absl::AsciiStrToLower(std::string(name));
  if (lower == "b") return 1;
  uint64_t bytes = 1;
  for (const std::string prefix : {"k", "m", "g", "t"}) {
    bytes <<= 10;
    if (lower == prefix || lower == prefix + "b" || lower == prefix + "ib") return bytes;
  }
  return std::nullopt;
}

std::optional<uint64_t> MillisecondsOfUnit(std::string_view name) {
  // The first match counts, so "m" means minutes.
  constexpr std::pair<std::string_view, uint64_t> kLengths[] = {
      {"seconds", 1'000}, {"secs", 1'000},      {"minutes", 60'000},
      {"mins", 60'000},   {"hours", 3'600'000}, {"days", 86'400'000},
      {"ms", 1}};
  for (const auto& [full_name, milliseconds] : kLengths)
    if (!name.empty() && full_name.starts_with(name)) return milliseconds;
  return std::nullopt;
}

}  // namespace

std::optional<uint64_t> ParseQuantity(std::string_view text, const QuantityUnit& unit) {
  uint64_t total = 0;
  do {
    const std::string_view digits = TakeLeading(&text, absl::ascii_isdigit);
    const std::string_view name = TakeLeading(&text, absl::ascii_isalpha);
    const auto factor =
        unit.kind == QuantityUnit::Kind::kSize ? BytesOfUnit(name) : MillisecondsOfUnit(name);
    uint64_t count = 0;
    if (!factor || std::from_chars(digits.begin(), digits.end(), count).ec != std::errc() ||
        count > (UINT64_MAX - total) / *factor)
      return std::nullopt;
    total += count * *factor;
  } while (!text.empty());
  if (total % unit.factor != 0) return std::nullopt;
  return total / unit.factor;
}

std::optional<QuantityUnit> UnitOfKey(std::string_view key) {
  for (const std::string_view qualifier : {"_min", "_max", "_per_s"})
    if (key.ends_with(qualifier)) key.remove_suffix(qualifier.size());
  if (key.ends_with("_bytes")) return units::kBytes;
  if (key.ends_with("_ms")) return units::kMilliseconds;
  if (key.ends_with("_s")) return units::kSeconds;
  if (key.ends_with("_days")) return units::kDays;
  return std::nullopt;
}

std::string WithoutUnit(std::string_view key, const std::string& value) {
  const auto unit = UnitOfKey(key);
  if (!unit) return value;
  const auto number = ParseQuantity(value, *unit);
  return number ? std::to_string(*number) : value;
}

}  // namespace sixfold
