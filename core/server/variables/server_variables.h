// ServerVariables owns the global system variables of a compute process and the two sources that
// set them at startup: the parameters in the cluster's configuration, and SET PERSIST. parameters.h
// gives their order of precedence.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/server/variables/parameters.h"
#include "core/server/variables/persisted_variables.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/table_name_case.h"

namespace sixfold::server {

class Instance;

/// The accounts that the variables read_only and super_read_only prevent from changing data.
enum class ReadOnlyScope : uint8_t { kNoAccounts, kOrdinaryAccounts, kAllAccounts };

class ServerVariables {
 public:
  /// The arguments must outlive this object. Persisted variables are stored in `instance`'s volume.
  ServerVariables(const Clock& clock, Instance& instance);

  /// Sets the variables that describe this host and instance, such as hostname and datadir, and
  /// creates the directory of secure_file_priv. Call it before Parameters::Initialize(), which
  /// takes the current values as the defaults.
  void SetStartupValues(const ClusterConfig& cluster, const std::string& instance_id);

  GlobalVariables& globals() { return globals_; }
  PersistedVariables& persisted() { return persisted_; }
  Parameters& parameters() { return parameters_; }
  TableNameCase& table_name_case() { return table_name_case_; }

  /// Returns the time that a client has to log in, in milliseconds.
  uint64_t connect_timeout_ms() const;
  /// Returns the scope as of the last UpdateReadOnlyScope(). It takes no lock, because every
  /// statement calls it.
  ReadOnlyScope read_only_scope() const { return read_only_.load(std::memory_order_relaxed); }
  /// Derives read_only_scope() from the current values of the variables.
  void UpdateReadOnlyScope();

 private:
  GlobalVariables globals_;
  PersistedVariables persisted_;
  Parameters parameters_;
  TableNameCase table_name_case_;
  std::atomic<ReadOnlyScope> read_only_{ReadOnlyScope::kNoAccounts};
};

}  // namespace sixfold::server
