#include "storage/client/writer/epoch_lease.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

class EpochLeaseTest : public testing::Test {
 protected:
  /// Delivers the grants of both copies of an AZ (0 to 2).
  void Reply(uint64_t az, uint64_t sent_ms) {
    lease_.OnGranted(Membership::Founding(), sent_ms, {CopyId(2 * az + 1), CopyId(2 * az + 2)});
  }

  EpochLease lease_{300};
};

TEST_F(EpochLeaseTest, RunsFromTheOldestRequestOfAReadQuorum) {
  Reply(0, 1'000);
  EXPECT_EQ(lease_.end_ms(), 0u);
  Reply(1, 1'100);
  EXPECT_EQ(lease_.end_ms(), 1'300u);
  Reply(2, 1'050);
  EXPECT_EQ(lease_.end_ms(), 1'350u);
}

TEST_F(EpochLeaseTest, IsNotRenewedByOneAz) {
  Reply(0, 1'000);
  Reply(1, 1'000);
  Reply(0, 9'000);
  EXPECT_EQ(lease_.end_ms(), 1'300u);
}

TEST_F(EpochLeaseTest, IsExclusiveOnlyWithAWriteQuorum) {
  Reply(0, 1'000);
  lease_.OnGranted(Membership::Founding(), 1'000, {CopyId(3)});
  EXPECT_FALSE(lease_.exclusive());
  Reply(2, 1'000);
  EXPECT_TRUE(lease_.exclusive());
}

TEST_F(EpochLeaseTest, NeverEndsIfItIsDisabled) { EXPECT_EQ(EpochLease(0).end_ms(), UINT64_MAX); }

}  // namespace
}  // namespace sixfold::storage
