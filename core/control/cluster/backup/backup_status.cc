#include "core/control/cluster/backup/backup_status.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/control/host/peers/clock_skew.h"

namespace sixfold::control {
namespace {

using BackupJson = nlohmann::ordered_json;

BackupJson VerificationToJson(const BackupVerification& verification) {
  return {{"ok", verification.error.empty()},
          {"url", verification.url},
          {"finished_us", verification.finished_us},
          {"error", verification.error},
          {"lsn", verification.lsn},
          {"bytes", verification.bytes}};
}

BackupVerification VerificationFromJson(const BackupJson& json) {
  return {json.at("url"), json.at("finished_us"), json.at("error"), json.at("lsn"),
          json.at("bytes")};
}

BackupStatus BackupStatusFromJson(const BackupJson& json) {
  BackupStatus status;
  const auto read = [&json](const char* key, auto& field) { field = json.value(key, field); };
  json.at("url").get_to(status.url);
  read("retention_days", status.retention_days);
  read("verify_interval_s", status.verify_interval_s);
  read("host", status.host);
  read("pid", status.pid);
  read("restarts", status.restarts);
  read("updated_us", status.updated_us);
  read("stored_bytes", status.stored_bytes);
  read("uploaded_lsn", status.uploaded_lsn);
  read("exporting", status.exporting);
  read("shortened", status.shortened);
  read("exceeds_share", status.exceeds_share);
  read("low_on_space", status.low_on_space);
  read("lost_old_point", status.lost_old_point);
  read("scrubbed_us", status.scrubbed_us);
  read("damage", status.damage);
  read("shares_disk", status.shares_disk);
  read("foreign", status.foreign);
  read("gap_us", status.gap_us);
  read("confirmed_us", status.confirmed_us);
  read("repeats_us", status.repeats_us);
  read("skew_us", status.skew_us);
  read("ahead_us", status.ahead_us);
  read("error", status.error);
  read("lag_us", status.lag_us);
  status.lagging = json.value("state", "") == "lagging";
  for (const BackupJson& interval : json.at("intervals"))
    status.intervals.push_back({interval.at("from_us"), interval.at("to_us")});
  if (json.contains("verification"))
    status.verification = VerificationFromJson(json["verification"]);
  return status;
}

}  // namespace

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
                                      "`sixfoldctl backup status` lists the restorable periods",
                                      FormatUtcSeconds(gap_us)));
  if (!damage.empty())
    warnings.emplace_back("damage", fmt::format("the backup is damaged: {}; check its storage. "
                                                "`sixfoldctl backup status` lists the periods that "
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
                          "backup status` lists the restorable periods");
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

std::string EncodeBackupStatus(const BackupStatus& status) {
  BackupJson json{{"state", status.state()},
                  {"url", status.url},
                  {"retention_days", status.retention_days},
                  {"verify_interval_s", status.verify_interval_s},
                  {"pid", status.pid},
                  {"restarts", status.restarts},
                  {"updated_us", status.updated_us},
                  {"earliest_restorable_us", status.earliest_restorable_us()},
                  {"latest_restorable_us", status.latest_restorable_us()},
                  {"lag_us", status.lag_us},
                  {"intervals", BackupJson::array()},
                  {"stored_bytes", status.stored_bytes},
                  {"uploaded_lsn", status.uploaded_lsn},
                  {"exporting", status.exporting},
                  {"shortened", status.shortened},
                  {"exceeds_share", status.exceeds_share},
                  {"low_on_space", status.low_on_space},
                  {"lost_old_point", status.lost_old_point},
                  {"scrubbed_us", status.scrubbed_us},
                  {"damage", status.damage},
                  {"shares_disk", status.shares_disk},
                  {"foreign", status.foreign},
                  {"gap_us", status.gap_us},
                  {"confirmed_us", status.confirmed_us},
                  {"repeats_us", status.repeats_us},
                  {"skew_us", status.skew_us},
                  {"ahead_us", status.ahead_us},
                  {"error", status.error}};
  for (const RestorableInterval& interval : status.intervals)
    json["intervals"].push_back({{"from_us", interval.from_us}, {"to_us", interval.to_us}});
  if (!status.host.empty()) json["host"] = status.host;
  if (status.verification) json["verification"] = VerificationToJson(*status.verification);
  return FormatJsonLossy(json);
}

StatusOr<BackupStatus> ParseBackupStatus(std::string_view text) {
  try {
    return BackupStatusFromJson(ParseJsonText<BackupJson>(text));
  } catch (const BackupJson::exception& error) {
    return Corrupt("the status of the backup is malformed: {}", error.what());
  }
}

std::string EncodeVerification(const BackupVerification& verification) {
  return FormatJsonLossy(VerificationToJson(verification));
}

StatusOr<BackupVerification> ParseVerification(std::string_view text) {
  try {
    return VerificationFromJson(ParseJsonText<BackupJson>(text));
  } catch (const BackupJson::exception& error) {
    return Corrupt("the result of the last verification is malformed: {}", error.what());
  }
}

std::string FormatUtcSeconds(int64_t unix_us) {
  return FormatUtcTime(unix_us - unix_us % 1'000'000);
}

}  // namespace sixfold::control
