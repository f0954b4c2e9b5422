// AdminAuditLog records administrative requests with the identity of their callers. sixfoldd and
// sixfold-rds-api append to the same file, one JSON object on each line
// (docs/how-to/admin-audit.md).
//
// A request is recorded before it is executed, and its result afterwards, so a crash cannot hide an
// action. The file is opened for each line, so other programs may rotate it at any time. A failure
// to write is logged and does not stop the request: a full or hung disk must not prevent a
// failover.
//
// The class is thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "core/base/clock.h"
#include "core/base/runtime/write_queue.h"

namespace sixfold::control {

/// The name of the file in the log directory of a deployment.
inline constexpr char kAdminAuditProgram[] = "admin-audit";

struct AuditedRequest {
  std::string caller;      // For example "user root" or "access key AKIAEXAMPLE".
  std::string address;     // The client's IP address; empty for a Unix socket.
  std::string action;      // For example "POST /v1/failover" or "rds:DeleteDBCluster".
  std::string cluster;     // Empty if the parameters name the cluster.
  std::string parameters;  // A JSON document. Secrets in it are not recorded.
};

class AdminAuditLog {
 public:
  /// `clock` must outlive the object.
  AdminAuditLog(const Clock& clock, std::string path) : clock_(clock), path_(std::move(path)) {}

  /// Records a request. `request_id` connects it with its result.
  void RecordRequest(const std::string& request_id, const AuditedRequest& request) const;
  /// Records the outcome of a request. `error` is empty if it succeeded.
  void RecordResult(const std::string& request_id, int http_status, std::string_view error) const;

 private:
  void Append(const std::string& line) const;

  const Clock& clock_;
  const std::string path_;
  /// Copies of the object share the queue.
  const std::shared_ptr<WriteQueue> writes_ = std::make_shared<WriteQueue>(/*timeout_ms=*/500);
};

/// Returns a random UUID that identifies a request.
std::string NewRequestId();

}  // namespace sixfold::control
