#include "core/engine/txn/maintenance/store_check.h"

#include <algorithm>

#include "core/base/arena.h"
#include "core/engine/catalog/partitioning.h"
#include "core/engine/txn/encoding/duplicate_text.h"
#include "core/engine/txn/encoding/row_values.h"
#include "core/engine/txn/encoding/secondary_entry.h"
#include "core/engine/txn/maintenance/index_scan.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/table/multi_entry_index.h"
#include "core/engine/txn/table/table_store.h"

namespace sixfold::txn {
namespace {

class StoreCheck {
 public:
  StoreCheck(const TransactionParts& transaction, const catalog::TableDef& table, uint32_t ordinal,
             TableProblems* problems)
      : transaction_(transaction),
        table_(table),
        ordinal_(ordinal),
        store_(table.stores.empty() ? table : *table.stores.at(ordinal)),
        rows_(transaction, store_),
        problems_(*problems),
        row_(store_.columns.size()),
        entries_found_(store_.indexes.size()) {}

  void Run(const RowInspector& inspect) {
    ScanIndex(transaction_, store_, store_.indexes[0],
              [&](storage::ReadView& view, std::string_view key, std::string_view value) {
                CheckRow(view, key, value, inspect);
              });
    for (size_t i = 1; i < store_.indexes.size(); ++i) {
      const catalog::IndexDef& index = store_.indexes[i];
      if (index.has_entries() && CountEntries(index) != entries_found_[i]) ReportSurplus(index);
    }
  }

 private:
  void CheckRow(storage::ReadView& view, std::string_view key, std::string_view stored,
                const RowInspector& inspect) {
    if (!LoadRow(view, key, stored))
      return problems_.Add("A row cannot be decoded", AtKey(ClusteredSuffix(key)));
    std::string expected_key;
    AppendClusteredKey(&expected_key, store_, row_, RowIdOf(key));
    if (key != expected_key) ReportRow("A row is stored under a key that differs from its values");
    CheckNulls();
    if (!table_.stores.empty() && catalog::StoreOf(table_, row_) != static_cast<int>(ordinal_))
      ReportRow("A row is stored in the wrong partition");
    for (size_t i = 1; i < store_.indexes.size(); ++i) {
      if (store_.indexes[i].has_entries())
        entries_found_[i] += CheckEntries(view, store_.indexes[i]);
    }
    for (std::string& description : inspect(row_)) ReportRow(std::move(description));
  }

  /// Makes a stored row the current one. Returns false if it is corrupt.
  bool LoadRow(storage::ReadView& view, std::string_view key, std::string_view stored) {
    arena_.Reset();
    suffix_ = ClusteredSuffix(key);
    try {
      const RowDecoder decoder(stored);
      for (size_t c = 0; c < row_.size(); ++c)
        row_[c] = DecodeColumn(view, rows_.changes(), store_, store_.columns[c], decoder, &arena_);
    } catch (const SqlError& error) {
      if (error.code() != ErrorCode::kNotKeyfile) throw;
      return false;
    }
    return true;
  }

  void CheckNulls() {
    for (size_t c = 0; c < row_.size(); ++c) {
      const catalog::ColumnDef& column = store_.columns[c];
      if (row_[c].is_null() && !column.type.nullable && !column.hidden)
        ReportRow(fmt::format("The NOT NULL column '{}' contains NULL", column.name));
    }
  }

  /// Returns the keys that the current row must have in `index`, without the clustered key suffix.
  std::vector<std::string> ExpectedEntries(const catalog::IndexDef& index) const {
    if (IsMultiEntryIndex(store_, index)) return EntriesOf(store_, index, row_);
    std::vector<std::string> entries(1);
    AppendIndexColumns(entries.data(), store_, index, row_);
    return entries;
  }

