#include "core/control/monitoring/load/recent_load.h"

#include <algorithm>

namespace sixfold::control {
namespace {

constexpr int64_t kSecondsKeptByInstance = 120;  // See core/server/monitor/load_samples.h.

bool RowMatches(const RecentLoad::Row& row, const LoadQuery& query) {
  for (size_t i = 0; i < kLoadDimensions; ++i)
    if (query.filters[i] && *query.filters[i] != *row.dimensions[i]) return false;
  return row.at_s >= query.from_s && row.at_s < query.to_s;
}

}  // namespace

void RecentLoad::Add(const std::string& instance, const std::vector<Row>& rows, int64_t now_s) {
  const int64_t oldest_s = now_s - kRetentionSeconds;
  std::erase_if(samples_, [&](const auto& entry) { return entry.second.coverage.to_s < oldest_s; });
  auto& [kept, coverage] = samples_[instance];
  if (coverage.to_s == 0) coverage.from_s = now_s - kSecondsKeptByInstance;
  coverage = {std::max(coverage.from_s, oldest_s), now_s};
  kept.insert(kept.end(), rows.begin(), rows.end());
  if (kept.size() > kMaxRows)
    coverage.from_s = std::max(coverage.from_s, kept[kept.size() - kMaxRows - 1].at_s + 1);
  while (!kept.empty() && kept.front().at_s < coverage.from_s) kept.pop_front();
}

std::vector<LoadSeries> RecentLoad::Query(const LoadQuery& query) const {
  const auto samples = samples_.find(query.instance);
  if (samples == samples_.end()) return {};
  const auto seconds = static_cast<size_t>(query.to_s - query.from_s);
  std::map<std::string_view, std::vector<const Row*>> groups;
  for (const Row& row : samples->second.rows)
    if (RowMatches(row, query))
      groups[*row.dimensions[static_cast<size_t>(query.by)]].push_back(&row);

  std::vector<LoadSeries> series;
  for (const auto& [name, rows] : groups) {
    LoadSeries& one = series.emplace_back(LoadSeries{.name = std::string(name), .values = {}});
    for (const Row* row : rows) one.average += row->sessions / static_cast<double>(seconds);
  }
  std::ranges::stable_sort(series, std::greater(), &LoadSeries::average);
  series.resize(std::min(series.size(), query.max_series));
  for (LoadSeries& one : series) {
    one.values.resize(seconds);
    for (const Row* row : groups.at(one.name))
      one.values[static_cast<size_t>(row->at_s - query.from_s)] += row->sessions;
  }
  return series;
}

RecentLoad::Coverage RecentLoad::CoverageOf(const std::string& instance) const {
  const auto samples = samples_.find(instance);
  return samples == samples_.end() ? Coverage() : samples->second.coverage;
}

}  // namespace sixfold::control
