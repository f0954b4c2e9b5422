#include "storage/global/logged_commit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "storage/log/system_keys.h"

namespace sixfold::storage::global {
namespace {

using ::testing::ElementsAre;

constexpr MutationKind kPutRow = MutationKind::kPut;

std::vector<std::string> DescribeMutations(const std::vector<Mutation>& mutations) {
  std::vector<std::string> described;
  for (const Mutation& each : mutations)
    described.push_back(fmt::format("{} {} {}", static_cast<int>(each.kind), each.key, each.value));
  return described;
}

class CommitDecoderTest : public testing::Test {
 protected:
  /// Returns the next batch of the log, which has one record.
  std::string NextBatch(const RecordHeader& record, const std::vector<Mutation>& mutations) {
    std::string encoded;
    EncodeRecord(record, mutations, {}, &encoded);
    BatchBuilder builder(end_.lsn);
    builder.Append(encoded);
    BatchHeader header{.prev_checksum = end_.checksum, .prev_end = end_.lsn};
    const AlignedBuffer padded = builder.Finish(&header);
    end_ = {header.end_lsn, header.checksum};
    return std::string(padded.view().substr(0, header.unpadded_bytes()));
  }

  Status Add(CommitDecoder& decoder, const std::string& batches) {
    return decoder.Add(batches, [this](const LoggedBatch& batch) {
      for (const LoggedCommit& commit : batch.commits) {
        seen_.push_back(commit.complete ? "" : "incomplete ");
        for (const Mutation& mutation : commit.mutations) seen_.back() += mutation.key;
      }
      resume_ = batch.resume;
      return OkStatus();
    });
  }

  LogPoint end_{kFirstLogLsn, 7};
  std::vector<std::string> seen_;
  LogPoint resume_;
};

TEST_F(CommitDecoderTest, ResumesBeforeAnUnfinishedTransaction) {
  const LogPoint start = end_;
  CommitDecoder decoder(start);
  std::string log = NextBatch({.flags = kPart, .txn = TxnId(1)}, {{kPutRow, "a", ""}});
  log += NextBatch({}, {{kPutRow, kWindowFloorKey, ""}, {kPutRow, "x", ""}});
  ASSERT_TRUE(Add(decoder, log).ok());
  EXPECT_EQ(resume_, start);

  CommitDecoder late(end_);
  const std::string last =
      NextBatch({.flags = kPart | kLastPart, .txn = TxnId(1), .part = 1}, {{kPutRow, "b", ""}});
  ASSERT_TRUE(Add(decoder, last).ok());
  EXPECT_EQ(resume_, end_);
  ASSERT_TRUE(Add(late, last).ok());
  EXPECT_THAT(seen_, ElementsAre("x", "ab", "incomplete b"));
}

TEST_F(CommitDecoderTest, RefusesGapsOtherHistoriesAndCorruption) {
  const LogPoint start = end_;
  std::string first = NextBatch({}, {{kPutRow, "a", ""}});
  CommitDecoder gap(start), other({start.lsn, 8}), corrupt(start);
  EXPECT_TRUE(absl::IsDataLoss(Add(gap, NextBatch({}, {{kPutRow, "b", ""}}))));
  EXPECT_TRUE(absl::IsDataLoss(Add(other, first)));
  first.back() ^= 1;
  EXPECT_TRUE(absl::IsDataLoss(Add(corrupt, first)));
  EXPECT_TRUE(seen_.empty());
}

TEST(MergeMutations, HasTheEffectOfAllCommitsInOrder) {
  using enum MutationKind;
  const std::vector<LoggedCommit> commits = {
      {.mutations = {{kPut, "a", "5"}, {kDelete, "b", ""}, {kMax, "c", "5"}, {kMax, "d", "9"}}},
      {.mutations = {{kMax, "a", "3"}, {kMax, "b", "3"}, {kMax, "c", "7"}, {kPut, "d", "1"}}}};
  EXPECT_THAT(DescribeMutations(MergeMutations(commits)),
              ElementsAre("1 a 5", "1 b 3", "3 c 7", "1 d 1"));
}

}  // namespace
}  // namespace sixfold::storage::global
