// Tests the promotion of an instance that has not yet noticed the start or the end of a backtrack,
// and the cancellation of a promotion.
#include "core/base/clock.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/server/instance.h"
#include "storage/backtrack/backtrack_guard.h"
#include "storage/backtrack/backtrack_record.h"
#include "storage/client/writer/quorum_writer.h"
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

TEST_F(PromotionTest, is_cancelled_while_it_waits_for_a_quorum) {
  previous_writer_.reset();
  cluster_.Kill('b');
  cluster_.Kill('c');
  auto promoted = std::async(std::launch::async, [&] { return instance_.Promote(); });
  ASSERT_EQ(promoted.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);
  instance_.CancelPromotion();
  EXPECT_EQ(promoted.get().code(), absl::StatusCode::kCancelled);
  EXPECT_FALSE(instance_.is_writer());
}

TEST_F(PromotionTest, succeeds_after_others_were_cancelled_at_any_point) {
  int cancelled = 0;
  for (int delay_us = 0; delay_us < 50'000; delay_us += 100 + delay_us / 4) {
    std::stop_source stop;
    auto opened = std::async(std::launch::async, [&] {
      return QuorumWriter::Open(cluster_.Options(), {}, stop.get_token()).status();
    });
    opened.wait_for(std::chrono::microseconds(delay_us));
    stop.request_stop();
    const Status status = opened.get();
    EXPECT_TRUE(status.ok() || absl::IsCancelled(status)) << status;
    cancelled += !status.ok();
  }
  EXPECT_GT(cancelled, 0);
  previous_writer_ = *OpenVolumeWriter(cluster_.Options());
  PromoteAfter("row", "value");
}

}  // namespace
}  // namespace sixfold::storage
