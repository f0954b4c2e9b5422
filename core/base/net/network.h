// Defines message-oriented network interfaces that the simulator can replace. A Network and its
// connections are used by one thread, and all callbacks run on that thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold {

/// Carries whole, typed messages in both directions, in order.
class Connection {
 public:
  /// Receives one message. `body` is valid until the callback returns. The callback may destroy the
  /// connection.
  using OnMessage = std::function<void(uint16_t type, std::string_view body)>;
  using OnClose = std::function<void(const Status& reason)>;

  /// Closes the connection without calling any callback.
  virtual ~Connection() = default;
  /// Starts delivering messages. `on_close` is called once, when the peer disconnects or violates
  /// the framing. It is never called from within Send().
  virtual void Start(OnMessage on_message, OnClose on_close) = 0;
  /// Sends one message whose body is `head` followed by `rest`. Never blocks: bytes that the kernel
  /// does not accept are queued. The message is silently dropped if the connection is broken.
  virtual void Send(uint16_t type, std::string_view head, std::string_view rest = {}) = 0;
  /// Sends one message like Send(), but may hold it back until the next Send() or Flush(). Several
  /// small messages then cost one system call, and wake the peer once.
  virtual void Enqueue(uint16_t type, std::string_view head, std::string_view rest = {}) {
    Send(type, head, rest);
  }
  /// Sends the messages that Enqueue() has held back.
  virtual void Flush() {}
  /// Returns true if another message has been received completely, and will be delivered directly
  /// after the current one. Call it from within OnMessage.
  virtual bool has_next_message() const { return false; }
  /// Returns the number of bytes that are queued and not yet accepted by the kernel.
  virtual size_t queued_bytes() const = 0;
};

/// Accepts connections until it is destroyed.
class Listener {
 public:
  virtual ~Listener() = default;
  /// Returns the bound address. If port 0 was requested, it contains the port that was assigned.
  virtual std::string address() const = 0;
};

/// Creates listeners and outgoing connections.
class Network {
 public:
  using OnAccept = std::function<void(std::unique_ptr<Connection>)>;
  using OnConnect = std::function<void(StatusOr<std::unique_ptr<Connection>>)>;

  virtual ~Network() = default;
  /// Listens on `address`, such as "unix:/path" or "tcp:host:port", and calls `on_accept` for each
  /// new connection.
  virtual StatusOr<std::unique_ptr<Listener>> Listen(const std::string& address,
                                                     OnAccept on_accept) = 0;
  /// Connects to `address` and calls `on_connect` once with the result, never from within this
  /// call.
  virtual void Connect(const std::string& address, OnConnect on_connect) = 0;
};

}  // namespace sixfold
