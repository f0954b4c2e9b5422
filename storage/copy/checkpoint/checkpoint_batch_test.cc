#include "storage/copy/checkpoint/checkpoint_batch.h"

#include <gtest/gtest.h>

#include <functional>

#include "core/base/disk/temporary_directory.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/recent/recent_layer.h"
#include "storage/recent/trie/trie_path.h"

namespace sixfold::storage {
namespace {

class RecentCheckpointBatchTest : public testing::Test {
 protected:
  static constexpr size_t kKeys = 5'000;

  /// Returns the key of a row. Some keys are long enough to share buckets.
  static std::string KeyOf(size_t number) {
    if (number % 100 >= 3) return fmt::format("{:05}", number);
    return fmt::format("{:05}{:-<600}{}", number - number % 100, "", number % 100);
  }
  static std::string ValueOf(size_t number, Lsn lsn) {
    return fmt::format("{}{:.<{}}", lsn, "", number % 400);
  }

  void Put(size_t number) {
    const Lsn lsn = layer_->applied() + 1;
    const std::string key = KeyOf(number), value = ValueOf(number, lsn);
    const Mutation mutation{MutationKind::kPut, key, value};
    std::string bytes;
    EncodeRecord({}, std::span(&mutation, 1), {}, &bytes);
    std::string_view input = bytes;
    const DurableRecord record{lsn, false, RecordView::Parse(&input, Lsn())->mutations()};
    ASSERT_TRUE(layer_->Apply(std::span(&record, 1), lsn).ok());
  }

  /// Removes the versions of a key without a trace: everything that is left passes its checks.
  void LoseVersions(size_t number) {
    TriePath path(static_cast<const TrieEnv&>(layer_->env()));
    ASSERT_TRUE(*path.DescendToward(KeyOf(number)));
    ASSERT_EQ(path.head().key, KeyOf(number));
    path.last().Store({});
  }

  static StatusOr<size_t> CountKeys(CheckpointBatch& batch, std::string_view begin,
                                    std::string_view end) {
    ASSIGN_OR_RETURN(const auto keys, batch.Keys(begin, end));
    std::string_view key;
    std::vector<CheckpointVersion> versions;
    for (size_t count = 0;; ++count) {
      ASSIGN_OR_RETURN(const bool more, keys->Next(&key, &versions));
      if (!more) return count;
    }
  }

  const TemporaryDirectory directory_{"checkpoint-batch"};
  std::unique_ptr<RecentLayer> layer_ = *RecentLayer::Open({.directory = directory_ / "recent"});
};

TEST_F(RecentCheckpointBatchTest, ReadsDuringWrites) {
  for (size_t i = 0; i < 2 * kKeys; ++i) Put(i % kKeys);
  const auto batch = *CheckpointBatchFromRecent(*layer_, Lsn(), layer_->applied());
  const auto keys = *batch->Keys("", "");
  std::string_view key;
  std::vector<CheckpointVersion> versions;
  for (size_t number = 0; number < kKeys; ++number) {
    ASSERT_TRUE(*keys->Next(&key, &versions));
    Put(number * 7 % kKeys);
    ASSERT_EQ(key, KeyOf(number));
    ASSERT_EQ(versions.size(), 2u);
    EXPECT_EQ(versions[0].value, ValueOf(number, Lsn(number + 1)));
    EXPECT_EQ(versions[1].value, ValueOf(number, Lsn(kKeys + number + 1)));
  }
  EXPECT_FALSE(*keys->Next(&key, &versions));
}

TEST_F(RecentCheckpointBatchTest, AMissingVersionIsNoticedBeforeACheckpoint) {
  for (size_t i = 0; i < 100; ++i) Put(i);
  LoseVersions(50);
  EXPECT_TRUE(CheckpointBatchFromRecent(*layer_, Lsn(), Lsn(50)).ok());
  EXPECT_FALSE(layer_->corrupt());
  EXPECT_EQ(CheckpointBatchFromRecent(*layer_, Lsn(), Lsn(51)).status().code(),
            StatusCode::kDataLoss);
  EXPECT_TRUE(layer_->corrupt());
}

TEST_F(RecentCheckpointBatchTest, AVersionThatIsLostDuringACheckpointFailsItsRange) {
  for (size_t i = 0; i < 2'000; ++i) Put(i);
  const auto batch = *CheckpointBatchFromRecent(*layer_, Lsn(), layer_->applied());
  EXPECT_EQ(*CountKeys(*batch, KeyOf(610), KeyOf(1'710)), 1'100u);
  EXPECT_EQ(*CountKeys(*batch, KeyOf(610), KeyOf(610)), 0u);
  LoseVersions(1'650);
  EXPECT_EQ(*CountKeys(*batch, "", KeyOf(610)), 610u);
  EXPECT_FALSE(layer_->corrupt());
  EXPECT_EQ(CountKeys(*batch, KeyOf(610), "").status().code(), StatusCode::kDataLoss);
  EXPECT_TRUE(layer_->corrupt());
}

}  // namespace
}  // namespace sixfold::storage
