#include "storage/stream/record_assembler.h"

#include <gtest/gtest.h>

#include <deque>

#include "storage/log/record_compression.h"

namespace sixfold::storage {
namespace {

/// Builds consecutive batches of one log.
class Batches {
 public:
  BatchView Add(std::string record, Epoch epoch = Epoch(1), bool opens = false) {
    return Add(std::vector<std::string>{std::move(record)}, epoch, opens);
  }
  BatchView Add(const std::vector<std::string>& records, Epoch epoch = Epoch(1),
                bool opens = false) {
    BatchBuilder builder(tail_ + (opens ? kMaxAhead : 0));
    for (const std::string& record : records) builder.Append(record);
    BatchHeader header;
    header.flags = opens ? kBatchOpensEpoch : 0;
    header.epoch = epoch;
    header.prev_end = tail_;
    header.prev_checksum = checksum_;
    padded_.push_back(builder.Finish(&header));
    tail_ = header.end_lsn;
    checksum_ = header.checksum;
    last_first_ = header.first_lsn;
    return BatchView::Verified(header, padded_.back().view());
  }
  Lsn last_first() const { return last_first_; }

 private:
  static constexpr uint64_t kMaxAhead = 1 << 20;
  Lsn tail_ = kFirstLogLsn;
  uint64_t checksum_ = 7;
  Lsn last_first_;
  std::deque<AlignedBuffer> padded_;
};

std::string Part(uint64_t txn, uint32_t part, bool last) {
  std::string record;
  EncodeRecord({.flags = static_cast<uint16_t>(kPart | (last ? kLastPart : 0)),
                .txn = TxnId(txn),
                .epoch = Epoch(1),
                .part = part},
               std::vector<Mutation>{{MutationKind::kPut, "key of a part", "a value of a part"}},
               {}, &record);
  return record;
}

struct Assembled {
  RecordAssembler assembler;
  AssembledLog out;
  Status Add(const BatchView& batch) { return assembler.Add(batch, &out); }
};

TEST(RecordAssembler, PartsComeOutWithTheLastOnesLsn) {
  Batches log;
  Assembled a;
  ASSERT_TRUE(a.Add(log.Add(Part(7, 0, false))).ok());
  const Lsn opened = log.last_first();
  ASSERT_TRUE(a.Add(log.Add(Part(7, 1, false))).ok());
  EXPECT_TRUE(a.out.records.empty());
  EXPECT_EQ(a.assembler.oldest_open_part(), opened);
  ASSERT_TRUE(a.Add(log.Add(Part(7, 2, true))).ok());
  ASSERT_EQ(a.out.records.size(), 3u);
  for (const auto& ready : a.out.records) EXPECT_EQ(ready.lsn, a.out.records[2].lsn);
  for (uint32_t i = 0; i < 3; ++i) EXPECT_EQ(a.out.records[i].record.header().part, i);
  EXPECT_EQ(a.assembler.oldest_open_part(), kMaxLsn);
}

TEST(RecordAssembler, CompressedPartsComeOutExpanded) {
  const std::string value(4000, 'v');
  std::vector<std::string> parts(2);
  const std::vector<Mutation> mutations = {{MutationKind::kPut, "key", value}};
  EncodeRecord({.flags = kPart, .txn = TxnId(7)}, mutations, {}, &parts[0]);
  EncodeRecord({.flags = kPart | kLastPart, .txn = TxnId(7), .part = 1}, mutations,
               std::vector<std::string>{"dropped"}, &parts[1]);
  PartCompressor compressor;
  for (std::string& part : parts) part = compressor.Compress(part);
  ASSERT_LT(parts[0].size() + parts[1].size(), value.size());
  Batches log;
  Assembled a;
  ASSERT_TRUE(a.Add(log.Add(parts)).ok());
  ASSERT_EQ(a.out.records.size(), 2u);
  for (const auto& ready : a.out.records) {
    Mutation mutation;
    ASSERT_TRUE(ready.record.mutations().Next(&mutation));
    EXPECT_EQ(mutation.value, value);
  }
  EXPECT_EQ(*a.out.records[1].record.DroppedPrefixes(), std::vector<std::string_view>{"dropped"});
}

/// A checkpoint at the start of the second transaction would lie inside the first one, and the log
/// could not be replayed from there.
TEST(RecordAssembler, TransactionsThatShareABatchAreOpenFromTheFirstStart) {
  Batches log;
  Assembled a;
  ASSERT_TRUE(a.Add(log.Add(Part(7, 0, false))).ok());
  const Lsn opened = log.last_first();
  ASSERT_TRUE(a.Add(log.Add({Part(7, 1, true), Part(8, 0, false)})).ok());
  EXPECT_EQ(a.assembler.oldest_open_part(), opened);
  ASSERT_TRUE(a.Add(log.Add({Part(8, 1, true), Part(9, 0, false)})).ok());
  EXPECT_EQ(a.assembler.oldest_open_part(), opened);
  ASSERT_TRUE(a.Add(log.Add(Part(9, 1, true))).ok());
  EXPECT_EQ(a.assembler.oldest_open_part(), kMaxLsn);
  Assembled again;
  ASSERT_TRUE(again.Add(log.Add(Part(10, 0, false))).ok());
  EXPECT_EQ(again.assembler.oldest_open_part(), log.last_first());
}

/// The remaining parts will never arrive, because their writer is fenced. The id may be reused.
TEST(RecordAssembler, AnEpochOpeningAnnulsOpenParts) {
  Batches log;
  Assembled a;
  ASSERT_TRUE(a.Add(log.Add(Part(7, 0, false))).ok());
  std::string opening;
  EncodeControlRecord({.kind = RecordKind::kEpochOpening, .epoch = Epoch(2)},
                      EpochOpening{Lsn(1), Lsn(2), std::string(16, 'w')}.Encode(), &opening);
  ASSERT_TRUE(a.Add(log.Add(opening, Epoch(2), true)).ok());
  EXPECT_FALSE(a.assembler.first_open_batch().has_value());
  EXPECT_EQ(a.assembler.oldest_open_part(), kMaxLsn);
  ASSERT_TRUE(a.Add(log.Add(Part(7, 0, false), Epoch(2))).ok());
  ASSERT_TRUE(a.Add(log.Add(Part(7, 1, true), Epoch(2))).ok());
  EXPECT_EQ(a.out.records.size(), 2u);
}

TEST(RecordAssembler, ALastPartWithoutTheOthersIsAnError) {
  Batches log;
  Assembled a;
  EXPECT_EQ(a.Add(log.Add(Part(7, 2, true))).code(), StatusCode::kDataLoss);
}

TEST(RecordAssembler, ARepeatedPartDoesNotReplaceAMissingOne) {
  Batches log;
  Assembled a;
  EXPECT_TRUE(
      absl::IsDataLoss(a.Add(log.Add({Part(7, 0, false), Part(7, 0, false), Part(7, 2, true)}))));
  EXPECT_TRUE(a.out.records.empty());
}

TEST(RecordAssembler, ResumesInABatchThatEndsAnEarlierTransaction) {
  Batches log;
  Assembled a;
  ASSERT_TRUE(a.Add(log.Add(Part(7, 0, false))).ok());
  const BatchView shared = log.Add({Part(7, 1, true), Part(8, 0, false)});
  ASSERT_TRUE(a.Add(shared).ok());
  ASSERT_EQ(a.assembler.first_open_batch(), LogPoint::Before(shared.header()));

  Assembled resumed{RecordAssembler({.chain_start = a.assembler.first_open_batch(),
                                     .allow_incomplete_until = a.out.records.back().lsn})};
  ASSERT_TRUE(resumed.Add(shared).ok());
  ASSERT_TRUE(resumed.Add(log.Add(Part(8, 1, true))).ok());
  ASSERT_EQ(resumed.out.records.size(), 3u);
  EXPECT_FALSE(resumed.out.records[0].complete);
  EXPECT_TRUE(resumed.out.records[1].complete && resumed.out.records[2].complete);
  EXPECT_TRUE(absl::IsDataLoss(resumed.Add(log.Add(Part(9, 1, true)))));
}

TEST(RecordAssembler, IgnoresTransactionsThatEndAboveTheLastLsn) {
  Batches log;
  const BatchView first = log.Add(Part(7, 0, false));
  Assembled a{RecordAssembler({.last_lsn = first.header().end_lsn})};
  ASSERT_TRUE(a.Add(first).ok());
  EXPECT_TRUE(a.Add(log.Add({Part(7, 1, true), Part(8, 5, true)})).ok());
  EXPECT_TRUE(a.out.records.empty());
}

TEST(RecordAssembler, VerifiesTheChainAfterAnUnknownStart) {
  Batches log, other;
  Assembled a{RecordAssembler({.chain_start = LogPoint()})};
  ASSERT_TRUE(a.Add(log.Add(Part(7, 0, false))).ok());
  other.Add(Part(8, 0, false));
  EXPECT_TRUE(absl::IsDataLoss(a.Add(other.Add(Part(7, 1, false)))));
  const BatchView second = log.Add(Part(7, 1, false));
  EXPECT_TRUE(absl::IsDataLoss(a.Add(log.Add(Part(7, 2, false)))));
  EXPECT_TRUE(a.Add(second).ok());
}

TEST(RecordAssembler, SplitsAndMergesComeOutInTheOrderOfTheLog) {
  std::string split, merge;
  EncodeControlRecord({.kind = RecordKind::kGroupSplit},
                      GroupSplitRecord{GroupId(1), "key"}.Encode(), &split);
  EncodeControlRecord({.kind = RecordKind::kGroupMerge}, GroupMergeRecord{GroupId(7)}.Encode(),
                      &merge);
  Batches log;
  Assembled a;
  ASSERT_TRUE(a.Add(log.Add({split, merge})).ok());
  EXPECT_TRUE(a.out.records.empty());
  const Lsn first = log.last_first() + kBatchHeaderBytes;
  const std::vector<GroupChange> expected = {{first + split.size(), GroupId(1), "key"},
                                             {first + split.size() + merge.size(), GroupId(7), ""}};
  EXPECT_EQ(a.out.group_changes, expected);
}

}  // namespace
}  // namespace sixfold::storage
