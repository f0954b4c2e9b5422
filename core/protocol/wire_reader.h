// Reads the field types of the MySQL protocol from an untrusted packet.
#pragma once

#include "core/base/bytes.h"

namespace sixfold::protocol {

/// Extends ByteReader with the protocol's encodings. A read past the end returns zero or an empty
/// view, and ok() is false from then on, so a parser needs to check ok() only once, at its end.
class WireReader : public ByteReader {
 public:
  using ByteReader::ByteReader;

  uint8_t U8() { return Fixed<uint8_t>(); }
  uint16_t U16() { return Fixed<uint16_t>(); }
  uint32_t U24() {
    const std::string_view bytes = Bytes(3);
    uint32_t value = 0;
    if (bytes.size() == 3) std::memcpy(&value, bytes.data(), 3);
    return value;
  }
  uint32_t U32() { return Fixed<uint32_t>(); }
  uint64_t U64() { return Fixed<uint64_t>(); }
  /// Reads a length-encoded integer. A first byte of 0xfb (NULL) or 0xff makes the reader fail.
  uint64_t LenencInt() {
    const uint8_t first = U8();
    if (first < 0xfb) return first;
    if (first == 0xfc) return U16();
    if (first == 0xfd) return U24();
    if (first == 0xfe) return U64();
    Bytes(remaining() + 1);
    return 0;
  }
  std::string_view LenencString() {
    const uint64_t length = LenencInt();
    return Bytes(length);
  }
  /// Reads a NUL-terminated string and returns it without the NUL. The reader fails if there is no
  /// NUL.
  std::string_view NulString() {
    const size_t end = rest().find('\0');
    if (end == std::string_view::npos) {
      Bytes(remaining() + 1);
      return {};
    }
    const std::string_view text = Bytes(end);
    Bytes(1);
    return text;
  }
  /// Reads a string that ends at a NUL or, as old clients send it, at the end of the packet.
  std::string_view NulStringOrRest() {
    return !rest().contains('\0') ? Bytes(remaining()) : NulString();
  }
};

}  // namespace sixfold::protocol
