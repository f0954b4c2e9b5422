// LocalFiles stores the contents of the files that do not belong in the volume, such as temporary
// ones. Each is an ordinary file that is named after its ID. Nothing is durable.
//
// The functions block on the disk, and return ResourceExhausted if it is full. Thread-safe.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/base/unique_fd.h"
#include "storage/files/file_rows.h"

namespace sixfold::storage::files {

class LocalFiles {
 public:
  /// `directory` must exist. Files that it contains already are replaced when their ID is used.
  explicit LocalFiles(std::string directory) : directory_(std::move(directory)) {}

  Status Create(FileId id) const;
  void Remove(FileId id) const;
  Status Resize(FileId id, uint64_t size) const;
  /// Frees the space of a range, which may afterward contain zeros. Ignores errors.
  void Discard(FileId id, uint64_t offset, uint64_t size) const;
  /// Returns the number of bytes read, which is less than requested only at the end of the file.
  StatusOr<size_t> Read(FileId id, uint64_t offset, std::span<char> out) const;
  /// Returns the number of bytes written, which is less than requested if the disk has filled up.
  StatusOr<size_t> Write(FileId id, uint64_t offset, std::string_view bytes) const;

 private:
  std::string PathOf(FileId id) const;
  StatusOr<UniqueFd> Open(FileId id, int flags) const;

  const std::string directory_;
};

}  // namespace sixfold::storage::files
