// Reads and validates values in a YAML document whose keys are known in advance.
//
// Every error is an InvalidArgument of the form "file:line: key.path: message". The message usually
// states what was expected and what was found.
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

/// Provides typed access to the nodes of one document. A `what` parameter describes the expected
/// value for the error message, such as "a list of hosts".
class YamlReader {
 public:
  /// Identifies a position in the document by its node and the key path that leads to it.
  struct Place {
    YAML::Node node;
    std::string path;
  };

  /// Creates a reader. `file` is used only in error messages.
  explicit YamlReader(std::string file) : file_(std::move(file)) {}
  const std::string& file() const { return file_; }

  /// Returns an error with a formatted message, prefixed with the file, line and key path.
  template <typename... Args>
  Status Error(const Place& place, fmt::format_string<Args...> text, Args&&... args) const {
    const int line = place.node.IsDefined() ? place.node.Mark().line : -1;
    return InvalidArgument("{}:{}: {}: {}", file_, line < 0 ? 1 : line + 1, place.path,
                           fmt::format(text, std::forward<Args>(args)...));
  }
  /// Returns the error "expected <what>, found <the node's value>".
  Status Expected(const Place& place, std::string_view what) const {
    return Error(place, "expected {}, found {}", what, Found(place.node));
  }
  /// Returns the error for a required key that is absent. It reports the line of the parent.
  Status Missing(const Place& parent, const char* key, std::string_view what) const {
    return Error(Place{parent.node, PathOf(parent, key)}, "missing; expected {}", what);
  }

  /// Verifies that the node is a mapping without unknown or duplicate keys.
  Status CheckMap(const Place& place, std::span<const std::string_view> known) const;
  Status CheckMap(const Place& place, std::initializer_list<std::string_view> known) const {
    return CheckMap(place, std::span(known.begin(), known.size()));
  }
  /// Returns the child with this key. Its node is undefined if the key is absent.
  Place Key(const Place& place, const char* key) const {
    return Place{place.node[key], PathOf(place, key)};
  }
  /// Returns the value of a required key, which must be a non-empty scalar.
  StatusOr<std::string> Text(const Place& parent, const char* key, std::string_view what) const;
  /// Returns the value of a required key, which must be an identifier: a letter followed by
  /// letters, digits, hyphens or underscores, at most 63 characters in all.
  StatusOr<std::string> Id(const Place& parent, const char* key, std::string_view what) const;
  /// Returns the node's value, which must be a decimal integer from `min_value` to `max_value`.
  StatusOr<uint64_t> Number(const Place& place, uint64_t least, uint64_t most) const;
  StatusOr<bool> Bool(const Place& place) const;
  /// Returns the elements of a required key, whose value must be a list.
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
