#include "core/config/yaml_reader.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <set>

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

Status YamlReader::CheckMap(const Place& place, std::span<const std::string_view> known) const {
  if (!place.node.IsMap()) return Expected(place, "a mapping");
  std::set<std::string> seen;
  for (const auto& entry : place.node) {
    const std::string key = entry.first.Scalar();
    const Place at{entry.first, PathOf(place, key)};
    if (std::find(known.begin(), known.end(), key) == known.end())
      return Error(at, "unknown key; expected one of {}", fmt::join(known, ", "));
    if (!seen.insert(key).second) return Error(at, "duplicate key; specify it only once");
  }
  return OkStatus();
}

StatusOr<std::string> YamlReader::Text(const Place& parent, const char* key,
                                       std::string_view what) const {
  const Place place = Key(parent, key);
  if (!place.node.IsDefined()) return Missing(parent, key, what);
  if (!place.node.IsScalar() || place.node.Scalar().empty()) return Expected(place, what);
  return place.node.Scalar();
}

StatusOr<std::string> YamlReader::Id(const Place& parent, const char* key,
                                     std::string_view what) const {
  ASSIGN_OR_RETURN(const std::string text, Text(parent, key, what));
  bool good = text.size() <= kMaxIdLength && std::isalpha(static_cast<unsigned char>(text[0]));
  for (const unsigned char c : text) good = good && (std::isalnum(c) || c == '-' || c == '_');
  if (good) return text;
  return Expected(Key(parent, key), fmt::format("{} (a letter followed by letters, digits, hyphens "
                                                "or underscores; at most {} characters)",
                                                what, kMaxIdLength));
}

StatusOr<uint64_t> YamlReader::Number(const Place& place, uint64_t least, uint64_t most) const {
  const std::string what = most == UINT64_MAX
                               ? fmt::format("a whole number of at least {}", least)
                               : fmt::format("a whole number from {} to {}", least, most);
  if (!place.node.IsScalar()) return Expected(place, what);
  const std::string text = place.node.Scalar();
  uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size() || value < least || value > most)
    return Expected(place, what);
  return value;
}

StatusOr<bool> YamlReader::Bool(const Place& place) const {
  bool value = false;
  if (!place.node.IsScalar() || !YAML::convert<bool>::decode(place.node, value))
    return Expected(place, "true or false");
  return value;
}

StatusOr<std::vector<YamlReader::Place>> YamlReader::List(const Place& parent, const char* key,
                                                          std::string_view what) const {
  const Place place = Key(parent, key);
  if (!place.node.IsDefined()) return Missing(parent, key, what);
  if (!place.node.IsSequence()) return Expected(place, what);
  std::vector<Place> entries;
  for (size_t i = 0; i < place.node.size(); ++i)
    entries.push_back(Place{place.node[i], fmt::format("{}[{}]", place.path, i)});
  return entries;
}

}  // namespace sixfold
