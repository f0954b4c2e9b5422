#include "storage/log/record_compression.h"

#include <zstd.h>

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {
namespace {

constexpr int kPartCompressionLevel = 1;
constexpr size_t kPartVersionOffset = 5;
constexpr size_t kPartFrameOffset = kRecordHeaderBytes + 2 * sizeof(uint32_t);

/// Overwrites the start of `*record` with the header of `original`, and corrects its length and
/// version.
void CopyRecordHeader(std::string_view original, uint8_t version, std::string* record) {
  std::copy_n(original.data(), kRecordHeaderBytes, record->data());
  StoreFixed(record->data(), static_cast<uint32_t>(record->size()));
  StoreFixed(record->data() + kPartVersionOffset, version);
}

}  // namespace

PartCompressor::~PartCompressor() { ZSTD_freeCCtx(context_); }

std::string_view PartCompressor::Compress(std::string_view part) {
  CHECK_GE(part.size(), kRecordHeaderBytes);
  const size_t max_bytes = part.size() - part.size() / 8;
  if (context_ == nullptr) context_ = ZSTD_createCCtx();
  if (context_ == nullptr || max_bytes <= kPartFrameOffset) return part;
  const std::string_view body = part.substr(kRecordHeaderBytes);
  buffer_.resize(max_bytes);
  const size_t frame_bytes =
      ZSTD_compressCCtx(context_, buffer_.data() + kPartFrameOffset, max_bytes - kPartFrameOffset,
                        body.data(), body.size(), kPartCompressionLevel);
  if (ZSTD_isError(frame_bytes) != 0) return part;
  const size_t min_bytes = (part.size() + kMaxRecordExpansion - 1) / kMaxRecordExpansion;
  buffer_.resize(kPartFrameOffset + frame_bytes);
  buffer_.resize(std::max(buffer_.size(), min_bytes));
  CopyRecordHeader(part, kCompressedRecordVersion, &buffer_);
  char* const sizes = buffer_.data() + kRecordHeaderBytes;
  StoreFixed(sizes, static_cast<uint32_t>(body.size()));
  StoreFixed(sizes + sizeof(uint32_t), static_cast<uint32_t>(frame_bytes));
  return buffer_;
}

StatusOr<std::string> ExpandRecord(const RecordView& record) {
  if (!record.is_compressed()) return std::string(record.bytes());
  SIM_MARK("a compressed part is expanded");
  ByteReader in(record.bytes().substr(kRecordHeaderBytes));
  const size_t body_bytes = in.Fixed<uint32_t>();
  const std::string_view frame = in.Bytes(in.Fixed<uint32_t>());
  const size_t bytes = kRecordHeaderBytes + body_bytes;
  if (!in.ok() || bytes > kMaxRecordExpansion * record.bytes().size())
    return Corrupt("the compressed log record that ends at LSN {} has invalid sizes", record.lsn());
  std::string expanded(bytes, '\0');
  if (ZSTD_decompress(expanded.data() + kRecordHeaderBytes, body_bytes, frame.data(),
                      frame.size()) != body_bytes) {
    return Corrupt("the log record that ends at LSN {} cannot be decompressed", record.lsn());
  }
  CopyRecordHeader(record.bytes(), kRecordVersion, &expanded);
  return expanded;
}

}  // namespace sixfold::storage
