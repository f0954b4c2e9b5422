// WriterGroup connects an instance to the other writers of a multi-master cluster. It exists only
// in a process that has started with `engine_mode: multimaster`.
//
// The instance is a peer while the topology record says that it accepts writes. The lock service
// (core/engine/txn/multi_writer) then keeps a connection to the coordinator that the record names,
// so a failover changes nothing here. On the coordinator, this class accepts those connections:
//
//   same host     the private socket <data_dir>/run/<id>.writers.sock
//   other hosts   the instance's port; the peer answers the MySQL greeting with kAttachRequest,
//                 receives the same payload, and the lock service starts mutual TLS
//
// Call the methods on the main thread unless they are marked thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/cluster/topology/topology.h"

namespace sixfold::txn {
struct LockInfo;
class MultiWriter;
struct WriterSocket;
}  // namespace sixfold::txn

namespace sixfold::server {

class Instance;
class Server;
class WriteForwarding;

/// No MySQL client sends this payload, because it has no capability flags.
inline constexpr std::string_view kAttachRequest("\0\0\0\0sixfold lock service", 24);

class WriterGroup {
 public:
  /// Enables the lock service. Call it after Instance::OpenReader(), before the first transaction.
  /// The arguments must outlive this object.
  WriterGroup(Instance& instance, const WriteForwarding& forwarding, EventLoop& loop);
  ~WriterGroup();

  /// Opens the private socket, and makes the instance a peer if it should be one.
  Status Start();
  /// Serves a peer on another host, which has received the reply to kAttachRequest. Thread-safe.
  void ServeRemotePeer(UniqueFd socket);

  /// Returns true if this instance is a peer that is connected to the coordinator. Thread-safe.
  bool attached() const;
  /// Returns the names and values of the lock service's counters. Thread-safe.
  std::vector<std::pair<std::string, uint64_t>> Counters() const;
  /// Returns the locks of all writers. Thread-safe. On a peer, it waits and may throw SqlError.
  std::vector<txn::LockInfo> AllLocks() const;

 private:
  void Follow(const topology::Topology& record);
  void SetPeer(bool is_peer);
  void AcceptLocalPeers();
  /// Runs on the lock service's thread.
  StatusOr<txn::WriterSocket> ConnectToCoordinator() const;

  Instance& instance_;
  const WriteForwarding& forwarding_;
  EventLoop& loop_;
  txn::MultiWriter& service_;
  topology::TopologyWatcher topology_;
  UniqueFd listener_;
  EventLoop::Watch listener_watch_;
  bool is_peer_ = false;
};

/// Returns the locks that monitoring shows: those of this instance, or of all writers.
std::vector<txn::LockInfo> MonitoredLocks(Server& server);

}  // namespace sixfold::server
