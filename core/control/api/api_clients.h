// Who is connected to an ApiServer, in a bounded number of places. Whatever a client sends, and
// however often, its request has to be complete in time (settings.http_request_timeout_ms), and so
// has its reading of the answer. A newcomer who finds no place gets that of the client whose time
// is over next. Who waits for an answer keeps his; where all do, newcomers wait to be let in.
//
// evhttp owns the connections and tells nobody of their end. So this has a reference to each, and
// looks after them ten times a second. On the loop's thread.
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
  /// The settings outlive it and may change; the listener is not touched by the destructor.
  ApiClients(EventLoop& loop, evconnlistener* listener, const ClusterSettings& settings);
  ~ApiClients();

  void Add(bufferevent* client);         // let in just now
  void OnRequest(bufferevent* client);   // which is complete
  void OnAnswer(bufferevent* client);    // which begins to go out
  void OnAnswered(bufferevent* client);  // it is out: another request may come

 private:
  using Limits = std::map<bufferevent*, uint64_t>;

  void SetLimit(bufferevent* client, uint64_t limit_ms);
  void ForgetGone();
  /// Whose time is over next; the end where all wait for answers.
  Limits::iterator Next();
  /// Goes on letting clients in, if there is a place or one can be had.
  void LetIn();
  void CloseLate();

  const SystemClock clock_{};
  EventLoop& loop_;
  evconnlistener* const listener_;
  const ClusterSettings& settings_;
  Limits until_ms_;
  EventLoop::Watch look_;
  EventLoop::Watch next_turn_;
};

}  // namespace sixfold::control