  /// Looks up the entries of the current row, and returns the number that exist.
  uint64_t CheckEntries(storage::ReadView& view, const catalog::IndexDef& index) {
    const bool unique = index.unique() && !HasNullIn(store_, index, row_);
    uint64_t found = 0;
    for (const std::string& entry : ExpectedEntries(index)) {
      const std::string key = entry + suffix_;
      std::string_view value;
      if (!MergedGet(view, &rows_.changes(), kSeeAllStatements, key, &value) ||
          value != SecondaryValue(suffix_.size())) {
        ReportRow(fmt::format("Index '{}' lacks the entry of a row", index.name));
        continue;
      }
      ++found;
      if (unique && HasEntryBetween(view, entry, key))
        ReportRow(fmt::format("The unique index '{}' contains a duplicate", index.name));
    }
    return found;
  }

  bool HasEntryBetween(storage::ReadView& view, std::string_view begin, std::string_view end) {
    MergedCursor cursor(view, &rows_.changes(), kSeeAllStatements, begin, end);
    cursor.SeekForward(begin);
    return cursor.Valid();
  }

  uint64_t CountEntries(const catalog::IndexDef& index) {
    uint64_t count = 0;
    ScanIndex(transaction_, store_, index, [&count](auto&&...) { ++count; });
    return count;
  }

  void ReportSurplus(const catalog::IndexDef& index) {
    ScanIndex(transaction_, store_, index,
              [&](storage::ReadView& view, std::string_view key, std::string_view value) {
                if (MatchesItsRow(view, index, key, value)) return;
                problems_.Add(
                    fmt::format("Index '{}' has an entry that matches no row", index.name),
                    AtKey(key.substr(IndexPrefixOf(key).size())));
              });
  }

  bool MatchesItsRow(storage::ReadView& view, const catalog::IndexDef& index, std::string_view key,
                     std::string_view value) {
    std::string clustered_key;
    try {
      clustered_key = ClusteredKeyOf(store_, key, value);
    } catch (const SqlError& error) {
      if (error.code() != ErrorCode::kNotKeyfile) throw;
      return false;
    }
    std::string_view stored;
    if (!MergedGet(view, &rows_.changes(), kSeeAllStatements, clustered_key, &stored) ||
        !LoadRow(view, clustered_key, stored))
      return false;
    return std::ranges::any_of(ExpectedEntries(index),
                               [&](const std::string& entry) { return entry + suffix_ == key; });
  }

  void ReportRow(std::string description) {
    problems_.Add(std::move(description), DescribeRow() + InPartition());
  }

  /// Identifies the current row by its clustered key, or by its first columns if that key is
  /// hidden.
  std::string DescribeRow() const {
    if (!store_.implicit_row_id)
      return fmt::format("key '{}'", DuplicateText(store_, store_.indexes[0], row_));
    constexpr size_t kColumnsShown = 3;
    catalog::IndexDef shown;
    for (uint32_t c = 0; c < row_.size() && shown.parts.size() < kColumnsShown; ++c) {
      const catalog::ColumnDef& column = store_.columns[c];
      if (!column.hidden && !CanBeExternal(column.type)) shown.parts.push_back({c});
    }
    return fmt::format("values '{}'", DuplicateText(store_, shown, row_));
  }

  std::string AtKey(std::string_view key) const {
    constexpr size_t kBytesShown = 32;
    return fmt::format("stored key 0x{}{}", ToHex(key.substr(0, kBytesShown)), InPartition());
  }

  std::string InPartition() const {
    if (table_.stores.empty()) return "";
    return fmt::format(", partition '{}'", table_.partitioning.store(ordinal_).name);
  }

  const TransactionParts& transaction_;
  const catalog::TableDef& table_;
  const uint32_t ordinal_;
  const catalog::TableDef& store_;
  const TableStore rows_;
  TableProblems& problems_;
  Arena arena_;
  std::vector<types::Value> row_;  // The current row.
  std::string suffix_;             // Its clustered key, without the index prefix.
  /// For each index, the number of entries that belong to the rows checked so far.
  std::vector<uint64_t> entries_found_;
};

}  // namespace

void CheckStore(const TransactionParts& transaction, const catalog::TablePtr& table,
                uint32_t ordinal, const RowInspector& inspect, TableProblems* problems) {
  StoreCheck(transaction, *table, ordinal, problems).Run(inspect);
}

}  // namespace sixfold::txn
