// Where the sixfoldds of a cluster agree: which of them decides (leads), and the topology record in
// force. On one machine there is nobody to agree with (LocalStore); several hosts agree by etcd
// (EtcdStore).
//
// Invariants
// 1. No two sixfoldds lead at one time: who leads stops to, by its own clock, before the agreement
//    lets another one begin.
// 2. A record is in force once it is stored; only who leads stores one, and never over one that it
//    has not seen.
#pragma once

#include <functional>
#include <string>

#include "core/base/status.h"
#include "core/topology/topology.h"

namespace sixfold::control {

class ClusterStore {
 public:
  /// A newer record is in force.
  using InForce = std::function<void(const topology::Topology& record)>;

  virtual ~ClusterStore() = default;
  virtual bool leads() const = 0;
  /// The host that leads, as far as is known; "" where none does, and on one machine.
  virtual std::string leader() const = 0;
  /// The record in force, as known here; of epoch 0 where there is none.
  virtual const topology::Topology& record() const = 0;
  /// Puts a record in force, soon; only a later one supersedes it. Does nothing where this
  /// sixfoldd does not lead (any more).
  virtual void Put(const topology::Topology& record) = 0;
  /// Lets another one lead.
  virtual void Resign() = 0;
};

/// The record lives with its callback, which keeps it in D/run/topology.
class LocalStore final : public ClusterStore {
 public:
  LocalStore(topology::Topology last, InForce in_force)
      : record_(std::move(last)), in_force_(std::move(in_force)) {}
  bool leads() const override { return true; }
  std::string leader() const override { return ""; }
  const topology::Topology& record() const override { return record_; }
  void Put(const topology::Topology& record) override {
    record_ = record;
    in_force_(record_);
  }
  void Resign() override {}

 private:
  topology::Topology record_;
  InForce in_force_;
};

}  // namespace sixfold::control
