#include "cmd/sixfoldctl/command/follow_operation.h"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "core/base/clock.h"
#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kOperationRequestTimeoutMs = 120'000;  // Validation may read a backup location.
constexpr uint64_t kRestartWaitMs = 60'000;
constexpr uint64_t kFirstAnswerWaitMs = 15'000;
constexpr uint64_t kProgressLineIntervalMs = 5'000;
constexpr unsigned kFollowIntervalUs = 25'000;

/// Shows progress on standard error. A terminal gets one line that is rewritten. Anything else gets
/// a line for each phase, and one every few seconds.
class ProgressDisplay {
 public:
  ~ProgressDisplay() {
    if (terminal_ && !shown_.empty()) fmt::print(stderr, "\r\033[K");
  }

  void Show(const OperationProgress& progress, uint64_t now_ms) {
    const std::string text = ProgressText(progress);
    if (text == shown_) return;
    if (!terminal_ && progress.phase == phase_ && now_ms - shown_ms_ < kProgressLineIntervalMs)
      return;
    if (terminal_)
      fmt::print(stderr, "\r\033[K{}", text);
    else if (!text.empty())
      fmt::print(stderr, "{}\n", text);
    shown_ = text;
    phase_ = progress.phase;
    shown_ms_ = now_ms;
  }

 private:
  const bool terminal_ = ::isatty(STDERR_FILENO) != 0;
  std::string shown_;
  std::string phase_;
  uint64_t shown_ms_ = 0;
};

/// Repeats a request that only reads, because the operation itself may be restarting sixfoldd.
StatusOr<OperationRecord> StartOrFindOperation(const ClusterConfig& cluster,
                                               const ApiRequest& request) {
  const SystemClock clock;
  const uint64_t deadline_ms = clock.MonotonicMillis() + kFirstAnswerWaitMs;
  for (;; ::usleep(kFollowIntervalUs)) {
    StatusOr<OperationRecord> found = RequestOperation(cluster, request);
    if (request.method != "GET" || !absl::IsUnavailable(found.status()) ||
        clock.MonotonicMillis() >= deadline_ms)
      return found;
  }
}

}  // namespace

void AddNoWaitFlag(CLI::App& command, bool& no_wait) {
  command.add_flag("--no-wait", no_wait, "Print the operation ID and return immediately");
}

std::string ProgressText(const OperationProgress& progress) {
  if (progress.total == 0 && progress.done > 0)
    return fmt::format("{}: {}", progress.phase, progress.done);
  if (progress.total == 0) return progress.phase;
  const double share = static_cast<double>(progress.done) / static_cast<double>(progress.total);
  return fmt::format("{}: {}%", progress.phase, static_cast<int>(100 * std::min(share, 1.0)));
}

StatusOr<OperationRecord> RequestOperation(const ClusterConfig& cluster,
                                           const ApiRequest& request) {
  ASSIGN_OR_RETURN(const std::string response,
                   SendApiRequest(cluster, request.method, request.path, request.body,
                                  kOperationRequestTimeoutMs));
  return ParseOperation(FormatJson(ParseJsonText<nlohmann::ordered_json>(response)["operation"]));
}

StatusOr<OperationRecord> FollowOperation(const ClusterConfig& cluster, OperationRecord operation) {
  const SystemClock clock;
  ProgressDisplay display;
  uint64_t answered_ms = clock.MonotonicMillis();
  while (!operation.finished()) {
    display.Show(operation.progress, clock.MonotonicMillis());
    ::usleep(kFollowIntervalUs);
    auto current = RequestOperation(cluster, {"GET", "/v1/operations/" + operation.id});
    if (current.ok()) {
      operation = *std::move(current);
      answered_ms = clock.MonotonicMillis();
    } else if (clock.MonotonicMillis() - answered_ms > kRestartWaitMs) {
      return Unavailable(
          "{0}. Operation {1} resumes when sixfoldd starts; follow it with `sixfoldctl operation "
          "wait {1}`",
          MessageOf(current.status()), operation.id);
    }
  }
  return operation;
}

int ReportOperation(const OperationRecord& operation, bool as_json,
                    const DescribeResult& describe) {
  if (as_json) PrintJson(nlohmann::ordered_json(operation));
  if (!operation.error.ok()) return ReportFailure(MessageOf(operation.error));
  if (!as_json) PrintMessage(describe(operation.result));
  return 0;
}

int RunOperation(const ClusterConfig& cluster, const ApiRequest& request,
                 const FollowOptions& options, const DescribeResult& describe) {
  const auto started = StartOrFindOperation(cluster, request);
  if (!started.ok()) return ReportFailure(MessageOf(started.status()));
  if (options.no_wait)
    return ReportSuccess(options.as_json, nlohmann::ordered_json(*started), started->id);
  const auto finished = FollowOperation(cluster, *started);
  if (!finished.ok()) return ReportFailure(MessageOf(finished.status()));
  return ReportOperation(*finished, options.as_json, describe);
}

}  // namespace sixfold::control
