// Small files of a base that are replaced whole (docs/formats/base.md):
//   u32 magic, u32 version, what they hold, u64 XXH3 of all before.
#pragma once

#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/status.h"

namespace sixfold::storage {

struct SmallFileKind {
  const char* name;  ///< as errors call it
  uint32_t magic;
  uint32_t version;  ///< the newest, which is written; all from 1 on are read
};

std::string BeginSmallFile(const SmallFileKind& kind);
void EndSmallFile(std::string* bytes);

struct SmallFile {
  uint32_t version;
  ByteReader body;
};
/// DataLoss where the bytes are not what was written, FailedPrecondition for a newer version.
StatusOr<SmallFile> OpenSmallFile(const SmallFileKind& kind, std::string_view bytes);

/// NotFound where there is none.
StatusOr<std::string> ReadSmallFile(const std::string& path);

}  // namespace sixfold::storage
