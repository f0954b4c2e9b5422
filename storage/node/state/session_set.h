// Owns the connections that writers, candidates for writer and the daemons of other AZs (peers)
// have opened to a storage daemon, and sends the messages that the daemon originates:
// acknowledgements, space reports and requests to split or merge protection groups. All three go to
// the current writer.
//
// Invariant: the current writer is one of the open sessions, or there is none.
//
// Must be used only on the home thread, which runs the daemon's event loop.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/net/network.h"
#include "core/base/runtime/task_loop.h"
#include "storage/copy/transfer/base_image.h"
#include "storage/node/state/compared_bases.h"
#include "storage/node/state/comparison_timer.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/serving_state.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

/// Holds the state of one connection to the storage daemon.
struct NodeSession {
  std::unique_ptr<Connection> connection;
  std::string sender;        // The name of the client. It is empty until its hello.
  bool remote = false;       // The client is on another host, with a different monotonic clock.
  bool writes = false;       // The client has requested a promise.
  bool backs_up = false;     // The client has sent PinLog, so LogRetention retains the log for it.
  bool follows_log = false;  // The client is an additional node that has sent FollowLog.
  Epoch epoch;               // The epoch that a copy of this AZ has promised to the client.
  bool space_limited = false;  // The last space report that the client got had a limit.

  // The lowest LSNs that a peer has fetched in the current and in the previous interval. The log is
  // retained from there on, until the peer stops fetching.
  Lsn pinned = kMaxLsn;
  Lsn pinned_before = kMaxLsn;
  uint64_t pins_since_ms = 0;

  // The image of a base store that a peer is copying.
  std::unique_ptr<BaseImage> image;
  uint64_t image_id = 0;

  // Read transactions on the base stores that a peer is comparing with its own.
  std::shared_ptr<ComparedBases> compared;
  uint64_t compared_id = 0;
  ComparisonTimer compared_timer;
  TaskLoop::Timer paced_reply;
};

class SessionSet {
 public:
  /// The references must outlive the set.
  SessionSet(TaskLoop& loop, const Clock& clock, CopySet& copies, const ServingState& serving)
      : clock_(clock),
        copies_(copies),
        serving_(serving),
        ack_timer_(loop.MakeOneShot([this] { OnAckTimer(); })) {}

  /// Adds a session for a connection that has not been started. It lives until Close().
  NodeSession& Add(std::unique_ptr<Connection> connection, bool remote);
  /// Returns true if `session` is open. The pointer may be that of a destroyed session.
  bool Contains(const NodeSession* session) const;
  /// Closes the connection and destroys the session. `why` is logged.
  void Close(NodeSession& session, const Status& why);
  /// Closes every session that has requested a promise. Writers then reconnect, and so learn of
  /// changes to the set of copies.
  void CloseWriters(const Status& why);

  /// Makes `session` the current writer, unless the current one has a newer epoch.
  void OfferWriter(NodeSession& session);
  /// Sends the positions of the copies to the writer if they have changed. To apply backpressure,
  /// it sends less and less often while the recent layer is full (recent_overflow.h).
  void SendAcks();
  /// Acknowledges completed writes like SendAcks(). If the other copy is about to complete the same
  /// write, waits up to a millisecond for it, so that the writer is woken once for both.
  void AcknowledgeWrites();
  /// Sends `report` to the writer if it has a limit, or if the previous report had one.
  void SendSpaceReport(const SpaceReport& report);
  /// Asks the writer, if there is one, to log splits and merges of protection groups.
  void RequestGroupChanges(const GroupChangeRequest& wanted);
  /// Sends a message to the writer, if there is one.
  void SendToWriter(MessageType type, std::string_view body) {
    if (writer_ != nullptr) writer_->connection->Send(static_cast<uint16_t>(type), body);
  }

  /// Retains the log from `from` on for the peer of `session`, for the next 10 to 20 seconds.
  void PinLog(NodeSession& session, Lsn from);
  /// Returns the lowest LSN that is retained for a peer, or kMaxLsn if there is none.
  Lsn LogPin() const;

  /// Ends the read transactions of all comparisons. Peers must then begin new ones.
  void ReleaseComparisons();
  /// Ends the read transactions of the comparisons that have been idle for five seconds or open for
  /// `held_max_ms`. They keep checkpoints from reusing pages, so the limit is lower on a disk that
  /// is low on space.
  void ReleaseExpiredComparisons(uint64_t held_max_ms);

 private:
  /// Returns true if both copies have the same log, but only one of them has written all of it.
  bool IsOneCopyStillWriting() const;
  void OnAckTimer();
  /// Returns true if backpressure delays an acknowledgement, which the timer then sends.
  bool DelayAck();

  const Clock& clock_;
  CopySet& copies_;
  const ServingState& serving_;
  std::vector<std::unique_ptr<NodeSession>> sessions_;
  NodeSession* writer_ = nullptr;
  bool copies_were_level_ = false;      // True if the last acknowledgement had the same LSN twice.
  std::optional<uint64_t> ack_due_us_;  // The time at which a delayed acknowledgement is sent.
  /// The last acknowledgement that was sent while the recent layer was full.
  struct {
    uint64_t at_us = 0;
    uint64_t charged_bytes = 0;  // See RecentOverflow.
  } paced_ack_;
  std::unique_ptr<TaskLoop::OneShot> ack_timer_;
};

}  // namespace sixfold::storage
