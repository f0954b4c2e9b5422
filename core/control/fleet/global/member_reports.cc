#include "core/control/fleet/global/member_reports.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

/// A report that is this much older than the known one comes from a clock that was set back.
constexpr int64_t kReportClockStepUs = 60'000'000;

nlohmann::json MemberReportJson(const MemberReport& report) {
  nlohmann::json instances = nlohmann::json::array();
  for (const topology::GlobalInstanceStatus& each : report.instances)
    instances.push_back(nlohmann::json::array(
        {each.id, each.writer, each.durable_lsn, each.applied_lsn, each.replica_lag_us}));
  return {{"measured_us", report.measured_us},
          {"state", report.state},
          {"problem", report.problem},
          {"has_ready_instance", report.has_ready_instance},
          {"binary_log", report.binary_log},
          {"replication", report.replication ? report.replication->ToJson() : ""},
          {"instances", std::move(instances)}};
}

MemberReport MemberReportOf(const nlohmann::json& json) {
  MemberReport report{json.at("measured_us"), json.at("state"), json.at("problem"),
                      json.at("has_ready_instance")};
  auto replication =
      topology::ReplicatorStatus::FromJson(json.at("replication").get<std::string>());
  if (replication.ok()) report.replication = *std::move(replication);
  for (const nlohmann::json& each : json.at("instances"))
    report.instances.push_back({each.at(0), each.at(1), each.at(2), each.at(3), each.at(4)});
  report.binary_log = json.value("binary_log", false);
  return report;
}

}  // namespace

bool MemberReports::Put(const std::string& key, MemberReport report) {
  Entry& entry = entries_[key];
  const bool changed = entry.report.state != report.state ||
                       entry.report.has_ready_instance != report.has_ready_instance;
  entry = {std::move(report), clock_.MonotonicMillis()};
  return changed;
}

const MemberReport* MemberReports::Last(const std::string& key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? nullptr : &found->second.report;
}

const MemberReport* MemberReports::Fresh(const std::string& key) const {
  const MemberReport* const report = Last(key);
  if (report == nullptr) return nullptr;
  return clock_.MonotonicMillis() - entries_.at(key).received_ms < kFreshMs ? report : nullptr;
}

std::string MemberReports::StateOf(const std::string& key) const {
  const MemberReport* const report = Fresh(key);
  return report != nullptr ? report->state : "unreachable";
}

std::string MemberReports::Encode() const {
  nlohmann::json json = nlohmann::json::object();
  for (const auto& [key, entry] : entries_)
    if (Fresh(key) != nullptr) json[key] = MemberReportJson(entry.report);
  return FormatJsonLossy(json);
}

Status MemberReports::Merge(std::string_view text) {
  try {
    const auto reports = ParseJsonText(text);
    for (const auto& [key, json] : reports.items()) {
      MemberReport report = MemberReportOf(json);
      const MemberReport* const known = Last(key);
      if (known == nullptr || report.measured_us > known->measured_us ||
          report.measured_us < known->measured_us - kReportClockStepUs)
        Put(key, std::move(report));
    }
    return OkStatus();
  } catch (const nlohmann::json::exception& error) {
    return InvalidArgument("the reports are malformed: {}", error.what());
  }
}

}  // namespace sixfold::control
