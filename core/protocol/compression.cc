#include "core/protocol/compression.h"

#include <zlib.h>
#include <zstd.h>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/protocol/constants.h"
#include "core/protocol/packet_stream.h"

namespace sixfold::protocol {
namespace {

constexpr size_t kFrameHeaderBytes = 7;
constexpr size_t kMaxFrameBody = 0xffffff;
/// Shorter bodies are not worth compressing. MySQL uses the same threshold.
constexpr size_t kMinDeflatedBytes = 50;
/// MySQL's default level. The level that a client requests applies only to what that client sends.
constexpr int kZstdLevel = 3;
/// The size at which bodies are split, so that a long result is compressed while it is being sent.
constexpr size_t kFrameBytes = 1 << 20;

size_t Length24(const char* at) {
  return static_cast<uint8_t>(at[0]) | static_cast<size_t>(static_cast<uint8_t>(at[1])) << 8 |
         static_cast<size_t>(static_cast<uint8_t>(at[2])) << 16;
}

void PutLength24(std::string* out, size_t length) {
  CHECK_LE(length, kMaxFrameBody);
  for (int shift = 0; shift < 24; shift += 8) out->push_back(static_cast<char>(length >> shift));
}

}  // namespace

// A client that offers both algorithms gets zlib, which MySQL's client library uses in that case.
Compression::Compression(Capabilities agreed) : zstd_((agreed & capability::kCompress) == 0) {
  CHECK(Agreed(agreed));
}

Status Compression::Receive(std::string_view bytes, PacketStream* packets) {
  received_.append(bytes);
  std::string_view rest = received_;
  while (rest.size() >= kFrameHeaderBytes) {
    const size_t length = Length24(rest.data());
    if (rest.size() - kFrameHeaderBytes < length) break;
    sequence_ = static_cast<uint8_t>(rest[3] + 1);
    RETURN_IF_ERROR(
        TakeFrame(rest.substr(kFrameHeaderBytes, length), Length24(rest.data() + 4), packets));
    rest.remove_prefix(kFrameHeaderBytes + length);
  }
  received_.erase(0, received_.size() - rest.size());
  return OkStatus();
}

Status Compression::TakeFrame(std::string_view body, size_t inflated_bytes, PacketStream* packets) {
  if (inflated_bytes == 0) {
    packets->Append(body);
    return OkStatus();
  }
  std::string inflated(inflated_bytes, '\0');
  if (!Inflate(body, &inflated))
    return InvalidArgument("cannot decompress a frame of {} bytes to its declared size of {} bytes",
                           body.size(), inflated_bytes);
  packets->Append(inflated);
  return OkStatus();
}

/// Decompresses `body` into `*inflated`, which already has the declared size. Returns false if the
/// body is corrupt or has a different size.
bool Compression::Inflate(std::string_view body, std::string* inflated) const {
  if (zstd_) {
    return ::ZSTD_decompress(inflated->data(), inflated->size(), body.data(), body.size()) ==
           inflated->size();
  }
  uLongf size = inflated->size();
  return ::uncompress(reinterpret_cast<Bytef*>(inflated->data()), &size,
                      reinterpret_cast<const Bytef*>(body.data()), body.size()) == Z_OK &&
         size == inflated->size();
}

/// Compresses `body`. Returns false if compression fails or does not make it shorter.
bool Compression::Deflate(std::string_view body, std::string* deflated) const {
  if (body.size() < kMinDeflatedBytes) return false;
  deflated->resize(zstd_ ? ::ZSTD_compressBound(body.size()) : ::compressBound(body.size()));
  if (zstd_) {
    const size_t size =
        ::ZSTD_compress(deflated->data(), deflated->size(), body.data(), body.size(), kZstdLevel);
    if (::ZSTD_isError(size) != 0) return false;
    deflated->resize(size);
  } else {
    uLongf size = deflated->size();
    if (::compress(reinterpret_cast<Bytef*>(deflated->data()), &size,
                   reinterpret_cast<const Bytef*>(body.data()), body.size()) != Z_OK)
      return false;
    deflated->resize(size);
  }
  return deflated->size() < body.size();
}

void Compression::Send(std::string_view packets, std::string* wire) {
  std::string deflated;
  for (; !packets.empty(); packets.remove_prefix(std::min(packets.size(), kFrameBytes))) {
    const std::string_view body = packets.substr(0, kFrameBytes);
    if (Deflate(body, &deflated)) {
      AppendFrame(deflated, body.size(), wire);
    } else {
      AppendFrame(body, 0, wire);
    }
  }
}

void Compression::AppendFrame(std::string_view body, size_t inflated_bytes, std::string* wire) {
  PutLength24(wire, body.size());
  wire->push_back(static_cast<char>(sequence_++));
  PutLength24(wire, inflated_bytes);
  wire->append(body);
}

}  // namespace sixfold::protocol
