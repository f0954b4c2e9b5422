// CertificateKeeper keeps the server certificate of one cluster on this host current, and watches
// the expiry of all certificates that the cluster uses here. It inspects the files on another
// thread, periodically and after each change of the CA or the configuration. The instances need no
// signal, because they look at the files before each handshake.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>

#include "core/base/clock.h"
#include "core/base/runtime/blocking_calls.h"
#include "core/base/runtime/task_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/health/health.h"
#include "core/control/host/certificates/certificate_status.h"
#include "core/control/host/certificates/client_ca.h"
#include "core/protocol/certificate.h"

namespace sixfold::control {

/// Holds the outcome of one inspection.
struct CertificateFindings {
  std::vector<CertificateStatus> certificates;
  std::vector<std::string> problems;
  std::string ca_pem;    // The CA with which clients verify the server; empty if there is none.
  bool pending = false;  // True until the first server certificate has been issued or has failed.
};

class CertificateKeeper {
 public:
  struct Dependencies {
    TaskLoop& loop;
    const Clock& clock;
    const ClusterConfig& config;
    const ClientCa& ca;
    bool of_deployment = false;  // True for the directory of the deployment and its first cluster.
    /// Returns the certificate file of the RDS API, or an empty string.
    std::function<std::string()> rds_api_certificate = [] { return std::string(); };
  };

  /// The dependencies must outlive the object.
  explicit CertificateKeeper(Dependencies dependencies) : parts_(std::move(dependencies)) {}

  /// Begins an inspection if one is due. Call it at least once a second.
  void Poll();
  /// Inspects the files as soon as possible. Call it when the configuration has changed.
  void Refresh();

  const CertificateFindings& findings() const { return findings_; }
  /// Adds the reasons and warnings that concern certificates.
  void Report(Health* health) const;

 private:
  void Record(StatusOr<CertificateFindings> findings);

  const Dependencies parts_;
  CertificateFindings findings_{.pending = true};
  std::shared_ptr<const protocol::Signer> signer_;  // The CA of the latest inspection.
  uint64_t due_ms_ = 0;
  BlockingCalls calls_{parts_.loop};
};

}  // namespace sixfold::control
