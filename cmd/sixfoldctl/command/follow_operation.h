// Starts a long operation of sixfoldd and follows it, with its progress on standard error.
// Interrupting sixfoldctl does not cancel the operation.
#pragma once

#include <functional>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/api/api_server.h"
#include "core/control/store/operations/operation_record.h"

namespace CLI {
class App;
}

namespace sixfold::control {

struct FollowOptions {
  bool as_json = false;  // Prints the operation's record instead of text.
  bool no_wait = false;  // Returns as soon as the operation is recorded.
};

/// Converts the result of a successful operation, a JSON object, to the text for the user.
using DescribeResult = std::function<std::string(const JsonObject& result)>;

/// Adds the flag --no-wait to a command.
void AddNoWaitFlag(CLI::App& command, bool& no_wait);

/// Sends a request whose response is {"operation": ...}, follows the operation to its end, and
/// prints its outcome. Returns the exit status, which is 1 if it fails or is cancelled.
int RunOperation(const ClusterConfig& cluster, const ApiRequest& request,
                 const FollowOptions& options, const DescribeResult& describe);

/// Sends a request whose response is {"operation": ...}, and returns that record.
StatusOr<OperationRecord> RequestOperation(const ClusterConfig& cluster, const ApiRequest& request);
/// Shows the progress of an operation until it ends, and returns its final record. Waits up to a
/// minute for a sixfoldd that restarts.
StatusOr<OperationRecord> FollowOperation(const ClusterConfig& cluster, OperationRecord operation);
/// Prints the outcome of a finished operation and returns the exit status.
int ReportOperation(const OperationRecord& operation, bool as_json, const DescribeResult& describe);
/// Returns text such as "loading rows: 42%".
std::string ProgressText(const OperationProgress& progress);

}  // namespace sixfold::control
