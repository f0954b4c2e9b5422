// A directory of one's own that is gone, with all in it, at the end of its scope.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold {

class TemporaryDirectory {
 public:
  /// `parent`/sixfold-`what`-XXXXXX. mkdtemp(3).
  static StatusOr<TemporaryDirectory> Create(std::string_view what, const std::string& parent);
  /// For tests: failing is a bug.
  explicit TemporaryDirectory(std::string_view what, const std::string& parent = "/tmp");
  ~TemporaryDirectory();
  TemporaryDirectory(TemporaryDirectory&& other) noexcept;
  TemporaryDirectory& operator=(TemporaryDirectory&& other) noexcept;

  const std::string& path() const { return path_; }
  /// The path of something in it.
  std::string operator/(std::string_view name) const;

 private:
  TemporaryDirectory() = default;

  std::string path_;
};

}  // namespace sixfold
