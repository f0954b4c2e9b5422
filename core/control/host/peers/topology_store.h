// TopologyStore is the interface through which the sixfoldd processes of a cluster agree on the
// current topology record (core/cluster/topology/topology.h) and on a leader, the one among them
// that chooses the writer. A single host needs no agreement and uses LocalTopologyStore. Several
// hosts use EtcdTopologyStore.
//
// Invariants
// 1. At most one sixfoldd is the leader at any time. A leader stops acting, by its own clock,
//    before the store allows another host to become the leader.
// 2. A record takes effect once it is stored. Only the leader stores records, and it never
//    overwrites a record that it has not read. The exception is the provisional record of a fast
//    failover (cluster/failover/fast_failover.h), which names an instance that already is the
//    writer.
#pragma once

#include <functional>
#include <string>

#include "core/base/status.h"
#include "core/cluster/topology/topology.h"

namespace sixfold::control {

class TopologyStore {
 public:
  /// Receives each new record when it takes effect.
  using RecordCallback = std::function<void(const topology::Topology& record)>;

  virtual ~TopologyStore() = default;
  /// Returns true if this sixfoldd is the leader.
  virtual bool is_leader() const = 0;
  /// Returns true if this host is the leader, or has just read that another host is.
  virtual bool has_leader() const = 0;
  /// Returns the name of the last known leader. Returns an empty string if there is none or the
  /// cluster has a single host.
  virtual std::string leader() const = 0;
  /// Returns the latest record known to this host. Its epoch is 0 if there is no record.
  virtual const topology::Topology& record() const = 0;
  /// Stores a record, possibly asynchronously. A later call replaces a record that is still
  /// pending. Does nothing if this sixfoldd is not the leader.
  virtual void Put(const topology::Topology& record) = 0;
  /// Puts a record of a newer epoch into effect on this host alone, until one of that epoch or a
  /// later one is stored. Its revision must be 0.
  virtual void UseProvisionally(const topology::Topology& record) = 0;
  /// Gives up leadership for good, so that another host can take over.
  virtual void Resign() = 0;
};

/// Updates `local`, the record that a host's processes follow, and returns true if it has changed.
/// Its revision only grows, even if the store was rolled back and uses revisions again.
inline bool FollowRecord(topology::Topology& local, topology::Topology stored) {
  if (stored.epoch == local.epoch && stored.revision <= local.revision) {
    stored.revision = local.revision;
    if (stored != local) ++stored.revision;
  }
  if (!stored.Supersedes(local)) return false;
  local = std::move(stored);
  return true;
}

/// Implements TopologyStore for a single host, which is always the leader. The record is held in
/// memory; the callback is responsible for writing it to the topology file.
class LocalTopologyStore final : public TopologyStore {
 public:
  LocalTopologyStore(topology::Topology last, RecordCallback on_record)
      : record_(std::move(last)), on_record_(std::move(on_record)) {}
  bool is_leader() const override { return true; }
  bool has_leader() const override { return true; }
  std::string leader() const override { return ""; }
  const topology::Topology& record() const override { return record_; }
  void Put(const topology::Topology& record) override {
    record_ = record;
    on_record_(record_);
  }
  void UseProvisionally(const topology::Topology& record) override { Put(record); }
  void Resign() override {}

 private:
  topology::Topology record_;
  RecordCallback on_record_;
};

}  // namespace sixfold::control
