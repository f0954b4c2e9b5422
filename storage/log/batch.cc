#include "storage/log/batch.h"

#include "core/base/check.h"
#include "core/base/checksum.h"

namespace sixfold::storage {

namespace {

constexpr std::string_view kBatchMagic = "SXFBATCH";
constexpr size_t kBatchChecksumOffset = 120;
static_assert(kBatchChecksumOffset + sizeof(uint64_t) == kBatchHeaderBytes);

uint64_t BatchChecksum(std::string_view unpadded) {
  const uint64_t header_checksum = Checksum64(unpadded.substr(0, kBatchChecksumOffset));
  return Checksum64(unpadded.substr(kBatchHeaderBytes), header_checksum);
}

}  // namespace

StatusOr<BatchHeader> BatchHeader::Decode(std::string_view bytes) {
  if (bytes.size() < kBatchHeaderBytes || !bytes.starts_with(kBatchMagic)) {
    return Corrupt("the log batch header is missing or corrupt");
  }
  ByteReader in(bytes.substr(kBatchMagic.size()));
  BatchHeader h;
  h.version = in.Fixed<uint16_t>();
  h.flags = in.Fixed<uint16_t>();
  h.record_count = in.Fixed<uint32_t>();
  const std::string_view volume = in.Bytes(h.volume.bytes.size());
  std::memcpy(h.volume.bytes.data(), volume.data(), volume.size());
  h.epoch = Epoch(in.Fixed<uint64_t>());
  h.first_lsn = Lsn(in.Fixed<uint64_t>());
  h.end_lsn = Lsn(in.Fixed<uint64_t>());
  h.prev_lsn = Lsn(in.Fixed<uint64_t>());
  h.prev_checksum = in.Fixed<uint64_t>();
  h.prev_end = Lsn(in.Fixed<uint64_t>());
  h.vdl = Lsn(in.Fixed<uint64_t>());
  h.payload_bytes = in.Fixed<uint32_t>();
  h.codec = in.Fixed<uint16_t>();
  h.key_id = in.Fixed<uint16_t>();
  h.sent_ns = in.Fixed<uint64_t>();
  h.commit_time_us = in.Fixed<int64_t>();
  h.commit_number = in.Fixed<uint64_t>();
  h.checksum = in.Fixed<uint64_t>();
  CHECK(in.ok());
  const bool sizes_agree = h.end_lsn >= h.first_lsn &&
                           h.end_lsn - h.first_lsn == h.padded_bytes() &&
                           h.first_lsn.value() % kBlockBytes == 0;
  const bool chain_sane = h.opens_epoch() ? h.prev_end <= h.first_lsn : h.prev_end == h.first_lsn;
  if (!sizes_agree || !chain_sane)
    return Corrupt("the header of the log batch at LSN {} has inconsistent fields", h.first_lsn);
  return h;
}

bool BatchHeader::LooksLikeCorruptHeader(std::string_view bytes, const Uuid& volume) {
  constexpr size_t kVolumeOffset = 16;
  if (bytes.size() < kBatchHeaderBytes) return false;
  return bytes.starts_with(kBatchMagic) || bytes.substr(kVolumeOffset).starts_with(volume.view());
}

void BatchHeader::EncodeTo(char* out) const {
  std::memset(out, 0, kBatchHeaderBytes);
  std::memcpy(out, kBatchMagic.data(), kBatchMagic.size());
  StoreFixed(out + 8, version);
  StoreFixed(out + 10, flags);
  StoreFixed(out + 12, record_count);
  std::memcpy(out + 16, volume.bytes.data(), volume.bytes.size());
  StoreFixed(out + 32, epoch.value());
  StoreFixed(out + 40, first_lsn.value());
  StoreFixed(out + 48, end_lsn.value());
  StoreFixed(out + 56, prev_lsn.value());
  StoreFixed(out + 64, prev_checksum);
  StoreFixed(out + 72, prev_end.value());
  StoreFixed(out + 80, vdl.value());
  CHECK_LE(payload_bytes, uint64_t{UINT32_MAX});
  StoreFixed(out + 88, static_cast<uint32_t>(payload_bytes));
  StoreFixed(out + 92, codec);
  StoreFixed(out + 94, key_id);
  StoreFixed(out + 96, sent_ns);
  StoreFixed(out + 104, commit_time_us);
  StoreFixed(out + 112, commit_number);
}

StatusOr<BatchView> BatchView::Parse(std::string_view bytes) {
  BatchView view;
  ASSIGN_OR_RETURN(view.header_, BatchHeader::Decode(bytes));
  const BatchHeader& h = view.header_;
  if (bytes.size() < h.unpadded_bytes())
    return Corrupt("the log batch at LSN {} is truncated", h.first_lsn);
  view.bytes_ = bytes.substr(0, h.unpadded_bytes());
  if (BatchChecksum(view.bytes_) != h.checksum)
    return Corrupt("the log batch at LSN {} is corrupt: checksum mismatch", h.first_lsn);
  if (h.version > kLogFormatVersion) {
    return FailedPrecondition(
        "the log batch at LSN {} has format version {}, but this program supports only up to {}; "
        "use a newer release",
        h.first_lsn, h.version, kLogFormatVersion);
  }
  if (h.codec != 0 || h.key_id != 0) {
    return FailedPrecondition(
        "the log batch at LSN {} has codec {} and key ID {}, but this program supports neither "
        "compression nor encryption of the log; use a newer release",
        h.first_lsn, h.codec, h.key_id);
  }
  return view;
}

int64_t BatchView::clock_time_us() const {
  std::string_view records = payload();
  const StatusOr<RecordView> first = RecordView::Parse(&records, Lsn());
  return first.ok() ? first->header().wall_us : header_.commit_time_us;
}

Status BatchView::CheckRecords() const {
  return ForEachRecord([](const RecordView&) { return OkStatus(); });
}

BatchView BatchView::Verified(const BatchHeader& header, std::string_view bytes) {
  CHECK_GE(bytes.size(), header.unpadded_bytes());
  BatchView view;
  view.header_ = header;
  view.bytes_ = bytes.substr(0, header.unpadded_bytes());
  return view;
}

void BatchBuilder::Start(Lsn first_lsn) {
  CHECK_EQ(first_lsn.value() % kBlockBytes, 0u);
  first_lsn_ = first_lsn;
  record_count_ = 0;
  buffer_.Clear();
  buffer_.Resize(kBatchHeaderBytes);
}

Lsn BatchBuilder::Append(std::string_view record) {
  CHECK_GE(record.size(), kRecordHeaderBytes);
  buffer_.Append(record);
  ++record_count_;
  return first_lsn_ + buffer_.size();
}

AlignedBuffer BatchBuilder::Finish(BatchHeader* header, int64_t clock_offset_us) {
  header->first_lsn = first_lsn_;
  header->record_count = record_count_;
  header->payload_bytes = buffer_.size() - kBatchHeaderBytes;
  header->end_lsn = first_lsn_ + header->padded_bytes();
  CHECK(header->opens_epoch() || header->prev_end == first_lsn_);
  if (header->commit_time_us != 0) {
    SetRecordTimes({buffer_.data() + kBatchHeaderBytes, header->payload_bytes},
                   header->commit_time_us - clock_offset_us);
  }
  header->EncodeTo(buffer_.data());
  header->checksum = BatchChecksum(buffer_.view());
  StoreFixed(buffer_.data() + kBatchChecksumOffset, header->checksum);
  buffer_.PadToBlock();
  CHECK_EQ(buffer_.size(), header->end_lsn - header->first_lsn);  // Invariant 1.
  return std::exchange(buffer_, AlignedBuffer());
}

}  // namespace sixfold::storage
