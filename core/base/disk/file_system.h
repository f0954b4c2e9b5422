// Provides queries about files and free space that report errors instead of hiding them.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/status.h"

namespace sixfold {

/// Returns true if `path` exists. Only ENOENT means that it does not; any other failure (EIO,
/// EACCES, ENOTDIR) is returned as an error.
StatusOr<bool> PathExists(const std::string& path);

/// Returns the bytes that an unprivileged process may still allocate on the file system of `path`.
StatusOr<uint64_t> AvailableBytesAt(const std::string& path);

/// Resizes a file whose only purpose is to occupy disk space, creating it if necessary, and returns
/// the bytes that it occupies afterwards. If the disk has no room for the growth, the file keeps
/// its size. On a file system that cannot preallocate, the file is sparse and reserves nothing.
StatusOr<uint64_t> ResizeReserveFile(const std::string& path, uint64_t bytes);

}  // namespace sixfold
