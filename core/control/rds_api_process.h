// RdsApiProcess runs `sixfold-rds-api` while the applied configuration has the section `rds_api`.
// It belongs to the first deployment of the configuration file.
//
// sixfoldd owns the listening socket, so clients wait in its queue while the process restarts. The
// process has no durable state and can do nothing without sixfoldd. It is therefore never adopted:
// it exits when sixfoldd does, and the next sixfoldd starts a new one.
//
// All methods run on the event loop's thread.
#pragma once

#include <optional>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/host/supervisor/process_table.h"

namespace sixfold::control {

struct ChangeSummary;

class RdsApiProcess {
 public:
  /// Listens on the address in the applied configuration. Returns AlreadyExists if it is in use.
  Status Open(const Config& file) { return Listen(file.rds_api); }
  /// Adds the process to `table`, and starts it if the API is enabled.
  void Start(ProcessTable& table);
  /// Follows a change of `rds_api` in the applied configuration, and describes it in `summary`.
  void Apply(const Config& file, ChangeSummary* summary);

  /// Returns the URL of the API, or an empty string if it is disabled.
  const std::string& url() const { return url_; }
  /// Returns the path of the API's certificate, or an empty string if it has none.
  std::string certificate_file() const { return settings_ ? settings_->tls_cert : ""; }

 private:
  Status Listen(const std::optional<RdsApiConfig>& wanted);

  std::optional<RdsApiConfig> settings_;  // The settings of the listening socket and the process.
  UniqueFd socket_;
  std::string url_;
  Supervised* child_ = nullptr;  // Null until Start().
};

}  // namespace sixfold::control
