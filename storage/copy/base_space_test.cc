// Tests how densely checkpoints fill the pages of a base store, and that large checkpoints, which
// spill pages and move entries, store exactly the rows of the log.
#include <gtest/gtest.h>

#include <filesystem>
#include <map>

#include "core/base/random.h"
#include "storage/copy/group/group_checkpoint.h"
#include "test/lib/base_fixture.h"

namespace sixfold::storage {
namespace {

class BaseSpaceTest : public BaseStoreTest {
 protected:
  /// Maps a key to its value. An empty value stands for a deletion.
  using Rows = std::map<std::string, std::string>;

  static Rows Series(std::string_view table, int begin, int end, int step = 1) {
    Rows rows;
    for (int i = begin; i < end; i += step)
      rows[fmt::format("{}{:08}", table, i)] = fmt::format("{:100}", i);
    return rows;
  }
  void Write(const Rows& rows) {
    std::vector<Mutation> mutations;
    for (const auto& [key, value] : rows) {
      mutations.push_back({value.empty() ? kDelete : kPut, key, value});
      expected_[key] = value;
      if (value.empty()) expected_.erase(key);
    }
    log_.clear();
    lsn_ = lsn_ + 10;
    Log(lsn_, std::move(mutations));
    MustCheckpoint(lsn_);
  }
  void ExpectExactRows() {
    Rows found;
    const auto read = group()->BeginRead().value();
    const RowVisitor add = [&](std::string_view key, std::string_view value, Lsn) {
      return found.emplace(key, value).second;
    };
    ASSERT_TRUE(VisitRows(read->get(), group()->tables(), "", "", add).ok());
    EXPECT_TRUE(found == expected_) << found.size() << " rows instead of " << expected_.size();
    EXPECT_TRUE(store_->Verify().ok());
  }
  /// Returns the share of the pages that the rows occupy, with their headers.
  double Fill() {
    constexpr size_t kEntryOverheadBytes = 24;
    size_t bytes = 0;
    for (const auto& [key, value] : expected_)
      bytes += key.size() + value.size() + kEntryOverheadBytes;
    return static_cast<double>(bytes) / static_cast<double>(*group()->Bytes());
  }
  std::shared_ptr<BaseGroup> group() { return store_->OpenGroup(0).value(); }

  Rows expected_;
  Lsn lsn_;
};

TEST_F(BaseSpaceTest, AppendingToATableThatIsNotTheLastFillsItsPages) {
  Write(Series("z", 0, 3));
  for (int begin = 0; begin < 20'000; begin += 5'000) {
    Rows rows = Series("a", begin, begin + 5'000);
    rows.merge(Series("b", begin, begin + 5'000));
    Write(rows);
  }
  EXPECT_GT(Fill(), 0.9);
  ExpectExactRows();
}

TEST_F(BaseSpaceTest, RunsOfInsertsMixWithOtherChanges) {
  SeededRandom random(1);
  for (int round = 0; round < 12; ++round) {
    Rows rows;
    for (int run = 0; run < 30; ++run) {
      const int begin = static_cast<int>(random.Uniform(30'000));
      const uint64_t kind = random.Uniform(8);
      for (const auto& row : Series("t", begin, begin + static_cast<int>(random.Uniform(300)))) {
        std::string key = row.first, value = row.second;
        if (random.Uniform(200) == 0) key.append(600, 'k');
        if (random.Uniform(100) == 0) value.append(5'000, 'v');
        rows[key] = kind == 0 ? "" : value + std::to_string(round);
      }
    }
    Write(rows);
    ExpectExactRows();
  }
}

TEST_F(BaseSpaceTest, ALargeCheckpointWritesPagesBeforeItCommits) {
  Write(Series("a", 0, 10));
  const std::string path = store_->directory() + "/pg-1/data.mdb";
  const Rows rows = Series("b", 0, 100'000);
  {
    const auto checkpoint = group()->BeginCheckpoint(Lsn(20), {}).value();
    for (const auto& [key, value] : rows) {
      std::vector<CheckpointVersion> versions = {{Lsn(20), kPut, value}};
      ASSERT_TRUE(checkpoint->Apply(key, versions).ok());
    }
    EXPECT_GT(std::filesystem::file_size(path), size_t{8} << 20);
  }
  ExpectExactRows();  // The checkpoint was abandoned.
  Write(rows);
  Write(Series("b", 0, 200'000, 7));
  store_.reset();
  store_ = Open("a");
  ExpectExactRows();
}

TEST_F(BaseSpaceTest, ARewriteFreesTheEstimatedSpace) {
  Write(Series("t", 0, 40'000, 2));
  Write(Series("t", 1, 40'000, 20));
  ASSERT_LT(Fill(), 0.6);
  const auto before = static_cast<double>(group()->Env().value()->used_bytes());
  const auto wasted = static_cast<double>(*group()->EstimateWastedBytes());
  ASSERT_TRUE(store_->BeginRewrite(0, 1).value());
  for (int step = 0; step < 100 && store_->moving(); ++step)
    ASSERT_TRUE(store_->AdvanceMove(1 << 20).ok());
  const auto after = static_cast<double>(group()->Env().value()->used_bytes());
  EXPECT_NEAR(before - after, wasted, wasted / 20);
  EXPECT_LT(static_cast<double>(*group()->EstimateWastedBytes()), after / 20);
  EXPECT_GT(Fill(), 0.9);
  ExpectExactRows();
}

}  // namespace
}  // namespace sixfold::storage
