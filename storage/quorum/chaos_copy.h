// A simulated copy for the chaos test: a CopyState on a disk of batch headers, where a crash can
// tear the writes in flight. For tests only.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/base/random.h"
#include "storage/quorum/copy_state.h"

namespace sixfold::storage {

/// A message from a writer to a copy.
struct ToCopy {
  MessageType type;
  Epoch epoch;
  Uuid writer;
  BatchHeader batch;
  Lsn vdl;
};
/// A message from a copy to a writer.
struct ToWriter {
  MessageType type;
  CopyReport report;
  Epoch epoch;
  CopyAck ack;
};

/// A copy whose simulated disk holds the promise and every batch that was completely written.
class ChaosCopy {
 public:
  ChaosCopy(CopyId id, const Membership& membership, Random& random)
      : id_(id), membership_(membership), random_(random) {
    Restart();
  }

  bool up() const { return state_.has_value(); }
  CopyState& state() { return *state_; }
  const std::vector<BatchHeader>& log() const { return log_; }
  bool writing() const { return !pending_.empty(); }

  /// Stops the copy. Each write in flight randomly either completes or is torn.
  void Crash() {
    for (const BatchHeader& batch : pending_) {
      if (random_.Uniform(2) == 0) {
        disk_[batch.first_lsn] = batch;
      } else {
        torn_.insert(batch.first_lsn);
      }
    }
    pending_.clear();
    waiting_promises_.clear();
    state_.reset();
  }

  /// Starts the copy from the contents of its disk.
  void Restart() {
    log_.clear();
    CopyState::StartupState found;
    found.vdl = kFirstLogLsn;
    FindLog(&found);
    for (const auto& [first, batch] : disk_) found.corrupt_tail |= first >= found.tail.end;
    found.corrupt_tail |= torn_.contains(found.tail.end);
    found.copy = id_;
    found.promised = promised_;
    found.writer = writer_;
    found.membership = membership_;
    found.log_start = kFirstLogLsn;
    state_.emplace(found);
  }

  /// Handles a message and returns the replies that can be sent now.
  std::vector<ToWriter> Handle(const ToCopy& m) {
    switch (m.type) {
      case MessageType::kPromise:
        return OnPromise(m);
      case MessageType::kAppend:
        return OnAppend(m);
      default:
        state_->OnVdl(m.epoch, m.vdl);
        return {};
    }
  }

  /// Fetches the durable batches that this copy lacks from `peer`.
  void TakeFromPeer(ChaosCopy& peer) {
    const Lsn vdl = peer.state().applicable();
    for (const BatchHeader& batch : peer.log()) {
      if (batch.end_lsn <= state_->applicable() || batch.end_lsn > vdl) continue;
      const auto verdict = state_->OnPeerBatch(batch, vdl);
      ASSERT_NE(verdict, CopyState::AppendVerdict::kDiverged)
          << "peer's batch at " << batch.first_lsn.value();
      Write(verdict, batch);
      if (verdict > CopyState::AppendVerdict::kDuplicate) break;
    }
  }

  /// Completes a random write in flight and returns the resulting replies.
  std::vector<ToWriter> FinishWrite() {
    const size_t at = random_.Uniform(pending_.size());
    const BatchHeader batch = pending_[at];
    pending_.erase(pending_.begin() + static_cast<ptrdiff_t>(at));
    disk_[batch.first_lsn] = batch;
    torn_.erase(batch.first_lsn);
    state_->OnWritten(batch.first_lsn, batch.epoch);
    std::vector<ToWriter> out = AnswerPromises();
    out.push_back(AckNow(AckState::kFollowing));
    return out;
  }

