// A client that is not delivered yet: the proxy's copy of its socket and what is needed to find it
// an instance. Either it was just accepted: it has been sent nothing and nothing was read from it.
// Or an instance that ends gave it back: then it has a session, which goes on elsewhere, and may
// have sent its next statement.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/disk/unique_fd.h"

namespace sixfold::proxy {

struct Endpoint;

struct Client {
  UniqueFd fd;
  UniqueFd session;  // the file with its state; not valid: it is new
  Endpoint* endpoint = nullptr;
  std::string address;             // "127.0.0.1:54321"; "localhost" for a Unix socket
  uint64_t deadline_ms = 0;        // monotonic: until then it waits for a target
  std::vector<std::string> tried;  // instances that did not take it in this round
  bool met_full_instance = false;  // one of them had max_connections already
  bool stranded = false;           // its session can go on nowhere, now or later
};

}  // namespace sixfold::proxy
