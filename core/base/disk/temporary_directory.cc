#include "core/base/disk/temporary_directory.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "core/base/check.h"

namespace sixfold {

StatusOr<TemporaryDirectory> TemporaryDirectory::Create(std::string_view purpose,
                                                        const std::string& parent) {
  std::string path = fmt::format("{}/sixfold-{}-XXXXXX", parent, purpose);
  if (::mkdtemp(path.data()) == nullptr) return ErrnoStatus(errno, "create " + path);
  TemporaryDirectory created;
  created.path_ = std::move(path);
  return created;
}

TemporaryDirectory::TemporaryDirectory(std::string_view purpose, const std::string& parent) {
  auto created = Create(purpose, parent);
  CHECK(created.ok(), "{}", created.ok() ? "" : ToString(created.status()));
  *this = std::move(*created);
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
