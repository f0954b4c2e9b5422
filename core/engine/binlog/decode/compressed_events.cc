#include "core/engine/binlog/decode/compressed_events.h"

#include <zlib.h>
#include <zstd.h>

#include "core/engine/binlog/decode/event_reader.h"

namespace sixfold::binlog {
namespace {

enum PayloadField : uint8_t { kPayloadEnd, kPayloadSize, kPayloadCompression, kPayloadPlainSize };
constexpr uint64_t kPayloadZstd = 0, kPayloadNotCompressed = 255;

char* AllocateUncompressed(uint64_t bytes, size_t max_bytes, Arena* arena) {
  if (bytes == 0) ThrowCorruptEvent("a compressed event is empty");
  if (bytes > max_bytes)
    ThrowUnsupportedEvent("a transaction is too large for the memory of this instance");
  return static_cast<char*>(arena->Allocate(bytes, 1));
}

}  // namespace

std::string_view UncompressPayload(std::string_view body, size_t max_bytes, Arena* arena) {
  EventReader in(body);
  uint64_t compression = kPayloadNotCompressed, plain_bytes = 0;
  for (uint64_t field = in.Packed(); field != kPayloadEnd; field = in.Packed()) {
    EventReader value(in.Bytes(in.Packed()));
    if (field == kPayloadCompression) compression = value.Packed();
    if (field == kPayloadPlainSize) plain_bytes = value.Packed();
  }
  if (compression == kPayloadNotCompressed) return arena->Copy(in.rest());
  if (compression != kPayloadZstd) ThrowUnsupportedEvent("the compression algorithm is unknown");
  char* plain = AllocateUncompressed(plain_bytes, max_bytes, arena);
  if (ZSTD_decompress(plain, plain_bytes, in.rest().data(), in.rest().size()) != plain_bytes)
    ThrowCorruptEvent("a compressed transaction cannot be uncompressed");
  return {plain, plain_bytes};
}

std::string_view UncompressMariaData(std::string_view data, size_t max_bytes, Arena* arena) {
  EventReader in(data);
  const uint8_t header = in.Byte();  // One marker bit, the algorithm, and the width of the length.
  if ((header & 0xf0) != 0x80) ThrowUnsupportedEvent("the compression algorithm is unknown");
  const uint64_t plain_bytes = in.BigEndian(header & 7);
  char* plain = AllocateUncompressed(plain_bytes, max_bytes, arena);
  uLongf written = plain_bytes;
  const int result = uncompress(reinterpret_cast<Bytef*>(plain), &written,
                                reinterpret_cast<const Bytef*>(in.rest().data()), in.rest().size());
  if (result != Z_OK || written != plain_bytes)
    ThrowCorruptEvent("a compressed event cannot be uncompressed");
  return {plain, plain_bytes};
}

}  // namespace sixfold::binlog
