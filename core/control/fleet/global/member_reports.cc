#include "core/control/fleet/global/member_reports.h"

namespace sixfold::control {
namespace {

/// A report that is this much older than the known one comes from a clock that was set back.
constexpr int64_t kReportClockStepUs = 60'000'000;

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

MemberReports::ByKey MemberReports::AllFresh() const {
  ByKey reports;
  for (const auto& [key, entry] : entries_)
    if (Fresh(key) != nullptr) reports[key] = entry.report;
  return reports;
}

void MemberReports::Merge(const ByKey& reports) {
  for (const auto& [key, report] : reports) {
    const MemberReport* const known = Last(key);
    if (known == nullptr || report.measured_us > known->measured_us ||
        report.measured_us < known->measured_us - kReportClockStepUs)
      Put(key, report);
  }
}

}  // namespace sixfold::control
