// A folder of one's own that is gone, with all in it, at the end of its scope.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold {

class TemporaryFolder {
 public:
  /// `parent`/sixfold-`what`-XXXXXX. mkdtemp(3).
  static StatusOr<TemporaryFolder> Create(std::string_view what, const std::string& parent);
  /// For tests: failing is a bug.
  explicit TemporaryFolder(std::string_view what, const std::string& parent = "/tmp");
  ~TemporaryFolder();
  TemporaryFolder(TemporaryFolder&& other) noexcept;
  TemporaryFolder& operator=(TemporaryFolder&& other) noexcept;

  const std::string& path() const { return path_; }
  /// The path of something in it.
  std::string operator/(std::string_view name) const;

 private:
  TemporaryFolder() = default;

  std::string path_;
};

}  // namespace sixfold
