#include "storage/log/segment_file.h"

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/log.h"

namespace sixfold::storage {

namespace {

constexpr std::string_view kSegmentMagic = "SXFSEGMT";
constexpr size_t kSegmentHeaderFieldsBytes = 48;
constexpr size_t kReadWindowBytes = 1 << 20;

}  // namespace

std::string EncodeSegmentHeader(const Uuid& volume, Lsn start) {
  std::string out(kSegmentMagic);
  PutFixed(&out, kLogFormatVersion);
  PutFixed<uint16_t>(&out, 0);  // flags
  PutFixed<uint32_t>(&out, 0);  // reserved
  out.append(volume.view());
  PutFixed(&out, start.value());
  PutFixed<uint64_t>(&out, 0);  // reserved
  CHECK_EQ(out.size(), kSegmentHeaderFieldsBytes);
  PutFixed(&out, Checksum64(out));
  out.resize(kBlockBytes, '\0');
  return out;
}

StatusOr<Lsn> DecodeSegmentHeader(std::string_view block, const Uuid& volume) {
  const std::string_view fields = block.substr(0, kSegmentHeaderFieldsBytes);
  if (fields.find_first_not_of('\0') == std::string_view::npos) return kMaxLsn;
  if (!block.starts_with(kSegmentMagic) ||
      Checksum64(fields) != LoadFixed<uint64_t>(block.data() + fields.size()))
    return Corrupt("the log segment header is corrupt");
  ByteReader in(fields.substr(kSegmentMagic.size()));
  const auto version = in.Fixed<uint16_t>();
  if (version > kLogFormatVersion) {
    return FailedPrecondition(
        "the log segment has format version {}, but this program supports only up to {}; use a "
        "newer release",
        version, kLogFormatVersion);
  }
  in.Bytes(6);
  if (in.Bytes(16) != volume.view())
    return FailedPrecondition("the log segment belongs to another volume");
  return Lsn(in.Fixed<uint64_t>());
}

std::string_view WindowReader::Get(uint64_t offset, size_t bytes) {
  if (offset + bytes > file_.size()) return {};
  if (offset < start_ || offset + bytes > start_ + window_.size()) {
    start_ = offset & ~uint64_t{kBlockBytes - 1};
    const uint64_t wanted =
        std::max<uint64_t>(kReadWindowBytes, RoundUpToBlock(offset - start_ + bytes));
    window_.Resize(std::min<uint64_t>(wanted, file_.size() - start_));
    const Status status = file_.Read(start_, window_.size(), window_.data());
    if (!status.ok()) {
      log::Warning("cannot read a log segment: {}", ToString(status));
      window_.Clear();
      return {};
    }
  }
  return window_.view().substr(offset - start_, bytes);
}

StatusOr<BatchView> BatchAt(WindowReader& reader, uint64_t offset) {
  const std::string_view head = reader.Get(offset, kBatchHeaderBytes);
  ASSIGN_OR_RETURN(const BatchHeader header, BatchHeader::Decode(head));
  const std::string_view whole = reader.Get(offset, header.unpadded_bytes());
  if (whole.empty())
    return Corrupt("the log batch is unreadable or extends past the end of its segment");
  return BatchView::Parse(whole);
}

Lsn StartByFirstBatch(File& file, const Uuid& volume) {
  WindowReader reader(file);
  const auto batch = BatchAt(reader, kBlockBytes);
  if (!batch.ok() || batch->header().volume != volume) return kMaxLsn;
  return batch->header().first_lsn;
}

LogCorruption FindCorruption(const LogPiece& piece) {
  LogCorruption corruption;
  AlignedBuffer block(kBlockBytes);
  block.Resize(kBlockBytes);
  const Status read = piece.file->Read(0, kBlockBytes, block.data());
  corruption.header =
      !read.ok() || block.view() != EncodeSegmentHeader(piece.volume, piece.segment_start);
  WindowReader reader(*piece.file);
  for (const BatchEntry& entry : piece.batches) {
    const auto batch = BatchAt(reader, kBlockBytes + (entry.first - piece.segment_start));
    if (!batch.ok() || batch->header().checksum != entry.checksum)
      corruption.batches.push_back(entry);
  }
  return corruption;
}

}  // namespace sixfold::storage
