#include "core/control/monitoring/load/load_history.h"

#include <algorithm>
#include <cstring>
#include <nlohmann/json.hpp>
#include <numeric>

#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "core/base/json_text.h"
#include "core/cluster/messages/instance_commands.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxLoadHistoryBytes = 1ull << 30;
constexpr uint32_t kHistoryMinutesPerDay = 1440;
constexpr uint32_t kRetentionDays = 7;

/// The stored form of one combination of dimensions, in the machine's byte order.
struct LoadRow {
  std::array<uint64_t, kStoredLoadDimensions> dimensions;
  uint64_t seconds;
};
static_assert(sizeof(LoadRow) == 48);

std::string BigEndian(uint32_t number) {
  std::string bytes;
  PutBigEndian32(&bytes, number);
  return bytes;
}

uint32_t FromBigEndian(std::string_view bytes) {
  return bytes.size() < 4 ? 0 : LoadBigEndian32(bytes.data());
}

std::string MinuteKey(const std::string& instance, uint32_t minute) {
  return "m" + instance + '\0' + BigEndian(minute);
}

std::string TextKey(uint64_t hash) {
  std::string key = "t";
  PutFixed<uint64_t>(&key, hash);
  return key;
}

/// Returns the rows of an instance's reply, without those of the current second, which the next
/// reply contains again. Throws if the reply is malformed.
std::vector<RecentLoad::Row> RowsOfReply(const messages::LoadReply& reply) {
  std::vector<std::shared_ptr<const std::string>> texts;
  for (const auto& text : reply.texts) texts.push_back(std::make_shared<const std::string>(text));
  std::vector<RecentLoad::Row> rows;
  for (const auto& second : reply.seconds) {
    if (second.at >= reply.now) continue;
    for (const auto& entry : second.load) {
      RecentLoad::Row& row = rows.emplace_back();
      row.at_s = second.at;
      for (size_t i = 0; i < kStoredLoadDimensions; ++i) row.dimensions[i] = texts.at(entry.at(i));
      row.sessions = static_cast<uint32_t>(entry.at(kStoredLoadDimensions));
      // An instance of an older release sends only the digest of a statement.
      row.dimensions.back() = entry.size() > kLoadDimensions
                                  ? texts.at(entry.at(kLoadDimensions))
                                  : row.dimensions[static_cast<size_t>(LoadDimension::kStatement)];
    }
  }
  return rows;
}

}  // namespace

StatusOr<std::unique_ptr<LoadHistory>> LoadHistory::Open(const std::string& directory) {
  ASSIGN_OR_RETURN(auto store, KeyStore::Open(directory, "load history", kMaxLoadHistoryBytes));
  return std::unique_ptr<LoadHistory>(new LoadHistory(std::move(store)));
}

StatusOr<int64_t> LoadHistory::Add(const std::string& instance, std::string_view answer) {
  try {
    const auto reply = ParseJsonText(answer).get<messages::LoadReply>();
    const std::vector<RecentLoad::Row> rows = RowsOfReply(reply);
    for (const RecentLoad::Row& row : rows) RETURN_IF_ERROR(AddToMinute(instance, row));
    recent_.Add(instance, rows, reply.now);
    return reply.now - 1;
  } catch (const std::exception& error) {
    return InvalidArgument("instance {} sent malformed load samples: {}", instance, error.what());
  }
}

Status LoadHistory::AddToMinute(const std::string& instance, const RecentLoad::Row& row) {
  const auto number = static_cast<uint32_t>(row.at_s / 60);
  Minute& minute = current_minutes_[instance];
  if (minute.number != number) RETURN_IF_ERROR(FlushMinute(instance, minute));
  minute.number = number;
  DimensionHashes hashes;
  for (size_t i = 0; i < hashes.size(); ++i) {
    hashes[i] = Checksum64(*row.dimensions[i]);
    strings_.try_emplace(hashes[i], *row.dimensions[i]);
  }
  minute.seconds[hashes] += row.sessions;
  return OkStatus();
}

Status LoadHistory::FlushMinute(const std::string& instance, Minute& minute) {
  if (minute.seconds.empty()) return OkStatus();
  KeyStore::Changes changes;
  std::string rows;
  for (const auto& [dimensions, seconds] : minute.seconds) {
    const LoadRow row{dimensions, seconds};
    rows.append(reinterpret_cast<const char*>(&row), sizeof(row));
    for (const uint64_t hash : dimensions) {
      const auto text = strings_.find(hash);
      if (text == strings_.end()) continue;  // Another row has already written it.
      changes.emplace_back(TextKey(hash),
                           BigEndian(minute.number / kHistoryMinutesPerDay) + text->second);
      strings_.erase(text);
    }
  }
  changes.emplace_back(MinuteKey(instance, minute.number), std::move(rows));
  DropExpired(minute.number, &changes);
  minute.seconds.clear();
  return store_->WriteLater(changes);
}

