#include "core/engine/txn/stats/index_statistics.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/clock.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/stats/range_sampler.h"
#include "core/engine/txn/stats/row_sample.h"
#include "core/engine/txn/write_set.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "storage/client/volume.h"

namespace sixfold::txn {
namespace {

constexpr uint64_t kAgeMs = 60'000;
constexpr size_t kMaxIndexes = 10'000;  // The cache is cleared at this size.
constexpr size_t kMaxRowSamples = 32;   // The samples of rows are discarded at this number.

constexpr size_t kMaxRangeSizes = 4096, kMaxRangeNameBytes = 512;

/// Returns `read(view)` for a view at `newest()`. The view holds no snapshot, so a checkpoint may
/// overtake it.
template <typename Read>
auto ReadNewest(storage::VolumeReader& reader, const std::function<Lsn()>& newest, Read read) {
  constexpr int kAttempts = 4;
  for (int attempt = 1;; ++attempt) {
    const Lsn lsn = newest();
    try {
      const auto view = reader.OpenView(lsn);
      if (!view.ok()) ThrowStorageError(view.status());
      return read(**view);
    } catch (const SqlError& error) {
      if (error.code() != ErrorCode::kUnknownError || attempt == kAttempts || newest() == lsn)
        throw;
    }
  }
}

}  // namespace

bool IndexStatistics::Origin::IsFresh(const Origin& now) const {
  return now.at_ms - at_ms < kAgeMs && now.table_rows <= 2 * table_rows &&
         table_rows <= 2 * now.table_rows;
}

std::shared_ptr<const RowSample> IndexStatistics::SampleRows(const catalog::TableDef& table,
                                                             double table_rows) {
  const Origin now{clock_.MonotonicMillis(), table_rows};
  {
    MutexLock lock(mutex_);
    const auto found = row_samples_.find(table.id);
    if (found != row_samples_.end() && found->second.table_version == table.version &&
        found->second.origin.IsFresh(now)) {
      return found->second.sample;
    }
  }
  auto sample = ReadNewest(reader_, newest_, [&](storage::ReadView& view) {
    return std::make_shared<const RowSample>(view, table, table_rows);
  });
  MutexLock lock(mutex_);
  if (row_samples_.size() >= kMaxRowSamples) row_samples_.clear();
  row_samples_[table.id] = {sample, now, table.version};
  return sample;
}

void IndexStatistics::Discard(TableId store) {
  MutexLock lock(mutex_);
  auto entry = sampled_.lower_bound({store, IndexId(0), 0});
  while (entry != sampled_.end() && std::get<TableId>(entry->first) == store)
    entry = sampled_.erase(entry);
  row_samples_.erase(store);
  sizes_.clear();
  ++version_;
}

std::optional<uint64_t> IndexStatistics::FindSize(const std::string& name, Lsn now) {
  MutexLock lock(mutex_);
  const auto found = sizes_.find(name);
  if (found == sizes_.end() || found->second.valid_until < now) return std::nullopt;
  return found->second.size;
}

void IndexStatistics::StoreSize(std::string name, RangeSize size) {
  if (name.size() > kMaxRangeNameBytes) return;
  MutexLock lock(mutex_);
  if (sizes_.size() >= kMaxRangeSizes) sizes_.clear();
  sizes_[std::move(name)] = size;
}

uint64_t IndexStatistics::KeysBetween(std::string_view begin, std::string_view end) {
  // A changed row takes several times as many bytes in the log.
  constexpr uint64_t kLogBytesPerKey = 2;
  const Lsn now = newest_();
  std::string name = std::string("k").append(begin).append(end);
  if (const auto known = FindSize(name, now)) return *known;
  const uint64_t keys = ReadNewest(reader_, newest_, [&](storage::ReadView& view) {
    return RangeSampler(view).CountKeys(begin, end);
  });
  if (keys > RangeSampler::kCountedKeys)
    StoreSize(std::move(name), {keys, now + keys * kLogBytesPerKey});
  return keys;
}

uint64_t IndexStatistics::IndexBytes(TableId store, IndexId index) {
  // The deletion of a large value takes very little log.
  constexpr uint64_t kBytesPerLogByte = 1 << 16;
  const Lsn now = newest_();
  const std::string prefix = IndexPrefix(store, index);
  if (const auto known = FindSize("b" + prefix, now)) return *known;
  const uint64_t bytes = ReadNewest(reader_, newest_, [&](storage::ReadView& view) {
    return RangeSampler(view).CountBytes(prefix, PrefixEnd(prefix));
  });
  if (bytes >= kBytesPerLogByte) StoreSize("b" + prefix, {bytes, now + bytes / kBytesPerLogByte});
  return bytes;
}

KeyDistribution IndexStatistics::Distribution(const catalog::TableDef& table,
                                              const catalog::IndexDef& index, size_t parts,
                                              double table_rows) {
  if (index.parts.empty()) return {};
  parts = std::clamp<size_t>(parts, 1, index.parts.size());
  const std::tuple key(table.id, index.id, parts);
  const Origin now{clock_.MonotonicMillis(), table_rows};
  {
    MutexLock lock(mutex_);
    const auto found = sampled_.find(key);
    if (found != sampled_.end() && found->second.origin.IsFresh(now))
      return found->second.distribution;
  }
  const KeyDistribution distribution = ReadNewest(reader_, newest_, [&](storage::ReadView& view) {
    return RangeSampler(view).Distribution(table, index, parts);
  });
  MutexLock lock(mutex_);
  if (sampled_.size() >= kMaxIndexes) sampled_.clear();
  sampled_[key] = {distribution, now};
  return distribution;
}

}  // namespace sixfold::txn
