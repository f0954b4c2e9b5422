#include "storage/files/file_rows.h"

#include <zstd.h>

#include <algorithm>
#include <memory>

#include "core/base/bytes.h"
#include "core/base/check.h"

namespace sixfold::storage::files {
namespace {

constexpr uint8_t kFilesFormat = 1;
constexpr char kPlainBlock = 0;
constexpr char kCompressedBlock = 1;
constexpr int kBlockCompressionLevel = 1;

ZSTD_CCtx* ThreadCompressor() {
  thread_local const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(),
                                                                                  ZSTD_freeCCtx);
  return context.get();
}

ZSTD_DCtx* ThreadDecompressor() {
  thread_local const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(),
                                                                                  ZSTD_freeDCtx);
  return context.get();
}

std::string_view WithoutFinalZeros(std::string_view bytes) {
  constexpr size_t kWord = sizeof(uint64_t);
  while (bytes.size() >= kWord && LoadFixed<uint64_t>(bytes.data() + bytes.size() - kWord) == 0)
    bytes.remove_suffix(kWord);
  return bytes.substr(0, bytes.find_last_not_of('\0') + 1);
}

}  // namespace

std::string FileKey(FileId id) {
  std::string key(kFileKeysBegin);
  PutBigEndian64(&key, id.value());
  return key;
}

std::string BlockKey(const FileInfo& file, uint64_t block) {
  CHECK_LT(block, file.BlocksFor(kMaxFileBytes));
  std::string key(file.kind == FileKind::kLog ? kLogKeysBegin : "~b");
  PutBigEndian64(&key, file.id.value());
  PutBigEndian32(&key, static_cast<uint32_t>(block));
  return key;
}

std::string EncodeState(const FileSystemState& state) {
  std::string value(1, kFilesFormat);
  PutVarint(&value, state.next_id.value());
  PutFixed<uint8_t>(&value, state.initialized);
  return value;
}

StatusOr<FileSystemState> DecodeState(std::string_view value) {
  ByteReader in(value);
  if (const auto format = in.Fixed<uint8_t>(); format > kFilesFormat)
    return FailedPrecondition(
        "the files of the volume have format {}, but this release supports only format {}. Install "
        "a newer release",
        format, kFilesFormat);
  const FileSystemState state{FileId(in.Varint()), in.Fixed<uint8_t>() != 0};
  if (!in.ok() || state.next_id <= kRootId) return Corrupt("the state of the files is malformed");
  return state;
}

std::string EncodeFile(const FileInfo& file) {
  CHECK(!file.is_local);
  std::string value(1, static_cast<char>(file.kind));
  for (const uint64_t number : {file.parent.value(), uint64_t{file.mode}, file.size})
    PutVarint(&value, number);
  return value + file.name;
}

StatusOr<FileInfo> DecodeFile(std::string_view key, std::string_view value) {
  ByteReader in(value);
  FileInfo file;
  if (key.size() == FileKey(kRootId).size())
    file.id = FileId(LoadBigEndian64(key.data() + kFileKeysBegin.size()));
  file.kind = static_cast<FileKind>(in.Fixed<uint8_t>());
  file.parent = FileId(in.Varint());
  file.mode = static_cast<uint32_t>(in.Varint());
  file.size = in.Varint();
  file.name = in.rest();
  const bool has_kind = file.kind >= FileKind::kDirectory && file.kind <= FileKind::kLog;
  if (in.ok() && has_kind && file.id > kRootId && file.size <= kMaxFileBytes && !file.name.empty())
    return file;
  return Corrupt("the row {} does not describe a file", ToHex(key));
}

std::string EncodeBlock(std::string_view block) {
  const std::string_view used = WithoutFinalZeros(block);
  if (used.empty()) return "";
  if (used.size() > kLogBlockBytes) {
    char frame[ZSTD_COMPRESSBOUND(kPageBytes)];
    const size_t bytes = ZSTD_compressCCtx(ThreadCompressor(), frame, sizeof(frame), block.data(),
                                           block.size(), kBlockCompressionLevel);
    if (!ZSTD_isError(bytes) && bytes < used.size())
      return std::string(1, kCompressedBlock).append(frame, bytes);
  }
  return std::string(1, kPlainBlock).append(used);
}

Status DecodeBlock(std::string_view value, std::span<char> block) {
  const char format = value.empty() ? kPlainBlock : value.front();
  if (!value.empty()) value.remove_prefix(1);
  if (format == kPlainBlock && value.size() <= block.size()) {
    std::fill(std::ranges::copy(value, block.begin()).out, block.end(), '\0');
    return OkStatus();
  }
  if (format == kCompressedBlock &&
      ZSTD_decompressDCtx(ThreadDecompressor(), block.data(), block.size(), value.data(),
                          value.size()) == block.size())
    return OkStatus();
  return Corrupt("a block is malformed");
}

}  // namespace sixfold::storage::files