/// Adds the deletion of expired minutes and strings to `changes`, at most once a day.
void LoadHistory::DropExpired(uint32_t minute, KeyStore::Changes* changes) {
  const uint32_t day = minute / kHistoryMinutesPerDay;
  if (day == dropped_day_ || !store_->CheckResponds().ok()) return;
  dropped_day_ = day;
  const uint32_t first_day = day > kRetentionDays ? day - kRetentionDays : 0;
  (void)store_->Scan("m", [&](std::string_view key, std::string_view value) {
    const bool of_minute = key.front() == 'm';
    const uint32_t then = of_minute
                              ? FromBigEndian(key.substr(key.size() - 4)) / kHistoryMinutesPerDay
                              : FromBigEndian(value.substr(0, 4));
    if (then < first_day) changes->emplace_back(std::string(key), std::nullopt);
    return true;
  });
}

StatusOr<std::string> LoadHistory::TextOf(uint64_t hash) const {
  if (const auto found = strings_.find(hash); found != strings_.end()) return found->second;
  ASSIGN_OR_RETURN(const auto stored, store_->Get(TextKey(hash)));
  return stored ? stored->substr(4) : "?";
}

StatusOr<std::vector<LoadSeries>> LoadHistory::Query(const LoadQuery& query) const {
  RETURN_IF_ERROR(store_->CheckResponds());
  const auto steps =
      static_cast<size_t>((query.to_s - query.from_s + query.step_s - 1) / query.step_s);
  std::array<std::optional<uint64_t>, kStoredLoadDimensions> filters;
  for (size_t i = 0; i < filters.size(); ++i)
    if (query.filters[i]) filters[i] = Checksum64(*query.filters[i]);
  std::map<uint64_t, std::vector<double>> totals;
  const auto add = [&](uint32_t minute, const DimensionHashes& dimensions, uint64_t seconds) {
    const int64_t at_s = int64_t{minute} * 60 - query.from_s;
    if (at_s < 0 || at_s >= query.to_s - query.from_s) return;
    for (size_t i = 0; i < filters.size(); ++i)
      if (filters[i] && *filters[i] != dimensions[i]) return;
    auto& values = totals[dimensions[static_cast<size_t>(query.by)]];
    values.resize(steps);
    values[static_cast<size_t>(at_s / query.step_s)] += static_cast<double>(seconds);
  };
  const std::string first = MinuteKey(query.instance, static_cast<uint32_t>(query.from_s / 60));
  const std::string_view prefix = std::string_view(first).substr(0, first.size() - 4);
  RETURN_IF_ERROR(store_->Scan(first, [&](std::string_view key, std::string_view value) {
    if (!key.starts_with(prefix)) return false;
    const uint32_t minute = FromBigEndian(key.substr(prefix.size()));
    for (; value.size() >= sizeof(LoadRow); value.remove_prefix(sizeof(LoadRow))) {
      LoadRow row;
      std::memcpy(&row, value.data(), sizeof(row));
      add(minute, row.dimensions, row.seconds);
    }
    return int64_t{minute} * 60 < query.to_s;
  }));
  if (const auto running = current_minutes_.find(query.instance); running != current_minutes_.end())
    for (const auto& [dimensions, seconds] : running->second.seconds)
      add(running->second.number, dimensions, seconds);

  std::vector<std::pair<double, uint64_t>> order;
  for (const auto& [hash, values] : totals)
    order.emplace_back(std::accumulate(values.begin(), values.end(), 0.0), hash);
  std::sort(order.rbegin(), order.rend());
  order.resize(std::min(order.size(), query.max_series));
  std::vector<LoadSeries> series;
  for (const auto& [sum, hash] : order) {
    LoadSeries one;
    ASSIGN_OR_RETURN(one.name, TextOf(hash));
    one.average = sum / static_cast<double>(query.to_s - query.from_s);
    one.values = std::move(totals[hash]);
    for (double& value : one.values) value /= static_cast<double>(query.step_s);
    series.push_back(std::move(one));
  }
  return series;
}

}  // namespace sixfold::control
