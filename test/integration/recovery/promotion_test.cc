// Tests the promotion of an instance that has not yet noticed the start or the end of a backtrack.
#include "core/base/clock.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/server/instance.h"
#include "storage/backtrack/backtrack_guard.h"
#include "storage/backtrack/backtrack_record.h"
#include "storage/log/system_keys.h"
#include "test/integration/lib/storage_cluster.h"

namespace sixfold::storage {
namespace {

class PromotionTest : public testing::Test {
 protected:
  void SetUp() override {
    cluster_.StartAll();
    previous_writer_ = *OpenVolumeWriter(cluster_.Options());
    ASSERT_EQ(instance_.OpenReader(), OkStatus());
    ASSERT_TRUE(WaitFor(
        [&] { return instance_.backtrack_guard().Examine(instance_.Progress().applied).ok(); }));
  }

  /// Lets the previous writer commit a row, and then promotes the instance.
  void PromoteAfter(std::string_view key, const std::string& value) {
    std::promise<CommitOutcome> outcome;
    previous_writer_->Commit(
        {.txn = TxnId(1), .changes_catalog = true, .mutations = {{MutationKind::kPut, key, value}}},
        [&](CommitOutcome result, Lsn) { outcome.set_value(result); });
    EXPECT_EQ(outcome.get_future().get(), CommitOutcome::kDurable);
    previous_writer_.reset();
    EXPECT_EQ(instance_.Promote(), OkStatus());
    EXPECT_TRUE(instance_.is_writer());
  }

  bool AcceptsTransactions() { return instance_.transactions()->writer() != nullptr; }

  SystemClock clock_;
  StorageCluster cluster_;
  std::unique_ptr<VolumeWriter> previous_writer_;
  server::Instance instance_{cluster_.cluster(), cluster_.cluster().instances.front(), clock_};
};

TEST_F(PromotionTest, enables_transactions_if_there_was_no_backtrack) {
  PromoteAfter("row", "value");
  EXPECT_FALSE(instance_.backtracking());
  EXPECT_TRUE(AcceptsTransactions());
}

TEST_F(PromotionTest, succeeds_without_transactions_if_a_backtrack_has_begun) {
  PromoteAfter(kBacktrackMarkerKey, EncodeBacktrackMarker({.id = "begun"}));
  EXPECT_TRUE(instance_.backtracking());
  EXPECT_FALSE(AcceptsTransactions());
}

TEST_F(PromotionTest, succeeds_without_transactions_if_a_backtrack_has_ended) {
  BacktrackHistory history;
  history.Add({.id = "ended"});
  PromoteAfter(kBacktrackHistoryKey, EncodeBacktrackHistory(history));
  EXPECT_TRUE(instance_.backtracking());
  EXPECT_FALSE(AcceptsTransactions());
}

}  // namespace
}  // namespace sixfold::storage
