// Runs the histories that motivate the quorum rules on the real state machines. There are six
// copies whose writes complete immediately, and each scenario decides which copies a candidate
// reaches. Each test fails if its rule is removed. test/model checks the same scenarios.
#include <gtest/gtest.h>

#include <map>

#include "storage/quorum/append_tracker.h"
#include "storage/quorum/copy_state.h"
#include "storage/quorum/recovery_session.h"

namespace sixfold::storage {
namespace {

using Verdict = CopyState::AppendVerdict;
using RecoveryStep = RecoverySession::Step;
using Copies = std::initializer_list<int>;

Uuid WriterOf(int epoch, char name) {
  return *Uuid::Parse(fmt::format("{0}{0}{0}{0}{0}{0}{0}{0}-0000-4000-8000-{1:012}", name, epoch));
}

Membership InitialMembership() {
  std::vector<CopyId> six;
  for (uint64_t id = 1; id <= kCopies; ++id) six.emplace_back(id);
  return Membership::Initial(six);
}

LogTail TailAfter(const BatchHeader& h) { return {h.end_lsn, h.epoch, h.first_lsn, h.checksum}; }

class QuorumScenario : public testing::Test {
 protected:
  struct Writer {
    Epoch epoch;
    Uuid id;
    RecoverySession session;
    LogTail tail;
  };

  QuorumScenario() {
    for (uint64_t id = 1; id <= kCopies; ++id) {
      CopyState::StartupState found;
      found.copy = CopyId(id);
      found.membership = InitialMembership();
      found.log_start = kFirstLogLsn;
      copies_.emplace(id, found);
    }
  }

  CopyState& copy(int id) { return copies_.at(static_cast<uint64_t>(id)); }

  /// Returns the next batch of the writer of `epoch`. It opens the epoch if `annulled` is not 0.
  BatchHeader Batch(int epoch, const LogTail& tail, uint64_t annulled = 0,
                    uint64_t bytes = kBlockBytes) {
    BatchHeader h;
    h.flags = annulled > 0 ? kBatchOpensEpoch : 0;
    h.epoch = Epoch(static_cast<uint64_t>(epoch));
    h.first_lsn = tail.end + annulled;
    h.end_lsn = h.first_lsn + bytes;
    tail.Chain(&h);
    h.checksum = ++checksums_;
    return h;
  }

  /// Sends a batch to a copy. If the copy accepts it, the write completes immediately.
  Verdict Append(int id, int sender, const BatchHeader& batch) {
    const Verdict verdict = copy(id).OnAppend(Epoch(static_cast<uint64_t>(sender)), batch);
    if (verdict <= Verdict::kTruncateThenAppend) copy(id).OnWritten(batch.first_lsn, batch.epoch);
    return verdict;
  }
  Verdict GiveByPeer(int id, const BatchHeader& batch) {
    const Verdict verdict = copy(id).OnPeerBatch(batch, batch.end_lsn);
    if (verdict <= Verdict::kTruncateThenAppend) copy(id).OnWritten(batch.first_lsn, batch.epoch);
    return verdict;
  }

  CopyReport RequestPromise(int id, const Writer& writer) {
    const auto verdict = copy(id).OnPromise(writer.epoch, writer.id);
    if (verdict == CopyState::PromiseVerdict::kPersist) copy(id).PromisePersisted(writer.epoch);
    CopyReport report = copy(id).Report();
    report.accepted = verdict != CopyState::PromiseVerdict::kRefused;
    return report;
  }
  Writer Candidate(int epoch, Copies requested, char name = 'a') {
    const Epoch number(static_cast<uint64_t>(epoch));
    Writer writer{number, WriterOf(epoch, name), RecoverySession(InitialMembership(), number), {}};
    for (int id : requested) writer.session.OnPromise(RequestPromise(id, writer));
    return writer;
  }
  /// Collects promises from the copies in `requested`, which must all hold the same log, and sends
  /// the opening batch to the copies in `reached`.
  Writer Open(int epoch, Copies requested, Copies reached) {
    Writer writer = Candidate(epoch, requested);
    writer.session.Choose(true);
    EXPECT_EQ(writer.session.step(), RecoveryStep::kOpen);
    SendOpening(writer, reached);
    return writer;
  }
  void SendOpening(Writer& writer, Copies reached) {
    const LogTail chosen = writer.session.chosen();
    const auto epoch = static_cast<int>(writer.epoch.value());
    const BatchHeader opening = Batch(epoch, chosen, writer.session.opening_lsn() - chosen.end);
    writer.session.OnOpening(opening.end_lsn);
    writer.tail = TailAfter(opening);
    last_opening_ = opening;
    for (int id : reached) {
      Append(id, epoch, opening);
      writer.session.OnAck(CopyId(static_cast<uint64_t>(id)), copy(id).acknowledged());
    }
  }

