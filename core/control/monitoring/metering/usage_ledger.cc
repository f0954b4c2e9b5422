#include "core/control/monitoring/metering/usage_ledger.h"

#include <algorithm>

#include "core/base/bytes.h"

namespace sixfold::control {
namespace {

constexpr char kCursorKeyPrefix[] = "c";
/// While the store cannot be written, a cluster's usage is retained in memory for this many hours.
constexpr size_t kMaxPendingHours = 24;

void AppendRun(const UsageLedger::Run& run, std::vector<UsageLedger::Run>* runs) {
  if (!runs->empty() && runs->back().end == run.begin && runs->back().rate == run.rate) {
    runs->back().end = run.end;
  } else {
    runs->push_back(run);
  }
}

std::string EncodeUsageRow(const UsageLedger::Row& row) {
  std::string bytes;
  for (const auto& [item, runs] : row) {
    PutLengthPrefixed(&bytes, item);
    PutVarint(&bytes, runs.size());
    for (const UsageLedger::Run& run : runs) {
      PutFixed(&bytes, run.begin);
      PutFixed(&bytes, run.end);
      PutFixed(&bytes, run.rate);
    }
  }
  return bytes;
}

/// Returns the complete runs of a stored row.
UsageLedger::Row DecodeUsageRow(std::string_view bytes) {
  UsageLedger::Row row;
  for (ByteReader reader(bytes); !reader.empty();) {
    const std::string item(reader.LengthPrefixed());
    for (uint64_t left = reader.Varint(); left > 0; --left) {
      const UsageLedger::Run run{reader.Fixed<uint16_t>(), reader.Fixed<uint16_t>(),
                                 reader.Fixed<double>()};
      if (!reader.ok()) break;
      row[item].push_back(run);
    }
  }
  return row;
}

std::string EncodeUsageCursor(const UsageCursor& cursor) {
  std::string bytes;
  PutFixed(&bytes, cursor.until_s);
  PutFixed(&bytes, cursor.storage_bytes);
  PutFixed(&bytes, cursor.backup_bytes);
  PutFixed(&bytes, cursor.vdl);
  PutLengthPrefixed(&bytes, cursor.volume);
  PutFixed(&bytes, cursor.epoch);
  return bytes;
}

UsageCursor DecodeUsageCursor(std::string_view bytes) {
  ByteReader reader(bytes);
  return {reader.Fixed<int64_t>(),
          reader.Fixed<uint64_t>(),
          reader.Fixed<uint64_t>(),
          reader.Fixed<uint64_t>(),
          std::string(reader.LengthPrefixed()),
          reader.Fixed<uint64_t>()};
}

/// Returns the integral of the runs over the seconds [begin, end) of their hour.
double IntegralOf(const std::vector<UsageLedger::Run>& runs, int64_t begin, int64_t end) {
  double total = 0;
  for (const UsageLedger::Run& run : runs) {
    const int64_t seconds = std::min<int64_t>(end, run.end) - std::max<int64_t>(begin, run.begin);
    if (seconds > 0) total += run.rate * static_cast<double>(seconds);
  }
  return total;
}

}  // namespace

PeriodRows UsageLedger::SecondRows(const std::string& cluster) const {
  return {store_, "u" + cluster, kHourSeconds};
}

PeriodRows UsageLedger::HourRows(const std::string& cluster) const {
  return {store_, "v" + cluster, kHourSeconds};
}

Status UsageLedger::Load() {
  return store_.Scan(kCursorKeyPrefix, [this](std::string_view key, std::string_view value) {
    if (!key.starts_with(kCursorKeyPrefix)) return false;
    cursors_[std::string(key.substr(1))] = DecodeUsageCursor(value);
    return true;
  });
}

void UsageLedger::Record(const std::string& cluster, const std::vector<UsageRate>& rates,
                         const UsageCursor& next) {
  const int64_t first_s = std::max(std::exchange(cursors_[cluster], next).until_s,
                                   next.until_s - kHourRetentionSeconds);
  auto& hours = pending_[cluster];
  for (const auto& [item, rate, from_s] : rates) {
    for (int64_t at_s = std::max(first_s, from_s); rate != 0 && at_s < next.until_s;) {
      const int64_t hour_s = at_s - at_s % kHourSeconds;
      const int64_t end_s = std::min(next.until_s, hour_s + kHourSeconds);
      AppendRun({static_cast<uint16_t>(at_s - hour_s), static_cast<uint16_t>(end_s - hour_s), rate},
                &hours[hour_s][item]);
      at_s = end_s;
    }
  }
}

Status UsageLedger::Append(const std::string& key, const Row& row,
                           KeyStore::Changes* changes) const {
  ASSIGN_OR_RETURN(const auto stored, store_.Get(key));
  Row merged = DecodeUsageRow(stored.value_or(""));
  for (const auto& [item, runs] : row)
    for (const Run& run : runs) AppendRun(run, &merged[item]);
  changes->emplace_back(key, EncodeUsageRow(merged));
  return OkStatus();
}

Status UsageLedger::Flush() {
  if (pending_.empty()) return OkStatus();
  Status status;
  KeyStore::Changes changes;
  for (const auto& [cluster, hours] : pending_) {
    for (const auto& [hour_s, row] : hours)
      status.Update(Append(SecondRows(cluster).Key(hour_s), row, &changes));
    changes.emplace_back(kCursorKeyPrefix + cluster, EncodeUsageCursor(cursors_[cluster]));
  }
  if (status.ok()) status = store_.WriteLater(changes);
  if (status.ok()) pending_.clear();
  for (auto& [cluster, hours] : pending_)
    while (hours.size() > kMaxPendingHours) hours.erase(hours.begin());
  return status;
}

Status UsageLedger::ExpireCluster(const std::string& cluster, int64_t now_s,
                                  KeyStore::Changes* changes) const {
  const PeriodRows seconds = SecondRows(cluster), hours = HourRows(cluster);
  std::map<int64_t, Row> averages;
  RETURN_IF_ERROR(seconds.Scan(
      0, now_s - kSecondRetentionSeconds - kHourSeconds, [&](int64_t hour_s, std::string_view row) {
        changes->emplace_back(seconds.Key(hour_s), std::nullopt);
        if (hour_s < now_s - kHourRetentionSeconds) return;
        for (const auto& [item, runs] : DecodeUsageRow(row))
          averages[hour_s][item] = {
              {0, uint16_t{kHourSeconds}, IntegralOf(runs, 0, kHourSeconds) / kHourSeconds}};
      }));
  for (const auto& [hour_s, row] : averages)
    RETURN_IF_ERROR(Append(hours.Key(hour_s), row, changes));
  return hours.DeleteBefore(now_s - kHourRetentionSeconds, changes);
}

Status UsageLedger::Expire(int64_t now_s) {
  const auto expired = [now_s](const auto& entry) {
    return entry.second.until_s < now_s - kHourRetentionSeconds;
  };
  KeyStore::Changes changes;
  for (const auto& entry : cursors_) {
    RETURN_IF_ERROR(ExpireCluster(entry.first, now_s, &changes));
    if (expired(entry)) changes.emplace_back(kCursorKeyPrefix + entry.first, std::nullopt);
  }
  RETURN_IF_ERROR(store_.WriteLater(changes));
  std::erase_if(cursors_, expired);
  return OkStatus();
}

StatusOr<UsageTotals> UsageLedger::Totals(const std::string& cluster, int64_t from_s,
                                          int64_t to_s) const {
  UsageTotals totals;
  const auto add = [&](int64_t hour_s, std::string_view row) {
    for (const auto& [item, runs] : DecodeUsageRow(row))
      if (const double total = IntegralOf(runs, from_s - hour_s, to_s - hour_s); total != 0)
        totals[item] += total;
  };
  RETURN_IF_ERROR(HourRows(cluster).Scan(from_s, to_s, add));
  RETURN_IF_ERROR(SecondRows(cluster).Scan(from_s, to_s, add));
  return totals;
}

}  // namespace sixfold::control
