#include "core/base/disk/temporary_directory.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "core/base/check.h"

namespace sixfold {

StatusOr<TemporaryDirectory> TemporaryDirectory::Create(std::string_view what,
                                                        const std::string& parent) {
  std::string path = fmt::format("{}/sixfold-{}-XXXXXX", parent, what);
  if (::mkdtemp(path.data()) == nullptr) return ErrnoStatus(errno, "create " + path);
  TemporaryDirectory made;
  made.path_ = std::move(path);
  return made;
}

TemporaryDirectory::TemporaryDirectory(std::string_view what, const std::string& parent) {
  auto made = Create(what, parent);
  CHECK(made.ok(), "{}", made.ok() ? "" : ToString(made.status()));
  *this = std::move(*made);
}

TemporaryDirectory::~TemporaryDirectory() {
  std::error_code ignored;  // A leftover directory is harmless.
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

TemporaryDirectory::TemporaryDirectory(TemporaryDirectory&& other) noexcept
    : path_(std::exchange(other.path_, {})) {}

TemporaryDirectory& TemporaryDirectory::operator=(TemporaryDirectory&& other) noexcept {
  std::swap(path_, other.path_);
  return *this;
}

std::string TemporaryDirectory::operator/(std::string_view name) const {
  return fmt::format("{}/{}", path_, name);
}

}  // namespace sixfold
