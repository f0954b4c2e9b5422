// MultiWriter lets the TransactionManagers of several instances write to one volume. README.md
// explains the design.
//
// The instance that holds the volume's epoch is the coordinator. It owns the log, the lock table
// and the sequences. The other writers, its peers, execute statements themselves, and send it their
// lock requests and commits. The roles are these:
//
//   reader --Attach()--> peer --TransactionManager::SetWriter()--> coordinator
//     ^-----Detach()-----'
//
// A reader may also become the coordinator directly. A coordinator never becomes a peer.
//
// The server decides which instance is the coordinator, and supplies connected sockets. This class
// owns everything that happens on them: TLS, framing, heartbeats and reconnection.
//
// Threads: all members are thread-safe. A peer has one thread of its own, and the coordinator has
// one for each peer.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/base/unique_fd.h"

namespace sixfold {
class TlsIdentity;
}

namespace sixfold::txn {

struct LockInfo;
class TransactionManager;

/// Holds a connected stream socket between a peer and the coordinator. It has no unread input.
struct WriterSocket {
  UniqueFd fd;
  /// If not null, both ends start mutual TLS on the socket. It must outlive the MultiWriter.
  const TlsIdentity* tls = nullptr;
  /// On a peer that uses TLS, the name that the coordinator's certificate must have.
  std::string tls_host{};
};

/// Holds the time limits of the lock service, in milliseconds.
struct MultiWriterTimeouts {
  /// The coordinator disconnects a peer that is silent for this long, and releases its locks.
  uint64_t peer_silence_ms = 1000;
  /// A peer disconnects from a coordinator that is silent for this long. It does so at once when
  /// storage reports a newer epoch.
  uint64_t coordinator_silence_ms = 10'000;
  /// A statement on a peer fails if there is no coordinator for this long.
  uint64_t reconnect_ms = 15'000;
  /// A commit whose outcome cannot be looked up for this long is reported as unknown.
  uint64_t commit_lookup_ms = 30'000;
};

struct MultiWriterOptions {
  /// The name of this instance, which must be unique in the cluster and survive restarts.
  std::string instance;
  /// Connects to the current coordinator. A peer's thread calls it about every 10 ms while it has
  /// no connection. It should return within a few hundred milliseconds.
  std::function<StatusOr<WriterSocket>()> connect;
  MultiWriterTimeouts timeouts{};
};

/// Counts events since the process started.
struct MultiWriterCounters {
  // On a peer.
  std::atomic<uint64_t> requests{0};           // Round trips to the coordinator, except commits.
  std::atomic<uint64_t> request_us{0};         // Their total duration, including lock waits.
  std::atomic<uint64_t> lock_waits{0};         // Lock requests that waited for another owner.
  std::atomic<uint64_t> commits_sent{0};       // Commits that were sent to the coordinator.
  std::atomic<uint64_t> commits_looked_up{0};  // Commits whose reply was lost.
  std::atomic<uint64_t> lost_transactions{0};  // Owners that lost their locks with a connection.
  std::atomic<uint64_t> connections{0};        // Connections that the coordinator has accepted.
  // On the coordinator.
  std::atomic<uint64_t> requests_served{0};
  std::atomic<uint64_t> commits_served{0};
  std::atomic<uint64_t> silent_peers{0};  // Peers that were disconnected because of silence.
};

class MultiWriter {
 public:
  /// Enables several writers for `manager`, which owns the result. Call this once, before the first
  /// transaction and before SetWriter().
  static MultiWriter& Install(TransactionManager& manager, MultiWriterOptions options);

  /// Makes a reader a peer, and returns at once. TransactionManager::is_writer() is then true,
  /// while writer() stays null. Statements wait while there is no connection to the coordinator.
  /// Does nothing on a peer or on the coordinator.
  virtual void Attach() = 0;
  /// Makes a peer a reader. Its open transactions that hold locks fail with ER_LOCK_DEADLOCK
  /// (1213). Does nothing on a reader or on the coordinator.
  virtual void Detach() = 0;
  /// Returns true if this instance is a peer and the coordinator has accepted its connection.
  virtual bool connected() const = 0;

  /// Serves the peer that has opened `socket`, and returns at once. Closes the socket if this
  /// instance is not the coordinator.
  virtual void Serve(WriterSocket socket) = 0;
  /// Returns the names of the peers that are connected to this coordinator.
  virtual std::vector<std::string> Peers() const = 0;

  /// Returns the locks of all writers, like LockTable::All(). Those of other instances have
  /// connection 0. On a peer, this waits for the coordinator and may throw SqlError.
  virtual std::vector<LockInfo> AllLocks() = 0;

  /// Closes all connections and ends the threads. Call this before the VolumeWriter or anything
  /// that `connect` uses is destroyed.
  virtual void Stop() = 0;
  virtual const MultiWriterCounters& counters() const = 0;

 protected:
  ~MultiWriter() = default;
};

}  // namespace sixfold::txn
