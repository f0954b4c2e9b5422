// CancelRequests recognizes the cancel requests of PostgreSQL on endpoints that have several
// instances. Such a request arrives on a new connection, and does not say which instance runs its
// session, so each instance gets a copy. See "Canceling Requests in Progress" in the PostgreSQL
// manual.
//
// The client waits until its connection is closed, so that the request cannot affect its next
// statement. That happens when all instances have closed theirs. All methods run on the loop's
// thread.
#pragma once

#include <functional>
#include <list>

#include "core/base/runtime/event_loop.h"
#include "proxy/client.h"

namespace sixfold::proxy {

class CancelRequests {
 public:
  struct Events {
    /// Receives a client that has sent another message, which is still unread.
    std::function<void(Client client)> admit;
    /// Returns the IDs of the instances that may have sessions.
    std::function<std::vector<std::string>()> instances;
    /// Delivers a copy of a request to one instance.
    std::function<void(Client copy, const std::string& instance)> deliver;
  };

  CancelRequests(EventLoop& loop, Events events) : loop_(loop), events_(std::move(events)) {}

  /// Takes a new client, and waits for its first message.
  void Inspect(Client client);
  bool idle() const { return pending_.empty(); }

 private:
  struct Copy {
    UniqueFd socket;
    EventLoop::Watch closed = {};
  };
  struct Pending {
    Client client;
    EventLoop::Watch readable = {};
    EventLoop::Watch timeout = {};
    std::list<Copy> copies = {};
  };
  using Position = std::list<Pending>::iterator;

  void Classify(Position pending);
  void SendCopy(Position pending, std::string_view request, const std::string& instance);

  EventLoop& loop_;
  const Events events_;
  std::list<Pending> pending_;  // Bounded by the timeouts and the open-file limit.
};

}  // namespace sixfold::proxy
