// ClientSessions passes the accepted clients to the postmaster, and counts each in the status page
// until its backend has ended. All methods run on the main loop.
#pragma once

#include <list>
#include <optional>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/topology/instance_status.h"
#include "core/postgres/postmaster/client_channel.h"

namespace sixfold::postgres {

struct NewClient {
  UniqueFd socket;
  ClientMessage origin{};
  /// The result of InstanceStatusWriter::BeginSession(). A reader of the cluster is not counted.
  std::optional<int> endpoint_index;
  bool is_relayed = false;
};

class ClientSessions {
 public:
  /// The references must outlive the object.
  ClientSessions(EventLoop& loop, const Clock& clock, topology::InstanceStatusWriter& status,
                 const ClientChannel& channel);

  /// Returns false while too many clients are waiting for the postmaster.
  bool has_room() const;
  /// Takes a client that the status page counts already.
  void Add(NewClient client);
  size_t size() const { return status_.page().sessions; }
  /// Returns the time for which the postmaster has left all clients waiting, or 0.
  uint64_t StalledMs() const;
  /// Measures that time from now on, as after the postmaster was suspended.
  void ResetStall() { progress_ms_ = clock_.MonotonicMillis(); }

 private:
  struct Session {
    NewClient client;
    UniqueFd pipe = {};  // See ClientMessage.
    EventLoop::Watch readable = {};
    bool is_running = false;
  };
  using Position = std::list<Session>::iterator;

  void OfferQueued();
  void ReadPipe(Position session);
  void Remove(std::list<Session>& list, Position session);

  EventLoop& loop_;
  const Clock& clock_;
  topology::InstanceStatusWriter& status_;
  const ClientChannel& channel_;
  std::list<Session> queued_;   // They wait for room in the channel.
  std::list<Session> offered_;  // They are in the channel.
  std::list<Session> running_;
  uint64_t progress_ms_ = 0;
  EventLoop::Watch slow_reader_check_;
};

}  // namespace sixfold::postgres
