// The connection to one local instance over which client sockets are handed to it, and come back
// when it ends.
//
// States of a client given to Offer(): pending until its confirmation; then `done` runs once, with
// the client and whether the instance took it. A refusal, a broken connection and a confirmation
// that does not come within the limit all give the client back; by then the instance can no longer
// take it (topology/handoff.h says why). A client that comes back is passed on once the instance
// has been told that it is the proxy's. Everything on the loop's thread.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/topology/handoff.h"
#include "proxy/client.h"

namespace sixfold::proxy {

class HandoffChannel {
 public:
  using Done = std::function<void(Client client, topology::HandoffVerdict verdict)>;
  /// Null: there is none of that name.
  using FindEndpoint = std::function<Endpoint*(std::string_view name)>;
  using TakeBack = std::function<void(Client client)>;

  HandoffChannel(EventLoop& loop, const Clock& clock, std::string path, uint64_t confirm_ms,
                 FindEndpoint find_endpoint, TakeBack take_back);
  ~HandoffChannel();

  /// Connects where needed and sends. An error leaves the client with the caller, and `done` will
  /// not run. Never runs `done` before it returns.
  Status Offer(Client* client, bool expects_writer, Done done);
  /// Clients can come back only over a connection, so there had better be one before they do.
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
  /// What came over the connection at once.
  struct Received {
    std::vector<std::pair<Pending, topology::HandoffVerdict>> settled;
    std::vector<topology::Handoff> returned;
  };
  /// Takes the messages that are there. An error: the connection is of no more use.
  Status Receive(Received* received);
  /// Confirms first: whoever was not told so keeps its client.
  Status AcceptReturned(topology::Handoff handoff);
  void CheckDeadlines();
  /// Shuts the connection down, settles what was answered before that, gives the rest back.
  void Break(std::string_view why);

  EventLoop& loop_;
  const Clock& clock_;
  std::string path_;
  uint64_t confirm_ms_;
  FindEndpoint find_endpoint_;
  TakeBack take_back_;
  UniqueFd socket_;
  EventLoop::Watch readable_;
  EventLoop::Watch deadlines_;
  EventLoop::Watch reconnect_;  // after the connection broke
  uint64_t next_id_ = 1;
  std::map<uint64_t, Pending> pending_;  // by id; ids grow, so the first has waited longest
};

}  // namespace sixfold::proxy
