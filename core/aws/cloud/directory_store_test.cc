#include "core/aws/cloud/directory_store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <thread>

#include "core/aws/cloud/open_object_store.h"
#include "core/base/disk/temporary_directory.h"

namespace sixfold::cloud {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class DirectoryStoreTest : public ::testing::Test {
 protected:
  std::vector<std::string> Listed(const std::string& prefix) {
    std::vector<std::string> names;
    const std::vector<ObjectInfo> objects = store_.List(prefix).value();
    for (const ObjectInfo& object : objects)
      names.push_back(fmt::format("{}={}", object.name, object.bytes));
    return names;
  }

  TemporaryDirectory parent_{"store"};
  const std::string root_ = parent_ / "backup";
  DirectoryStore store_{root_};
};

TEST_F(DirectoryStoreTest, WritesReadsAndListsObjects) {
  EXPECT_TRUE(Listed("").empty());
  for (const char* name : {"b/2", "a/x/1", "a-b", "b/1"}) ASSERT_TRUE(store_.Put(name, name).ok());
  ASSERT_TRUE(store_.Put("b/2", "").ok());
  EXPECT_EQ(store_.Get("a/x/1").value(), "a/x/1");
  EXPECT_THAT(Listed(""), ElementsAre("a-b=3", "a/x/1=5", "b/1=3", "b/2=0"));
  EXPECT_THAT(Listed("a/"), ElementsAre("a/x/1=5"));
  for (const char* name : {"c", "a", "a-b/c"})
    EXPECT_TRUE(absl::IsNotFound(store_.Get(name).status())) << name;
  EXPECT_EQ(fs::status(root_ + "/a/x").permissions(), fs::perms::owner_all);
  EXPECT_EQ(fs::status(root_ + "/a/x/1").permissions(), static_cast<fs::perms>(0600));
}

TEST_F(DirectoryStoreTest, PutIfAbsentKeepsTheExistingObject) {
  ASSERT_TRUE(store_.PutIfAbsent("a/b", "first").ok());
  EXPECT_TRUE(absl::IsAlreadyExists(store_.PutIfAbsent("a/b", "second")));
  EXPECT_EQ(store_.Get("a/b").value(), "first");
  ASSERT_TRUE(store_.Delete("a/b").ok());
  EXPECT_TRUE(store_.Delete("a/b").ok());
  EXPECT_TRUE(fs::is_empty(root_)) << "no temporary file or empty directory remains";
}

TEST_F(DirectoryStoreTest, HidesTemporaryFilesAndRemovesAbandonedOnes) {
  fs::create_directory(root_);
  std::ofstream(root_ + "/.partial-old") << "x";
  std::ofstream(root_ + "/.partial-new") << "x";
  fs::last_write_time(root_ + "/.partial-old",
                      fs::file_time_type::clock::now() - std::chrono::hours(1));
  ASSERT_TRUE(store_.Put("a", "1").ok());
  EXPECT_THAT(Listed(""), ElementsAre("a=1"));
  EXPECT_FALSE(fs::exists(root_ + "/.partial-old"));
  EXPECT_TRUE(fs::exists(root_ + "/.partial-new"));
}

TEST_F(DirectoryStoreTest, RejectsNamesOutsideTheDirectory) {
  for (const char* name : {"", "/etc/passwd", "../x", "a/../../x", "a//b", "a/", ".partial-1"}) {
    EXPECT_TRUE(absl::IsInvalidArgument(store_.Put(name, "x"))) << name;
    EXPECT_TRUE(absl::IsInvalidArgument(store_.Get(name).status())) << name;
    EXPECT_TRUE(absl::IsInvalidArgument(store_.Delete(name))) << name;
  }
  EXPECT_TRUE(absl::IsInvalidArgument(store_.List("../").status()));
}

TEST_F(DirectoryStoreTest, DoesNotTakeAMissingMountForAnEmptyStore) {
  DirectoryStore store(parent_ / "mount/backup");
  for (const Status& status :
       {store.Put("a", "1"), store.Get("a").status(), store.List("").status(), store.Delete("a")}) {
    EXPECT_TRUE(absl::IsFailedPrecondition(status));
    EXPECT_THAT(ToString(status), HasSubstr("mount/ does not exist"));
  }
}

TEST_F(DirectoryStoreTest, WritesSucceedWhileDeletionsRemoveTheirDirectories) {
  const auto churn = [&](const std::string& name) {
    for (int i = 0; i < 25; ++i) {
      EXPECT_EQ(store_.Put(name, "x"), OkStatus());
      EXPECT_EQ(store_.Delete(name), OkStatus());
    }
  };
  std::jthread other(churn, "a/b/1");
  churn("a/b/2");
}

TEST_F(DirectoryStoreTest, CancelFailsLaterCalls) {
  store_.Cancel();
  EXPECT_TRUE(absl::IsCancelled(store_.Put("a", "1")));
  EXPECT_TRUE(absl::IsCancelled(store_.List("").status()));
}

TEST(OpenObjectStoreTest, AcceptsDirectoriesAndBuckets) {
  EXPECT_EQ(OpenObjectStore("/a/b/", {}).value()->url(), "file:///a/b");
  EXPECT_EQ(OpenObjectStore("file:///a", {}).value()->url(), "file:///a");
  EXPECT_EQ(OpenObjectStore("s3://b", {}).value()->url(), "s3://b");
  EXPECT_EQ(OpenObjectStore("s3://b/p/q/", {}).value()->url(), "s3://b/p/q");
  for (const char* url : {"", "/", "a", "file://a", "s3://", "s3:///p", "s3://b/../c", "gs://b"})
    EXPECT_TRUE(absl::IsInvalidArgument(OpenObjectStore(url, {}).status())) << url;
  EXPECT_THAT(ToString(OpenObjectStore("s3://key:hush@b", {}).status()),
              ::testing::Not(HasSubstr("hush")));
}

}  // namespace
}  // namespace sixfold::cloud
