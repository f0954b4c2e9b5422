// Implements SortRows() as a most-significant-digit radix sort.
//
// Each row has a 64-bit key that stands for a part of one sort column. A range of rows is
// partitioned by these keys. Rows with equal keys get new keys, from the next eight bytes of a
// string or from the next column. Values that have no such keys are sorted by comparison.
//
// Every step is stable. A range that lies outside the wanted positions is not sorted further.
#include <array>
#include <bit>
#include <cstring>
#include <span>

#include "core/base/arena.h"
#include "core/base/bytes.h"
#include "core/base/work_monitor.h"
#include "core/engine/exec/operators/rows/compare_rows.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/ascii_order.h"

namespace sixfold::exec {
namespace {

using types::Value;
using types::ValueKind;

class RowSorter {
 public:
  RowSorter(std::vector<Value*>* rows, const std::vector<plan::SortColumn>& columns,
            size_t wanted_begin, size_t wanted_end)
      : rows_(*rows), columns_(columns), wanted_begin_(wanted_begin), wanted_end_(wanted_end) {}

  void Sort() {
    entries_.resize(rows_.size());
    for (uint32_t row = 0; row < entries_.size(); ++row) entries_[row].row = row;
    Push(entries_, false, {Source::kColumn, 0, 0});
    while (!tasks_.empty()) {
      const Task task = tasks_.back();
      tasks_.pop_back();
      CountWork(task.range.size());
      Partition(task.range, task.has_keys ? task.step : AssignKeys(task.range, task.step));
    }
    std::vector<Value*> sorted(rows_.size());
    for (size_t i = 0; i < sorted.size(); ++i) sorted[i] = rows_[entries_[i].row];
    rows_.swap(sorted);
  }

 private:
  static constexpr size_t kMaxInsertionSortRows = 24;
  static constexpr size_t kMaxSortKeyTextBytes = 1024;
  static constexpr uint64_t kSignBit = uint64_t{1} << 63;

  struct Entry {
    uint64_t key;
    uint32_t row;  // The position in `rows_`.
  };
  using Range = std::span<Entry>;

  /// The origin of the next keys of a range.
  enum class Source : uint8_t {
    kColumn,      // The column has not been examined yet.
    kAscii,       // The AsciiOrder ranks of the characters from `offset` on.
    kSortKey,     // The bytes of `sort_keys_` from `offset` on.
    kComparison,  // There are no keys.
  };
  struct Step {
    Source source;
    uint32_t column;  // The position in `columns_`. Past the end, the rows are in order.
    uint32_t offset;
  };
  /// If the range has keys, `step` applies to the rows whose keys are equal.
  struct Task {
    Range range;
    bool has_keys;
    Step step;
  };

  static Step NextColumn(Step step) { return {Source::kColumn, step.column + 1, 0}; }
  const Value& ValueOf(const Entry& entry, Step step) const {
    return rows_[entry.row][columns_[step.column].column];
  }
  const types::Collation& CollationOf(Step step) const {
    const types::Collation* collation = columns_[step.column].type.collation;
    return collation != nullptr ? *collation : types::kBinaryCollation;
  }

  void Push(Range range, bool has_keys, Step step) {
    const auto begin = static_cast<size_t>(range.data() - entries_.data());
    if (range.size() < 2 || begin >= wanted_end_ || begin + range.size() <= wanted_begin_) return;
    if (has_keys || step.column < columns_.size()) tasks_.push_back({range, has_keys, step});
  }

  // ---- partitioning by keys ----

  void Partition(Range range, Step ties) {
    uint64_t differing = 0;
    for (const Entry& entry : range) differing |= entry.key ^ range[0].key;
    if (differing == 0) return Push(range, false, ties);
    if (range.size() <= kMaxInsertionSortRows) return SortByInsertion(range, ties);
    SortByDigit(range, std::max(static_cast<int>(std::bit_width(differing)) - 8, 0), ties);
  }

  void SortByInsertion(Range range, Step ties) {
    for (size_t i = 1; i < range.size(); ++i) {
      const Entry entry = range[i];
      size_t to = i;
      for (; to > 0 && range[to - 1].key > entry.key; --to) range[to] = range[to - 1];
      range[to] = entry;
    }
    for (size_t begin = 0, end = 1; end <= range.size(); ++end) {
      if (end < range.size() && range[end].key == range[begin].key) continue;
      Push(range.subspan(begin, end - begin), false, ties);
      begin = end;
    }
  }

