#include "core/engine/exec/operators/scan/partition_pruning.h"

#include <algorithm>

#include "core/engine/catalog/partitioning.h"
#include "core/engine/exec/operators/scan/key_ranges.h"

namespace sixfold::exec {
namespace {

using catalog::PartitionMethod;
using catalog::TableDef;
using types::Value;

class PartitionPruner {
 public:
  explicit PartitionPruner(const TableDef& table)
      : table_(table), selected_(table.partitioning.partitions.size()) {}

  void Add(const KeyRange& range) {
    const catalog::PartitionFunction& by = table_.partitioning.by;
    if (by.method == PartitionMethod::kRange) return AddOfRange(range);
    if (by.method == PartitionMethod::kList) return AddOfList(range);
    AddHashed(range);
  }
  bool IsSelected(uint32_t partition) const { return selected_[partition]; }

 private:
  std::string KeyOf(const std::vector<Value>& values) const {
    return catalog::PartitionKey(table_, table_.partitioning.by, values);
  }

  /// Selects the RANGE partitions that overlap `range`. A bound with fewer values than there are
  /// partitioning columns covers all keys that start with those values.
  void AddOfRange(const KeyRange& range) {
    const catalog::Partitioning& partitioning = table_.partitioning;
    const auto count = static_cast<uint32_t>(selected_.size());
    uint32_t first = 0, last = count - 1;
    if (!range.lower.empty()) first = catalog::RangePartitionOf(partitioning, KeyOf(range.lower));
    if (!range.upper.empty()) {
      const std::string key = KeyOf(range.upper);
      const bool below = !range.upper_inclusive;
      // True if no longer key with this prefix is in the range.
      const bool whole = below || !partitioning.by.by_columns;
      last = catalog::RangePartitionOf(partitioning, whole ? key : key + '\xFF');
      if (below && last > 0 && partitioning.partitions[last - 1].values[0].key == key) last--;
    }
    for (uint32_t p = first; p <= last && p < count; ++p) selected_[p] = true;
  }

  void AddOfList(const KeyRange& range) {
    const std::string lower = range.lower.empty() ? "" : KeyOf(range.lower);
    const std::string upper = range.upper.empty() ? "" : KeyOf(range.upper);
    if (listed_.empty()) CollectListedValues();
    // One range is the usual case, and does not repay a sort.
    if (++list_ranges_ == 2) std::sort(listed_.begin(), listed_.end());
    const bool sorted = list_ranges_ >= 2;
    auto value = listed_.begin();
    if (sorted) value = std::lower_bound(value, listed_.end(), ListedValue(lower, 0));
    for (; value != listed_.end(); ++value) {
      const bool above =
          !range.upper.empty() && value->first.substr(0, upper.size()).compare(upper) > 0;
      if (above && sorted) break;
      if (!above && value->first.compare(lower) >= 0) selected_[value->second] = true;
    }
  }
  void CollectListedValues() {
    for (size_t p = 0; p < selected_.size(); ++p) {
      for (const catalog::PartitionValue& value : table_.partitioning.partitions[p].values)
        listed_.emplace_back(value.key, p);
    }
  }

  void AddHashed(const KeyRange& range) {
    const auto& columns = table_.partitioning.by.columns;
    const bool point = range.lower.size() == columns.size() && range.lower_inclusive &&
                       range.upper_inclusive && range.upper.size() == columns.size() &&
                       KeyIsSame(range);
    if (!point) {
      std::fill(selected_.begin(), selected_.end(), true);
      return;
    }
    std::vector<Value> row(table_.columns.size());
    for (size_t i = 0; i < columns.size(); ++i) row[columns[i]] = range.lower[i];
    const auto store = static_cast<uint32_t>(catalog::StoreOf(table_, row));
    selected_[store / table_.partitioning.stores_per_partition()] = true;
  }
  bool KeyIsSame(const KeyRange& range) const {
    catalog::PartitionFunction function = table_.partitioning.by;
    function.by_columns = true;
    return catalog::PartitionKey(table_, function, range.lower) ==
           catalog::PartitionKey(table_, function, range.upper);
  }

  const TableDef& table_;
  std::vector<bool> selected_;
  using ListedValue = std::pair<std::string_view, size_t>;  // A key and its LIST partition.
  std::vector<ListedValue> listed_;
  size_t list_ranges_ = 0;
};

}  // namespace

std::vector<uint32_t> StoresToRead(const plan::TableAccess& access, plan::EvalContext& context,
                                   Arena* arena) {
  const TableDef& table = *access.table;
  plan::AccessPath conditions;
  conditions.parts = access.path.partition_parts;
  std::vector<KeyRange> ranges;
  EvaluateRanges(conditions, context, arena, &ranges);
  PartitionPruner pruning(table);
  for (const KeyRange& range : ranges) pruning.Add(range);
  std::vector<uint32_t> stores;
  for (uint32_t i = 0; i < table.partitioning.store_count(); ++i) {
    const bool selected =
        access.stores.empty() || std::binary_search(access.stores.begin(), access.stores.end(), i);
    if (selected && pruning.IsSelected(i / table.partitioning.stores_per_partition()))
      stores.push_back(i);
  }
  return stores;
}

}  // namespace sixfold::exec
