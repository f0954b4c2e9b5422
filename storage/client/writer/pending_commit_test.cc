#include "storage/client/writer/pending_commit.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "storage/log/record_compression.h"

namespace sixfold::storage {
namespace {

class EncodeCommitTest : public testing::Test {
 protected:
  static constexpr size_t kPartBytes = 4096;

  EncodeCommitTest() {
    for (int i = 0; i < 2000; ++i) keys_.push_back(fmt::format("key {:06}", i));
    for (const std::string& key : keys_)
      request_.mutations.push_back({MutationKind::kPut, key, key});
    request_.dropped_prefixes = {"dropped"};
  }

  PendingCommit Encode(size_t part_bytes, bool compress) const {
    return EncodeCommit(request_, Epoch(1), part_bytes, [compress] { return compress; });
  }

  /// Checks that the records are the parts of one transaction that has all keys in order.
  void ExpectAllKeys(const PendingCommit& commit) const {
    std::vector<std::string> keys;
    for (size_t i = 0; i < commit.records.size(); ++i) {
      std::string_view bytes = commit.records[i];
      const std::string expanded = ExpandRecord(RecordView::Parse(&bytes, Lsn()).value()).value();
      bytes = expanded;
      const RecordView record = RecordView::Parse(&bytes, Lsn()).value();
      const bool last = i + 1 == commit.records.size();
      EXPECT_EQ(record.header().part, i);
      EXPECT_EQ(record.is_part(), commit.records.size() > 1);
      EXPECT_EQ(record.is_last_part(), last && i > 0);
      EXPECT_EQ(record.dropped_count(), last ? 1u : 0u);
      MutationCursor mutations = record.mutations();
      for (Mutation mutation; mutations.Next(&mutation);) keys.emplace_back(mutation.key);
    }
    EXPECT_EQ(keys, keys_);
  }

  std::vector<std::string> keys_;
  CommitRequest request_;
};

TEST_F(EncodeCommitTest, SortsMutationsThatAreOutOfOrder) {
  std::swap(request_.mutations[1990], request_.mutations.back());
  ExpectAllKeys(Encode(kPartBytes, /*compress=*/false));
  std::ranges::shuffle(request_.mutations, std::mt19937(1));
  ExpectAllKeys(Encode(kPartBytes, /*compress=*/false));
  ExpectAllKeys(Encode(1 << 20, /*compress=*/false));
}

TEST_F(EncodeCommitTest, CompressionNeedsRoomForTheUncompressedRequestAndAMargin) {
  EXPECT_TRUE(HasRoomToCompress(request_, UINT64_MAX));
  EXPECT_TRUE(HasRoomToCompress(request_, (1 << 30) + (1 << 20)));
  EXPECT_FALSE(HasRoomToCompress(request_, (1 << 30) + 1000));
}

TEST_F(EncodeCommitTest, CompressesOnlyPartsAndOnlyIfAllowed) {
  const PendingCommit compressed = Encode(kPartBytes, /*compress=*/true);
  ExpectAllKeys(compressed);
  EXPECT_LT(compressed.bytes(), Encode(kPartBytes, /*compress=*/false).bytes() / 2);
  EXPECT_EQ(Encode(1 << 20, /*compress=*/true).records,
            Encode(1 << 20, /*compress=*/false).records);
}

}  // namespace
}  // namespace sixfold::storage
