// Splits the bytes received from a client into command payloads.
//
// Supply bytes with Append(), or read() directly into PrepareWrite() and call CommitWrite() to
// avoid a copy. Next() returns one whole payload at a time. It joins payloads that span several
// packets of 16 MiB - 1 bytes, and checks the sequence numbers of those packets.
//
// A payload larger than `max_payload` is read to its end and discarded before kTooLarge is
// reported. The caller can then send ER_NET_PACKET_TOO_LARGE (1153) with the sequence number that
// the client expects. Closing with unread input would reset the connection before the client sees
// the error.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sixfold::protocol {

/// Buffers the input of one connection. Not thread-safe.
class PacketStream {
 public:
  enum class Result { kNeedMore, kPacket, kTooLarge, kBroken };

  explicit PacketStream(size_t max_payload) : max_payload_(max_payload) {}

  void set_max_payload(size_t bytes) { max_payload_ = bytes; }

  /// Returns space for at least `min_bytes` bytes of input, and sets `*room` to its actual size.
  char* PrepareWrite(size_t min_bytes, size_t* room);
  /// Adds `count` bytes that were written to the space returned by PrepareWrite().
  void CommitWrite(size_t count) { end_ += count; }
  void Append(std::string_view bytes);

  /// Returns kPacket and sets `*payload` if a whole payload is available. The view is valid until
  /// the next call of a non-const method. Returns kBroken if the packets of a payload are out of
  /// sequence.
  Result Next(std::string_view* payload);
  /// Frees large buffers that hold no unread bytes. Invalidates the last payload.
  void ReleaseLargeBuffers();
  /// Returns true if Next() would not return kNeedMore.
  bool HasPacket();

  /// Returns the sequence number of the last packet read. The reply starts with the next number.
  uint8_t sequence() const { return sequence_; }
  /// Removes and returns all unconsumed bytes. After an SSL request, they belong to the TLS layer.
  std::string TakeRest();
  size_t buffered() const { return end_ - begin_; }
  /// Returns true if no payload or part of one is pending.
  bool between_payloads() const { return begin_ == end_ && !joining_ && !skipping_; }

 private:
  /// Discards input of an oversized payload. Returns true once its end is reached.
  bool Skip();

  size_t max_payload_;
  std::string buffer_;
  size_t begin_ = 0;
  size_t end_ = 0;
  std::string joined_;
  bool joining_ = false;
  bool skipping_ = false;
  bool last_piece_ = false;  // True while skipping the last packet of a payload.
  size_t piece_left_ = 0;    // The bytes left in the packet being skipped.
  uint64_t skipped_ = 0;
  uint8_t sequence_ = 0;
};

}  // namespace sixfold::protocol
