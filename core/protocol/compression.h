// Implements the framing of MySQL's compressed protocol, which sits between packets and TLS or the
// socket.
//
//   bytes 0-2  Length of the frame's body.
//   byte  3    Sequence number, counted separately from that of the packets.
//   bytes 4-6  Uncompressed length of the body, or 0 if the body is not compressed.
//   body       Any part of the packet stream. Packets may begin and end anywhere in it.
//
// Compression starts with the first byte after the reply that completes the login, if both sides
// support it. CLIENT_COMPRESS selects zlib; otherwise CLIENT_ZSTD_COMPRESSION_ALGORITHM selects
// zstd. Received frames are untrusted: one that does not decompress to its declared length ends the
// connection.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/protocol/constants.h"

namespace sixfold::protocol {

class PacketStream;

/// Compresses and decompresses the traffic of one connection. Not thread-safe.
class Compression {
 public:
  /// Returns true if the negotiated capabilities include either compression algorithm.
  static bool Agreed(Capabilities agreed) {
    return (agreed & (capability::kCompress | capability::kZstdCompression)) != 0;
  }
  /// Returns "zlib" or "zstd", or an empty string if compression was not negotiated.
  static std::string_view NameOf(Capabilities agreed) {
    if ((agreed & capability::kCompress) != 0) return "zlib";
    return Agreed(agreed) ? "zstd" : "";
  }
  /// Selects the algorithm from the negotiated capabilities, which must include one.
  explicit Compression(Capabilities agreed);

  /// Consumes received bytes and appends the contents of all complete frames to `packets`. Returns
  /// InvalidArgument if a frame is corrupt.
  Status Receive(std::string_view bytes, PacketStream* packets);
  /// Appends `packets` to `*wire` as frames, numbered to follow the last frame received.
  void Send(std::string_view packets, std::string* wire);
  /// Returns true if no partial frame is buffered.
  bool between_frames() const { return received_.empty(); }

 private:
  bool Deflate(std::string_view body, std::string* deflated) const;
  bool Inflate(std::string_view body, std::string* inflated) const;
  Status TakeFrame(std::string_view body, size_t inflated_bytes, PacketStream* packets);
  void AppendFrame(std::string_view body, size_t inflated_bytes, std::string* wire);

  bool zstd_;
  std::string received_;  // The received part of an incomplete frame.
  uint8_t sequence_ = 0;  // The sequence number of the next frame to send.
};

}  // namespace sixfold::protocol
