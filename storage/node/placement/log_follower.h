// Keeps the logs of an additional node current. It always has one request waiting at a first node
// (log_relay.h), preferably that of its own AZ. It turns to the next one if that node is silent,
// has lost the writer, or is behind. Wide gaps in one copy, and log that all first nodes have
// recycled, are left to PeerCatchUp.
//
// Must be used only on the home thread, which runs the daemon's event loop.
#pragma once

#include "storage/node/state/serving_state.h"
#include "storage/placement/placement_messages.h"
#include "storage/stream/peer_links.h"

namespace sixfold::storage {

class LogFollower final : public PeerLinks::Client {
 public:
  /// The references must outlive this object.
  LogFollower(const NodeSeams& seams, const NodeOptions& options, CopySet& copies,
              ServingState& serving);

  /// Sends a request unless one is being answered. Call it about every 50 ms.
  void Tick();

  // These implement PeerLinks::Client.
  bool OnReply(PeerLinks::Peer& peer, MessageType type, uint64_t tag,
               std::string_view body) override;
  void OnDisconnect(PeerLinks::Peer& peer) override;

 private:
  /// Returns the copies that can take more log now.
  std::vector<CopyHost*> Receivers() const;
  void SendRequest();
  Status Append(const FollowLogReply& reply);
  void TurnToNextSource();

  const NodeSeams& seams_;
  const size_t home_;  // The index of the first node of this AZ among the peers.
  CopySet& copies_;
  ServingState& serving_;
  PeerLinks links_;  // These connections carry nothing else, so no transfer delays the log.
  size_t source_;
  uint64_t return_home_ms_ = 0;
  uint64_t tag_ = 0;  // The tag of the outstanding request, or 0.
  uint64_t deadline_ms_ = 0;
  Lsn requested_;
  /// True if the log for the copy that is behind was recycled, so that only the other is served.
  bool skips_slower_copy_ = false;
  size_t empty_replies_ = 0;  // Consecutive replies without log although there is more.
  size_t timeouts_ = 0;       // Consecutive requests without a reply.
};

}  // namespace sixfold::storage
