#include "core/base/disk/temporary_folder.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "core/base/check.h"

namespace sixfold {

StatusOr<TemporaryFolder> TemporaryFolder::Create(std::string_view what,
                                                  const std::string& parent) {
  std::string path = fmt::format("{}/sixfold-{}-XXXXXX", parent, what);
  if (::mkdtemp(path.data()) == nullptr) return ErrnoStatus(errno, "create " + path);
  TemporaryFolder made;
  made.path_ = std::move(path);
  return made;
}

TemporaryFolder::TemporaryFolder(std::string_view what, const std::string& parent) {
  auto made = Create(what, parent);
  CHECK(made.ok(), "{}", made.ok() ? "" : ToString(made.status()));
  *this = std::move(*made);
}

TemporaryFolder::~TemporaryFolder() {
  std::error_code ignored;  // what cannot be removed harms nobody
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

TemporaryFolder::TemporaryFolder(TemporaryFolder&& other) noexcept
    : path_(std::exchange(other.path_, {})) {}

TemporaryFolder& TemporaryFolder::operator=(TemporaryFolder&& other) noexcept {
  std::swap(path_, other.path_);
  return *this;
}

std::string TemporaryFolder::operator/(std::string_view name) const {
  return fmt::format("{}/{}", path_, name);
}

}  // namespace sixfold
