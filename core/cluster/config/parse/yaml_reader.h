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
  struct Location {
    YAML::Node node;
    std::string path;
  };

  /// Creates a reader. `file` is used only in error messages. The paths in the document are
  /// relative to `base_dir`.
  YamlReader(std::string file, std::string base_dir)
      : file_(std::move(file)), base_dir_(std::move(base_dir)) {}
  const std::string& file() const { return file_; }

  /// Returns an error with a formatted message, prefixed with the file, line and key path.
  template <typename... Args>
  Status Error(const Location& location, fmt::format_string<Args...> text, Args&&... args) const {
    const int line = location.node.IsDefined() ? location.node.Mark().line : -1;
    return InvalidArgument("{}:{}: {}: {}", file_, line < 0 ? 1 : line + 1, location.path,
                           fmt::format(text, std::forward<Args>(args)...));
  }
  /// Returns the error "expected <what>, found <the node's value>".
  Status Expected(const Location& location, std::string_view what) const {
    return Error(location, "expected {}, found {}", what, Found(location.node));
  }
  /// Returns the error for a required key that is absent. It reports the line of the parent.
  Status Missing(const Location& parent, const char* key, std::string_view what) const {
    return Error(Location{parent.node, PathOf(parent, key)}, "missing; expected {}", what);
  }

  /// Verifies that the node is a mapping without unknown or duplicate keys.
  Status CheckMap(const Location& location, std::span<const std::string_view> known) const;
  Status CheckMap(const Location& location, std::initializer_list<std::string_view> known) const {
    return CheckMap(location, std::span(known.begin(), known.size()));
  }
  /// Returns the child with this key. Its node is undefined if the key is absent.
  Location Key(const Location& location, const char* key) const {
    return Location{location.node[key], PathOf(location, key)};
  }
  /// Returns the value of a required key, which must be a non-empty scalar.
  StatusOr<std::string> Text(const Location& parent, const char* key, std::string_view what) const;
  /// Returns an empty string if the key is absent, and otherwise the result of Text().
  StatusOr<std::string> OptionalText(const Location& parent, const char* key,
                                     std::string_view what) const;
  /// Returns the value of a required key as an absolute path.
  StatusOr<std::string> Path(const Location& parent, const char* key, std::string_view what) const;
  /// Returns the value of a required key, which must be an identifier: a letter followed by
  /// letters, digits, hyphens or underscores, at most 63 characters in all.
  StatusOr<std::string> Id(const Location& parent, const char* key, std::string_view what) const;
  /// Returns the node's value, which must be a decimal integer from `min_value` to `max_value`.
  /// If the key names a unit, the value may have another one (core/base/input/units.h).
  StatusOr<uint64_t> Number(const Location& location, uint64_t min_value, uint64_t max_value) const;
  StatusOr<bool> Bool(const Location& location) const;
  /// Returns the elements of a required key, whose value must be a list.
  StatusOr<std::vector<Location>> List(const Location& parent, const char* key,
                                       std::string_view what) const;

  /// Returns a path of the document as an absolute path in normal form, without a trailing slash.
  std::string AbsolutePath(const std::string& path) const;

 private:
  static std::string Found(const YAML::Node& node);
  static std::string PathOf(const Location& parent, std::string_view key) {
    return parent.path.empty() ? std::string(key) : fmt::format("{}.{}", parent.path, key);
  }

  std::string file_;
  std::string base_dir_;
};

}  // namespace sixfold
