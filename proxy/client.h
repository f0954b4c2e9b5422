// Defines the proxy's record of a client that has not been delivered to an instance yet.
//
// There are two kinds of client. A new client was just accepted, and nothing has been sent to it or
// read from it. A returned client was handed back by an instance that is shutting down. It has a
// session to resume on another instance, and it may already have sent its next statement.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/unique_fd.h"

namespace sixfold::proxy {

struct Endpoint;

/// Holds the proxy's descriptor of a client's socket, and the state of the search for an instance.
struct Client {
  UniqueFd fd;
  UniqueFd session;  // The file with the session's state; invalid for a new client.
  Endpoint* endpoint = nullptr;
  std::string address;       // "127.0.0.1:54321", or "localhost" for a Unix socket.
  uint64_t deadline_ms = 0;  // The monotonic time until which it waits for an instance.
  /// The instances that did not accept it in the current pass over the eligible instances.
  std::vector<std::string> tried;
  /// The instance whose next process a returned client waits for, until `same_instance_until_ms`.
  std::string same_instance;
  uint64_t same_instance_until_ms = 0;
  bool met_full_instance = false;  // True if a connection or open-file limit prevented delivery.
  bool stranded = false;           // True if waiting cannot help to resume its session.
};

}  // namespace sixfold::proxy
