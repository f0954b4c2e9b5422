#include "core/control/monitoring/metering/metering.h"

#include <absl/strings/str_split.h>
#include <absl/time/civil_time.h>

#include <algorithm>

#include "core/base/log.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxMeteringStoreBytes = size_t{8} << 30;
constexpr uint64_t kMeteringTickUs = 1'000'000;
constexpr int64_t kMaxUnixSeconds = 253'402'300'800;  // The end of the year 9999.
constexpr int64_t kMaxHistoryValues = 100'800;        // CloudWatch has the same limit.

Status CheckPeriod(std::optional<int64_t> from_s, std::optional<int64_t> to_s) {
  for (const auto& time_s : {from_s, to_s})
    if (time_s && (*time_s < 0 || *time_s > kMaxUnixSeconds))
      return InvalidArgument("expected a time from 1970 to 9999 in seconds, found {}", *time_s);
  if (from_s && to_s && *from_s >= *to_s)
    return InvalidArgument("the start of the period must be earlier than its end");
  return OkStatus();
}

int64_t StartOfMonth(int64_t at_s) {
  const absl::CivilSecond epoch(1970, 1, 1, 0, 0, 0);
  return absl::CivilSecond(absl::CivilMonth(epoch + at_s)) - epoch;
}

void AddTotals(const UsageTotals& totals, ClusterUsage* usage) {
  for (const auto& [item, total] : totals) {
    const std::vector<std::string> parts = absl::StrSplit(item, '/');
    if (parts[0] == kAcuItem) usage->acu_seconds += total;
    if (parts[0] == kInstanceItem && parts.size() > 1) usage->instance_seconds[parts[1]] += total;
    if (item == kStorageItem) usage->storage_byte_seconds = total;
    if (item == kBackupItem) usage->backup_byte_seconds = total;
    if (item == kWrittenItem) usage->written_bytes = total;
    if (item == kReadItem) usage->read_bytes = total;
  }
}

StatusOr<std::vector<Metric>> FindMetrics(const std::vector<std::string>& names) {
  std::vector<Metric> metrics;
  for (const std::string& name : names) {
    const auto metric = FindMetric(name);
    if (!metric)
      return InvalidArgument("there is no metric \"{}\"; GET /v1/history/metrics lists them", name);
    if (!std::ranges::contains(metrics, *metric)) metrics.push_back(*metric);
  }
  if (metrics.empty()) return InvalidArgument("expected metrics=<name>[,<name>...]");
  return metrics;
}

/// Sets the period and the step of a query whose metrics are set.
Status SetPeriod(const HistoryRequest& request, int64_t now_s, HistoryQuery* query) {
  query->to_s = request.to_s.value_or(now_s - now_s % kMinuteSeconds + kMinuteSeconds);
  RETURN_IF_ERROR(CheckPeriod(request.from_s, query->to_s));
  query->step_s = request.step_s.value_or(kMinuteSeconds);
  if (query->step_s <= 0 || query->step_s % kMinuteSeconds != 0)
    return InvalidArgument("step_s must be a positive multiple of {}", kMinuteSeconds);
  const int64_t from_s = request.from_s.value_or(std::max<int64_t>(0, query->to_s - kHourSeconds));
  // Only whole hours remain of the older data.
  const bool hourly = from_s < now_s - kMinuteRetentionSeconds && query->step_s % kHourSeconds == 0;
  query->from_s = from_s - from_s % (hourly ? kHourSeconds : kMinuteSeconds);
  if ((query->to_s - query->from_s) / query->step_s * std::ssize(query->metrics) >
      kMaxHistoryValues)
    return InvalidArgument(
        "the request has more than {} values; choose a longer step, a shorter period or fewer "
        "metrics",
        kMaxHistoryValues);
  return OkStatus();
}

}  // namespace

Metering::Metering(EventLoop& loop, const Clock& clock, std::unique_ptr<KeyStore> store)
    : loop_(loop), clock_(clock), store_(std::move(store)) {}

StatusOr<std::unique_ptr<Metering>> Metering::Open(EventLoop& loop, const Clock& clock,
                                                   const ClusterConfig& owner) {
  ASSIGN_OR_RETURN(auto store, KeyStore::Open(owner.data_dir + "/history",
                                              "usage and metrics history", kMaxMeteringStoreBytes));
  std::unique_ptr<Metering> metering(new Metering(loop, clock, std::move(store)));
  RETURN_IF_ERROR(metering->ledger_.Load());
  return metering;
}

void Metering::Start(const RuntimeClusters& clusters) {
  clusters_ = &clusters;
  tick_ = loop_.Every(kMeteringTickUs, [this] { Tick(); });
}

