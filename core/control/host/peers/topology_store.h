// TopologyStore holds this host's topology record (core/cluster/topology/topology.h), and tells it
// which sixfoldd is the leader, the one that makes the decisions for the whole cluster. A single
// host uses LocalTopologyStore. Several hosts use EtcdTopologyStore.
//
// Invariants
// 1. At most one sixfoldd is the leader at any time. A leader stops acting, by its own clock,
//    before the store allows another host to become the leader.
// 2. The record is not shared. Each host derives its own from the epochs that the instances
//    report, so routing depends neither on a leader nor on etcd.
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

  TopologyStore(topology::Topology last, RecordCallback on_record)
      : record_(std::move(last)), on_record_(std::move(on_record)) {}
  virtual ~TopologyStore() = default;
  /// Returns true if this sixfoldd is the leader.
  virtual bool is_leader() const = 0;
  /// Returns true if this host is the leader, or has just read that another host is.
  virtual bool has_leader() const = 0;
  /// Returns the name of the last known leader. Returns an empty string if there is none or the
  /// cluster has a single host.
  virtual std::string leader() const = 0;
  /// Gives up leadership for good, so that another host can take over.
  virtual void Resign() = 0;

  /// Returns the current record. Its epoch is 0 if there is none.
  const topology::Topology& record() const { return record_; }
  /// Puts a record into effect on this host.
  void Put(const topology::Topology& record) {
    record_ = record;
    on_record_(record_);
  }

 private:
  topology::Topology record_;
  const RecordCallback on_record_;
};

/// Implements TopologyStore for a single host, which is always the leader.
class LocalTopologyStore final : public TopologyStore {
 public:
  using TopologyStore::TopologyStore;

  bool is_leader() const override { return true; }
  bool has_leader() const override { return true; }
  std::string leader() const override { return ""; }
  void Resign() override {}
};

}  // namespace sixfold::control
