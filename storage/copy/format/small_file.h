// The common framing of a base store's small metadata files, which are always replaced as a whole
// (docs/internals/formats/base.md):
//
//   u32 magic, u32 version, body, u64 XXH3 of all preceding bytes
#pragma once

#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/status.h"

namespace sixfold::storage {

/// Identifies one type of small file.
struct SmallFileKind {
  const char* name;  // The name used in error messages.
  uint32_t magic;
  uint32_t version;  // The version that is written. Versions from 1 up to this one can be read.
};

/// Returns the header of a new file, to which the caller appends the body.
std::string BeginSmallFile(const SmallFileKind& kind);
/// Completes a file by appending its checksum.
void EndSmallFile(std::string* bytes);

/// The format version and the body of a verified file.
struct SmallFile {
  uint32_t version;
  ByteReader body;
};
/// Verifies the framing and returns the body, which points into `bytes`. Returns DataLoss if the
/// bytes are corrupt, and FailedPrecondition if the version is not supported.
StatusOr<SmallFile> OpenSmallFile(const SmallFileKind& kind, std::string_view bytes);

/// Returns the contents of a file. Returns NotFound if it does not exist.
StatusOr<std::string> ReadSmallFile(const std::string& path);

}  // namespace sixfold::storage
