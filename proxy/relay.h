// Relays a client's connection to an instance when its socket is not handed off.
//
// Bytes move between the sockets with splice(), through one pipe for each direction, and never
// enter user memory. A PROXY v2 header precedes the client's bytes and gives the client's address.
//
//   connecting -> sending the header -> (awaiting acceptance) -> relaying -> closed
//
// If clients speak first, nothing is read from the client until the instance has accepted it.
//
// If the relay fails before any byte has moved in either direction, the client is returned
// unaffected. A later failure closes both sockets. End of stream in one direction is forwarded with
// shutdown(), and the other direction continues.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/cluster/config/engine_traits.h"
#include "proxy/client.h"

namespace sixfold::proxy {

/// Forwards the bytes of one client connection. It runs on the thread of its event loop.
class Relay {
 public:
  struct Events {
    /// Called when the instance has accepted the client, or its first bytes have reached the
    /// client.
    std::function<void()> greeted;
    /// Called with the client if the relay fails before any byte has moved.
    std::function<void(Client client, const Status&)> lost;
    std::function<void()> closed;  // Called when the relay has ended.
  };

  /// Starts connecting to `address` ("unix:/path" or "host:port") and takes the client. On an error
  /// the client stays with the caller. No event is called before this function returns. The last
  /// event is `lost` or `closed`, and it may destroy the relay.
  static StatusOr<std::unique_ptr<Relay>> Start(EventLoop& loop, Client* client,
                                                const std::string& address,
                                                const EngineTraits& engine, Events events);
  ~Relay();
  Relay(const Relay&) = delete;

  /// Ends the relay. The event is `lost` if `status` is an error and no byte has moved.
  void Finish(const Status& status);

 private:
  /// Holds the state of one direction. Bytes that were read but not yet written wait in the pipe.
  struct Direction {
    UniqueFd pipe_read;
    UniqueFd pipe_write;
    int from = -1;
    int to = -1;
    /// The number of bytes in the pipe.
    size_t waiting = 0;
    /// The number of bytes written to `to` so far.
    uint64_t passed = 0;
    bool ended = false;  // True once `from` has reached end of stream.
    bool shut = false;   // True once `to` has been shut down for writing.
  };

  explicit Relay(EventLoop& loop) : loop_(loop) {}
  Status OpenPipe(Direction* direction, int from, int to);
  void OnReady();
  Status SendHeader();
  Status ReadAcceptance();
  void OnGreeted();
  /// Moves bytes in one direction until a socket would block, the stream ends or its turn is over.
  Status Pump(Direction* direction);
  void Watch();
  /// Watches `fd` for `interest`, unless `*watched`, the current interest, is the same.
  void WatchOne(int fd, unsigned interest, unsigned* watched, EventLoop::Watch* watch);

  EventLoop& loop_;
  Client client_;
  UniqueFd backend_;
  std::string header_;
  bool connected_ = false;
  bool awaits_acceptance_ = false;
  bool greeted_ = false;
  Direction up_;    // From the client to the instance.
  Direction down_;  // From the instance to the client.
  Events events_;
  unsigned client_interest_ = 0;
  unsigned backend_interest_ = 0;
  EventLoop::Watch client_watch_;
  EventLoop::Watch backend_watch_;
  EventLoop::Watch greeting_timeout_;
  EventLoop::Watch slow_reader_check_;
};

}  // namespace sixfold::proxy
