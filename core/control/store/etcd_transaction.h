// Encodes a transaction for the JSON gateway of etcd, and decodes its result (etcd API version 3,
// method KV.Txn).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/control/host/peers/etcd_client.h"
#include "core/control/host/supervisor/callbacks.h"

namespace sixfold::control {

/// In `deletes` and `otherwise_read`, a key that ends with a slash selects all keys below it.
struct EtcdTransaction {
  /// The conditions. An empty value requires that the key does not exist.
  std::map<std::string, std::string> expected = {};
  std::map<std::string, std::string> puts = {};
  std::vector<std::string> deletes = {};
  std::vector<std::string> otherwise_read = {};  // The keys to return if a condition fails.
};

struct EtcdResult {
  bool succeeded = false;
  std::map<std::string, std::string> values;
};

/// Sends a transaction. `client` must not be busy. The only error is Unavailable.
void RunEtcdTransaction(EtcdApi& client, const EtcdTransaction& transaction,
                        ResultCallback<EtcdResult> done);

}  // namespace sixfold::control
