// ClusterCatalog presents the records of the clusters, which the store holds in these
// keys:
//
//   lifecycle/clusters/<storage ID>  a ClusterRecord
//   lifecycle/hosts/<name>           the HostProgress of that host, by volume
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/control/fleet/lifecycle/cluster_record.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/host/supervisor/lifetime.h"
#include "core/control/store/store_entry.h"
#include "core/control/store/store_replica.h"

namespace sixfold::control {

class ClusterCatalog {
 public:
  using ProgressByVolume = std::map<std::string, HostProgress>;

  /// `store` must outlive the object. `on_change` runs whenever records() has changed.
  ClusterCatalog(StoreReplica& store, std::function<void()> on_change);

  /// Makes the deployment's first cluster `available` for as long as it has no stored record.
  void AddFirstCluster(const ClusterConfig& first);

  /// Returns true once the store has been read. Until then, records() is from this host's copy.
  bool known() const { return store_.known(); }
  const ClusterRecords& records() const { return records_; }
  /// Returns the record with this ID if it has this volume, and otherwise null.
  const ClusterRecord* Find(const std::string& id, const std::string& volume) const;
  /// Returns what the hosts have left behind when they removed a volume, or an empty string. It
  /// remains available for a while after the record has been erased.
  std::string RemovalWarning(const std::string& volume) const;

  /// Returns a change that modifies one record. It fails with NotFound if the record is gone.
  StoreReplica::Change ChangeRecord(const std::string& id, const std::string& volume,
                                    std::function<Status(ClusterRecord& record)> modify) const;
  /// Returns a change that modifies the progress of a host for one volume.
  StoreReplica::Change ChangeProgress(const std::string& host, const std::string& volume,
                                      std::function<void(HostProgress& progress)> modify) const;
  /// Returns a change that replaces a cluster's record and spec with tombstones.
  StoreReplica::Change Erase(const std::string& id, const std::string& volume) const;

  /// Hands the progress of a single host, which has no name, to `host`.
  static void NameSingleHost(const StoreReplica& store, const std::string& host,
                             StoreTransaction& transaction);
  static void PutRecord(StoreTransaction& transaction, const ClusterRecord& record);
  static void PutProgress(StoreTransaction& transaction, const std::string& host,
                          const ProgressByVolume& progress);

 private:
  void Load();
  void CollectRemovalWarnings();
  void AddProgress(ClusterRecord& record) const;

  StoreReplica& store_;
  ClusterRecords records_;
  std::map<std::string, std::string> ids_;  // By storage ID.
  std::optional<ClusterRecord> first_;
  std::map<std::string, ProgressByVolume> progress_;  // By host.
  std::map<std::string, std::map<std::string, std::string>>
      removal_warnings_;  // By volume and host.
};

/// Sends one change at a time for an owner that may be destroyed before the change completes.
class StoreUpdater {
 public:
  explicit StoreUpdater(StoreReplica& store) : store_(store) {}

  bool busy() const { return busy_; }
  /// Queues a change. `change` must not refer to the owner. `done` may, and may be empty.
  void Update(StoreReplica::Change change, StatusCallback done);

 private:
  StoreReplica& store_;
  bool busy_ = false;
  Lifetime lifetime_;
};

}  // namespace sixfold::control
