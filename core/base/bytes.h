// Encodes and decodes fixed-width and variable-width integers in byte strings. Integers on disk and
// on the wire are little-endian. Integers in keys are big-endian, so that the keys sort
// numerically.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace sixfold {

static_assert(std::endian::native == std::endian::little,
              "formats are written for little-endian hosts");

/// Appends `value` to `out` in little-endian byte order.
template <typename T>
inline void PutFixed(std::string* out, T value) {
  out->append(reinterpret_cast<const char*>(&value), sizeof(value));
}

/// Reads a little-endian T from `from`, which need not be aligned.
template <typename T>
inline T LoadFixed(const void* from) {
  T value;
  std::memcpy(&value, from, sizeof(value));
  return value;
}

/// Writes `value` in little-endian byte order to `to`, which need not be aligned.
template <typename T>
inline void StoreFixed(void* to, T value) {
  std::memcpy(to, &value, sizeof(value));
}

inline void PutBigEndian32(std::string* out, uint32_t value) {
  PutFixed(out, std::byteswap(value));
}
inline void PutBigEndian64(std::string* out, uint64_t value) {
  PutFixed(out, std::byteswap(value));
}
inline uint32_t LoadBigEndian32(const void* from) {
  return std::byteswap(LoadFixed<uint32_t>(from));
}
inline uint64_t LoadBigEndian64(const void* from) {
  return std::byteswap(LoadFixed<uint64_t>(from));
}

/// Appends `value` as an unsigned LEB128 varint of at most 10 bytes.
void PutVarint(std::string* out, uint64_t value);
/// Appends the length of `bytes` as a varint, followed by the bytes.
void PutLengthPrefixed(std::string* out, std::string_view bytes);

/// Reads from an untrusted byte string with bounds checks. A read past the end returns zero or an
/// empty view, and ok() is false from then on. Returned views point into the input.
class ByteReader {
 public:
  explicit ByteReader(std::string_view input) : rest_(input) {}

  bool ok() const { return ok_; }
  bool empty() const { return rest_.empty(); }
  size_t remaining() const { return rest_.size(); }
  std::string_view rest() const { return rest_; }

  /// Reads a little-endian T.
  template <typename T>
  T Fixed() {
    if (rest_.size() < sizeof(T)) {
      Fail();
      return T{};
    }
    T value = LoadFixed<T>(rest_.data());
    rest_.remove_prefix(sizeof(T));
    return value;
  }
  /// Reads a varint written by PutVarint().
  uint64_t Varint();
  /// Reads the next `count` bytes.
  std::string_view Bytes(size_t count);
  /// Reads a byte string written by PutLengthPrefixed().
  std::string_view LengthPrefixed();

 private:
  void Fail() {
    ok_ = false;
    rest_ = {};
  }

  std::string_view rest_;
  bool ok_ = true;
};

/// Returns the bytes in lowercase hexadecimal, for messages and tools.
std::string ToHex(std::string_view bytes);
/// Returns the bytes in uppercase hexadecimal, as SQL displays them.
std::string ToUpperHex(std::string_view bytes);

}  // namespace sixfold
