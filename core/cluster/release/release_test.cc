#include "core/cluster/release/release.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"
#include "core/base/version.h"
#include "core/cluster/release/feature_gate.h"
#include "core/cluster/release/feature_level.h"

namespace sixfold {
namespace {

using testing::HasSubstr;

TEST(Release, IsReadFromTheProgramFile) {
  const Release expected{kVersion, feature_level::kLowestSupported,
                         feature_level::kHighestSupported};
  EXPECT_EQ(ThisRelease(), expected);
  EXPECT_EQ(ReadRelease("/proc/self/exe").value(), expected);
}

TEST(Release, OtherFilesHaveNone) {
  for (const char* path : {"/bin/sh", "/dev/null", "/", "/no/such/file"})
    EXPECT_FALSE(ReadRelease(path).ok()) << path;
}

TEST(Release, MalformedTextIsRefused) {
  for (const char* text : {"", "1.0", "1.0 1", "1.0 0 1", "1.0 3 2", "1.0 a b"})
    EXPECT_FALSE(ParseRelease(text).ok()) << text;
}

TEST(FeatureLevel, OnlyAdjacentReleasesAreAccepted) {
  const auto check = [](uint32_t min_level, uint32_t max_level) {
    return std::string(MessageOf(CheckFeatureLevel("p", {"1.0", min_level, max_level}, "c", 3)));
  };
  EXPECT_EQ(check(2, 3), "");
  EXPECT_EQ(check(3, 4), "");
  EXPECT_THAT(check(1, 2), HasSubstr("too old"));
  EXPECT_THAT(check(4, 5), HasSubstr("too new"));
  EXPECT_THAT(check(3, 5), HasSubstr("too new"));
}

TEST(FeatureLevel, AClusterThatWasStoppedAtTheFirstLevelStillOpens) {
  const TemporaryDirectory directory("level");
  const std::string data_dir = directory / ".";
  ASSERT_TRUE(WriteFeatureLevel(data_dir, feature_level::kInitial).ok());
  EXPECT_EQ(ReadFeatureLevel(data_dir).value(), feature_level::kSessionPreservation);
  EXPECT_TRUE(CheckThisRelease("c", data_dir).ok());
  ASSERT_TRUE(WriteFeatureLevel(data_dir, feature_level::kHighestSupported + 1).ok());
  EXPECT_THAT(std::string(MessageOf(CheckThisRelease("c", data_dir))), HasSubstr("too old"));
}

TEST(FeatureGate, OpensWhenTheLevelRises) {
  const TemporaryDirectory directory("level");
  const std::string data_dir = directory / ".";
  ASSERT_TRUE(WriteFeatureLevel(data_dir, feature_level::kLowestSupported).ok());
  const auto is_open = FeatureGate(data_dir, feature_level::kHighestSupported);
  EXPECT_FALSE(is_open());
  ASSERT_TRUE(WriteFeatureLevel(data_dir, feature_level::kHighestSupported).ok());
  EXPECT_TRUE(is_open());
}

TEST(FeatureGate, DoesNotNeedTheDirectoryOnceItIsOpen) {
  std::function<bool()> is_open;
  {
    const TemporaryDirectory directory("level");
    ASSERT_TRUE(WriteFeatureLevel(directory / ".", feature_level::kHighestSupported).ok());
    is_open = FeatureGate(directory / ".", feature_level::kHighestSupported);
  }
  EXPECT_TRUE(is_open());
}

}  // namespace
}  // namespace sixfold
