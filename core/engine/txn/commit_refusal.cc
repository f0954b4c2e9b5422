#include "core/engine/txn/commit_refusal.h"

#include <cerrno>
#include <string>

#include "core/engine/types/error/error_codes.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

SqlError CommitRefusedError(storage::VolumeWriter* writer) {
  const std::string full_disk = writer == nullptr ? "" : writer->RefusingFullDisk();
  if (full_disk.empty()) return MakeError(ErrorCode::kReadOnlyMode);
  return MakeError(ErrorCode::kDiskFull, full_disk, ENOSPC, "No space left on device");
}

}  // namespace sixfold::txn
