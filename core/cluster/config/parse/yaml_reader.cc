#include "core/cluster/config/parse/yaml_reader.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <filesystem>
#include <set>

#include "core/base/input/spelling.h"
#include "core/base/input/units.h"

namespace sixfold {

namespace {

constexpr size_t kMaxIdLength = 63;

}  // namespace

std::string YamlReader::Found(const YAML::Node& node) {
  if (!node.IsDefined() || node.IsNull()) return "nothing";
  if (node.IsMap()) return "a mapping";
  if (node.IsSequence()) return "a list";
  return fmt::format("\"{}\"", node.Scalar());
}

Status YamlReader::CheckMap(const Location& location,
                            std::span<const std::string_view> known) const {
  if (!location.node.IsMap()) return Expected(location, "a mapping");
  std::set<std::string> seen;
  for (const auto& entry : location.node) {
    const std::string key = entry.first.Scalar();
    // After a missing space or colon, the key includes its value, which may be a secret.
    const size_t end = key.find_first_of(":= ");
    const Location at{entry.first, PathOf(location, key.substr(0, end))};
    if (end != std::string::npos) return Error(at, "expected a colon and a space after the key");
    if (!std::ranges::contains(known, key))
      return Error(at, "unknown key; expected one of {}{}", fmt::join(known, ", "),
                   DidYouMean(ClosestName(key, {known.begin(), known.end()})));
    if (!seen.insert(key).second) return Error(at, "duplicate key; specify it only once");
  }
  return OkStatus();
}

StatusOr<std::string> YamlReader::Text(const Location& parent, const char* key,
                                       std::string_view what) const {
  const Location location = Key(parent, key);
  if (!location.node.IsDefined()) return Missing(parent, key, what);
  if (!location.node.IsScalar() || location.node.Scalar().empty()) return Expected(location, what);
  return location.node.Scalar();
}

StatusOr<std::string> YamlReader::OptionalText(const Location& parent, const char* key,
                                               std::string_view what) const {
  if (!Key(parent, key).node.IsDefined()) return std::string();
  return Text(parent, key, what);
}

StatusOr<std::string> YamlReader::Path(const Location& parent, const char* key,
                                       std::string_view what) const {
  ASSIGN_OR_RETURN(const std::string text, Text(parent, key, what));
  return AbsolutePath(text);
}

std::string YamlReader::AbsolutePath(const std::string& path) const {
  auto full = (std::filesystem::path(base_dir_) / path).lexically_normal().string();
  while (full.size() > 1 && full.back() == '/') full.pop_back();
  return full;
}

StatusOr<std::string> YamlReader::Id(const Location& parent, const char* key,
                                     std::string_view what) const {
  ASSIGN_OR_RETURN(std::string text, Text(parent, key, what));
  bool good = text.size() <= kMaxIdLength && std::isalpha(static_cast<unsigned char>(text[0]));
  for (const unsigned char c : text) good = good && (std::isalnum(c) || c == '-' || c == '_');
  if (good) return text;
  return Expected(Key(parent, key), fmt::format("{} (a letter followed by letters, digits, hyphens "
                                                "or underscores; at most {} characters)",
                                                what, kMaxIdLength));
}

StatusOr<uint64_t> YamlReader::Number(const Location& location, uint64_t min_value,
                                      uint64_t max_value) const {
  std::string what = max_value == UINT64_MAX
                         ? fmt::format("a whole number of at least {}", min_value)
                         : fmt::format("a whole number from {} to {}", min_value, max_value);
  const auto unit = UnitOfKey(location.path);
  if (unit) what += fmt::format(" (in {}, or with a unit as in {})", unit->name, unit->example);
  if (!location.node.IsScalar()) return Expected(location, what);
  const std::string text = WithoutUnit(location.path, location.node.Scalar());
  uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size() || value < min_value ||
      value > max_value)
    return Expected(location, what);
  return value;
}

StatusOr<bool> YamlReader::Bool(const Location& location) const {
  bool value = false;
  if (!location.node.IsScalar() || !YAML::convert<bool>::decode(location.node, value))
    return Expected(location, "true or false");
  return value;
}

StatusOr<std::vector<YamlReader::Location>> YamlReader::List(const Location& parent,
                                                             const char* key,
                                                             std::string_view what) const {
  const Location location = Key(parent, key);
  if (!location.node.IsDefined()) return Missing(parent, key, what);
  if (!location.node.IsSequence()) return Expected(location, what);
  std::vector<Location> entries;
  for (size_t i = 0; i < location.node.size(); ++i)
    entries.push_back(Location{location.node[i], fmt::format("{}[{}]", location.path, i)});
  return entries;
}

}  // namespace sixfold
