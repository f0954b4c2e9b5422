// Writes and lists the files of the log archive.
//
// An archive file holds the batches (batch.h) of one sealed segment, which is a log file that
// receives no more batches. They are concatenated without their padding. Each batch has its own
// checksum and identifies its predecessor, so the file needs no header.
//
// A file is named "<from>-<to>.log", where `from` is the end of the preceding log and `to` is the
// end of the file's last batch. Both are decimal LSNs of 20 digits.
//
// These functions block, and may be called on any thread.
#pragma once

#include <string>
#include <vector>

#include "storage/log/segment_file.h"

namespace sixfold::storage {

/// An archive file and the range of the log that it holds.
struct ArchiveFile {
  Lsn from;
  Lsn to;
  std::string path;
};

/// Returns the archive files in `directory` in LSN order. Returns an empty list if the directory
/// does not exist.
StatusOr<std::vector<ArchiveFile>> ListArchive(const std::string& directory);

/// Writes the batches of `piece`, which must not be empty, to a new archive file. The file is
/// durable when this returns. Creates `directory` if necessary, but not its parent, which may be a
/// file system that is not mounted. Fails with DataLoss, and writes no file, if a batch is corrupt.
Status WriteArchiveFile(const std::string& directory, const LogPiece& piece);

}  // namespace sixfold::storage
