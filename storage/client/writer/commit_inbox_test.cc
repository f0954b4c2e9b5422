#include "storage/client/writer/commit_inbox.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

using Verdict = CommitInbox::Verdict;

constexpr size_t kFullBytes = 1000;

class CommitInboxTest : public testing::Test {
 protected:
  Verdict Put(size_t bytes = 10, uint64_t delayed_until_us = 0) {
    PendingCommit commit;
    commit.delayed_until_us = delayed_until_us;
    commit.txn = TxnId(++last_);
    commit.records.emplace_back(bytes, 'r');
    return inbox_.Put(commit);
  }
  /// Empties the inbox and returns the transaction ids of its commits.
  std::vector<uint64_t> Take() {
    std::deque<PendingCommit> taken;
    inbox_.TakeInto(&taken);
    std::vector<uint64_t> txns;
    for (const PendingCommit& commit : taken) txns.push_back(commit.txn.value());
    return txns;
  }

  CommitInbox inbox_{kFullBytes};
  uint64_t last_ = 0;
};

TEST_F(CommitInboxTest, WakesOnceUntilCommitsAreTaken) {
  EXPECT_EQ(Put(), Verdict::kWake);
  EXPECT_EQ(Put(), Verdict::kQueued);
  EXPECT_EQ(Take(), (std::vector<uint64_t>{1, 2}));
  EXPECT_EQ(Put(), Verdict::kWake);
}

TEST_F(CommitInboxTest, OnlyAnUrgentCommitEndsACommitDelay) {
  EXPECT_FALSE(inbox_.WakeAtUrgentCommit());
  EXPECT_EQ(Put(10, /*delayed_until_us=*/1), Verdict::kQueued);
  EXPECT_EQ(Put(), Verdict::kWake);
  Take();

  EXPECT_FALSE(inbox_.WakeAt(5));
  EXPECT_EQ(Put(), Verdict::kQueued);
  EXPECT_TRUE(inbox_.WakeAtUrgentCommit());
}

TEST_F(CommitInboxTest, WakesAtTheThreshold) {
  EXPECT_FALSE(inbox_.WakeAt(3));
  EXPECT_EQ(Put(), Verdict::kQueued);
  EXPECT_EQ(Put(), Verdict::kQueued);
  EXPECT_EQ(Put(), Verdict::kWake);
}

TEST_F(CommitInboxTest, ReportsAThresholdThatIsAlreadyReached) {
  EXPECT_FALSE(inbox_.WakeAt(3));
  EXPECT_EQ(Put(), Verdict::kQueued);
  EXPECT_EQ(Put(), Verdict::kQueued);
  EXPECT_TRUE(inbox_.WakeAt(2));
  EXPECT_EQ(Put(), Verdict::kQueued);
  EXPECT_EQ(Take().size(), 3u);
  EXPECT_FALSE(inbox_.WakeAt(1));
}

TEST_F(CommitInboxTest, AFullBatchWakesInAnyCase) {
  EXPECT_FALSE(inbox_.WakeAt(SIZE_MAX));
  EXPECT_EQ(Put(kFullBytes - 1), Verdict::kQueued);
  EXPECT_EQ(Put(1), Verdict::kWake);
  EXPECT_EQ(Take().size(), 2u);
  EXPECT_EQ(Put(kFullBytes - 1), Verdict::kQueued);
}

TEST_F(CommitInboxTest, RejectsCommitsOnceClosed) {
  EXPECT_EQ(Put(), Verdict::kWake);
  inbox_.Close();
  EXPECT_EQ(Put(), Verdict::kClosed);
  EXPECT_EQ(Take(), std::vector<uint64_t>{1});
}

}  // namespace
}  // namespace sixfold::storage
