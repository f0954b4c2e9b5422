// BlockRead holds the blocks of a read that must come from the volume. They are fetched separately,
// without a lock, so that a slow disk does not delay other callers.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/client/volume.h"
#include "storage/files/file_rows.h"

namespace sixfold::storage::files {

/// Describes the share that one block has in a read.
struct BlockPart {
  uint64_t block;
  size_t skipped_bytes;  // The bytes of the block that precede `out`.
  std::span<char> out;

  /// Fills `out` from the value of the block's row. Returns DataLoss if it is malformed.
  Status CopyFrom(std::string_view value, size_t block_bytes) const;
};

/// Divides a read at the boundaries of the blocks.
std::vector<BlockPart> SplitRead(size_t block_bytes, uint64_t offset, std::span<char> out);

class BlockRead {
 public:
  /// Creates a read to which nothing may be added.
  BlockRead() = default;
  /// Reads `file` at the LSN of `snapshot`, or at the newest one if that is null. `reader` must
  /// outlive the object.
  BlockRead(VolumeReader& reader, std::shared_ptr<const SnapshotHold> snapshot,
            const FileInfo& file)
      : reader_(&reader), snapshot_(std::move(snapshot)), file_{.id = file.id, .kind = file.kind} {}

  void Add(const BlockPart& part);
  /// Copies the blocks from the volume. Returns Unavailable or DataLoss if it cannot be read.
  Status Finish() const;

 private:
  Status CopyFrom(ReadView& view) const;

  VolumeReader* reader_ = nullptr;
  std::shared_ptr<const SnapshotHold> snapshot_;
  FileInfo file_;
  std::vector<std::string> keys_;
  std::vector<BlockPart> parts_;  // One for each key.
};

}  // namespace sixfold::storage::files
