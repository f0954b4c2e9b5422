// RemoteStorage connects the client of the read servers (storage/remote) to the SQL engine. It
// sends the scans that sessions push down, and reports the client's counters. Thread-safe.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/engine/plan/services/read_servers.h"
#include "storage/access/cluster_volume.h"

namespace sixfold::server {

class RemoteStorage final : public plan::ReadServers {
 public:
  /// `client` must outlive the object.
  explicit RemoteStorage(storage::remote::RemoteVolumeReader& client) : client_(client) {}

  StatusOr<plan::PartialEvaluation> Evaluate(Lsn lsn, std::string_view begin, std::string_view end,
                                             std::string_view request) override;

  /// Returns the names and values of the Sixfold_remote_* status variables.
  std::vector<std::pair<std::string, std::string>> StatusVariables() const;

 private:
  storage::remote::RemoteVolumeReader& client_;
};

}  // namespace sixfold::server
