#include "storage/client/writer/member_features.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

HelloReply HelloOfCopies(std::vector<uint64_t> copies, FeatureLevel level) {
  HelloReply hello{.feature_level = level};
  for (const uint64_t copy : copies) hello.copies.push_back({.copy = CopyId(copy)});
  return hello;
}

TEST(MemberFeatures, AFeatureNeedsEveryMember) {
  const Membership members = Membership::Founding();
  MemberFeatures features;
  features.OnHello(HelloOfCopies({1, 2, 3, 4}, kFeatureLevel));
  EXPECT_EQ(features.CommonLevel(members), FeatureLevel::kInitial);
  EXPECT_EQ(features.CommonLevel(members.Without({CopyId(5), CopyId(6)})), kFeatureLevel);
  features.OnHello(HelloOfCopies({5, 6}, FeatureLevel::kInitial));
  EXPECT_EQ(features.CommonLevel(members), FeatureLevel::kInitial);
  features.OnHello(HelloOfCopies({5, 6}, kFeatureLevel));
  EXPECT_EQ(features.CommonLevel(members), kFeatureLevel);
  EXPECT_EQ(features.CommonLevel(*members.Admitting(0, CopyId(1000))), FeatureLevel::kInitial);
}

TEST(MemberFeatures, TheLevelNeverExceedsThatOfThisProgram) {
  MemberFeatures features;
  features.OnHello(HelloOfCopies({1, 2, 3, 4, 5, 6}, static_cast<FeatureLevel>(999)));
  EXPECT_EQ(features.CommonLevel(Membership::Founding()), kFeatureLevel);
}

}  // namespace
}  // namespace sixfold::storage
