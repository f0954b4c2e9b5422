#include "storage/global/stream_messages.h"

#include <gtest/gtest.h>

#include "storage/lmdb/version_key.h"

namespace sixfold::storage::global {
namespace {

/// Checks that the message survives a round trip, and that every prefix of it is refused.
template <typename Message>
void ExpectStrictDecoding(const Message& message) {
  const std::string bytes = message.Encode();
  EXPECT_EQ(Message::Decode(bytes).value().Encode(), bytes);
  for (size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(Message::Decode(std::string_view(bytes).substr(0, size)).ok()) << size;
}

TEST(StreamMessages, AreDecodedOnlyIfComplete) {
  const Position position{3, Uuid{{1}}, Lsn(500), Lsn(600), {Lsn(400), 9}, 77, true};
  ExpectStrictDecoding(Subscription{"shop", "east", 2, position, "key"});
  ExpectStrictDecoding(SubscriptionReply{SubscriptionReply::Result::kDiverged, 3, position, "why"});
  ExpectStrictDecoding(LogMessage{1, 2, Lsn(3), "west", "batches"});
  ExpectStrictDecoding(ChunkMessage{Lsn(1), Epoch(2), 3, "a", "b", "rows"});
  ExpectStrictDecoding(Acknowledgement{1, Lsn(2), Lsn(3), true, 4, 5});
}

TEST(StreamMessages, ChunkKeysMustAscendWithinTheRange) {
  const auto accepts = [](std::initializer_list<std::string_view> keys) {
    ChunkMessage chunk{.begin = "b", .end = "e"};
    for (const std::string_view key : keys) chunk.AddRow(key, "value");
    return chunk.Mutations().ok();
  };
  EXPECT_TRUE(accepts({"b", "d"}));
  EXPECT_FALSE(accepts({"a"}));
  EXPECT_FALSE(accepts({"c", "c"}));
  EXPECT_FALSE(accepts({"e"}));
}

TEST(StreamMessages, RefuseAKeyThatNoCursorCanSeek) {
  const std::string longest(kMaxUserKeyBytes, 'k');
  EXPECT_TRUE(Subscription::Decode(Subscription{.next_key = longest}.Encode()).ok());
  EXPECT_FALSE(Subscription::Decode(Subscription{.next_key = longest + "k"}.Encode()).ok());
  EXPECT_TRUE(ChunkMessage{.end = longest}.Mutations().ok());
  EXPECT_FALSE(ChunkMessage{.end = longest + "k"}.Mutations().ok());
}

TEST(MessageCodec, CompressesAndNeverReturnsAlteredBytes) {
  MessageCodec codec;
  const std::string message = std::string(5000, 'a') + "the end";
  const std::string frame(codec.Compress(message));
  EXPECT_LT(frame.size(), message.size() / 10);
  EXPECT_EQ(codec.Expand(frame).value(), message);
  for (size_t at = 0; at < frame.size(); ++at) {
    std::string altered = frame;
    altered[at] ^= 1;
    EXPECT_EQ(codec.Expand(altered).value_or(message), message) << at;
    EXPECT_FALSE(codec.Expand(frame.substr(0, at)).ok()) << at;
  }
}

}  // namespace
}  // namespace sixfold::storage::global
