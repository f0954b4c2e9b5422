// Reads the fields of a binary log event, which is untrusted input, and defines the errors that all
// decoders throw.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/bytes.h"

namespace sixfold::binlog {

/// The largest event that MySQL writes or accepts.
inline constexpr size_t kMaxEventBytes = size_t{1} << 30;

/// Throws ER_REPLICA_CORRUPT_EVENT (1610).
[[noreturn]] void ThrowCorruptEvent(std::string_view problem);
/// Throws ER_REPLICA_FATAL_ERROR (13117) for a valid event that Sixfold cannot apply.
[[noreturn]] void ThrowUnsupportedEvent(std::string_view problem);

/// Every function throws ER_REPLICA_CORRUPT_EVENT (1610) if the input is too short. Returned views
/// point into the input.
class EventReader {
 public:
  explicit EventReader(std::string_view input) : rest_(input) {}

  bool empty() const { return rest_.empty(); }
  std::string_view rest() const { return rest_; }

  std::string_view Bytes(uint64_t count) {
    if (count > rest_.size()) ThrowCorruptEvent("a field extends beyond the end of the event");
    const std::string_view bytes = rest_.substr(0, count);
    rest_.remove_prefix(count);
    return bytes;
  }
  /// Reads a little-endian T.
  template <typename T>
  T Fixed() {
    return LoadFixed<T>(Bytes(sizeof(T)).data());
  }
  uint8_t Byte() { return Fixed<uint8_t>(); }
  /// Reads an unsigned integer of `width` bytes, at most 8.
  uint64_t LittleEndian(size_t width);
  uint64_t BigEndian(size_t width);
  /// Reads a length-encoded integer of the client protocol.
  uint64_t Packed();
  /// Reads a string that follows its one-byte length.
  std::string_view ShortString() { return Bytes(Byte()); }
  /// Reads a bitmap of `bits` bits.
  std::string_view Bitmap(uint64_t bits) { return Bytes(bits / 8 + (bits % 8 != 0 ? 1 : 0)); }

 private:
  std::string_view rest_;
};

/// Returns a bit of a bitmap. Bit 0 is the lowest bit of the first byte.
inline bool IsBitSet(std::string_view bitmap, size_t bit) {
  return (static_cast<uint8_t>(bitmap[bit / 8]) >> (bit % 8) & 1) != 0;
}

}  // namespace sixfold::binlog
