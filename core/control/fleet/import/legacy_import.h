// Imports an installation from before the store existed. It kept two unencrypted documents in the
// control state or in etcd: "clusters", with the records of the run-time clusters, and "resources".
// Each host had its own configuration file for each run-time cluster.
//
// The first host imports the documents. Each host then adds what only its own files have.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/peers/etcd_client.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/stored_spec.h"
#include "core/control/store/state/control_state.h"
#include "core/control/store/store_entry.h"

namespace sixfold::control {

/// Returns the last revision that the hosts shared, which this host's file may lack.
std::optional<StoredSpec> LegacyRevision(const ControlState& state, const std::string& id);

class LegacyImport {
 public:
  /// The arguments must outlive the object.
  LegacyImport(EventLoop& loop, const SpecCatalog& specs, ControlState& state)
      : loop_(loop), specs_(specs), state_(state), first_(specs.file().first()) {}

  /// Reads the documents, and then runs `done`. It waits for etcd without a limit.
  void Read(std::function<void()> done);
  Status AddTo(StoreTransaction& transaction);
  /// Deletes the documents, once their contents are in the store.
  void Finish();

 private:
  std::string EtcdKey(const std::string& document) const {
    return "/sixfold-" + document + "/" + first_.id;
  }
  StatusOr<std::string> Document(const std::string& name) const;
  Status ImportRecords(StoreTransaction& transaction,
                       std::map<std::string, std::string>& volumes) const;
  void ImportRemovedHosts(StoreTransaction& transaction) const;
  Status ImportFile(const std::string& id, const std::string& volume,
                    StoreTransaction& transaction) const;

  EventLoop& loop_;
  const SpecCatalog& specs_;
  ControlState& state_;
  const ClusterConfig first_;
  std::optional<EtcdClient> etcd_;
  std::map<std::string, std::string> in_etcd_;
  bool imports_documents_ = false;
  EventLoop::Watch retry_;
};

/// Moves the records of the deployment's operations out of the first cluster's control state.
Status MoveDeploymentOperations(ControlState& from, ControlState& to);

}  // namespace sixfold::control
