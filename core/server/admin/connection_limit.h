// ConnectionLimit enforces max_connections and keeps it within the open-file limit.
//
// 1. Only authenticated connections count against max_connections. One more is admitted for an
//    account with CONNECTION_ADMIN or SUPER.
// 2. Up to kLoginSlots further sockets may be in the handshake. When another client arrives, the
//    oldest of them is refused, starting with those that have sent nothing. Idle sockets therefore
//    cannot lock out other clients.
// 3. The descriptors of all these connections fit into the open-file limit, with a reserve for
//    storage, logs and the control socket.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>

namespace sixfold::server {

class GlobalVariables;

class ConnectionLimit {
 public:
  /// The number of sockets beyond max_connections that may be in the handshake (rule 2).
  static constexpr uint64_t kLoginSlots = 32;

  /// `globals` must outlive this object. `open_files` is the process's RLIMIT_NOFILE.
  ConnectionLimit(GlobalVariables& globals, uint64_t open_files, uint64_t workers);

  /// Returns the largest value of max_connections that the open-file limit supports, at least 1.
  uint64_t ceiling() const { return ceiling_; }
  /// Lowers the variable max_connections to ceiling() if it is larger, and logs a warning.
  void ClampVariable();

  /// Returns true if a new client may start its handshake. `open` counts all client sockets.
  bool AcceptsClient(uint64_t open) const;
  /// Returns the number of client sockets above which an unfinished login is evicted.
  uint64_t eviction_threshold() const { return max_connections() + 1 + kLoginSlots; }

  /// Counts an authenticated connection if there is room. Pair each success with Release().
  bool TryAdmit(bool administrator);
  void Release();

 private:
  uint64_t max_connections() const;

  GlobalVariables& globals_;
  const uint64_t open_files_;
  const uint64_t ceiling_;
  std::atomic<uint64_t> admitted_{0};
};

}  // namespace sixfold::server
