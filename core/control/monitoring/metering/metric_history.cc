#include "core/control/monitoring/metering/metric_history.h"

#include <absl/strings/str_split.h>

#include <algorithm>

#include "core/base/bytes.h"

namespace sixfold::control {
namespace {

using MetricRow = std::array<MetricStatistics, kMetricCount>;
static_assert(kMetricCount <= 64, "SourceSummary has one bit for each metric");

constexpr char kSourceKeyPrefix[] = "s";

std::string SourceName(const MetricSource& source) {
  return fmt::format("{}/{}/{}", source.cluster, source.instance, source.role);
}

std::string EncodeMetricRow(const MetricRow& row) {
  std::string bytes;
  for (size_t metric = 0; metric < row.size(); ++metric) {
    const auto& [count, sum, minimum, maximum] = row[metric];
    if (count == 0) continue;
    const bool single = count == 1 && minimum == sum && maximum == sum;
    PutFixed(&bytes, static_cast<uint8_t>(metric));
    PutFixed(&bytes, static_cast<uint8_t>(single ? 0 : count));
    PutFixed(&bytes, sum);
    if (single) continue;
    PutFixed(&bytes, minimum);
    PutFixed(&bytes, maximum);
  }
  return bytes;
}

/// Skips an incomplete entry, and the metrics that only a newer release knows.
MetricRow DecodeMetricRow(std::string_view bytes) {
  MetricRow row;
  for (ByteReader reader(bytes); !reader.empty();) {
    const auto metric = reader.Fixed<uint8_t>();
    const auto count = reader.Fixed<uint8_t>();
    const auto sum = reader.Fixed<double>();
    MetricStatistics statistics{1, sum, sum, sum};
    if (count != 0) statistics = {count, sum, reader.Fixed<double>(), reader.Fixed<double>()};
    if (reader.ok() && metric < row.size()) row[metric] = statistics;
  }
  return row;
}

SourceSummary DecodeSourceSummary(std::string_view bytes) {
  ByteReader reader(bytes);
  return {reader.Fixed<int64_t>(), reader.Fixed<uint64_t>()};
}

void AddToSummary(int64_t start_s, const MetricRow& row, SourceSummary* summary) {
  summary->last_s = std::max(summary->last_s, start_s);
  for (size_t metric = 0; metric < row.size(); ++metric)
    if (row[metric].count != 0) summary->metrics |= uint64_t{1} << metric;
}

}  // namespace

void MetricStatistics::Merge(const MetricStatistics& other) {
  if (other.count == 0) return;
  minimum = count == 0 ? other.minimum : std::min(minimum, other.minimum);
  maximum = count == 0 ? other.maximum : std::max(maximum, other.maximum);
  sum += other.sum;
  count += other.count;
}

PeriodRows MetricHistory::Rows(const MetricSource& source, int64_t period_s) const {
  return {store_, (period_s == kMinuteSeconds ? "m" : "h") + SourceName(source), period_s};
}

void MetricHistory::Add(const MetricSource& source, int64_t at_s, const MetricSample& sample) {
  Accumulator& accumulator =
      open_[at_s - at_s % kMinuteSeconds][source][static_cast<size_t>(sample.metric)];
  accumulator.samples.Merge({1, sample.value, sample.value, sample.value});
  accumulator.weighted_sum += sample.value * sample.weight;
  accumulator.weight += sample.weight;
}

MetricHistory::Row MetricHistory::RowOf(const OpenMinute& minute) {
  Row row;
  for (size_t metric = 0; metric < kMetricCount; ++metric) {
    const auto& [samples, weighted_sum, weight] = minute[metric];
    if (samples.count == 0) continue;
    if (DefinitionOf(static_cast<Metric>(metric)).is_amount) {
      row[metric] = {1, samples.sum, samples.sum, samples.sum};
      continue;
    }
    // The clamping undoes rounding errors.
    const double average =
        std::clamp(weight == 0 ? 0 : weighted_sum / weight, samples.minimum, samples.maximum);
    row[metric] = {1, average, samples.minimum, samples.maximum};
  }
  return row;
}

Status MetricHistory::Flush(int64_t before_s) {
  Status status;
  while (!open_.empty() && open_.begin()->first < before_s) {
    const auto minute = open_.extract(open_.begin());
    status.Update(WriteMinute(minute.key(), minute.mapped()));
  }
  return status;
}

Status MetricHistory::WriteMinute(int64_t start_s,
                                  const std::map<MetricSource, OpenMinute>& sources) {
  KeyStore::Changes changes;
  for (const auto& [source, minute] : sources)
    RETURN_IF_ERROR(AddChanges(source, start_s, RowOf(minute), &changes));
  return store_.WriteLater(changes);
}

Status MetricHistory::AddChanges(const MetricSource& source, int64_t start_s, const Row& row,
                                 KeyStore::Changes* changes) const {
  const std::string minute_key = Rows(source, kMinuteSeconds).Key(start_s);
  const std::string hour_key = Rows(source, kHourSeconds).Key(start_s);
  const std::string source_key = kSourceKeyPrefix + SourceName(source);
  ASSIGN_OR_RETURN(const auto stored_minute, store_.Get(minute_key));
  if (stored_minute) return OkStatus();  // Invariant 1.
  ASSIGN_OR_RETURN(const auto stored_hour, store_.Get(hour_key));
  ASSIGN_OR_RETURN(const auto stored_source, store_.Get(source_key));

  Row hour = DecodeMetricRow(stored_hour.value_or(""));
  for (size_t metric = 0; metric < kMetricCount; ++metric) hour[metric].Merge(row[metric]);
  SourceSummary summary = DecodeSourceSummary(stored_source.value_or(""));
  AddToSummary(start_s, row, &summary);
  std::string encoded_summary;
  PutFixed(&encoded_summary, summary.last_s);
  PutFixed(&encoded_summary, summary.metrics);
  changes->emplace_back(minute_key, EncodeMetricRow(row));
  changes->emplace_back(hour_key, EncodeMetricRow(hour));
  changes->emplace_back(source_key, std::move(encoded_summary));
  return OkStatus();
}

Status MetricHistory::Expire(int64_t now_s) {
  ASSIGN_OR_RETURN(const auto sources, Sources());
  KeyStore::Changes changes;
  for (const auto& [period_s, longest_s] : {std::pair(kMinuteSeconds, kMinuteRetentionSeconds),
                                            std::pair(kHourSeconds, kHourRetentionSeconds)}) {
    int64_t sharers = 0;
    for (const auto& [source, summary] : sources) sharers += summary.last_s >= now_s - longest_s;
    const int64_t retained_s =
        std::min(longest_s, max_rows_ / std::max<int64_t>(sharers, 1) * period_s);
    for (const auto& [source, summary] : sources)
      RETURN_IF_ERROR(Rows(source, period_s).DeleteBefore(now_s - retained_s, &changes));
  }
  for (const auto& [source, summary] : sources)
    if (summary.last_s < now_s - kHourRetentionSeconds)
      changes.emplace_back(kSourceKeyPrefix + SourceName(source), std::nullopt);
  return store_.WriteLater(changes);
}

StatusOr<std::map<MetricSource, SourceSummary>> MetricHistory::Sources() const {
  std::map<MetricSource, SourceSummary> sources;
  RETURN_IF_ERROR(store_.Scan(kSourceKeyPrefix, [&](std::string_view key, std::string_view value) {
    if (!key.starts_with(kSourceKeyPrefix)) return false;
    const std::vector<std::string> parts = absl::StrSplit(std::string(key.substr(1)), '/');
    if (parts.size() == 3) sources[{parts[0], parts[1], parts[2]}] = DecodeSourceSummary(value);
    return true;
  }));
  for (const auto& [start_s, minutes] : open_)
    for (const auto& [source, minute] : minutes)
      AddToSummary(start_s, RowOf(minute), &sources[source]);
  return sources;
}

StatusOr<HistorySeries> MetricHistory::Query(const HistoryQuery& query) const {
  ASSIGN_OR_RETURN(const auto sources, Sources());
  HistorySeries series;
  for (const auto& [source, summary] : sources) {
    if (source.cluster == query.cluster &&
        query.instance.value_or(source.instance) == source.instance &&
        query.role.value_or(source.role) == source.role)
      RETURN_IF_ERROR(QuerySource(source, query, &series));
  }
  return series;
}

Status MetricHistory::QuerySource(const MetricSource& source, const HistoryQuery& query,
                                  HistorySeries* series) const {
  const std::string instance = query.by_instance ? source.instance : "";
  const auto add = [&](int64_t start_s, const Row& row) {
    const int64_t step_start_s = start_s - (start_s - query.from_s) % query.step_s;
    for (const Metric metric : query.metrics)
      if (const MetricStatistics& value = row[static_cast<size_t>(metric)]; value.count != 0)
        (*series)[{metric, instance}][step_start_s].Merge(value);
  };
  const auto add_stored = [&](int64_t start_s, std::string_view row) {
    add(start_s, DecodeMetricRow(row));
  };
  // Hourly rows serve the whole hours of a query whose steps consist of whole hours.
  const bool hourly = query.step_s % kHourSeconds == 0 && query.from_s % kHourSeconds == 0;
  const int64_t hours_end_s = hourly ? query.to_s - query.to_s % kHourSeconds : query.from_s;
  const PeriodRows minutes = Rows(source, kMinuteSeconds);
  RETURN_IF_ERROR(Rows(source, kHourSeconds).Scan(query.from_s, hours_end_s, add_stored));
  RETURN_IF_ERROR(minutes.Scan(hours_end_s, query.to_s, add_stored));
  for (const auto& [start_s, sources] : open_) {
    const auto open = sources.find(source);
    if (open == sources.end() || start_s < query.from_s || start_s >= query.to_s) continue;
    ASSIGN_OR_RETURN(const auto stored, store_.Get(minutes.Key(start_s)));
    if (!stored) add(start_s, RowOf(open->second));
  }
  return OkStatus();
}

}  // namespace sixfold::control
