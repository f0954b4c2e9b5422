#include "core/control/monitor/load_history.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <nlohmann/json.hpp>
#include <numeric>

#include "core/base/bytes.h"
#include "core/base/checksum.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxHistoryBytes = 1ull << 30;
constexpr uint32_t kMinutesADay = 1440;
constexpr uint32_t kDaysKept = 7;

/// The stored form of one combination of dimensions, in the machine's byte order.
struct LoadRow {
  std::array<uint64_t, kLoadDimensions> kind;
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

}  // namespace

StatusOr<std::unique_ptr<LoadHistory>> LoadHistory::Open(const std::string& directory) {
  ASSIGN_OR_RETURN(auto store, KeyStore::Open(directory, "load history", kMaxHistoryBytes));
  return std::unique_ptr<LoadHistory>(new LoadHistory(std::move(store)));
}

StatusOr<int64_t> LoadHistory::Add(const std::string& instance, std::string_view answer) {
  const auto json = nlohmann::json::parse(answer, nullptr, /*allow_exceptions=*/false);
  try {
    std::vector<uint64_t> hashes;
    for (const auto& text : json.at("texts")) {
      const std::string bytes = text.get<std::string>();
      hashes.push_back(Checksum64(bytes));
      texts_.try_emplace(hashes.back(), bytes);
    }
    for (const auto& second : json.at("seconds")) {
      const auto number = static_cast<uint32_t>(second.at("at").get<int64_t>() / 60);
      Minute& minute = running_[instance];
      if (minute.number != number) RETURN_IF_ERROR(Finish(instance, minute));
      minute.number = number;
      for (const auto& entry : second.at("load")) {
        Kind kind;
        for (size_t i = 0; i < kind.size(); ++i) kind[i] = hashes.at(entry.at(i).get<size_t>());
        minute.seconds[kind] += entry.at(kind.size()).get<uint32_t>();
      }
    }
    // The current second is not complete yet.
    return json.at("now").get<int64_t>() - 1;
  } catch (const std::exception& error) {
    return InvalidArgument("instance {} sent malformed load samples: {}", instance, error.what());
  }
}

Status LoadHistory::Finish(const std::string& instance, Minute& minute) {
  if (minute.seconds.empty()) return OkStatus();
  KeyStore::Changes changes;
  std::string rows;
  for (const auto& [kind, seconds] : minute.seconds) {
    const LoadRow row{kind, seconds};
    rows.append(reinterpret_cast<const char*>(&row), sizeof(row));
    for (const uint64_t hash : kind) {
      const auto text = texts_.find(hash);
      if (text == texts_.end()) continue;  // Another row has already written it.
      changes.emplace_back(TextKey(hash), BigEndian(minute.number / kMinutesADay) + text->second);
      texts_.erase(text);
    }
  }
  changes.emplace_back(MinuteKey(instance, minute.number), std::move(rows));
  DropOld(minute.number, &changes);
  minute.seconds.clear();
  return store_->Write(changes);
}

/// Adds the deletion of expired minutes and strings to `changes`, at most once a day.
void LoadHistory::DropOld(uint32_t minute, KeyStore::Changes* changes) {
  const uint32_t day = minute / kMinutesADay;
  if (day == dropped_day_) return;
  dropped_day_ = day;
  const uint32_t first_day = day > kDaysKept ? day - kDaysKept : 0;
  (void)store_->Scan("m", [&](std::string_view key, std::string_view value) {
    const bool of_minute = key.front() == 'm';
    const uint32_t then = of_minute ? FromBigEndian(key.substr(key.size() - 4)) / kMinutesADay
                                    : FromBigEndian(value.substr(0, 4));
    if (then < first_day) changes->emplace_back(std::string(key), std::nullopt);
    return true;
  });
}

StatusOr<std::string> LoadHistory::TextOf(uint64_t hash) const {
  if (const auto found = texts_.find(hash); found != texts_.end()) return found->second;
  ASSIGN_OR_RETURN(const auto stored, store_->Get(TextKey(hash)));
  return stored ? stored->substr(4) : "?";
}

StatusOr<std::vector<LoadSeries>> LoadHistory::Query(const LoadQuery& query) const {
  const auto steps =
      static_cast<size_t>((query.to_s - query.from_s + query.step_s - 1) / query.step_s);
  std::array<std::optional<uint64_t>, kLoadDimensions> only;
  for (size_t i = 0; i < only.size(); ++i)
    if (query.only[i]) only[i] = Checksum64(*query.only[i]);
  std::map<uint64_t, std::vector<double>> sums;
  const auto add = [&](uint32_t minute, const Kind& kind, uint64_t seconds) {
    const int64_t at_s = int64_t{minute} * 60 - query.from_s;
    if (at_s < 0 || at_s >= query.to_s - query.from_s) return;
    for (size_t i = 0; i < only.size(); ++i)
      if (only[i] && *only[i] != kind[i]) return;
    auto& values = sums[kind[static_cast<size_t>(query.by)]];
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
      add(minute, row.kind, row.seconds);
    }
    return int64_t{minute} * 60 < query.to_s;
  }));
  if (const auto running = running_.find(query.instance); running != running_.end())
    for (const auto& [kind, seconds] : running->second.seconds)
      add(running->second.number, kind, seconds);

  std::vector<std::pair<double, uint64_t>> order;
  for (const auto& [hash, values] : sums)
    order.emplace_back(std::accumulate(values.begin(), values.end(), 0.0), hash);
  std::sort(order.rbegin(), order.rend());
  order.resize(std::min(order.size(), query.most));
  std::vector<LoadSeries> series;
  for (const auto& [sum, hash] : order) {
    LoadSeries one;
    ASSIGN_OR_RETURN(one.name, TextOf(hash));
    one.average = sum / static_cast<double>(query.to_s - query.from_s);
    one.values = std::move(sums[hash]);
    for (double& value : one.values) value /= static_cast<double>(query.step_s);
    series.push_back(std::move(one));
  }
  return series;
}

}  // namespace sixfold::control
