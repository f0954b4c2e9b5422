// WriteForwarding holds the state of write forwarding that the sessions of an instance share:
// whether the cluster forwards writes and to which writer, the positions that read consistency
// compares, the limit on forwarded sessions, and the status variables.
//
// sixfoldd publishes the switches and the writer in the run directory. Only sessions that set
// aurora_replica_read_consistency cause these files to be read.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/clock.h"
#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/base/status.h"

namespace sixfold::server {

class GlobalVariables;
class Instance;

namespace forwarding {
struct Position;
}

/// Says where an instance sends the writes of its sessions.
enum class ForwardingScope : uint8_t {
  kNone,         // The instance is the writer, or forwarding is disabled.
  kLocal,        // To the writer of its own cluster.
  kGlobal,       // To the writer of the primary cluster of its global database.
  kCoordinator,  // From a peer in a multi-master cluster, only what the peer cannot run itself.
};

/// Describes how to reach the writer.
struct WriterAddress {
  /// The path of a private Unix socket or, if `tls_host` is set, "host:port".
  std::string address;
  std::string tls_host;    // The name that the writer's certificate must have.
  std::string instance{};  // The writer's ID, if it belongs to this cluster.
};

/// Identifies the session on a reader for which a session on the writer runs statements.
struct ForwardingOrigin {
  std::string region;  // Empty outside a global database.
  std::string cluster, instance;
  ConnectionId connection;
  bool is_peer = false;  // True for a writer of a multi-master cluster. It is not encoded.
};

/// Counts events and adds up their durations.
struct TimedCounter {
  std::atomic<uint64_t> count{0}, duration_us{0};

  void Add(uint64_t elapsed_us) {
    count.fetch_add(1, std::memory_order_relaxed);
    duration_us.fetch_add(elapsed_us, std::memory_order_relaxed);
  }
};

/// Holds the counters that the reader and the writer each keep.
struct ForwardingCounters {
  TimedCounter changes, selects;
  std::atomic<uint64_t> open_sessions{0};
};

class WriteForwarding {
 public:
  /// Holds the values of the Aurora_fwd_* status variables.
  struct Counters {
    ForwardingCounters reader, writer;
    TimedCounter read_waits;
    std::atomic<uint64_t> session_limit_errors{0};  // The writer had no room for a session.
    std::atomic<uint64_t> terminated_sessions{0};   // A statement or transaction lost its writer.
    std::atomic<uint64_t> timeouts{0};              // No writer was reachable in time.
  };

  /// All arguments must outlive this object.
  WriteForwarding(const Clock& clock, Instance& instance, const GlobalVariables& globals)
      : clock_(clock), instance_(instance), globals_(globals) {}

  // The side of the reader.

  /// Returns where this instance forwards writes now. A changed switch applies within 100 ms.
  ForwardingScope scope();
  /// Returns the address of the current writer, or Unavailable if there is none.
  StatusOr<WriterAddress> FindWriter(ForwardingScope scope) const;
  /// Returns the description of a session of this instance that the writer shows.
  ForwardingOrigin OriginOf(ConnectionId connection) const;
  /// Returns true if a new snapshot of this instance contains all commits up to `position`, which
  /// the writer of `scope` has reported.
  bool HasReached(ForwardingScope scope, const forwarding::Position& position) const;

  // The side of the writer.

  /// Returns true if this instance can commit forwarded statements.
  bool accepts_writes() const;
  /// Reads the generation of the volume, which does not change while this instance is the writer.
  Status LoadGeneration();
  /// Returns a position that includes every commit that this writer has acknowledged. Requires a
  /// successful LoadGeneration().
  forwarding::Position CurrentPosition() const;
  /// Registers a forwarded session if aurora_fwd_writer_max_connections_pct leaves room for it.
  /// That limit does not apply to the sessions of peers.
  /// Pair each success with ReleaseSession().
  bool TryAdmitSession(ConnectionId connection, ForwardingOrigin origin);
  void ReleaseSession(ConnectionId connection);
  /// Returns the origin of each forwarded session, by its connection ID on this instance.
  std::map<ConnectionId, ForwardingOrigin> Sessions() const;
  /// Returns aurora_fwd_writer_idle_timeout in milliseconds.
  uint64_t idle_timeout_ms() const;

  Counters& counters() { return counters_; }
  /// Returns the names and values of the status variables.
  std::vector<std::pair<std::string, uint64_t>> StatusVariables() const;

 private:
  ForwardingScope ReadConfiguredScope() const;
  StatusOr<WriterAddress> FindLocalWriter() const;

  const Clock& clock_;
  Instance& instance_;
  const GlobalVariables& globals_;
  Counters counters_;
  std::atomic<uint64_t> generation_{0};

  mutable Mutex mutex_;
  std::map<ConnectionId, ForwardingOrigin> sessions_ ABSL_GUARDED_BY(mutex_);
  ForwardingScope configured_scope_ ABSL_GUARDED_BY(mutex_) = ForwardingScope::kNone;
  uint64_t configured_until_ms_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace sixfold::server
