// Implements the proxy's side of the handoff protocol (core/cluster/topology/handoff.h) for one
// local instance.
//
// A client passed to Offer() is pending until the instance replies. `done` then runs once, with the
// client and the verdict. A refusal, a broken connection and a confirmation timeout all return the
// client to the proxy, and by then the instance can no longer accept it.
//
// An instance that is shutting down hands its clients back over the same connection. The proxy
// confirms each one before it routes it again. Everything runs on the loop's thread.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/topology/handoff.h"
#include "proxy/client.h"

namespace sixfold::proxy {

/// Owns the handoff connection to one instance and the clients that await its confirmation.
class HandoffChannel {
 public:
  using Done = std::function<void(Client client, topology::HandoffVerdict verdict)>;
  /// Returns the endpoint with this name, or null if there is none.
  using FindEndpoint = std::function<Endpoint*(std::string_view name)>;
  /// Receives a client that the instance handed back, and the flag Handoff::same_instance.
  using TakeBack = std::function<void(Client client, bool same_instance)>;

  HandoffChannel(EventLoop& loop, const Clock& clock, std::string path, uint64_t confirm_timeout_ms,
                 FindEndpoint find_endpoint, TakeBack take_back);
  ~HandoffChannel();

  /// Offers the client to the instance, connecting first if necessary. On success the channel takes
  /// the client and calls `done` later, never before this function returns. On an error the client
  /// stays with the caller and `done` is not called.
  Status Offer(Client* client, bool expects_writer, Done done);
  /// Connects if there is no connection. The instance can hand clients back only over an existing
  /// one.
  void KeepConnected();
  size_t pending() const { return pending_.size(); }

 private:
  struct Pending {
    Client client;
    Done done;
    uint64_t deadline_ms;
  };

  Status Connect();
  void OnReadable();
  /// Holds the messages that were read in one pass.
  struct Received {
    /// The handoffs that the instance has answered.
    std::vector<std::pair<Pending, topology::HandoffVerdict>> settled;
    /// The clients that the instance has handed back.
    std::vector<topology::Handoff> returned;
  };
  /// Reads all waiting messages. An error means that the connection is no longer usable.
  Status Receive(Received* received);
  /// Confirms a returned client and then passes it on. If the confirmation cannot be sent, the
  /// instance keeps the client.
  Status AcceptReturned(topology::Handoff handoff);
  void CheckDeadlines();
  /// Shuts the connection down, completes the handoffs that were already answered, and fails the
  /// others with kNotReady.
  void Break(std::string_view reason);

  EventLoop& loop_;
  const Clock& clock_;
  std::string path_;
  uint64_t confirm_timeout_ms_;
  FindEndpoint find_endpoint_;
  TakeBack take_back_;
  UniqueFd socket_;
  EventLoop::Watch readable_;
  EventLoop::Watch deadlines_;
  EventLoop::Watch reconnect_;  // Reconnects after the connection breaks.
  uint64_t next_id_ = 1;
  std::map<uint64_t, Pending> pending_;  // By ID. IDs increase, so the first is the oldest.
};

}  // namespace sixfold::proxy