  /// Sorts by the eight bits from `shift` up, above which all keys are equal.
  void SortByDigit(Range range, int shift, Step ties) {
    std::array<uint32_t, 256> next{};
    for (const Entry& entry : range) ++next[entry.key >> shift & 0xFF];
    uint32_t begin = 0;
    for (uint32_t& slot : next) {
      const uint32_t count = std::exchange(slot, begin);
      if (count > 1) Push(range.subspan(begin, count), true, ties);
      begin += count;
    }
    spare_.assign(range.begin(), range.end());
    for (const Entry& entry : spare_) range[next[entry.key >> shift & 0xFF]++] = entry;
  }

  // ---- keys ----

  /// Gives each row of `range` a key, and returns the step for rows whose keys are equal.
  Step AssignKeys(Range range, Step step) {
    switch (step.source) {
      case Source::kColumn:
        return AssignColumnKeys(range, step);
      case Source::kAscii:
        return AssignAsciiKeys(range, step);
      case Source::kSortKey:
        return AssignSortKeyBytes(range, step);
      case Source::kComparison:
        break;
    }
    return SortByComparison(range, step);
  }

  template <typename KeyOf>
  void SetKeys(Range range, Step step, KeyOf key_of) {
    constexpr size_t kPrefetchRows = 8;
    const uint64_t flip = columns_[step.column].descending ? ~uint64_t{0} : 0;
    for (size_t i = 0; i < range.size(); ++i) {
      if (i + 2 * kPrefetchRows < range.size()) {
        __builtin_prefetch(&rows_[range[i + 2 * kPrefetchRows].row]);
        __builtin_prefetch(&ValueOf(range[i + kPrefetchRows], step));
      }
      range[i].key = key_of(range[i]) ^ flip;
    }
  }

  /// Sets the keys to `key_of(value)`, and returns `ties`.
  template <typename KeyOf>
  Step SetValueKeys(Range range, Step step, Step ties, KeyOf key_of) {
    SetKeys(range, step,
            [&](const Entry& entry) -> uint64_t { return key_of(ValueOf(entry, step)); });
    return ties;
  }

  Step AssignColumnKeys(Range range, Step step) {
    uint32_t kinds = 0;
    for (const Entry& entry : range) kinds |= 1u << static_cast<int>(ValueOf(entry, step).kind());
    const bool has_null = (kinds >> static_cast<int>(ValueKind::kNull) & 1) != 0;
    const bool is_uniform = std::has_single_bit(kinds);
    if (has_null) {
      return SetValueKeys(range, step, is_uniform ? NextColumn(step) : step,
                          [](const Value& value) { return !value.is_null(); });
    }
    return is_uniform ? AssignUniformKeys(range, step) : SortByComparison(range, step);
  }

  /// Assigns the keys of values that all have the same kind.
  Step AssignUniformKeys(Range range, Step step) {
    const Step next = NextColumn(step);
    switch (ValueOf(range[0], step).kind()) {
      case ValueKind::kUint:
        return SetValueKeys(range, step, next, [](const Value& v) { return v.uint_value(); });
      case ValueKind::kDouble:
        return SetValueKeys(range, step, next, [](const Value& v) {
          const auto bits = std::bit_cast<uint64_t>(v.double_value() == 0 ? 0.0 : v.double_value());
          return (bits & kSignBit) != 0 ? ~bits : bits | kSignBit;
        });
      case ValueKind::kDecimal:
        return SetValueKeys(range, step, {Source::kComparison, step.column, 0}, [](const Value& v) {
          return static_cast<uint64_t>(v.decimal().OrderedPrefix()) ^ kSignBit;
        });
      case ValueKind::kString:
        return AssignStringKeys(range, step);
      case ValueKind::kJson:
        return SortByComparison(range, step);
      default:
        return SetValueKeys(range, step, next,
                            [](const Value& v) { return v.uint_value() ^ kSignBit; });
    }
  }

  Step AssignStringKeys(Range range, Step step) {
    const types::TypeId type = columns_[step.column].type.id;
    if (type == types::TypeId::kEnum)
      return SetValueKeys(range, step, NextColumn(step),
                          [](const Value& v) { return v.enum_index(); });
    if (type == types::TypeId::kSet) return SortByComparison(range, step);
    const bool has_order = types::AsciiOrder::Of(CollationOf(step)) != nullptr;
    return has_order ? AssignAsciiKeys(range, step) : BuildSortKeys(range, step);
  }

