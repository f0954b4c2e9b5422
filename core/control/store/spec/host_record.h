// HostRecord is the value of the key hosts/<name> in the store. A host has one once it has been
// invited or removed. Its address is in the specs.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/store_entry.h"
#include "core/control/store/store_replica.h"

namespace sixfold::control {

struct HostRecord {
  bool departed = false;  // The host was removed and has not been added again.
  uint64_t removals = 0;  // Each removal begins a new round of the deployment key.
  int64_t removed_s = 0;  // The Unix time of the last removal. Older certificates are refused.
  /// The digest of the token with which the host can obtain its certificate once.
  std::string token_sha256;
  int64_t token_expires_s = 0;  // Unix time, or 0 if there is no unused token.
};

inline constexpr char kHostRecordPrefix[] = "hosts/";

/// Returns the records by the names of their hosts.
std::map<std::string, HostRecord> ReadHostRecords(const StoreReplica& store);
void PutHostRecord(StoreTransaction& transaction, const std::string& name,
                   const HostRecord& record);

/// Returns the serial number of the certificates of a host that has been removed `removals` times.
uint64_t HostSerial(const std::string& name, uint64_t removals);
/// Returns the serial numbers that hosts had before they were removed.
std::set<uint64_t> RevokedSerials(const StoreReplica& store);

/// Writes the file from which a cluster's processes on this host learn which hosts to trust. Does
/// nothing on a single host.
Status PublishTrustedHosts(const ClusterConfig& config, const StoreReplica& store);

}  // namespace sixfold::control
