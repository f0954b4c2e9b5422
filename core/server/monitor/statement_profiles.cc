#include "core/server/monitor/statement_profiles.h"

#include <sys/resource.h>
#include <unistd.h>

#include <utility>

#include "core/base/clock.h"
#include "core/base/text.h"

namespace sixfold::server {
namespace {

constexpr size_t kMaxProfiledBytes = 300;  // MySQL has the same limit.

StatementProfiles::Usage UsageOfThisThread() {
  rusage own{};
  ::getrusage(RUSAGE_THREAD, &own);
  const auto micros = [](const timeval& time) { return time.tv_sec * 1'000'000 + time.tv_usec; };
  return {micros(own.ru_utime),
          micros(own.ru_stime),
          {own.ru_nvcsw, own.ru_nivcsw, own.ru_inblock, own.ru_oublock, own.ru_msgsnd,
           own.ru_msgrcv, own.ru_majflt, own.ru_minflt, own.ru_nswap}};
}

StatementProfiles::Usage UsageSince(const StatementProfiles::Usage& before,
                                    StatementProfiles::Usage now) {
  now.user_us -= before.user_us;
  now.system_us -= before.system_us;
  for (size_t i = 0; i < now.counts.size(); ++i) now.counts[i] -= before.counts[i];
  return now;
}

}  // namespace

void StatementProfiles::set_on(bool on) {
  on_ = on;
  if (!on) Cancel();
}

void StatementProfiles::Begin() {
  Cancel();
  Enter("starting");
}

void StatementProfiles::Enter(std::string_view state) {
  if (in_progress() && stages_.back().state == state) return;
  Lap();
  stages_.push_back({state});
}

void StatementProfiles::Lap() {
  const uint64_t began_ns = std::exchange(lap_ns_, clock_.MonotonicNanos());
  const int thread = std::exchange(lap_thread_, ::gettid());
  const Usage before = std::exchange(lap_usage_, UsageOfThisThread());
  if (stages_.empty()) return;
  stages_.back().duration_ns = lap_ns_ - began_ns;
  if (thread == lap_thread_) stages_.back().usage = UsageSince(before, lap_usage_);
}

void StatementProfiles::Finish(std::string_view text, size_t max_profiles) {
  Lap();
  profiles_.push_back(
      {++last_id_, std::string(TruncateUtf8(text, kMaxProfiledBytes)), std::exchange(stages_, {})});
  if (profiles_.size() > max_profiles)
    profiles_.erase(profiles_.begin(), profiles_.end() - static_cast<ptrdiff_t>(max_profiles));
}

}  // namespace sixfold::server