 private:
  /// Mirrors the startup scan of SegmentLog: among the complete chains, chooses the one with the
  /// highest epoch, and then the longest one.
  void FindLog(CopyState::StartupState* found) {
    std::vector<BatchHeader> ends;
    for (const auto& [first, batch] : disk_) ends.push_back(batch);
    std::sort(ends.begin(), ends.end(), [](const auto& a, const auto& b) {
      return a.epoch != b.epoch ? a.epoch > b.epoch : a.end_lsn > b.end_lsn;
    });
    for (const BatchHeader& end : ends) {
      if (WalkBack(end)) break;
    }
    found->tail = TailOf(log_);
    for (const BatchHeader& b : log_) {
      found->vdl = std::max(found->vdl, b.vdl);
      found->index.push_back({b.prev_end, b.first_lsn, b.end_lsn, b.epoch, b.checksum});
    }
  }
  bool WalkBack(BatchHeader at) {
    log_ = {at};
    while (at.prev_lsn != Lsn()) {
      const auto before = disk_.find(at.prev_lsn);
      if (before == disk_.end() || before->second.checksum != at.prev_checksum) {
        log_.clear();
        return false;
      }
      at = before->second;
      log_.push_back(at);
    }
    std::reverse(log_.begin(), log_.end());
    return true;
  }
  static LogTail TailOf(const std::vector<BatchHeader>& log) {
    if (log.empty()) return {};
    return {log.back().end_lsn, log.back().epoch, log.back().first_lsn, log.back().checksum};
  }

  std::vector<ToWriter> OnPromise(const ToCopy& m) {
    const auto verdict = state_->OnPromise(m.epoch, m.writer);
    if (verdict == CopyState::PromiseVerdict::kPersist) {
      waiting_promises_.emplace_back(m.epoch, m.writer);
      return AnswerPromises();
    }
    return {Reply(m.epoch, verdict == CopyState::PromiseVerdict::kHeld)};
  }
  std::vector<ToWriter> AnswerPromises() {
    std::vector<ToWriter> out;
    if (state_->writes_in_flight()) return out;
    for (const auto& [epoch, writer] : waiting_promises_) {
      const bool newest = epoch >= promised_;
      if (newest) {
        promised_ = epoch;
        writer_ = writer;
        state_->PromisePersisted(epoch);
      }
      out.push_back(Reply(epoch, newest));
    }
    waiting_promises_.clear();
    return out;
  }
  ToWriter Reply(Epoch epoch, bool accepted) {
    ToWriter reply{MessageType::kPromiseReply, state_->Report(), epoch, {}};
    reply.report.accepted = accepted;
    return reply;
  }

  std::vector<ToWriter> OnAppend(const ToCopy& m) {
    using Verdict = CopyState::AppendVerdict;
    const Verdict verdict = state_->OnAppend(m.epoch, m.batch);
    EXPECT_NE(verdict, Verdict::kDiverged)
        << "copy " << id_.value() << ": append at " << m.batch.first_lsn.value() << " (chains to "
        << m.batch.prev_end.value() << ", of epoch " << m.batch.epoch.value() << ") by epoch "
        << m.epoch.value() << "; its tail: " << state_->tail().end.value() << " of epoch "
        << state_->tail().epoch.value() << ", VDL " << state_->vdl().value();
    Write(verdict, m.batch);
    if (verdict == Verdict::kFenced) {
      return {
          {MessageType::kAck, {}, m.epoch, {id_, AckState::kFenced, state_->promised(), Lsn()}}};
    }
    if (verdict == Verdict::kDuplicate) return {AckNow(AckState::kFollowing)};
    if (verdict == Verdict::kGap || verdict == Verdict::kUnpromised)
      return {AckNow(AckState::kGap)};
    return {};
  }
  void Write(CopyState::AppendVerdict verdict, const BatchHeader& batch) {
    if (verdict > CopyState::AppendVerdict::kTruncateThenAppend) return;
    while (!log_.empty() && log_.back().end_lsn > batch.prev_end) log_.pop_back();
    log_.push_back(batch);
    pending_.push_back(batch);
  }
  ToWriter AckNow(AckState state) {
    return {MessageType::kAck,
            {},
            state_->promised(),
            {id_, state, state_->promised(), state_->acknowledged()}};
  }

  CopyId id_;
  Membership membership_;
  Random& random_;
  // On disk:
  std::map<Lsn, BatchHeader> disk_;
  std::set<Lsn> torn_;
  Epoch promised_;
  Uuid writer_;
  // In memory:
  std::optional<CopyState> state_;
  std::vector<BatchHeader> log_;
  std::vector<BatchHeader> pending_;
  std::vector<std::pair<Epoch, Uuid>> waiting_promises_;
};

}  // namespace sixfold::storage