  Step AssignAsciiKeys(Range range, Step step) {
    const types::AsciiOrder& order = *types::AsciiOrder::Of(CollationOf(step));
    const size_t end = size_t{step.offset} + 8;
    bool has_other_text = false, has_more = false;
    SetKeys(range, step, [&](const Entry& entry) {
      const std::string_view text = ValueOf(entry, step).bytes();
      has_more |= text.size() > end;
      uint64_t key = 0;
      size_t at = step.offset;
      for (const size_t stop = std::min(end, text.size()); at < stop; ++at) {
        const uint8_t rank = order.rank(text[at]);
        has_other_text |= rank == 0;
        key = key << 8 | rank;
      }
      for (; at < end; ++at) key = key << 8 | order.padding();
      return key;
    });
    if (has_other_text) return BuildSortKeys(range, step);
    return has_more ? Step{Source::kAscii, step.column, step.offset + 8} : NextColumn(step);
  }

  /// Builds the collation's sort keys. The strings are known to be equal up to `step.offset`.
  Step BuildSortKeys(Range range, Step step) {
    const types::Collation& collation = CollationOf(step);
    const auto is_long = [&](const Entry& entry) {
      return ValueOf(entry, step).bytes().size() > kMaxSortKeyTextBytes;
    };
    // The sort key of a PAD SPACE collation has only the first level.
    if ((collation.pad_space && collation.levels > 1) || std::ranges::any_of(range, is_long))
      return SortByComparison(range, step);
    sort_keys_.resize(rows_.size());
    std::string key;
    for (const Entry& entry : range) {
      const std::string_view text = ValueOf(entry, step).bytes();
      key.clear();
      collation.AppendSortKey(text.substr(std::min<size_t>(step.offset, text.size())), &key);
      sort_keys_[entry.row] = sort_key_arena_.Copy(key);
      CountWork(key.size());
    }
    return AssignSortKeyBytes(range, {Source::kSortKey, step.column, 0});
  }

  // No sort key is a prefix of another, so padding them with zeros keeps their order.
  Step AssignSortKeyBytes(Range range, Step step) {
    bool has_more = false;
    SetKeys(range, step, [&](const Entry& entry) {
      const std::string_view key = sort_keys_[entry.row];
      has_more |= key.size() > step.offset + 8;
      char bytes[8] = {};
      if (key.size() > step.offset) key.copy(bytes, sizeof(bytes), step.offset);
      return LoadBigEndian64(bytes);
    });
    return has_more ? Step{Source::kSortKey, step.column, step.offset + 8} : NextColumn(step);
  }

  /// Sorts `range` completely, unless its values in the column are all equal. Gives all rows the
  /// same key.
  Step SortByComparison(Range range, Step step) {
    const bool all_equal = std::ranges::all_of(range.subspan(1), [&](const Entry& entry) {
      const types::DataType& type = columns_[step.column].type;
      return CompareValues(ValueOf(entry, step), ValueOf(range[0], step), type) == 0;
    });
    for (Entry& entry : range) entry.key = 0;
    if (all_equal) return NextColumn(step);
    std::stable_sort(range.begin(), range.end(), [&](const Entry& a, const Entry& b) {
      return CompareRows(rows_[a.row], rows_[b.row], columns_) < 0;
    });
    return {Source::kColumn, static_cast<uint32_t>(columns_.size()), 0};
  }

  std::vector<Value*>& rows_;
  const std::vector<plan::SortColumn>& columns_;
  const size_t wanted_begin_, wanted_end_;
  std::vector<Entry> entries_;
  std::vector<Entry> spare_;
  std::vector<Task> tasks_;
  std::vector<std::string_view> sort_keys_;  // By row. Empty until a range needs sort keys.
  Arena sort_key_arena_;
};

}  // namespace

void SortRows(std::vector<Value*>* rows, const std::vector<plan::SortColumn>& columns,
              size_t wanted_begin, size_t wanted_end) {
  constexpr size_t kMinRadixSortRows = 12;
  if (rows->size() >= kMinRadixSortRows && rows->size() <= UINT32_MAX)
    return RowSorter(rows, columns, wanted_begin, wanted_end).Sort();
  std::stable_sort(rows->begin(), rows->end(),
                   [&](const Value* a, const Value* b) { return CompareRows(a, b, columns) < 0; });
}

}  // namespace sixfold::exec