void Metering::Stop() {
  tick_.Cancel();
  MeasureClusters(NowSeconds(), /*all=*/true);
  ReportWrite(ledger_.Flush());
  ReportWrite(history_.Flush(INT64_MAX));
}

void Metering::Tick() {
  const int64_t now_s = NowSeconds();
  const int64_t previous_s = std::exchange(ticked_s_, now_s);
  MeasureClusters(now_s, /*all=*/false);
  if (now_s / kMinuteSeconds == previous_s / kMinuteSeconds) return;
  Status status = ledger_.Flush();
  status.Update(history_.Flush(now_s - now_s % kMinuteSeconds));
  if (now_s / kHourSeconds != previous_s / kHourSeconds) {
    status.Update(ledger_.Expire(now_s));
    status.Update(history_.Expire(now_s));
  }
  ReportWrite(status);
}

void Metering::MeasureClusters(int64_t now_s, bool all) {
  const ClusterRecords& records = clusters_->catalog().records();
  std::erase_if(meters_, [&](const auto& entry) {
    const auto& [id, meter] = entry;
    const auto record = records.find(id);
    if (record != records.end() && record->second.created_us / 1'000'000 == meter->created_s())
      return false;
    meter->Measure(nullptr, now_s);
    return true;
  });
  for (const auto& [id, record] : records)
    MeasureCluster(id, record.created_us / 1'000'000, now_s, all);
}

void Metering::MeasureCluster(const std::string& id, int64_t created_s, int64_t now_s,
                              bool even_if_idle) {
  auto& meter = meters_[id];
  if (meter == nullptr)
    meter = std::make_shared<ClusterMeter>(clock_, ledger_, history_, id, created_s);
  ManagedCluster* const cluster = clusters_->FindRunning(id);
  if (even_if_idle || meter->IsDue(cluster, now_s)) meter->Measure(cluster, now_s);
}

void Metering::ReportWrite(const Status& status) {
  if (!std::exchange(failing_, !status.ok()) && failing_)
    log::Warning("cannot store usage and metrics: {}", MessageOf(status));
}

std::string Metering::StateOf(const std::string& id) const {
  const ClusterRecords& records = clusters_->catalog().records();
  const auto record = records.find(id);
  return record == records.end() ? "deleted" : std::string(ToString(record->second.state));
}

Status Metering::CheckKnown(const std::string& id) const {
  if (ledger_.cursors().contains(id) || StateOf(id) != "deleted") return OkStatus();
  return NotFound("there are no records of a cluster \"{}\"; `sixfoldctl usage show` lists them",
                  id);
}

StatusOr<UsageReport> Metering::GetUsage(const UsageRequest& request) {
  RETURN_IF_ERROR(CheckPeriod(request.from_s, request.to_s));
  if (request.cluster) RETURN_IF_ERROR(CheckKnown(*request.cluster));
  const int64_t now_s = NowSeconds();
  UsageReport report{.to_s = std::min(now_s, request.to_s.value_or(now_s))};
  report.from_s = request.from_s.value_or(StartOfMonth(std::max<int64_t>(0, report.to_s - 1)));
  if (report.from_s > now_s) return InvalidArgument("the period must not start in the future");
  // Until the first tick, the instances of a previous sixfoldd may not have been adopted.
  if (ticked_s_ != 0) MeasureClusters(now_s, /*all=*/true);
  RETURN_IF_ERROR(ledger_.Flush());
  RETURN_IF_ERROR(store_->Sync());
  for (const auto& [id, cursor] : ledger_.cursors()) {
    if (request.cluster.value_or(id) != id) continue;
    ASSIGN_OR_RETURN(const UsageTotals totals, ledger_.Totals(id, report.from_s, report.to_s));
    if (totals.empty() && !request.cluster) continue;
    report.clusters.push_back({id, StateOf(id)});
    AddTotals(totals, &report.clusters.back());
  }
  return report;
}

StatusOr<HistoryReport> Metering::GetHistory(const HistoryRequest& request) const {
  HistoryQuery query{.cluster = request.cluster.value_or(clusters_->specs().default_id()),
                     .instance = request.instance,
                     .role = request.role,
                     .by_instance = request.by_instance || request.instance.has_value()};
  RETURN_IF_ERROR(CheckKnown(query.cluster));
  if (query.role && *query.role != "writer" && *query.role != "reader")
    return InvalidArgument("expected role=writer or role=reader");
  ASSIGN_OR_RETURN(query.metrics, FindMetrics(request.metrics));
  RETURN_IF_ERROR(SetPeriod(request, NowSeconds(), &query));
  ASSIGN_OR_RETURN(HistorySeries series, history_.Query(query));
  return HistoryReport{std::move(query), std::move(series)};
}

}  // namespace sixfold::control
