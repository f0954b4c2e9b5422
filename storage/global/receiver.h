// Receiver keeps a secondary subscribed to its source, and passes the stream to an Applier. After
// any error it connects again and continues from the position in the volume.
//
// Must be used only on the thread of the event loop.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "storage/global/applier.h"
#include "storage/global/log_scans.h"

namespace sixfold::storage::global {

/// The latest information from the source. It outlives connections and Receivers.
struct SourceContact {
  /// A demoted primary's statement that its log ends at `end` and that `successor` may take over.
  struct Handover {
    std::string successor;
    Uuid origin;
    uint64_t generation = 0;
    Lsn end;
  };

  bool streaming = false;
  /// If the stream was closed only to reopen the volume with a newer epoch, it is expected back by
  /// this time of the monotonic clock. Otherwise, this is 0.
  uint64_t resumes_by_ms = 0;
  Status error;
  Lsn durable;
  int64_t heard_us = 0;
  uint64_t received_bytes = 0;
  int64_t as_of_us = 0;      // All commits that the primary had at this time are durable here.
  int64_t confirmed_us = 0;  // The time at which that was established.
  std::optional<Handover> handover;
  /// Is present if the primary of `diverged_from` has found that the volume has diverged.
  std::optional<topology::LostCommits> loss;
  uint64_t diverged_from = 0;
  bool lost_drops = true;  // The commits of `loss` may have dropped prefixes.

  /// Returns the lag in microseconds, or -1 if it is not known.
  int64_t LagUs(int64_t now_us) const;
};

topology::ReplicationPosition Summarize(const Position& position);

class Receiver {
 public:
  /// `writer` must be open, with the role of a secondary. The references must outlive the receiver.
  Receiver(const ReplicatorParts& parts, StateWriter& writer, SourceContact& contact);
  ~Receiver() { contact_.streaming = false; }

  /// Does all work that is due. Call it every few milliseconds.
  void Tick();

 private:
  void Connect();
  void Subscribe(std::unique_ptr<Connection> connection);
  void Disconnect(const Status& reason);
  void Reseed(std::string_view reason);
  Status OnMessage(StreamMessage type, std::string_view body);
  Status OnReply(const SubscriptionReply& reply);
  void OnDiverged(const SubscriptionReply& reply);
  void FinishCount();
  Status OnLog(std::string_view body);
  /// Acknowledges the messages so far once their commits are durable.
  void AcknowledgeWhenDurable(uint64_t sent_ns, int64_t as_of_us);
  void Send(StreamMessage type, std::string_view body);

  const ReplicatorParts& parts_;
  StateWriter& writer_;
  SourceContact& contact_;
  Applier applier_;
  MessageCodec codec_;

  /// Exists from an attempt to connect until the end of that connection. Callbacks observe it.
  std::shared_ptr<bool> attempt_;
  std::unique_ptr<Connection> connection_;
  uint64_t attempts_ = 0;
  uint64_t retry_delay_ms_ = 0;
  uint64_t deadline_ms_ = 0;  // The time of the next attempt, or the timeout of the current one.
  uint64_t stream_bytes_ = 0;

  std::optional<SubscriptionReply> divergence_;  // The reply whose commits are being counted.
  std::optional<LostCommitCount> count_;
};

}  // namespace sixfold::storage::global
