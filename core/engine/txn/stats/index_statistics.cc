#include "core/engine/txn/stats/index_statistics.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/clock.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/stats/key_scale.h"
#include "core/engine/txn/stats/row_sample.h"
#include "core/engine/txn/write_set.h"
#include "core/engine/types/key_codec.h"
#include "storage/client/volume.h"

namespace sixfold::txn {
namespace {

constexpr int kSamplePositions = 12;
constexpr int kMaxNeighbours = 64;  // The most rows counted at one position.
constexpr size_t kMaxParts = 4;     // Further columns rarely add selectivity.
// The largest share of the table that is assumed for a group too large to count.
constexpr double kLargeGroup = 0.05;
constexpr uint64_t kAgeMs = 60'000;
constexpr size_t kMaxIndexes = 10'000;  // The cache is cleared at this size.
constexpr size_t kMaxRowSamples = 32;   // The samples of rows are discarded at this number.

constexpr int kMaxCountedInRange = 128;

/// Samples the keys of one index through a single cursor.
class KeyWalk {
 public:
  KeyWalk(storage::ReadView& view, const catalog::TableDef& table, const catalog::IndexDef& index)
      : table_(table),
        index_(index),
        prefix_(IndexPrefix(table.id, index.id)),
        cursor_(view, nullptr, kSeeAllStatements, prefix_, PrefixEnd(prefix_)) {}

  /// Finds the first and last key. Returns false if the index is empty.
  bool FindEnds() {
    cursor_.SeekForward(prefix_);
    if (!cursor_.Valid()) return false;
    first_ = cursor_.key();
    cursor_.SeekBackward({});
    last_ = cursor_.key();
    return true;
  }

  /// Returns the key just before or after the position at fraction `part` of the key range.
  std::string KeyAt(double part, bool before) {
    const std::string target = KeyScale(first_, last_).KeyAt(part);
    before ? cursor_.SeekBackward(target) : cursor_.SeekForward(target);
    if (cursor_.Valid()) return std::string(cursor_.key());
    return before ? first_ : last_;
  }

  /// Returns the number of rows that share the first `parts` columns of `key`. It counts up to
  /// kMaxNeighbours. For a larger group, it assumes the same density up to the group's last key,
  /// but at most `most_rows` rows.
  double CountEqual(std::string_view key, size_t parts, double most_rows) {
    std::string_view rest = key.substr(prefix_.size());
    for (size_t p = 0; p < parts; ++p) {
      const catalog::KeyPart& part = index_.parts[p];
      const types::DataType& type = table_.columns[part.column].key_type();
      if (!types::SkipKeyPart(&rest, type, {part.prefix_length, part.descending})) return 1;
    }
    const std::string_view group = key.substr(0, key.size() - rest.size());
    int count = 0;
    cursor_.SeekForward(group);
    const auto in_group = [&] { return cursor_.Valid() && cursor_.key().starts_with(group); };
    // The density is measured in the second half of the counted rows. The first rows may have NULL
    // in the next column, which sorts far below all values.
    constexpr int kHalf = kMaxNeighbours / 2;
    std::string middle;
    for (; count < kMaxNeighbours && in_group(); ++count, cursor_.Next()) {
      if (count == kHalf) middle = cursor_.key();
    }
    if (!in_group() || most_rows <= count) return std::max(count, 1);
    const std::string reached(cursor_.key());
    cursor_.SeekBackward(PrefixEnd(group));
    const double part = KeyScale(middle, cursor_.key()).FractionAt(reached);
    return std::min(kHalf + kHalf / std::max(part, 1e-12), most_rows);
  }

 private:
  const catalog::TableDef& table_;
  const catalog::IndexDef& index_;
  const std::string prefix_;
  MergedCursor cursor_;
  std::string first_, last_;
};

}  // namespace

std::vector<double> IndexStatistics::Sample(const catalog::TableDef& table,
                                            const catalog::IndexDef& index, double table_rows) {
  std::vector<double> rows(std::min(index.parts.size(), kMaxParts), 1.0);
  const auto view = reader_.OpenView(newest_());
  if (!view.ok()) ThrowStorageError(view.status());
  KeyWalk walk(**view, table, index);
  if (!walk.FindEnds()) return rows;
  for (double& sum : rows) sum = 0;
  for (int place = 0; place < kSamplePositions; ++place) {
    // With few distinct values, every position falls between two of them, so sample both sides in
    // turn.
    const std::string key = walk.KeyAt((place + 0.5) / kSamplePositions, place % 2 == 0);
    for (size_t parts = 1; parts <= rows.size(); ++parts)
      rows[parts - 1] += walk.CountEqual(key, parts, table_rows * kLargeGroup);
  }
  for (double& sum : rows) sum /= kSamplePositions;
  return rows;
}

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
  const auto view = reader_.OpenView(newest_());
  if (!view.ok()) ThrowStorageError(view.status());
  auto sample = std::make_shared<const RowSample>(**view, table, table_rows);
  MutexLock lock(mutex_);
  if (row_samples_.size() >= kMaxRowSamples) row_samples_.clear();
  row_samples_[table.id] = {sample, now, table.version};
  return sample;
}

void IndexStatistics::Discard(TableId store) {
  MutexLock lock(mutex_);
  auto entry = sampled_.lower_bound({store, IndexId(0)});
  while (entry != sampled_.end() && entry->first.first == store) entry = sampled_.erase(entry);
  row_samples_.erase(store);
  ++version_;
}

double IndexStatistics::KeysBetween(std::string_view begin, std::string_view end) {
  const auto view = reader_.OpenView(newest_());
  if (!view.ok()) ThrowStorageError(view.status());
  MergedCursor cursor(**view, nullptr, kSeeAllStatements, begin, end);
  cursor.SeekForward(begin);
  if (!cursor.Valid()) return 0;
  const std::string first(cursor.key());
  int count = 0;
  for (; count < kMaxCountedInRange && cursor.Valid(); ++count) cursor.Next();
  if (!cursor.Valid()) return count;
  const std::string reached(cursor.key());
  cursor.SeekBackward({});
  const double part = KeyScale(first, cursor.key()).FractionAt(reached);
  return count / std::max(part, 1e-12);
}

double IndexStatistics::RowsPerKey(const catalog::TableDef& table, const catalog::IndexDef& index,
                                   size_t parts, double table_rows) {
  if (index.parts.empty()) return 1;
  const auto key = std::make_pair(table.id, index.id);
  const Origin now{clock_.MonotonicMillis(), table_rows};
  parts = std::clamp<size_t>(parts, 1, std::min(index.parts.size(), kMaxParts));
  {
    MutexLock lock(mutex_);
    const auto found = sampled_.find(key);
    if (found != sampled_.end() && found->second.origin.IsFresh(now)) {
      return found->second.rows[parts - 1];
    }
  }
  std::vector<double> rows = Sample(table, index, table_rows);
  const double answer = rows[parts - 1];
  MutexLock lock(mutex_);
  if (sampled_.size() >= kMaxIndexes) sampled_.clear();
  sampled_[key] = {std::move(rows), now};
  return answer;
}

}  // namespace sixfold::txn
