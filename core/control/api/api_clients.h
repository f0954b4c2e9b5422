// ApiClients limits the number and the duration of an ApiServer's connections. A client must
// complete its request within `settings.http_request_timeout_ms`, however often it sends data, and
// has a deadline for reading the response as well.
//
// At the connection limit, a new client evicts the one with the earliest deadline. A client whose
// request is being processed is never evicted. If all clients have such a request, new clients wait
// in the listen queue.
//
// libevent's HTTP server owns the connections and does not report when they close. This class
// therefore holds a reference to each one and checks them ten times a second. All methods run on
// the event loop's thread.
#pragma once

#include <map>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"

struct bufferevent;
struct evconnlistener;

namespace sixfold {
struct ClusterSettings;
}

namespace sixfold::control {

class ApiClients {
 public:
  /// Limits the clients of `listener`. `settings` must outlive the object; it is read for each new
  /// connection, so a changed timeout takes effect without a restart. The destructor does not use
  /// `listener`.
  ApiClients(EventLoop& loop, evconnlistener* listener, const ClusterSettings& settings);
  ~ApiClients();

  /// Registers a connection that was just accepted.
  void Add(bufferevent* client);
  /// Suspends the client's deadline, because its request is complete.
  void OnRequest(bufferevent* client);
  /// Starts the deadline for reading the response.
  void OnResponseStarted(bufferevent* client);
  /// Starts the deadline for the next request, because the response has been sent.
  void OnResponseSent(bufferevent* client);

 private:
  using Deadlines = std::map<bufferevent*, uint64_t>;

  void SetDeadline(bufferevent* client, uint64_t timeout_ms);
  /// Runs periodically while there are connections.
  void Check();
  void RemoveClosed();
  /// Returns the client with the earliest deadline, or the end iterator if no client has one.
  Deadlines::iterator EarliestDeadline();
  /// Resumes accepting connections if there is room or a client can be evicted.
  void ResumeAccepting();
  void CloseExpired();

  const SystemClock clock_{};
  EventLoop& loop_;
  evconnlistener* const listener_;
  const ClusterSettings& settings_;
  Deadlines deadlines_ms_;
  EventLoop::Watch check_timer_;
  EventLoop::Watch resume_timer_;
};

}  // namespace sixfold::control
