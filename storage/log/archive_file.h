// A sealed segment as it is archived: its batches in a row, without their padding. Each has its
// checksum and names the one before it, so the file needs no frame of its own.
//
// Its name is "<from>-<to>.log", 20 digits each: where the log before it ends, and where it does.
// Any thread; all of it blocks.
#pragma once

#include <string>
#include <vector>

#include "storage/log/segment_file.h"

namespace sixfold::storage {

struct ArchiveFile {
  Lsn from;
  Lsn to;
  std::string path;
};

/// Those of a directory, in the order of the log; none where there is no such directory.
StatusOr<std::vector<ArchiveFile>> ListArchive(const std::string& directory);

/// Makes the directory where it is missing, but not its parent, which may be a mount that is away.
/// Durable when it returns. DataLoss, and no file, where the piece's disk has lost a batch.
Status WriteArchiveFile(const std::string& directory, const LogPiece& piece);

}  // namespace sixfold::storage
