#include "core/control/cluster/backup/backup_status.h"

#include <algorithm>

#include "core/base/utc_time.h"
#include "core/control/host/peers/host_report.h"

namespace sixfold::control {

void BackupStatus::MeasureLag(int64_t now_us) {
  lag_us = ahead_us = 0;
  if (intervals.empty()) return;
  const int64_t age_us = now_us - latest_restorable_us();
  if (const int64_t us = std::max(-age_us, repeats_us); us > kToleratedClockSkewUs) ahead_us = us;
  // The times of a wrong clock say nothing about the progress of the backup.
  const bool wrong_clock = age_us < 0 || repeats_us != 0 || skew_us != 0;
  lag_us = std::max<int64_t>(0, wrong_clock && confirmed_us != 0 ? now_us - confirmed_us : age_us);
}

std::string_view BackupStatus::state() const {
  if (!enabled()) return "disabled";
  if (!error.empty()) return "failing";
  if (intervals.empty()) return "starting";
  return lagging ? "lagging" : "ok";
}

std::vector<std::pair<std::string, std::string>> BackupStatus::Warnings() const {
  std::vector<std::pair<std::string, std::string>> warnings;
  if (!error.empty()) warnings.emplace_back("error", "the backup is not advancing: " + error);
  if (state() == "lagging")
    warnings.emplace_back("lag", fmt::format("the backup is {} s behind the database; check the "
                                             "speed of the backup location",
                                             lag_us / 1'000'000));
  if (repeats_us > kToleratedClockSkewUs)
    warnings.emplace_back(
        "clock",
        fmt::format("the writer's clock went back and repeats earlier times for another {} "
                    "s, so new commits cannot be restored by time; correct the clock if "
                    "it is wrong, or else take snapshots until then",
                    repeats_us / 1'000'000));
  // On a single host, a difference lasts only until the backup has read the step from the log.
  else if (!host.empty() && (ahead_us != 0 || skew_us != 0))
    warnings.emplace_back(
        "clock", fmt::format("the writer's clock differs from that of another host by about {} s, "
                             "and restorable times follow the writer's; synchronize the clocks",
                             std::max(ahead_us, std::abs(skew_us)) / 1'000'000));
  if (gap_us != 0)
    warnings.emplace_back("gap",
                          fmt::format("the backup has a gap, which was detected at {}; "
                                      "`sixfoldctl backup show` lists the restorable periods",
                                      FormatUtcSeconds(gap_us)));
  if (!damage.empty())
    warnings.emplace_back("damage", fmt::format("the backup is damaged: {}; check its storage. "
                                                "`sixfoldctl backup show` lists the periods that "
                                                "can be restored",
                                                damage));
  if (exceeds_share)
    warnings.emplace_back("share",
                          "the backup exceeds backup.max_disk_percent, and keeps all its history "
                          "only while the disk has room; raise the limit or set backup.url");
  if (low_on_space)
    warnings.emplace_back("space",
                          "the disk of the backup is nearly full, so its history will be thinned "
                          "out; free disk space, delete snapshots or set backup.url");
  if (shortened)
    warnings.emplace_back("window",
                          "the backup has given up some times for lack of space; `sixfoldctl "
                          "backup show` lists the restorable periods");
  if (lost_old_point)
    warnings.emplace_back("old point",
                          "the backup has lost its oldest restorable time for lack of space, and "
                          "cannot undo a change that is an hour old; give it more space");
  if (verification && !verification->error.empty())
    warnings.emplace_back(
        "verification",
        fmt::format("the verification of the backup failed at {}: {}",
                    FormatUtcSeconds(verification->finished_us), verification->error));
  return warnings;
}

std::string FormatUtcSeconds(int64_t unix_us) {
  return FormatUtcTime(unix_us - unix_us % 1'000'000);
}

}  // namespace sixfold::control
