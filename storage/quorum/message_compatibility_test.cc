// Tests the fields that were appended to messages. Earlier releases neither send nor read them.
#include <gtest/gtest.h>

#include "storage/quorum/messages.h"

namespace sixfold::storage {
namespace {

TEST(MessageCompatibility, AHelloReplyWithoutAFeatureLevelHasTheInitialOne) {
  const HelloReply reply{.feature_level = kFeatureLevel, .lineage = {.fork_lsn = Lsn(5)}};
  const std::string bytes = reply.Encode();
  EXPECT_EQ(HelloReply::Decode(bytes)->feature_level, kFeatureLevel);
  EXPECT_EQ(HelloReply::Decode(bytes)->lineage, reply.lineage);
  constexpr size_t kAppendedBytes = 2 + 40 + 8;
  EXPECT_EQ(HelloReply::Decode(bytes.substr(0, bytes.size() - kAppendedBytes))->feature_level,
            FeatureLevel::kInitial);
  EXPECT_FALSE(HelloReply::Decode(bytes.substr(0, bytes.size() - 1)).ok());
}

TEST(MessageCompatibility, AHelloReplyWithoutAClockHasZero) {
  const std::string bytes = HelloReply{.feature_level = kFeatureLevel, .clock_us = 7}.Encode();
  EXPECT_EQ(HelloReply::Decode(bytes)->clock_us, 7);
  EXPECT_EQ(HelloReply::Decode(bytes.substr(0, bytes.size() - sizeof(int64_t)))->clock_us, 0);
}

TEST(MessageCompatibility, APromiseReplyWithoutCommitTimesHasZeros) {
  const PromiseReply reply{Epoch(3), {{.tail_stamp = {10, 20}}, {.tail_stamp = {30, 40}}}};
  const std::string bytes = reply.Encode();
  EXPECT_EQ(PromiseReply::Decode(bytes)->copies[1].tail_stamp, reply.copies[1].tail_stamp);
  constexpr size_t kAppendedBytes = 2 * 16;
  EXPECT_EQ(
      PromiseReply::Decode(bytes.substr(0, bytes.size() - kAppendedBytes))->copies[1].tail_stamp,
      CommitStamp());
}

}  // namespace
}  // namespace sixfold::storage
