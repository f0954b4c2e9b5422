#include "storage/lmdb/frozen_layers.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <lmdb.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/random.h"
#include "storage/lmdb/free_list.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/lmdb/lmdb_val.h"

namespace sixfold::storage {
namespace {

using LayeredRows = std::map<std::string, std::string>;

const LmdbOptions kLayeredOptions{
    .writable = true, .sync_later = true, .map_bytes = size_t{1} << 30, .max_readers = 16};

uint64_t HashOfLayer(const std::string& path) {
  std::string bytes(std::filesystem::file_size(path), '\0');
  std::ifstream(path, std::ios::binary).read(bytes.data(), static_cast<ssize_t>(bytes.size()));
  return Checksum64(bytes);
}

/// An environment, and the rows that it must have.
struct ModelBranch {
  std::string directory;
  LayeredRows rows = {};
  std::shared_ptr<LmdbEnv> env = nullptr;
  unsigned table = 0;

  void Reopen() {
    env.reset();
    env = LmdbEnv::Open(directory, kLayeredOptions).value();
    table = env->OpenTable("rows", KeyOrder::kBytes).value();
  }

  /// Puts and deletes runs of rows, some of which have values on overflow pages.
  void Change(MDB_txn* txn, Random& random, size_t count) {
    const uint64_t first = random.Uniform(3'000), step = 1 + random.Uniform(2) * 37;
    const uint64_t deletes_in_ten = random.Uniform(3) * 5;
    for (size_t i = 0; i < count; ++i) {
      const std::string name = fmt::format("{:05}", (first + i * step) % 3'000);
      MDB_val key = ValOf(name);
      if (random.Uniform(10) < deletes_in_ten) {
        CHECK_EQ(mdb_del(txn, table, &key, nullptr), rows.erase(name) == 1 ? 0 : MDB_NOTFOUND);
        continue;
      }
      const size_t bytes = random.Uniform(random.Uniform(8) == 0 ? 14'000 : 300);
      MDB_val value = ValOf(rows[name] = random.Bytes(8) + std::string(bytes, 'v'));
      CHECK_EQ(mdb_put(txn, table, &key, &value, 0), 0);
    }
  }

  Status Commit(Random& random, size_t count) {
    ASSIGN_OR_RETURN(LmdbWriteTxn txn, LmdbWriteTxn::Begin(env));
    Change(txn.get(), random, count);
    return txn.Commit();
  }

  LayeredRows Read(LmdbReadTxn& read) const {
    LayeredRows found;
    MDB_cursor* cursor = nullptr;
    CHECK_EQ(mdb_cursor_open(read.get(), table, &cursor), 0);
    for (MDB_val key, value; mdb_cursor_get(cursor, &key, &value, MDB_NEXT) == 0;)
      found.emplace(ViewOf(key), ViewOf(value));
    mdb_cursor_close(cursor);
    return found;
  }
  bool MatchesModel() const { return Read(*LmdbReadTxn::Begin(env).value()) == rows; }
};

class FrozenLayersTest : public testing::TestWithParam<uint64_t> {
 protected:
  ModelBranch Create(size_t rows) {
    ModelBranch made{NextDirectory()};
    made.Reopen();
    while (made.rows.size() < rows) CHECK(made.Commit(random_, 500).ok());
    return made;
  }

  ModelBranch BranchOf(const ModelBranch& from) {
    ModelBranch made{NextDirectory(), from.rows};
    CHECK(BranchEnvironment(from.directory, made.directory).ok());
    made.Reopen();
    return made;
  }

  /// Freezes `parent` as a base store does, and returns a clone of it.
  ModelBranch Clone(ModelBranch& parent) {
    if (HasPrivatePages(parent.directory).value()) {
      const std::string old = std::exchange(parent, BranchOf(parent)).directory;
      std::filesystem::remove_all(old);
      const std::string kept = NextDirectory();
      std::filesystem::create_hard_link(NewestLayer(parent), kept);
      frozen_hashes_[kept] = HashOfLayer(kept);
    }
    return BranchOf(parent);
  }

  static std::string NewestLayer(const ModelBranch& branch) {
    return fmt::format("{}/layer-{}.mdb", branch.directory, branch.env->layers().end_page());
  }
  std::string NextDirectory() { return root_ / std::to_string(++directories_); }

  const TemporaryDirectory root_{"layers"};
  SeededRandom random_{1};
  int directories_ = 0;
  std::map<std::string, uint64_t> frozen_hashes_;
};

TEST_P(FrozenLayersTest, TreeOfBranchesMatchesItsModels) {
  random_ = SeededRandom(GetParam());
  std::vector<ModelBranch> branches = {Create(500)};
  for (int step = 0; step < 250; ++step) {
    const size_t index = random_.Uniform(branches.size());
    ModelBranch& branch = branches[index];
    const uint64_t action = random_.Uniform(30);
    if (action < 2) {
      branches.push_back(Clone(branch));
    } else if (action == 2 && branches.size() > 1) {
      std::filesystem::remove_all(branch.directory);
      branches.erase(branches.begin() + static_cast<ptrdiff_t>(index));
    } else if (action < 6) {
      branch.Reopen();  // The last commit's frozen pages are still in the free list.
    } else if (action < 8) {
      ModelBranch aborted = branch;
      aborted.Change(LmdbWriteTxn::Begin(branch.env).value().get(), random_, 100);
    } else if (action < 10) {
      const LayeredRows before = branch.rows;
      const auto read = LmdbReadTxn::Begin(branch.env).value();
      for (int i = 0; i < 4; ++i) ASSERT_EQ(branch.Commit(random_, 30), OkStatus());
      ASSERT_TRUE(branch.Read(*read) == before);
    } else {
      ASSERT_EQ(branch.Commit(random_, 1 + random_.Uniform(action < 13 ? 1'500 : 20)), OkStatus());
      ASSERT_TRUE(action >= 16 || branch.MatchesModel()) << "step " << step;
    }
  }
  for (const ModelBranch& branch : branches) EXPECT_TRUE(branch.MatchesModel());
  EXPECT_GT(frozen_hashes_.size(), 3u);
  for (const auto& [path, hash] : frozen_hashes_) EXPECT_EQ(HashOfLayer(path), hash);
}

INSTANTIATE_TEST_SUITE_P(Seeds, FrozenLayersTest, testing::Range<uint64_t>(1, 4));

TEST_F(FrozenLayersTest, SharesItsPagesUntilTheOtherBranchIsDeleted) {
  const ModelBranch original = Create(1'000);
  const ModelBranch parent = BranchOf(original), clone = BranchOf(parent);
  std::filesystem::remove_all(original.directory);
  const LayerUsage shared = MeasureLayers(clone.directory).value();
  EXPECT_EQ(shared.layers, 1u);  // The parent had not changed, so it was not frozen again.
  EXPECT_LE(shared.private_bytes, 64u << 10);
  EXPECT_GT(shared.shared_bytes, 500u << 10);
  std::filesystem::remove_all(parent.directory);
  const LayerUsage alone = MeasureLayers(clone.directory).value();
  EXPECT_EQ(alone.shared_bytes, 0u);
  EXPECT_EQ(alone.private_bytes, shared.private_bytes + shared.shared_bytes);
  EXPECT_TRUE(clone.MatchesModel());
}

TEST_F(FrozenLayersTest, ReusesThePagesOfTheTopFile) {
  ModelBranch branch = BranchOf(Create(1'000));
  for (int i = 0; i < 40; ++i) ASSERT_EQ(branch.Commit(random_, 500), OkStatus());
  const size_t bytes = branch.env->top_bytes();
  for (int i = 0; i < 120; ++i) ASSERT_EQ(branch.Commit(random_, 500), OkStatus());
  EXPECT_LT(branch.env->top_bytes(), 2 * bytes);
}

TEST_F(FrozenLayersTest, CountsReplacedFrozenPagesAsUnreachable) {
  const auto unreachable = [](const ModelBranch& branch) {
    const auto read = LmdbReadTxn::Begin(branch.env).value();
    MDB_stat stat;
    CHECK_EQ(mdb_stat(read->get(), branch.table, &stat), 0);
    const size_t pages = stat.ms_branch_pages + stat.ms_leaf_pages + stat.ms_overflow_pages;
    return CountUnreachableBytes(*read, pages * 4096).value() / 4096;
  };
  const ModelBranch original = Create(1'000);
  EXPECT_EQ(unreachable(original), 0u);
  ModelBranch branch = BranchOf(original);
  for (int i = 0; i < 2; ++i) {  // The second transaction sees the free list of the first.
    LmdbWriteTxn txn = LmdbWriteTxn::Begin(branch.env).value();
    ASSERT_EQ(mdb_drop(txn.get(), branch.table, 0), 0);
    ASSERT_EQ(txn.Commit(), OkStatus());
    EXPECT_EQ(unreachable(branch), branch.env->layers().end_page() - 2);
  }
}

TEST_F(FrozenLayersTest, ReadsPagesFromTheFilesThatHoldThem) {
  ModelBranch branch = Create(500);
  for (int i = 0; i < 2; ++i) {
    Clone(branch);
    ASSERT_EQ(branch.Commit(random_, 500), OkStatus());
  }
  const uint64_t pages = branch.env->layers().end_page() + 1;
  std::string bytes(pages * 4096, 'x');
  ASSERT_EQ(branch.env->ReadPages(0, pages, bytes.data()), OkStatus());
  EXPECT_TRUE(bytes == std::string_view(static_cast<const char*>(branch.env->map()), bytes.size()));
}

TEST_F(FrozenLayersTest, ReportsALayerThatIsChangedTruncatedOrMissing) {
  ModelBranch branch = BranchOf(Create(500));
  const std::string layer = NewestLayer(branch);
  branch.env.reset();
  const auto expect_data_loss = [&](const std::string& text) {
    const Status status = LmdbEnv::Open(branch.directory, kLayeredOptions).status();
    EXPECT_TRUE(absl::IsDataLoss(status)) << status;
    EXPECT_NE(MessageOf(status).find(layer + text), std::string::npos) << status;
  };
  std::fstream(layer).seekp(144).put('\xff');
  expect_data_loss(" has changed");
  std::filesystem::resize_file(layer, std::filesystem::file_size(layer) - 4096);
  expect_data_loss(" is truncated");
  std::filesystem::remove(layer);
  expect_data_loss(" is missing");
}

TEST_F(FrozenLayersTest, DetectsTheReuseOfAFrozenPage) {
  ModelBranch branch = BranchOf(Create(1'000));
  for (int i = 0; i < 3; ++i) {  // These transactions bypass the trimming of the free list.
    MDB_txn* txn = nullptr;
    ASSERT_EQ(mdb_txn_begin(branch.env->get(), nullptr, 0, &txn), 0);
    const std::string row = std::to_string(i);
    MDB_val key = ValOf(row), value = key;
    ASSERT_EQ(mdb_put(txn, branch.table, &key, &value, 0), 0);
    ASSERT_EQ(mdb_txn_commit(txn), 0);
  }
  EXPECT_TRUE(absl::IsDataLoss(branch.env->layers().CheckTopFile()));
}

}  // namespace
}  // namespace sixfold::storage