  std::map<uint64_t, CopyState> copies_;
  BatchHeader last_opening_;
  uint64_t checksums_ = 0;
};

TEST_F(QuorumScenario, TheLongestTailOfAnOlderEpochAgainstAShorterOneOfANewer) {
  Writer first = Open(1, {1, 2, 3, 4, 5, 6}, {1, 2, 3, 4, 5, 6});
  // The batch is longer than the protocol allows, so that only its epoch counts against it.
  const BatchHeader left_over = Batch(1, first.tail, 0, 3 * kMaxAheadBytes);
  ASSERT_EQ(Append(1, 1, left_over), Verdict::kAppend);
  Writer second = Open(2, {2, 3, 4, 5, 6}, {2, 3, 4, 5});
  ASSERT_EQ(second.session.step(), RecoveryStep::kDone);
  Writer third = Candidate(3, {1, 2, 5, 6});
  third.session.Choose(true);
  EXPECT_EQ(third.session.chosen(), second.tail);
}

TEST_F(QuorumScenario, TheOpeningIsNotWrittenBeforeTheCopiesAreBroughtUp) {
  Writer first = Open(1, {1, 2, 3, 4, 5, 6}, {1, 2, 3, 4, 5, 6});
  const BatchHeader commit = Batch(1, first.tail);
  for (int id : {1, 2, 3, 4}) ASSERT_EQ(Append(id, 1, commit), Verdict::kAppend);
  Writer second = Candidate(2, {3, 4, 5, 6});
  second.session.Choose(true);
  EXPECT_EQ(second.session.step(), RecoveryStep::kShip);
  const BatchHeader opening =
      Batch(2, TailAfter(commit), second.session.opening_lsn() - commit.end_lsn);
  EXPECT_EQ(Append(5, 2, opening), Verdict::kGap);  // A copy would not accept the opening either.
  EXPECT_LT(copy(5).acknowledged(), commit.end_lsn);
  ASSERT_EQ(Append(5, 2, commit), Verdict::kAppend);
  second.session.OnAck(CopyId(5), copy(5).acknowledged());
  EXPECT_EQ(second.session.step(), RecoveryStep::kShip);
  ASSERT_EQ(Append(6, 2, commit), Verdict::kAppend);
  second.session.OnAck(CopyId(6), copy(6).acknowledged());
  EXPECT_EQ(second.session.step(), RecoveryStep::kOpen);
}

TEST_F(QuorumScenario, ATailIsNotDurableBeforeTheOpeningIsAtAWriteQuorum) {
  Writer first = Open(1, {1, 2, 3, 4, 5, 6}, {1, 2, 3, 4, 5, 6});
  const BatchHeader tail = Batch(1, first.tail);
  Append(1, 1, tail);
  Open(2, {2, 3, 4, 5, 6}, {2});
  const LogTail opening_at_two = copy(2).tail();
  // The third writer does not see that opening, chooses the tail, and sends it to a write quorum.
  Writer third = Candidate(3, {1, 3, 4, 5, 6});
  third.session.Choose(true);
  ASSERT_EQ(third.session.chosen(), TailAfter(tail));
  for (int id : {1, 3, 4, 5, 6}) {
    Append(id, 3, tail);
    third.session.OnAck(CopyId(static_cast<uint64_t>(id)), copy(id).acknowledged());
  }
  EXPECT_EQ(third.session.step(), RecoveryStep::kOpen);  // That does not open the volume.
  // Nor does it make the tail durable.
  for (int id : {1, 3, 4, 5, 6}) EXPECT_LT(copy(id).applicable(), tail.end_lsn);
  // The fourth writer chooses the opening of the second, which annulled the tail.
  Writer fourth = Candidate(4, {2, 3, 4, 5});
  fourth.session.Choose(true);
  EXPECT_EQ(fourth.session.chosen(), opening_at_two);
}

TEST_F(QuorumScenario, APeerOutsideTheEpochFillsNoGapWithAnnulledBatches) {
  Writer first = Open(1, {1, 2, 3, 4, 5, 6}, {1, 2, 3, 4, 5, 6});
  const BatchHeader annulled = Batch(1, first.tail);
  Append(1, 1, annulled);
  Writer second = Open(2, {2, 3, 4, 5, 6}, {2, 3, 4, 5});
  ASSERT_EQ(second.session.step(), RecoveryStep::kDone);
  // Copy 1 is still in epoch 1, but may receive the current VDL.
  copy(1).OnVdl(Epoch(2), second.tail.end);
  EXPECT_LE(copy(1).peer_read_limit(), first.tail.end);
  RequestPromise(1, second);
  copy(1).OnVdl(Epoch(2), second.tail.end);
  EXPECT_LE(copy(1).peer_read_limit(), first.tail.end);
  EXPECT_EQ(Append(6, 2, last_opening_), Verdict::kAppend);
  EXPECT_EQ(copy(6).acknowledged(), second.tail.end);
}

/// A copy that missed an epoch accepts durable batches from its peers, even if they conflict with
/// batches from its own, superseded writer.
TEST_F(QuorumScenario, APeerOutsideTheEpochTakesWhatIsDurable) {
  Writer first = Open(1, {1, 2, 3, 4, 5, 6}, {1, 2, 3, 4, 5, 6});
  copy(1).OnVdl(Epoch(1), first.tail.end);
  const BatchHeader annulled = Batch(1, first.tail);
  Append(1, 1, annulled);
  ASSERT_EQ(copy(1).acknowledged(), annulled.end_lsn);
  Open(2, {2, 3, 4, 5, 6}, {2, 3, 4, 5});
  EXPECT_EQ(GiveByPeer(1, last_opening_), Verdict::kTruncateThenAppend);
  EXPECT_EQ(copy(1).applicable(), last_opening_.end_lsn);
  EXPECT_EQ(Append(1, 1, Batch(1, TailAfter(annulled))), Verdict::kFenced);
}

TEST_F(QuorumScenario, ACandidateWithAnOutdatedMembershipStartsOver) {
  const Membership changed = *InitialMembership().Replacing(CopyId(6), CopyId(7));
  copy(4).set_membership(changed);
  Writer outdated = Candidate(2, {1, 2, 3, 4});
  EXPECT_EQ(outdated.session.step(), RecoveryStep::kRestart);
  EXPECT_EQ(outdated.session.membership(), changed);
}

/// An annulled membership record stays in the superblock of the copy that stored it. The next
/// writer uses the same version number for a different change.
TEST_F(QuorumScenario, TheNewerEpochWinsBetweenMembershipsOfOneVersion) {
  Membership annulled = *InitialMembership().Replacing(CopyId(1), CopyId(7));
  annulled.epoch = Epoch(1);
  Membership durable = *InitialMembership().Replacing(CopyId(2), CopyId(8));
  durable.epoch = Epoch(2);
  ASSERT_EQ(annulled.version, durable.version);
  EXPECT_TRUE(durable.NewerThan(annulled));
  EXPECT_FALSE(annulled.NewerThan(durable));
  EXPECT_EQ(*Membership::Decode(durable.Encode()), durable);
  copy(3).set_membership(durable);
  Writer misled{Epoch(3), WriterOf(3, 'a'), RecoverySession(annulled, Epoch(3)), {}};
  misled.session.OnPromise(RequestPromise(3, misled));
  EXPECT_EQ(misled.session.step(), RecoveryStep::kRestart);
  EXPECT_EQ(misled.session.membership(), durable);
}

TEST_F(QuorumScenario, ACorruptLastBatchIsNotTreatedAsTorn) {
  Writer first = Open(1, {1, 2, 3, 4, 5, 6}, {1, 2, 3, 4, 5, 6});
  const BatchHeader commit = Batch(1, first.tail);
  for (int id : {1, 2, 3, 4}) ASSERT_EQ(Append(id, 1, commit), Verdict::kAppend);
  for (int id : {1, 2}) {  // These copies restart and can no longer read the batch.
    CopyState::StartupState found;
    found.copy = CopyId(static_cast<uint64_t>(id));
    found.promised = Epoch(1);
    found.membership = InitialMembership();
    found.tail = first.tail;
    found.log_start = first.tail.end;
    found.corrupt_tail = true;
    copies_.erase(static_cast<uint64_t>(id));
    copies_.emplace(id, found);
  }
  Writer second = Candidate(2, {1, 2, 5, 6});
  second.session.Choose(false);
  EXPECT_EQ(second.session.step(), RecoveryStep::kCollect);
  second.session.OnPromise(RequestPromise(3, second));
  second.session.Choose(false);
  EXPECT_EQ(second.session.chosen(), TailAfter(commit));
}

TEST_F(QuorumScenario, AnEqualEpochIsNotGivenToTwoWriters) {
  Writer one = Candidate(1, {1, 2, 3, 4}, 'a');
  Writer other{Epoch(1), WriterOf(1, 'b'), RecoverySession(InitialMembership(), Epoch(1)), {}};
  for (int id : {3, 4, 5, 6}) other.session.OnPromise(RequestPromise(id, other));
  EXPECT_TRUE(one.session.has_quorum());
  EXPECT_FALSE(other.session.has_quorum());
  EXPECT_EQ(other.session.step(), RecoveryStep::kRestart);
}

TEST_F(QuorumScenario, NoLsnThatAnOpenWriterUsedIsUsedAgain) {
  Writer first = Open(1, {1, 2, 3, 4, 5, 6}, {1, 2, 3, 4, 5, 6});
  AppendTracker tracker(InitialMembership(), first.tail.end);
  LogTail tail = first.tail;
  while (tracker.room() > 0) {  // Send as far ahead as allowed, to copy 1 only.
    const BatchHeader batch =
        Batch(1, tail, 0, std::min<uint64_t>(tracker.room(), 1024 * kBlockBytes));
    tracker.OnSent(batch.end_lsn);
    ASSERT_EQ(Append(1, 1, batch), Verdict::kAppend);
    tail = TailAfter(batch);
  }
  Open(2, {2, 3, 4, 5, 6}, {2, 3, 4, 5});
  EXPECT_GE(last_opening_.first_lsn, tail.end);
}

}  // namespace
}  // namespace sixfold::storage
