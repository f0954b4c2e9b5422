#include "storage/node/checkpoint/checkpoint_errors.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

const CopyId kOne(1), kTwo(2);
const Status kFull = ResourceExhausted("reserve space: No space left on device");

TEST(CheckpointErrorsTest, AFullDiskIsReportedOnceWithARemedy) {
  CheckpointErrors errors;
  EXPECT_EQ(errors.Update(kOne, "/disk1", OkStatus()), "");
  const std::string text = errors.Update(kOne, "/disk1", kFull);
  EXPECT_NE(text.find("No space left"), std::string::npos) << text;
  EXPECT_NE(text.find("Free some space on the disk of /disk1"), std::string::npos) << text;
  EXPECT_EQ(errors.Update(kOne, "/disk1", kFull), "");
  EXPECT_EQ(errors.Update(kOne, "/disk1", ResourceExhausted("in other words")), "");
}

TEST(CheckpointErrorsTest, OnlyChangesAreReported) {
  CheckpointErrors errors;
  EXPECT_NE(errors.Update(kOne, "/disk1", kFull), "");
  EXPECT_NE(errors.Update(kTwo, "/disk2", kFull), "");
  EXPECT_NE(errors.Update(kOne, "/disk1", Corrupt("a batch is corrupt")), "");
  EXPECT_EQ(errors.Update(kOne, "/disk1", OkStatus()), "copy 1: checkpoints have resumed");
  EXPECT_EQ(errors.Update(kOne, "/disk1", OkStatus()), "");
  EXPECT_NE(errors.Update(kOne, "/disk1", kFull), "");
  EXPECT_EQ(errors.Update(kTwo, "/disk2", kFull), "");
}

}  // namespace
}  // namespace sixfold::storage
