#include "storage/log/record_compression.h"

#include <gtest/gtest.h>

#include <random>

namespace sixfold::storage {
namespace {

/// Returns a part whose only value consists of random bytes below `alphabet`.
std::string PartOfAlphabet(unsigned alphabet, size_t value_bytes = 20'000) {
  std::mt19937 random(3);
  std::string value(value_bytes, '\0');
  for (char& byte : value) byte = static_cast<char>(random() % alphabet);
  std::string part;
  EncodeRecord({.flags = kPart | kLastPart, .txn = TxnId(7), .epoch = Epoch(2), .part = 5},
               std::vector<Mutation>{{MutationKind::kPut, "key", value}},
               std::vector<std::string>{"dropped"}, &part);
  return part;
}

std::string CompressedPart(std::string_view part) {
  return std::string(PartCompressor().Compress(part));
}

StatusOr<std::string> ParseAndExpand(std::string_view bytes) {
  ASSIGN_OR_RETURN(const RecordView record, RecordView::Parse(&bytes, Lsn()));
  return ExpandRecord(record);
}

TEST(RecordCompression, ExpandsToTheOriginal) {
  const std::string original = PartOfAlphabet(16);
  const std::string compressed = CompressedPart(original);
  EXPECT_LT(compressed.size(), original.size() * 6 / 10);
  EXPECT_EQ(ParseAndExpand(compressed).value_or(""), original);
}

TEST(RecordCompression, OnlyTheHeaderIsReadableBeforeTheExpansion) {
  const std::string compressed = CompressedPart(PartOfAlphabet(16));
  std::string_view bytes = compressed;
  const auto record = RecordView::Parse(&bytes, Lsn());
  ASSERT_TRUE(record.ok());
  EXPECT_TRUE(record->is_compressed() && record->is_last_part());
  EXPECT_EQ(record->header().txn, TxnId(7));
  MutationCursor mutations = record->mutations();
  Mutation mutation;
  EXPECT_FALSE(mutations.Next(&mutation));
  EXPECT_FALSE(mutations.ok());
}

TEST(RecordCompression, LeavesRandomAndTinyPartsUnchanged) {
  for (const std::string& original : {PartOfAlphabet(256), PartOfAlphabet(1, 0)}) {
    EXPECT_EQ(CompressedPart(original), original);
    EXPECT_EQ(ParseAndExpand(original).value_or(""), original);
  }
}

TEST(RecordCompression, PadsToTheLimitOfTheExpansion) {
  for (size_t value_bytes = 20'000; value_bytes < 20'008; ++value_bytes) {
    const std::string original = PartOfAlphabet(1, value_bytes);
    const std::string compressed = CompressedPart(original);
    EXPECT_EQ(compressed.size(), (original.size() + 3) / kMaxRecordExpansion);
    EXPECT_EQ(ParseAndExpand(compressed).value_or(""), original);
  }
}

TEST(RecordCompression, RejectsWrongSizesAndFrames) {
  const std::string compressed = CompressedPart(PartOfAlphabet(16));
  for (size_t at = kRecordHeaderBytes; at < kRecordHeaderBytes + 12; ++at) {
    std::string corrupt = compressed;
    corrupt[at] ^= 0x40;
    EXPECT_EQ(ParseAndExpand(corrupt).status().code(), StatusCode::kDataLoss) << at;
  }
}

TEST(RecordCompression, RejectsACompressedRecordThatIsNotAPart) {
  std::string compressed = CompressedPart(PartOfAlphabet(16));
  constexpr size_t kFlagsOffset = 6;
  compressed[kFlagsOffset] = 0;
  EXPECT_EQ(ParseAndExpand(compressed).status().code(), StatusCode::kDataLoss);
}

}  // namespace
}  // namespace sixfold::storage
