// Provides temporary directories that are removed automatically.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold {

/// Owns a uniquely named directory and removes it, with its contents, on destruction.
class TemporaryDirectory {
 public:
  /// Creates the directory <parent>/sixfold-<purpose>-XXXXXX with mkdtemp(3).
  static StatusOr<TemporaryDirectory> Create(std::string_view purpose, const std::string& parent);
  /// Creates the directory as Create() does, but aborts on failure. It is meant for tests.
  explicit TemporaryDirectory(std::string_view purpose, const std::string& parent = "/tmp");
  ~TemporaryDirectory();
  TemporaryDirectory(TemporaryDirectory&& other) noexcept;
  TemporaryDirectory& operator=(TemporaryDirectory&& other) noexcept;

  const std::string& path() const { return path_; }
  /// Returns the path of the entry `name` in the directory.
  std::string operator/(std::string_view name) const;

 private:
  TemporaryDirectory() = default;

  std::string path_;
};

}  // namespace sixfold
