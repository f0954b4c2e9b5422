// Parses the kinds of value that occur in several sections.
#include <algorithm>
#include <charconv>

#include "core/cluster/config/parse/sections.h"

namespace sixfold {
namespace {

constexpr size_t kMaxUnixPath = 107;
constexpr size_t kMaxParameterBytes = 4096;
constexpr size_t kMaxTagBytes = 256;

/// Parses an optional mapping of names to scalar values, each at most `max_bytes` long.
StatusOr<TextMap> ParseTextMap(const YamlReader& yaml, const YamlReader::Location& parent,
                               const char* key, size_t max_bytes) {
  TextMap values;
  const YamlReader::Location map = yaml.Key(parent, key);
  if (!map.node.IsDefined() || map.node.IsNull()) return values;
  if (!map.node.IsMap()) return yaml.Expected(map, "a mapping of names to values");
  for (const auto& entry : map.node) {
    const std::string name = entry.first.Scalar();
    const YamlReader::Location at{entry.second, map.path + "." + name};
    if (name.empty() || name.size() > max_bytes)
      return yaml.Error(map, "expected names of 1 to {} characters, found one of {}", max_bytes,
                        name.size());
    if (!entry.second.IsScalar() || entry.second.Scalar().size() > max_bytes)
      return yaml.Expected(at, fmt::format("a value of at most {} characters", max_bytes));
    if (!values.emplace(name, entry.second.Scalar()).second)
      return yaml.Error(at, "duplicate key; specify it only once");
  }
  return values;
}

}  // namespace

StatusOr<TextMap> ParseParameters(const YamlReader& yaml, const YamlReader::Location& parent) {
  ASSIGN_OR_RETURN(TextMap parameters,
                   ParseTextMap(yaml, parent, "parameters", kMaxParameterBytes));
  const auto belongs = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' || c == '.';
  };
  for (const auto& [name, value] : parameters)
    if (!std::all_of(name.begin(), name.end(), belongs))
      return yaml.Error(
          yaml.Key(parent, "parameters"),
          "expected names of lowercase letters, digits, underscores and periods, found \"{}\"",
          name);
  return parameters;
}

StatusOr<TextMap> ParseTags(const YamlReader& yaml, const YamlReader::Location& parent) {
  return ParseTextMap(yaml, parent, "tags", kMaxTagBytes);
}

StatusOr<TextMap> ParseAnnotations(const YamlReader& yaml, const YamlReader::Location& parent) {
  return ParseTextMap(yaml, parent, "annotations", kMaxParameterBytes);
}

StatusOr<ListenAddress> ParseListenAddress(const YamlReader& yaml,
                                           const YamlReader::Location& parent, const char* key) {
  const std::string_view what = "\"host:port\" (port 0 picks a free port) or \"unix:/path\"";
  ASSIGN_OR_RETURN(const std::string text, yaml.Text(parent, key, what));
  ListenAddress address;
  if (text.starts_with("unix:")) {
    address.unix_path = yaml.AbsolutePath(text.substr(5));
    if (text.size() == 5 || address.unix_path.size() > kMaxUnixPath)
      return yaml.Expected(yaml.Key(parent, key), what);
    return address;
  }
  const size_t colon = text.rfind(':');
  if (colon == std::string::npos || colon == 0) return yaml.Expected(yaml.Key(parent, key), what);
  address.host = text.substr(0, colon);
  if (address.host.starts_with('[') && address.host.ends_with(']'))
    address.host = address.host.substr(1, address.host.size() - 2);
  const auto [end, error] =
      std::from_chars(text.data() + colon + 1, text.data() + text.size(), address.port);
  if (error != std::errc() || end != text.data() + text.size() || colon + 1 == text.size())
    return yaml.Expected(yaml.Key(parent, key), what);
  return address;
}

StatusOr<TlsFiles> ParseTlsFiles(const YamlReader& yaml, const YamlReader::Location& parent,
                                 std::string_view parties) {
  const auto tls = yaml.Key(parent, "tls");
  if (!tls.node.IsDefined())
    return yaml.Missing(
        parent, "tls",
        fmt::format("a mapping with ca, cert and key, because {} communicate over TLS", parties));
  RETURN_IF_ERROR(yaml.CheckMap(tls, {"ca", "cert", "key"}));
  TlsFiles files;
  ASSIGN_OR_RETURN(files.ca, yaml.Path(tls, "ca", "a PEM file"));
  ASSIGN_OR_RETURN(files.cert, yaml.Path(tls, "cert", "a PEM file"));
  ASSIGN_OR_RETURN(files.key, yaml.Path(tls, "key", "a PEM file"));
  return files;
}

}  // namespace sixfold
