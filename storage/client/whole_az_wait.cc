#include "storage/client/whole_az_wait.h"

#include "core/base/blocking.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kWholeAzWaitMs = 3'000;
constexpr uint64_t kWholeAzWaitInOutageMs = 100;
constexpr uint64_t kWholeAzOutageMs = 15'000;  // It exceeds the intervals of the periodic callers.
constexpr uint64_t kWholeAzRetryUs = 20'000;

}  // namespace

Status WholeAzWait::Run(const Clock& clock, absl::FunctionRef<void(uint64_t us)> sleep,
                        absl::FunctionRef<Status()> read) {
  const uint64_t start_ms = clock.MonotonicMillis();
  const uint64_t wait_ms = start_ms < outage_until_ms_ ? kWholeAzWaitInOutageMs : kWholeAzWaitMs;
  Status status = read();
  for (; absl::IsUnavailable(status) && clock.MonotonicMillis() < start_ms + wait_ms;
       status = read()) {
    const BlockingScope blocking;
    sleep(kWholeAzRetryUs);
  }
  outage_until_ms_ = absl::IsUnavailable(status) ? clock.MonotonicMillis() + kWholeAzOutageMs : 0;
  if (!absl::IsUnavailable(status)) return status;
  constexpr std::string_view kProblem =
      "cannot read the backtrack window, because no AZ has all of its storage nodes in service";
  if (MessageOf(status).starts_with(kProblem)) return status;  // It is from a remote source.
  return Unavailable("{} ({}); see `sixfoldctl node list`", kProblem, MessageOf(status));
}

}  // namespace sixfold::storage
