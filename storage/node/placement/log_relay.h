// Passes the durable log from a first node on to the additional nodes that follow it
// (log_follower.h). A request waits until there is log for it, so a follower has a batch one
// message after this node has learned that it is durable. The newest batches are sent from memory.
//
// Must be used only on the home thread, which runs the daemon's event loop.
#pragma once

#include <map>
#include <vector>

#include "storage/node/state/session_set.h"
#include "storage/placement/placement_messages.h"

namespace sixfold::storage {

class LogRelay {
 public:
  /// The references must outlive this object.
  LogRelay(const Clock& clock, const CopySet& copies, const ServingState& serving,
           SessionSet& sessions)
      : clock_(clock), copies_(copies), serving_(serving), sessions_(sessions) {}

  /// Answers the request now or later. It replaces an earlier request of the session.
  void OnRequest(NodeSession& session, const FollowLog& request);
  /// Remembers a batch that the writer has sent, if there are followers.
  void OnBatch(const SharedBatch& batch);
  /// Answers the requests for which log has become durable.
  void OnLogAdvanced() {
    if (!waiting_.empty()) AnswerWaiting(/*even_without_log=*/false);
  }
  /// Answers all requests, as a heartbeat. Call it at every tick.
  void Tick();

 private:
  struct Waiting {
    NodeSession* session;
    FollowLog request;
  };

  void AnswerWaiting(bool even_without_log);
  /// Returns the copy whose durable log reaches furthest from `from`, or null.
  CopySlot* ChooseSource(Lsn from) const;
  void Answer(const Waiting& waiting, CopySlot* source);
  Status ReadBatches(CopyHost& copy, Lsn from, std::string* batches) const;

  const Clock& clock_;
  const CopySet& copies_;
  const ServingState& serving_;
  SessionSet& sessions_;
  std::vector<Waiting> waiting_;
  std::map<Lsn, SharedBatch> newest_;  // By their first LSNs.
  uint64_t followed_until_ms_ = 0;     // Batches are remembered until this time.
};

}  // namespace sixfold::storage
