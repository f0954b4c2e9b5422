#include "core/publisher/os_metrics_channel.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/utc_time.h"

namespace sixfold::publisher {
namespace {

constexpr char kNextSampleKey[] = "next_s";
constexpr char kUnsentSampleKey[] = "unsent_us";  // The oldest sample that could not be sent, or 0.

StatusOr<int64_t> SampleTimeUs(const nlohmann::json& sample) {
  return ParseUtcTime(sample.at("timestamp").get<std::string>());
}

}  // namespace

Status OsMetricsChannel::Publish(Cursor& cursor, Round* round) {
  const int64_t next_s = cursor.Get(kNextSampleKey, cursor.since_us() / 1'000'000);
  ASSIGN_OR_RETURN(const nlohmann::json response, QueryDaemon(context_.config, "/v1/os-metrics",
                                                              {{"from", std::to_string(next_s)}}));
  const nlohmann::json& samples = response.at("metrics");
  round->backlog = samples.size();
  if (samples.empty()) return OkStatus();
  LogBatch batch;
  for (const nlohmann::json& sample : samples) {
    ASSIGN_OR_RETURN(const int64_t time_us, SampleTimeUs(sample));
    if (!batch.Add(time_us / 1'000, FormatJson(sample))) break;
  }
  const int64_t first_us = batch.events().front().time_ms * 1'000;
  if (cursor.Get(kUnsentSampleKey) == 0) cursor.Set(kUnsentSampleKey, first_us);
  const std::string host = samples.front().at("instanceID").get<std::string>();
  RETURN_IF_ERROR(group_.Put(fmt::format("{}-{}", context_.config.id, host), batch, round));
  if (const int64_t unsent_us = cursor.Get(kUnsentSampleKey); unsent_us < first_us)
    round->gaps.push_back(
        fmt::format("the samples from {} until {} are missing: sixfoldd no longer has them",
                    FormatUtcTime(unsent_us), FormatUtcTime(first_us)));
  cursor.Set(kUnsentSampleKey, 0);
  cursor.Set(kNextSampleKey, batch.events().back().time_ms / 1'000 + 1);
  round->backlog -= batch.events().size();
  round->more = round->backlog != 0;
  return OkStatus();
}

}  // namespace sixfold::publisher
