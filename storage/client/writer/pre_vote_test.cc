#include "storage/client/writer/pre_vote.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

/// Holds a vote against the writer of epoch 7, in which the first AZs keep giving these replies.
/// Returns the reason for its failure, or "passed".
std::string OutcomeOfVote(std::vector<ProbeReply> replies, bool disks_work = true) {
  PreVote vote({.stall_ms = 3'000, .suspect_epoch = Epoch(7), .silence_ms = 300}, 0);
  const CopyReport copy{.membership = Membership::Founding()};
  for (uint64_t now_ms = 0; now_ms <= PreVote::kTimeoutMs; now_ms += 100) {
    for (uint64_t az = 0; az < replies.size(); ++az) {
      if (disks_work) replies[az].writable = {CopyId(2 * az + 1), CopyId(2 * az + 2)};
      vote.OnReply({.az = std::to_string(az), .copies = {copy, copy}}, replies[az], now_ms);
    }
    vote.OnReadStall(0, now_ms);
    if (const auto verdict = vote.Decide(now_ms))
      return verdict->ok() ? "passed" : std::string(MessageOf(*verdict));
  }
  return "undecided";
}

const ProbeReply kSilentWriter{.epoch = Epoch(7), .silent_ms = 400, .stalled_ms = 400};
const ProbeReply kStalledWriter{.epoch = Epoch(7), .silent_ms = 10, .stalled_ms = 3'000};

TEST(PreVote, NeedsTwoAzs) {
  EXPECT_EQ(OutcomeOfVote({kSilentWriter}), "fewer than 4 copies are reachable");
  EXPECT_EQ(OutcomeOfVote({kSilentWriter, kSilentWriter}), "passed");
}

TEST(PreVote, KeepsAWriterThatAnotherAzHears) {
  EXPECT_EQ(OutcomeOfVote({kSilentWriter, {Epoch(7), 40, 40}}),
            "the writer of epoch 7 is still working");
}

TEST(PreVote, GivesANewerEpochTimeForItsRecovery) {
  EXPECT_EQ(OutcomeOfVote({kSilentWriter, {Epoch(8), 400, 400}}),
            "the writer of epoch 8 is still working");
}

TEST(PreVote, ReplacesAStalledWriterOnlyIfThatHelps) {
  EXPECT_EQ(OutcomeOfVote({kStalledWriter, kStalledWriter}), "passed");
  EXPECT_EQ(OutcomeOfVote({kStalledWriter, kStalledWriter}, /*disks_work=*/false),
            "too few copies accept writes");
}

}  // namespace
}  // namespace sixfold::storage
