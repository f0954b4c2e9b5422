// Assembles the packets that are sent to a client.
//
// Call BeginPacket(), append the payload, and call EndPacket(), which fills in the 4-byte header
// (length and sequence number). A payload of 16 MiB - 1 bytes or more is then split into several
// packets, as the protocol requires. The buffer grows by doubling and is reused between statements,
// so rows need no allocation.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string_view>

#include "core/base/check.h"
#include "core/protocol/constants.h"

namespace sixfold::protocol {

/// Holds consecutive packets until the caller sends them. It does no I/O and is not thread-safe.
/// Functions that append throw std::bad_alloc if memory is exhausted.
class OutputBuffer {
 public:
  OutputBuffer() = default;
  ~OutputBuffer() { std::free(data_); }
  OutputBuffer(const OutputBuffer&) = delete;
  OutputBuffer& operator=(const OutputBuffer&) = delete;

  /// Sets the sequence number of the next packet. A command starts at 0, and the reply to packet n
  /// starts at n + 1.
  void set_sequence(uint8_t sequence) { sequence_ = sequence; }
  uint8_t sequence() const { return sequence_; }

  void BeginPacket() {
    DCHECK(packet_start_ == kNoPacket);
    char* header = Extend(kPacketHeaderBytes);
    packet_start_ = static_cast<size_t>(header - data_);
  }
  void EndPacket() {
    DCHECK(packet_start_ != kNoPacket);
    const size_t payload = size_ - packet_start_ - kPacketHeaderBytes;
    if (payload >= kMaxPacketPayload) [[unlikely]] {
      SplitPacket();
    } else {
      WriteHeader(packet_start_, payload);
    }
    packet_start_ = kNoPacket;
  }
  /// Discards the unfinished packet, if there is one.
  void AbandonPacket() {
    if (packet_start_ == kNoPacket) return;
    size_ = packet_start_;
    packet_start_ = kNoPacket;
  }

  void PutU8(uint8_t v) { *Extend(1) = static_cast<char>(v); }
  void PutU16(uint16_t v) { std::memcpy(Extend(2), &v, 2); }
  void PutU24(uint32_t v) { std::memcpy(Extend(3), &v, 3); }
  void PutU32(uint32_t v) { std::memcpy(Extend(4), &v, 4); }
  void PutU64(uint64_t v) { std::memcpy(Extend(8), &v, 8); }
  void PutBytes(std::string_view bytes) {
    if (!bytes.empty()) std::memcpy(Extend(bytes.size()), bytes.data(), bytes.size());
  }
  void PutZeros(size_t count) { std::memset(Extend(count), 0, count); }
  void PutNulString(std::string_view text) {
    PutBytes(text);
    PutU8(0);
  }
  /// Appends a length-encoded integer.
  void PutLenencInt(uint64_t v) {
    if (v < 251) [[likely]] {
      PutU8(static_cast<uint8_t>(v));
    } else if (v < 0x10000) {
      PutU8(0xfc);
      PutU16(static_cast<uint16_t>(v));
    } else if (v < 0x1000000) {
      PutU8(0xfd);
      PutU24(static_cast<uint32_t>(v));
    } else {
      PutU8(0xfe);
      PutU64(v);
    }
  }
  void PutLenencString(std::string_view bytes) {
    PutLenencInt(bytes.size());
    PutBytes(bytes);
  }

  /// Returns space for `max_bytes` bytes at the end of the buffer. Fill it, then call Advance().
  char* Reserve(size_t max_bytes) {
    if (capacity_ - size_ < max_bytes) Grow(max_bytes);
    return data_ + size_;
  }
  /// Adds `actual` bytes of the space returned by Reserve() to the contents.
  void Advance(size_t actual) {
    DCHECK(actual <= capacity_ - size_);
    size_ += actual;
  }
  /// Appends `count` uninitialized bytes and returns their address.
  char* Extend(size_t count) {
    char* at = Reserve(count);
    size_ += count;
    return at;
  }

  /// Returns the offset of the next byte to be appended.
  size_t position() const { return size_; }
  /// Returns the address of an offset. The pointer is valid until the buffer grows.
  char* at(size_t position) { return data_ + position; }

  std::string_view view() const { return {data_, size_}; }
  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  /// Empties the buffer, and frees its memory if it has grown beyond kKeepBytes.
  void Clear();
  /// Discards everything after `position`, such as a result that failed halfway, and restores the
  /// sequence number.
  void Truncate(size_t position, uint8_t sequence) {
    CHECK_LE(position, size_);
    size_ = position;
    sequence_ = sequence;
    packet_start_ = kNoPacket;
  }

 private:
  static constexpr size_t kNoPacket = SIZE_MAX;
  static constexpr size_t kFirstBytes = 4 * 1024;
  static constexpr size_t kKeepBytes = 256 * 1024;

  void Grow(size_t more);
  void SplitPacket();
  void WriteHeader(size_t at, size_t payload) {
    const uint32_t header = static_cast<uint32_t>(payload) | (uint32_t{sequence_++} << 24);
    std::memcpy(data_ + at, &header, 4);
  }

  char* data_ = nullptr;
  size_t size_ = 0;
  size_t capacity_ = 0;
  size_t packet_start_ = kNoPacket;
  uint8_t sequence_ = 0;
};

}  // namespace sixfold::protocol
