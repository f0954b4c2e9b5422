#include "storage/global/stream_messages.h"

#include <zstd.h>

#include "core/base/check.h"
#include "storage/lmdb/version_key.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage::global {
namespace {

constexpr uint16_t kStreamProtocolVersion = 1;
constexpr int kStreamCompressionLevel = 1;
constexpr uint64_t kMaxStreamMessageBytes = 256 << 20;

template <typename Message>
StatusOr<Message> CheckedMessage(const ByteReader& in, Message message) {
  if (!in.ok()) return Corrupt("a replication message is truncated");
  return message;
}

Status CheckStreamKey(std::string_view key) {
  if (key.size() <= kMaxUserKeyBytes) return OkStatus();
  return Corrupt("a replication message has a key of {} bytes, which is too long", key.size());
}

}  // namespace

std::string Subscription::Encode() const {
  std::string out;
  PutFixed(&out, kStreamProtocolVersion);
  PutLengthPrefixed(&out, global_id);
  PutLengthPrefixed(&out, name);
  PutVarint(&out, min_generation);
  position.EncodeTo(&out);
  PutLengthPrefixed(&out, next_key);
  return out;
}

StatusOr<Subscription> Subscription::Decode(std::string_view body) {
  ByteReader in(body);
  if (const auto version = in.Fixed<uint16_t>(); version != kStreamProtocolVersion)
    return FailedPrecondition("version {} of the replication protocol is not supported", version);
  Subscription message{.global_id = std::string(in.LengthPrefixed()),
                       .name = std::string(in.LengthPrefixed()),
                       .min_generation = in.Varint(),
                       .position = Position::Decode(in),
                       .next_key = std::string(in.LengthPrefixed())};
  RETURN_IF_ERROR(CheckStreamKey(message.next_key));
  return CheckedMessage(in, std::move(message));
}

std::string SubscriptionReply::Encode() const {
  std::string out;
  PutFixed(&out, result);
  PutVarint(&out, generation);
  position.EncodeTo(&out);
  PutLengthPrefixed(&out, reason);
  return out;
}

StatusOr<SubscriptionReply> SubscriptionReply::Decode(std::string_view body) {
  ByteReader in(body);
  return CheckedMessage(in, SubscriptionReply{.result = in.Fixed<Result>(),
                                              .generation = in.Varint(),
                                              .position = Position::Decode(in),
                                              .reason = std::string(in.LengthPrefixed())});
}

std::string LogMessage::Encode() const {
  std::string out;
  PutFixed(&out, sent_ns);
  PutFixed(&out, as_of_us);
  PutVarint(&out, durable.value());
  PutLengthPrefixed(&out, successor);
  PutLengthPrefixed(&out, batches);
  return out;
}

StatusOr<LogMessage> LogMessage::Decode(std::string_view body) {
  ByteReader in(body);
  return CheckedMessage(in, LogMessage{.sent_ns = in.Fixed<uint64_t>(),
                                       .as_of_us = in.Fixed<int64_t>(),
                                       .durable = Lsn(in.Varint()),
                                       .successor = std::string(in.LengthPrefixed()),
                                       .batches = in.LengthPrefixed()});
}

void ChunkMessage::AddRow(std::string_view key, std::string_view value) {
  PutLengthPrefixed(&rows, key);
  PutLengthPrefixed(&rows, value);
}

StatusOr<std::vector<Mutation>> ChunkMessage::Mutations() const {
  RETURN_IF_ERROR(CheckStreamKey(end));  // The secondary stores it, and subscribes with it.
  std::vector<Mutation> mutations;
  for (ByteReader in(rows); !in.empty();) {
    const Mutation row{MutationKind::kPut, in.LengthPrefixed(), in.LengthPrefixed()};
    const bool ascends = mutations.empty() ? row.key >= begin : row.key > mutations.back().key;
    if (!in.ok() || !ascends || IsLocalKey(row.key) || !IsBelowLimit(row.key, end))
      return Corrupt("a chunk of rows is malformed");
    mutations.push_back(row);
  }
  return mutations;
}

std::string ChunkMessage::Encode() const {
  std::string out;
  for (const uint64_t number : {lsn.value(), epoch.value(), total_bytes}) PutVarint(&out, number);
  for (const std::string* bytes : {&begin, &end, &rows}) PutLengthPrefixed(&out, *bytes);
  return out;
}

StatusOr<ChunkMessage> ChunkMessage::Decode(std::string_view body) {
  ByteReader in(body);
  return CheckedMessage(in, ChunkMessage{.lsn = Lsn(in.Varint()),
                                         .epoch = Epoch(in.Varint()),
                                         .total_bytes = in.Varint(),
                                         .begin = std::string(in.LengthPrefixed()),
                                         .end = std::string(in.LengthPrefixed()),
                                         .rows = std::string(in.LengthPrefixed())});
}

std::string Acknowledgement::Encode() const {
  std::string out;
  for (const uint64_t number : {bytes, applied.value(), resume.value()}) PutVarint(&out, number);
  PutFixed<uint8_t>(&out, seeding);
  PutFixed(&out, lag_us);
  PutFixed(&out, echo_ns);
  return out;
}

StatusOr<Acknowledgement> Acknowledgement::Decode(std::string_view body) {
  ByteReader in(body);
  return CheckedMessage(in, Acknowledgement{.bytes = in.Varint(),
                                            .applied = Lsn(in.Varint()),
                                            .resume = Lsn(in.Varint()),
                                            .seeding = in.Fixed<uint8_t>() != 0,
                                            .lag_us = in.Fixed<int64_t>(),
                                            .echo_ns = in.Fixed<uint64_t>()});
}

MessageCodec::~MessageCodec() {
  ZSTD_freeCCtx(compressor_);
  ZSTD_freeDCtx(expander_);
}

std::string_view MessageCodec::Compress(std::string_view message) {
  if (compressor_ == nullptr) {
    compressor_ = ZSTD_createCCtx();
    CHECK(compressor_ != nullptr);
    ZSTD_CCtx_setParameter(compressor_, ZSTD_c_compressionLevel, kStreamCompressionLevel);
    ZSTD_CCtx_setParameter(compressor_, ZSTD_c_checksumFlag, 1);
  }
  buffer_.resize(std::max(buffer_.size(), ZSTD_compressBound(message.size())));
  const size_t bytes =
      ZSTD_compress2(compressor_, buffer_.data(), buffer_.size(), message.data(), message.size());
  CHECK(!ZSTD_isError(bytes));
  return {buffer_.data(), bytes};
}

StatusOr<std::string_view> MessageCodec::Expand(std::string_view frame) {
  const uint64_t bytes = ZSTD_getFrameContentSize(frame.data(), frame.size());
  if (bytes > kMaxStreamMessageBytes) return Corrupt("a replication message has an invalid size");
  if (expander_ == nullptr) expander_ = ZSTD_createDCtx();
  CHECK(expander_ != nullptr);
  buffer_.resize(std::max<size_t>(buffer_.size(), bytes));
  if (ZSTD_decompressDCtx(expander_, buffer_.data(), bytes, frame.data(), frame.size()) != bytes)
    return Corrupt("a replication message is corrupt");
  return std::string_view(buffer_.data(), bytes);
}

}  // namespace sixfold::storage::global
