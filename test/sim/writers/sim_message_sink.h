// Carries the lock protocol over a connection of the simulated network.
#pragma once

#include <functional>
#include <memory>

#include "core/base/net/network.h"
#include "core/engine/txn/multi_writer/messages.h"

namespace sixfold::sim {

/// Its owner polls closed(), and needs no Wake() because it polls often.
class SimMessageSink final : public txn::MessageSink {
 public:
  /// An error from `receive` closes the connection.
  SimMessageSink(std::unique_ptr<Connection> connection,
                 std::function<Status(std::string_view)> receive)
      : connection_(std::move(connection)), receive_(std::move(receive)) {
    connection_->Start(
        [this](uint16_t, std::string_view bytes) {
          if (!closed_ && !receive_(bytes).ok()) Close();
        },
        [this](const Status&) { closed_ = true; });
  }

  void Send(std::string head, std::string tail) override {
    if (!closed_) connection_->Send(0, head, tail);
  }
  void Wake() override {}
  void Close() override { closed_ = true; }
  bool closed() const { return closed_; }
  /// Lets the other end know that the connection has ended.
  void Shutdown() {
    Close();
    connection_.reset();
  }

 private:
  std::unique_ptr<Connection> connection_;
  const std::function<Status(std::string_view)> receive_;
  bool closed_ = false;
};

}  // namespace sixfold::sim
