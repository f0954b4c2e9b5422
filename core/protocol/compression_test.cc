#include "core/protocol/compression.h"

#include <gtest/gtest.h>

#include "core/base/random.h"
#include "core/protocol/output_buffer.h"
#include "core/protocol/packet_stream.h"

namespace sixfold::protocol {
namespace {

class CompressionTest : public testing::TestWithParam<Capabilities> {};

INSTANTIATE_TEST_SUITE_P(Algorithms, CompressionTest,
                         testing::Values(capability::kCompress, capability::kZstdCompression));

std::string Packet(std::string_view payload) {
  OutputBuffer out;
  out.BeginPacket();
  out.PutBytes(payload);
  out.EndPacket();
  return std::string(out.view());
}

TEST_P(CompressionTest, ReassemblesFragmentedFrames) {
  std::string packets;
  for (size_t size : {0u, 10u, 49u, 50u, 5000u, 300'000u, 3'000'000u})
    packets += Packet(std::string(size, 'x'));
  Compression sender(GetParam());
  std::string wire;
  sender.Send(packets, &wire);
  EXPECT_LT(wire.size(), packets.size() / 50);
  for (size_t piece : {1u, 7u, 8u, 100u, 1u << 20}) {
    Compression receiver(GetParam());
    PacketStream stream(8 << 20);
    for (size_t at = 0; at < wire.size(); at += piece)
      ASSERT_TRUE(receiver.Receive(std::string_view(wire).substr(at, piece), &stream).ok());
    for (size_t size : {0u, 10u, 49u, 50u, 5000u, 300'000u, 3'000'000u}) {
      std::string_view payload;
      ASSERT_EQ(stream.Next(&payload), PacketStream::Result::kPacket);
      EXPECT_EQ(payload, std::string(size, 'x'));
    }
  }
}

TEST_P(CompressionTest, IncompressibleDataIsSentUncompressed) {
  SystemRandom random;
  std::string noise(1000, '\0');
  for (char& c : noise) c = static_cast<char>(random.Next64());
  Compression sender(GetParam());
  std::string wire;
  sender.Send(noise, &wire);
  EXPECT_EQ(wire.substr(7), noise);
  EXPECT_EQ(wire.substr(4, 3), std::string(3, '\0'));
}

TEST_P(CompressionTest, RepliesContinueTheSequenceNumber) {
  Compression client(GetParam());
  std::string request;
  client.Send("abc", &request);
  request[3] = 7;
  Compression server(GetParam());
  PacketStream stream(1 << 20);
  ASSERT_TRUE(server.Receive(request, &stream).ok());
  std::string answer;
  server.Send("def", &answer);
  server.Send("ghi", &answer);
  EXPECT_EQ(answer[3], 8);
  EXPECT_EQ(answer[13], 9);
}

TEST_P(CompressionTest, BrokenFramesAreRefused) {
  Compression sender(GetParam());
  std::string wire;
  sender.Send(Packet(std::string(1000, 'x')), &wire);
  for (size_t byte = 4; byte < wire.size(); ++byte) {
    std::string broken = wire;
    broken[byte] = static_cast<char>(broken[byte] ^ 0x55);
    Compression receiver(GetParam());
    PacketStream stream(1 << 20);
    // With zlib, the frame is rejected, or the changed bits are unused and the data is intact. zstd
    // frames have no checksum here, so they may yield any data of the right length. Neither may
    // crash.
    const Status status = receiver.Receive(broken, &stream);
    std::string_view payload;
    if (GetParam() == capability::kCompress && status.ok() &&
        stream.Next(&payload) == PacketStream::Result::kPacket) {
      EXPECT_EQ(payload, std::string(1000, 'x')) << byte;
    }
  }
}

}  // namespace
}  // namespace sixfold::protocol
