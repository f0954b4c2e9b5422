// Defines how files and directories are stored as rows of the volume. See
// docs/internals/formats/files.md.
//
// clang-format off
//   key                        value
//   "~s"                       format (u8, 1) | next file ID (varint) | initialized (u8)
//   "~f" <file ID>             kind (u8) | parent, mode, size (varints) | name
//   "~b" <file ID> <number>    a block of 8 KiB
//   "~l" <file ID> <number>    a block of 1 KiB of a log file
//   "~c" <row number>          a row of the change list (change_list.h)
// clang-format on
//
// A file ID is a u64 and a block number a u32, both big-endian. A block without a row contains
// zeros. The value of a block is 0 and its bytes without the final zeros, or 1 and a Zstandard
// frame (RFC 8878) of all its bytes.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/base/strong_int.h"

namespace sixfold::storage::files {

/// Identifies a file or directory. IDs are never reused.
using FileId = StrongInt<struct FileIdTag>;
inline constexpr FileId kRootId{1};
/// The parent of a file that has been removed but is still open.
inline constexpr FileId kNoParent{0};

inline constexpr size_t kPageBytes = 8192;
inline constexpr size_t kLogBlockBytes = 1024;
inline constexpr uint64_t kMaxFileBytes = uint64_t{4} << 30;
inline constexpr size_t kMaxNameBytes = 255;

/// Says how a file is written. It is chosen at the creation, and is part of the format.
enum class FileKind : uint8_t {
  kDirectory = 1,
  kOrdinary = 2,
  kPages = 3,  // Each page is stored either completely or not at all.
  kTable = 4,  // The same, and it cannot grow while disk space is short.
  kLog = 5,    // Its last page is rewritten often, so only the changed blocks are stored.
};

struct FileInfo {
  FileId id;
  FileId parent;
  std::string name;
  FileKind kind = FileKind::kOrdinary;
  uint32_t mode = 0;  // The permission bits.
  uint64_t size = 0;
  bool is_local = false;  // If true, the file has no rows and ends with the process.

  size_t block_bytes() const { return kind == FileKind::kLog ? kLogBlockBytes : kPageBytes; }
  /// Returns the number of blocks that `bytes` occupy.
  uint64_t BlocksFor(uint64_t bytes) const { return (bytes + block_bytes() - 1) / block_bytes(); }
};

struct FileSystemState {
  FileId next_id = kRootId + 1;
  bool initialized = false;
};

inline constexpr std::string_view kStateKey = "~s";
inline constexpr std::string_view kFileKeysBegin = "~f";
inline constexpr std::string_view kFileKeysEnd = "~g";
inline constexpr std::string_view kLogKeysBegin = "~l";
inline constexpr std::string_view kLogKeysEnd = "~m";

std::string FileKey(FileId id);
std::string BlockKey(const FileInfo& file, uint64_t block);

std::string EncodeState(const FileSystemState& state);
/// Returns FailedPrecondition for a newer format, and DataLoss for a malformed value.
StatusOr<FileSystemState> DecodeState(std::string_view value);

std::string EncodeFile(const FileInfo& file);
/// Returns DataLoss for a malformed row.
StatusOr<FileInfo> DecodeFile(std::string_view key, std::string_view value);

/// Returns the value for a block, which is empty if the block has only zeros. Thread-safe.
std::string EncodeBlock(std::string_view block);
/// Fills `block` from a value, which may be empty. Returns DataLoss if it is malformed.
/// Thread-safe.
Status DecodeBlock(std::string_view value, std::span<char> block);

}  // namespace sixfold::storage::files
