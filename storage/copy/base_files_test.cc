#include "storage/copy/base_files.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "core/base/disk/temporary_directory.h"

namespace sixfold::storage {
namespace {

class BaseFilesTest : public testing::Test {
 protected:
  /// Creates a base store of three groups, the last of which comes from a split.
  void SetUp() override {
    const auto base = BaseStore::Open(options_);
    ASSERT_TRUE(base.ok()) << base.status();
    std::filesystem::copy_file(Path("manifest"), root_ / "old-manifest");
    LogCheckpointBatch split, drop;
    split.AddGroupChange({.lsn = Lsn(10), .group = GroupId(2), .key = "t"});
    ASSERT_TRUE((*base)->Checkpoint(split, Lsn(10), {}).ok());
    for (int step = 0; step < 10 && !(*base)->has_new_map(); ++step)
      ASSERT_TRUE((*base)->SplitStep(1 << 20).ok());
    ASSERT_TRUE((*base)->InstallMap().ok());
    drop.AddDropped("n", Lsn(20));
    ASSERT_TRUE((*base)->Checkpoint(drop, Lsn(20), {}).ok());
    ASSERT_EQ((*base)->map().size(), 3u);
  }
  std::string Path(const std::string& name) const { return options_.directory + "/" + name; }
  Status OpenStatus() const { return BaseStore::Open(options_).status(); }

  const TemporaryDirectory root_{"base-files"};
  const BaseOptions options_{
      .directory = root_ / "base", .map_bytes = 1 << 30, .split_keys = {"m"}};
};

TEST_F(BaseFilesTest, AMissingFileIsDataLossAndIsNotCreatedAgain) {
  for (const char* name : {"manifest", "pg-1", "pg-2/data.mdb"}) {
    std::filesystem::rename(Path(name), root_ / "away");
    EXPECT_TRUE(absl::IsDataLoss(OpenStatus())) << name << ": " << OpenStatus();
    ASSERT_FALSE(std::filesystem::exists(Path(name))) << name;
    std::filesystem::rename(root_ / "away", Path(name));
    EXPECT_TRUE(OpenStatus().ok()) << name;
  }
}

TEST_F(BaseFilesTest, AnEmptyDataFileIsDataLoss) {
  std::filesystem::resize_file(Path("pg-2/data.mdb"), 0);
  EXPECT_TRUE(absl::IsDataLoss(OpenStatus())) << OpenStatus();
}

TEST_F(BaseFilesTest, AMapThatIsOlderThanItsGroupsIsDataLoss) {
  std::filesystem::rename(root_ / "old-manifest", Path("manifest"));
  EXPECT_TRUE(absl::IsDataLoss(OpenStatus())) << OpenStatus();
}

TEST_F(BaseFilesTest, AMapThatCannotBeExaminedIsNotReplaced) {
  std::filesystem::remove(Path("manifest"));
  std::filesystem::create_symlink("manifest", Path("manifest"));
  EXPECT_FALSE(OpenStatus().ok());
  EXPECT_TRUE(std::filesystem::is_symlink(Path("manifest")));
}

TEST_F(BaseFilesTest, AnInterruptedCreationStartsOver) {
  std::filesystem::rename(options_.directory, options_.directory + ".new");
  const auto base = BaseStore::Open(options_);
  ASSERT_TRUE(base.ok()) << base.status();
  EXPECT_EQ((*base)->applied_lsn(), Lsn());
}

}  // namespace
}  // namespace sixfold::storage
