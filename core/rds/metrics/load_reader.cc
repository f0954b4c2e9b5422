#include "core/rds/metrics/load_reader.h"

#include <algorithm>

#include "core/control/monitoring/load/recent_load.h"
#include "core/rds/action/cluster_lookup.h"

namespace sixfold::rds {
namespace {

constexpr int64_t kLoadPeriods[] = {1, 60, 300, 3600, 86'400};
constexpr int64_t kPreferredDataPoints = 200;
constexpr int64_t kSecondsRetentionS = control::RecentLoad::kRetentionSeconds;
constexpr int64_t kMinutesRetentionS = 7 * 86'400;

int64_t RoundDown(int64_t value, int64_t step) { return value / step * step; }
int64_t RoundUp(int64_t value, int64_t step) { return RoundDown(value + step - 1, step); }

int64_t PeriodOfRequest(const Parameters& parameters, int64_t duration_s) {
  if (const auto period = parameters.Integer("PeriodInSeconds", INT32_MIN, INT32_MAX)) {
    if (std::ranges::contains(kLoadPeriods, *period)) return *period;
    throw AwsError(kInvalidParameterValue, "PeriodInSeconds must be 1, 60, 300, 3600 or 86400.");
  }
  for (const int64_t period : kLoadPeriods)
    if (duration_s / period <= kPreferredDataPoints) return period;
  return *std::rbegin(kLoadPeriods);
}

/// Converts a native series, which starts at `from_s`, to the steps of `window`.
LoadPart PartOfSeries(const Json& series, int64_t from_s, int64_t step_s,
                      const LoadWindow& window) {
  LoadPart part{series.at("name"), series.at("average"), std::vector<double>(window.steps())};
  const double weight = static_cast<double>(step_s) / static_cast<double>(window.step_s);
  for (const Json& value : series.at("values")) {
    if (from_s >= window.from_s && from_s < window.to_s)
      part.values[static_cast<size_t>((from_s - window.from_s) / window.step_s)] +=
          value.get<double>() * weight;
    from_s += step_s;
  }
  return part;
}

}  // namespace

LoadWindow LoadWindow::OfRequest(const Call& call, bool needs_texts) {
  const int64_t start_us = call.parameters.RequiredTime("StartTime");
  const int64_t end_us = call.parameters.RequiredTime("EndTime");
  if (start_us >= end_us)
    throw AwsError(kInvalidParameterValue, "StartTime must be earlier than EndTime.");
  const int64_t now_s = call.clock.WallMicros() / 1'000'000;
  const int64_t start_s = start_us / 1'000'000, end_s = RoundUp(end_us, 1'000'000) / 1'000'000;
  int64_t step_s = PeriodOfRequest(call.parameters, end_s - start_s);
  if (step_s == 1 && !needs_texts && start_s < now_s - kSecondsRetentionS - 1) step_s = 60;
  const bool by_second = step_s == 1 || needs_texts;
  const int64_t last_s = by_second ? now_s : RoundUp(now_s, 60);
  const int64_t first_s = last_s - (by_second ? kSecondsRetentionS : kMinutesRetentionS);
  const LoadWindow window{std::max(RoundDown(start_s, step_s), first_s),
                          std::min(RoundUp(end_s, step_s), last_s), step_s, by_second};
  if (window.from_s >= window.to_s)
    throw AwsError(kInvalidParameterValue, "The time range must overlap the last {}.",
                   needs_texts ? "hour, for which the texts of statements are kept" : "7 days");
  return window;
}

LoadReader::LoadReader(const Call& call) : call_(call) {
  if (call.parameters.RequiredText("ServiceType") != "RDS")
    throw AwsError(kInvalidParameterValue, "ServiceType must be RDS.");
  const std::string identifier = call.parameters.RequiredText("Identifier");
  const auto found = FindInstances(call.control, call.account, identifier);
  if (found.size() != 1)
    throw AwsError(kInvalidParameterValue, "No DB instance has the DbiResourceId {}.", identifier);
  cluster_ = found.front().cluster.at("id");
  instance_ = found.front().instance.at("id");
}

LoadResult LoadReader::Read(const LoadWindow& window, const DimensionGroup& group,
                            const LoadFilter& filter, int64_t limit) const {
  ControlRequest request{.path = "/v1/load", .conflict = kInvalidParameterValue};
  request.query = {{"instance", instance_},
                   {"by", std::string(group.native)},
                   {"to", std::to_string(window.to_s)},
                   {"limit", std::to_string(limit)}};
  for (const auto& [filtered, value] : filter) request.query[std::string(filtered->native)] = value;
  if (window.by_second) {
    request.query["seconds"] = std::to_string(window.to_s - window.from_s);
  } else {
    request.query["minutes"] = std::to_string((window.to_s - window.from_s) / 60);
    request.query["step_minutes"] = std::to_string(window.step_s / 60);
  }
  const Json load = call_.control.Send(cluster_, request);
  const Json coverage = load.value("coverage", Json::object());
  LoadResult result{{}, coverage.value("from", window.from_s), coverage.value("to", window.to_s)};
  for (const Json& series : load.at("series"))
    result.parts.push_back(PartOfSeries(series, load.at("from"), load.at("step_s"), window));
  return result;
}

std::optional<std::string> LoadReader::Resolve(const LoadWindow& window, std::string_view dimension,
                                               const std::string& value) const {
  const LoadResult load = Read(window, GroupOfDimension(dimension), {}, kMaxParts);
  for (const LoadPart& part : load.parts)
    if (DimensionValue(dimension, part.name) == value) return part.name;
  return std::nullopt;
}

LoadFilter LoadReader::FilterOf(const LoadWindow& window, const Parameters& request) const {
  LoadFilter filter;
  const auto given = request.Structure("Filter");
  if (!given) return filter;
  for (const auto& entry : given->json().items()) {
    const std::string& dimension = entry.key();
    const DimensionGroup* const group = &GroupOfDimension(dimension);
    if (dimension.ends_with(".type") || filter.contains(group))
      throw AwsError(kInvalidParameterValue,
                     "A filter may use one dimension of each group, but not db.wait_event.type.");
    const std::string value = given->Text(dimension).value_or("");
    // An ID that is not found stays as it is, and so matches nothing.
    filter[group] =
        dimension.ends_with("id") ? Resolve(window, dimension, value).value_or(value) : value;
  }
  return filter;
}

bool NeedsTexts(const Parameters& request) {
  for (const char* name : {"GroupBy", "PartitionBy"})
    if (const auto grouping = request.Structure(name);
        grouping && Grouping(*grouping).group.is_text())
      return true;
  if (const auto filter = request.Structure("Filter"))
    for (const auto& entry : filter->json().items())
      if (GroupOfDimension(entry.key()).is_text()) return true;
  return false;
}

}  // namespace sixfold::rds
