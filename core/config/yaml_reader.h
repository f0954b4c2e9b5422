// Reads a YAML document of known keys. Every error carries file, line and key, and says what was
// expected and what was found.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <yaml-cpp/yaml.h>

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"

namespace sixfold {

class YamlReader {
 public:
  /// A place in the document: a node and the key path that leads to it.
  struct Place {
    YAML::Node node;
    std::string path;
  };

  /// `file` is for messages.
  explicit YamlReader(std::string file) : file_(std::move(file)) {}
  const std::string& file() const { return file_; }

  template <typename... Args>
  Status Error(const Place& place, fmt::format_string<Args...> text, Args&&... args) const {
    const int line = place.node.IsDefined() ? place.node.Mark().line : -1;
    return InvalidArgument("{}:{}: {}: {}", file_, line < 0 ? 1 : line + 1, place.path,
                           fmt::format(text, std::forward<Args>(args)...));
  }
  Status Expected(const Place& place, std::string_view what) const {
    return Error(place, "expected {}, found {}", what, Found(place.node));
  }
  /// The place of a missing key is its parent's line.
  Status Missing(const Place& parent, const char* key, std::string_view what) const {
    return Error(Place{parent.node, PathOf(parent, key)}, "missing; expected {}", what);
  }

  /// A mapping without unknown or repeated keys.
  Status CheckMap(const Place& place, std::span<const std::string_view> known) const;
  Status CheckMap(const Place& place, std::initializer_list<std::string_view> known) const {
    return CheckMap(place, std::span(known.begin(), known.size()));
  }
  Place Key(const Place& place, const char* key) const {
    return Place{place.node[key], PathOf(place, key)};
  }
  StatusOr<std::string> Text(const Place& parent, const char* key, std::string_view what) const;
  StatusOr<std::string> Id(const Place& parent, const char* key, std::string_view what) const;
  StatusOr<uint64_t> Number(const Place& place, uint64_t least, uint64_t most) const;
  StatusOr<bool> Bool(const Place& place) const;
  StatusOr<std::vector<Place>> List(const Place& parent, const char* key,
                                    std::string_view what) const;

 private:
  static std::string Found(const YAML::Node& node);
  static std::string PathOf(const Place& parent, std::string_view key) {
    return parent.path.empty() ? std::string(key) : fmt::format("{}.{}", parent.path, key);
  }

  std::string file_;
};

}  // namespace sixfold
