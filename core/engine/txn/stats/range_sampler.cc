#include "core/engine/txn/stats/range_sampler.h"

#include <algorithm>
#include <string>

#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/types/key_codec.h"

namespace sixfold::txn {

namespace {

// The numbers of keys that are sampled for each kind of estimate.
constexpr size_t kKeysForCount = 8, kKeysForDistribution = 48, kKeysForSize = 256;

uint64_t SumOf(const storage::KeySample& sample, uint64_t storage::SampledKey::*member) {
  uint64_t sum = 0;
  for (const storage::SampledKey& sampled : sample) sum += sampled.*member;
  return sum;
}

/// Counts the groups of index entries that agree in their first columns.
class KeyGroupCounter {
 public:
  KeyGroupCounter(storage::ReadView& view, const catalog::TableDef& table,
                  std::span<const catalog::KeyPart> parts)
      : view_(view), sampler_(view), table_(table), parts_(parts) {}

  /// Adds the groups in [begin, end) to the totals. Few groups are counted exactly.
  void Add(const std::string& begin, const std::string& end) {
    constexpr int kCountedGroups = 16;
    MergedCursor cursor(view_, nullptr, kSeeAllStatements, begin, end);
    cursor.SeekForward(begin);
    for (int i = 0; i < kCountedGroups && cursor.Valid(); ++i) {
      const std::string group(GroupOf(cursor.key()));
      AddWhole(group);
      cursor.SeekForward(PrefixEnd(group));
    }
    if (cursor.Valid()) AddSampled(std::string(cursor.key()), end);
  }

  double groups() const { return groups_; }
  double rows() const { return rows_; }
  double most_rows() const { return most_rows_; }

 private:
  std::string_view GroupOf(std::string_view key) const {
    std::string_view rest = key.substr(IndexPrefixOf(key).size());
    for (const catalog::KeyPart& part : parts_) {
      if (!types::SkipKeyPart(&rest, table_.columns[part.column].key_type(),
                              {part.prefix_length, part.descending}))
        return key;
    }
    return key.substr(0, key.size() - rest.size());
  }

  double RowsOf(std::string_view group) {
    const auto rows = static_cast<double>(sampler_.CountKeys(group, PrefixEnd(group)));
    most_rows_ = std::max(most_rows_, rows);
    return std::max(rows, 1.0);
  }

  void AddWhole(std::string_view group) {
    rows_ += RowsOf(group);
    ++groups_;
  }

  /// Each row of a group of n rows stands for 1/n groups.
  void AddSampled(const std::string& begin, const std::string& end) {
    storage::KeySample by_group;
    for (const storage::SampledKey& sampled : sampler_.Sample(begin, end, kKeysForDistribution)) {
      const std::string_view group = GroupOf(sampled.key);
      if (by_group.empty() || by_group.back().key != group)
        by_group.push_back({std::string(group)});
      by_group.back().rows += sampled.rows;
    }
    if (by_group.empty()) return;
    const uint64_t rows = SumOf(by_group, &storage::SampledKey::rows);
    // A value that most rows have would hide the others from the sample.
    const auto largest = std::ranges::max_element(by_group, {}, &storage::SampledKey::rows);
    if (largest->rows > rows / 2 && splits_left_-- > 0) {
      if (begin < largest->key) Add(begin, largest->key);
      AddWhole(largest->key);
      if (const std::string after = PrefixEnd(largest->key); after < end) Add(after, end);
      return;
    }
    rows_ += static_cast<double>(rows);
    for (const storage::SampledKey& group : by_group)
      groups_ += static_cast<double>(group.rows) / RowsOf(group.key);
  }

  storage::ReadView& view_;
  RangeSampler sampler_;
  const catalog::TableDef& table_;
  const std::span<const catalog::KeyPart> parts_;
  int splits_left_ = 3;
  double groups_ = 0, rows_ = 0, most_rows_ = 1;
};

}  // namespace

storage::KeySample RangeSampler::Sample(std::string_view begin, std::string_view end, size_t keys) {
  storage::KeySample sample;
  const Status status = view_.Sample(begin, end, keys, &sample);
  if (!status.ok() && !absl::IsUnimplemented(status)) ThrowStorageError(status);
  std::ranges::sort(sample, {}, &storage::SampledKey::key);
  return sample;
}

uint64_t RangeSampler::CountKeys(std::string_view begin, std::string_view end) {
  MergedCursor cursor(view_, nullptr, kSeeAllStatements, begin, end);
  uint64_t keys = 0;
  for (cursor.SeekForward(begin); cursor.Valid() && keys < kCountedKeys; cursor.Next()) ++keys;
  if (!cursor.Valid()) return keys;
  return keys +
         SumOf(Sample(std::string(cursor.key()), end, kKeysForCount), &storage::SampledKey::rows);
}

uint64_t RangeSampler::CountBytes(std::string_view begin, std::string_view end) {
  return SumOf(Sample(begin, end, kKeysForSize), &storage::SampledKey::bytes);
}

KeyDistribution RangeSampler::Distribution(const catalog::TableDef& table,
                                           const catalog::IndexDef& index, size_t parts) {
  std::string begin = IndexPrefix(table.id, index.id), end = PrefixEnd(begin);
  KeyGroupCounter nulls(view_, table, std::span(index.parts).first(parts)), values = nulls;
  if (const catalog::KeyPart& first = index.parts[0]; table.columns[first.column].type.nullable) {
    std::string null_key = begin;
    AppendKeyPart(&null_key, table, first, types::Value::Null());
    nulls.Add(null_key, PrefixEnd(null_key));
    if (first.descending) {
      end = null_key;
    } else {
      begin = PrefixEnd(null_key);
    }
  }
  values.Add(begin, end);
  return {.distinct = std::max(1.0, nulls.groups() + values.groups()),
          .rows_per_key = std::max(1.0, values.rows() / std::max(1.0, values.groups())),
          .most_rows = std::max(nulls.most_rows(), values.most_rows())};
}

}  // namespace sixfold::txn
