#include "core/publisher/metrics_channel.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/aws/signature/signature_v4.h"
#include "core/base/utc_time.h"
#include "core/control/monitoring/metering/metric.h"

namespace sixfold::publisher {
namespace {

constexpr int64_t kSecondsPerMinute = 60;
constexpr int64_t kHistoryDelaySeconds = 3;  // sixfoldd stores a minute within this time.
constexpr int64_t kMaxWindowSeconds = 30 * kSecondsPerMinute;
// PutMetricData accepts 1,000 values, which may be two weeks old.
constexpr size_t kMaxDataPerCall = 1'000;
constexpr int64_t kMaxDatumAgeSeconds = 14 * 86'400 - 3'600;

constexpr char kNextMinuteKey[] = "next_s";
constexpr char kSentValuesKey[] = "sent";  // The values of the next minute that have been sent.
constexpr char kOwnMinutesKey[] =
    "own_until_s";  // The end of the minutes that this host must send.

int64_t StartOfMinute(int64_t time_s) { return time_s - time_s % kSecondsPerMinute; }

std::string AllMetricNames() {
  std::string names;
  for (size_t i = 0; i < control::kMetricCount; ++i)
    names += fmt::format("{},", control::DefinitionOf(static_cast<control::Metric>(i)).name);
  return names;
}

void MoveToMinute(Cursor& cursor, int64_t minute_s, int64_t sent = 0) {
  cursor.Set(kNextMinuteKey, minute_s);
  cursor.Set(kSentValuesKey, sent);
}

}  // namespace

Status MetricsChannel::Publish(Cursor& cursor, Round* round) {
  const int64_t end_s =
      StartOfMinute(context_.clock.WallMicros() / 1'000'000 - kHistoryDelaySeconds);
  int64_t next_s = cursor.Get(kNextMinuteKey, StartOfMinute(cursor.since_us() / 1'000'000));
  if (next_s >= end_s) {
    round->backlog = 0;
    return OkStatus();
  }
  ASSIGN_OR_RETURN(const Leader leader, FindLeader(context_.config));
  const uint64_t now_ms = context_.clock.MonotonicMillis();
  if (leader == Leader::kUnknown) retain_until_ms_ = now_ms + TakeoverWindowMs(context_.config);
  if (leader == Leader::kThisHost) cursor.Set(kOwnMinutesKey, end_s);
  const int64_t own_until_s = std::min(end_s, cursor.Get(kOwnMinutesKey));
  if (const int64_t oldest_s = end_s - kMaxDatumAgeSeconds; next_s < oldest_s) {
    if (round->backlog != 0)
      round->gaps.push_back(
          fmt::format("the metrics from {} until {} are missing: they are too old for CloudWatch",
                      FormatUtcTime(next_s * 1'000'000), FormatUtcTime(oldest_s * 1'000'000)));
    MoveToMinute(cursor, next_s = oldest_s);
  }
  if (next_s >= own_until_s) {
    if (now_ms >= retain_until_ms_) MoveToMinute(cursor, next_s = end_s);
    round->backlog = static_cast<uint64_t>((end_s - next_s) / kSecondsPerMinute);
    return OkStatus();
  }
  Status status =
      PublishMinutes(next_s, std::min(own_until_s, next_s + kMaxWindowSeconds), cursor, round);
  round->backlog =
      static_cast<uint64_t>((own_until_s - cursor.Get(kNextMinuteKey, next_s)) / kSecondsPerMinute);
  round->more = round->backlog != 0;
  return status;
}

Status MetricsChannel::PublishMinutes(int64_t from_s, int64_t to_s, Cursor& cursor,
                                      Round* round) const {
  ASSIGN_OR_RETURN(const std::vector<Datum> data, ReadHistory(from_s, to_s));
  const auto first =
      data.begin() + std::clamp<int64_t>(cursor.Get(kSentValuesKey), 0, std::ssize(data));
  const auto last = first + std::min<ptrdiff_t>(kMaxDataPerCall, data.end() - first);
  if (first != last) RETURN_IF_ERROR(Put(std::vector<Datum>(first, last)));
  round->published += static_cast<uint64_t>(last - first);
  if (last == data.end()) {
    MoveToMinute(cursor, to_s);
  } else {
    MoveToMinute(cursor, last->minute_s,
                 last - std::ranges::find(data, last->minute_s, &Datum::minute_s));
  }
  return OkStatus();
}

StatusOr<std::vector<MetricsChannel::Datum>> MetricsChannel::ReadHistory(int64_t from_s,
                                                                         int64_t to_s) const {
  std::vector<Datum> data;
  for (const std::string role : {"writer", "reader", ""}) {
    std::map<std::string, std::string> query = {{"cluster_id", context_.config.id},
                                                {"metrics", AllMetricNames()},
                                                {"by", "instance"},
                                                {"from", std::to_string(from_s)},
                                                {"to", std::to_string(to_s)}};
    if (!role.empty()) query["role"] = role;
    ASSIGN_OR_RETURN(const nlohmann::json history,
                     QueryDaemon(context_.config, "/v1/history", std::move(query)));
    for (const nlohmann::json& series : history.at("series")) AddSeries(series, role, &data);
  }
  std::ranges::stable_sort(data, {}, &Datum::minute_s);
  return data;
}

/// Without a role, only the series of the volume are added.
void MetricsChannel::AddSeries(const nlohmann::json& series, const std::string& role,
                               std::vector<Datum>* data) const {
  const std::string& cluster = context_.config.id;
  const auto instance = series.at("instance").get<std::string>();
  if (instance.empty() != role.empty()) return;
  std::vector<std::map<std::string, std::string>> sets(1);
  sets[0]["DBClusterIdentifier"] = cluster;
  if (!instance.empty()) {
    sets.push_back(sets[0]);
    sets[1]["Role"] = absl::AsciiStrToUpper(role);
    sets.emplace_back()["DBInstanceIdentifier"] = instance;
  }
  for (size_t i = 0; i < series.at("times").size(); ++i) {
    const nlohmann::json& value = series.at("average").at(i);
    if (!value.is_number()) continue;  // JSON has no form for an infinite value.
    for (const auto& dimensions : sets)
      data->push_back({series.at("times").at(i).get<int64_t>(),
                       series.at("metric").get<std::string>(), series.at("unit").get<std::string>(),
                       dimensions, value.get<double>()});
  }
}

Status MetricsChannel::Put(const std::vector<Datum>& data) const {
  std::string form = "Action=PutMetricData&Version=2010-08-01";
  const auto add = [&form](const std::string& name, std::string_view value) {
    form += fmt::format("&{}={}", name, signature::PercentEncode(value, /*keep_slashes=*/false));
  };
  add("Namespace", context_.config.cloudwatch.metrics_namespace);
  for (size_t i = 0; i < data.size(); ++i) {
    const std::string member = fmt::format("MetricData.member.{}.", i + 1);
    add(member + "MetricName", data[i].metric);
    add(member + "Timestamp", FormatUtcTime(data[i].minute_s * 1'000'000));
    add(member + "Unit", data[i].unit);
    add(member + "Value", fmt::format("{}", data[i].value));
    int n = 0;
    for (const auto& [name, value] : data[i].dimensions) {
      const std::string dimension = fmt::format("{}Dimensions.member.{}.", member, ++n);
      add(dimension + "Name", name);
      add(dimension + "Value", value);
    }
  }
  cloud::AwsCall call{.service = cloud::AwsService::kCloudWatch, .body = form};
  call.headers["content-type"] = "application/x-www-form-urlencoded; charset=utf-8";
  call.limits = context_.limits;
  ASSIGN_OR_RETURN(const cloud::HttpResponse response, context_.aws.Call(call));
  if (response.body.contains("PutMetricDataResponse")) return OkStatus();
  return Unavailable(
      "CloudWatch: the response is not a result of PutMetricData; check aws.endpoint and "
      "aws.endpoints.cloudwatch");
}

}  // namespace sixfold::publisher
