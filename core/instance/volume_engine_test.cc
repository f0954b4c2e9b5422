#include "core/instance/volume_engine.h"

#include <gmock/gmock.h>

#include <future>

#include "storage/client/in_process_volume.h"
#include "storage/log/system_keys.h"

namespace sixfold::instance {
namespace {

class VolumeEngineTest : public testing::Test {
 protected:
  void Put(std::string_view key, std::string_view value) {
    std::promise<Lsn> done;
    volume_->Commit({.txn = TxnId(1), .mutations = {{storage::MutationKind::kPut, key, value}}},
                    [&](storage::CommitOutcome, Lsn lsn) { done.set_value(lsn); });
    ASSERT_TRUE(volume_->WaitApplied(done.get_future().get(), 10'000'000));
  }
  StatusOr<uint32_t> Check(const EngineTraits& engine, uint32_t version = 0) {
    return CheckVolumeEngine(**volume_->OpenView(volume_->Progress().applied), engine, version);
  }

  std::unique_ptr<storage::InProcessVolume> volume_ = *storage::InProcessVolume::Create();
};

TEST_F(VolumeEngineTest, AnEmptyVolumeSuitsEveryEngine) {
  Put(storage::kWindowFloorKey, "system row");
  EXPECT_EQ(Check(kMysqlEngine).value(), 0u);
  EXPECT_EQ(Check(kPostgresqlEngine, 15).value(), 0u);
}

TEST_F(VolumeEngineTest, DataWithoutTheRowBelongsToMysql) {
  Put("\1\1catalog", "row");
  EXPECT_TRUE(Check(kMysqlEngine).ok());
  EXPECT_THAT(ToString(Check(kPostgresqlEngine).status()),
              testing::HasSubstr("engine aurora-mysql"));
}

TEST_F(VolumeEngineTest, TheRowFixesTheEngineAndTheVersion) {
  Put(storage::kEngineKey, EncodeVolumeEngine(kPostgresqlEngine, 15));
  EXPECT_EQ(Check(kPostgresqlEngine).value(), 15u);
  EXPECT_EQ(Check(kPostgresqlEngine, 15).value(), 15u);
  EXPECT_TRUE(absl::IsInvalidArgument(Check(kPostgresqlEngine, 16).status()));
  EXPECT_TRUE(absl::IsInvalidArgument(Check(kMysqlEngine).status()));
}

}  // namespace
}  // namespace sixfold::instance
