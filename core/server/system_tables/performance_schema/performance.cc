// The performance_schema summaries of table and file I/O.
//
// Sixfold counts the rows that are read through each index and changed in each table, but does not
// time these operations, so the timer columns are 0. The table lock and file summaries have MySQL's
// columns and no rows.
#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "core/engine/txn/transaction_manager.h"
#include "core/server/instance.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/system_tables/visible_tables.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kTableIoSchema = "performance_schema";

template <size_t A, size_t B>
constexpr std::array<Column, A + B> Join(const Column (&first)[A], const Column (&second)[B]) {
  std::array<Column, A + B> joined{};
  std::copy_n(second, B, std::copy_n(first, A, joined.begin()));
  return joined;
}

constexpr Column kTable[] = {{"OBJECT_TYPE"}, {"OBJECT_SCHEMA"}, {"OBJECT_NAME"}};
constexpr Column kIndex[] = {{"OBJECT_TYPE"}, {"OBJECT_SCHEMA"}, {"OBJECT_NAME"}, {"INDEX_NAME"}};
constexpr Column kIoSummaryColumns[] = {
    {"COUNT_STAR", Type::kUint, 0, false},       {"SUM_TIMER_WAIT", Type::kUint, 0, false},
    {"MIN_TIMER_WAIT", Type::kUint, 0, false},   {"AVG_TIMER_WAIT", Type::kUint, 0, false},
    {"MAX_TIMER_WAIT", Type::kUint, 0, false},   {"COUNT_READ", Type::kUint, 0, false},
    {"SUM_TIMER_READ", Type::kUint, 0, false},   {"MIN_TIMER_READ", Type::kUint, 0, false},
    {"AVG_TIMER_READ", Type::kUint, 0, false},   {"MAX_TIMER_READ", Type::kUint, 0, false},
    {"COUNT_WRITE", Type::kUint, 0, false},      {"SUM_TIMER_WRITE", Type::kUint, 0, false},
    {"MIN_TIMER_WRITE", Type::kUint, 0, false},  {"AVG_TIMER_WRITE", Type::kUint, 0, false},
    {"MAX_TIMER_WRITE", Type::kUint, 0, false},  {"COUNT_FETCH", Type::kUint, 0, false},
    {"SUM_TIMER_FETCH", Type::kUint, 0, false},  {"MIN_TIMER_FETCH", Type::kUint, 0, false},
    {"AVG_TIMER_FETCH", Type::kUint, 0, false},  {"MAX_TIMER_FETCH", Type::kUint, 0, false},
    {"COUNT_INSERT", Type::kUint, 0, false},     {"SUM_TIMER_INSERT", Type::kUint, 0, false},
    {"MIN_TIMER_INSERT", Type::kUint, 0, false}, {"AVG_TIMER_INSERT", Type::kUint, 0, false},
    {"MAX_TIMER_INSERT", Type::kUint, 0, false}, {"COUNT_UPDATE", Type::kUint, 0, false},
    {"SUM_TIMER_UPDATE", Type::kUint, 0, false}, {"MIN_TIMER_UPDATE", Type::kUint, 0, false},
    {"AVG_TIMER_UPDATE", Type::kUint, 0, false}, {"MAX_TIMER_UPDATE", Type::kUint, 0, false},
    {"COUNT_DELETE", Type::kUint, 0, false},     {"SUM_TIMER_DELETE", Type::kUint, 0, false},
    {"MIN_TIMER_DELETE", Type::kUint, 0, false}, {"AVG_TIMER_DELETE", Type::kUint, 0, false},
    {"MAX_TIMER_DELETE", Type::kUint, 0, false}};
constexpr auto kTableWaits = Join(kTable, kIoSummaryColumns);
constexpr auto kIndexWaits = Join(kIndex, kIoSummaryColumns);
constexpr Column kLockWaits[] = {{"OBJECT_TYPE"},
                                 {"OBJECT_SCHEMA"},
                                 {"OBJECT_NAME"},
                                 {"COUNT_STAR", Type::kUint, 0, false},
                                 {"SUM_TIMER_WAIT", Type::kUint, 0, false},
                                 {"MIN_TIMER_WAIT", Type::kUint, 0, false},
                                 {"AVG_TIMER_WAIT", Type::kUint, 0, false},
                                 {"MAX_TIMER_WAIT", Type::kUint, 0, false},
                                 {"COUNT_READ", Type::kUint, 0, false},
                                 {"SUM_TIMER_READ", Type::kUint, 0, false},
                                 {"MIN_TIMER_READ", Type::kUint, 0, false},
                                 {"AVG_TIMER_READ", Type::kUint, 0, false},
                                 {"MAX_TIMER_READ", Type::kUint, 0, false},
                                 {"COUNT_WRITE", Type::kUint, 0, false},
                                 {"SUM_TIMER_WRITE", Type::kUint, 0, false},
                                 {"MIN_TIMER_WRITE", Type::kUint, 0, false},
                                 {"AVG_TIMER_WRITE", Type::kUint, 0, false},
                                 {"MAX_TIMER_WRITE", Type::kUint, 0, false},
                                 {"COUNT_READ_NORMAL", Type::kUint, 0, false},
                                 {"SUM_TIMER_READ_NORMAL", Type::kUint, 0, false},
                                 {"MIN_TIMER_READ_NORMAL", Type::kUint, 0, false},
                                 {"AVG_TIMER_READ_NORMAL", Type::kUint, 0, false},
                                 {"MAX_TIMER_READ_NORMAL", Type::kUint, 0, false},
                                 {"COUNT_READ_WITH_SHARED_LOCKS", Type::kUint, 0, false},
                                 {"SUM_TIMER_READ_WITH_SHARED_LOCKS", Type::kUint, 0, false},
                                 {"MIN_TIMER_READ_WITH_SHARED_LOCKS", Type::kUint, 0, false},
                                 {"AVG_TIMER_READ_WITH_SHARED_LOCKS", Type::kUint, 0, false},
                                 {"MAX_TIMER_READ_WITH_SHARED_LOCKS", Type::kUint, 0, false},
                                 {"COUNT_READ_HIGH_PRIORITY", Type::kUint, 0, false},
                                 {"SUM_TIMER_READ_HIGH_PRIORITY", Type::kUint, 0, false},
                                 {"MIN_TIMER_READ_HIGH_PRIORITY", Type::kUint, 0, false},
                                 {"AVG_TIMER_READ_HIGH_PRIORITY", Type::kUint, 0, false},
                                 {"MAX_TIMER_READ_HIGH_PRIORITY", Type::kUint, 0, false},
                                 {"COUNT_READ_NO_INSERT", Type::kUint, 0, false},
                                 {"SUM_TIMER_READ_NO_INSERT", Type::kUint, 0, false},
                                 {"MIN_TIMER_READ_NO_INSERT", Type::kUint, 0, false},
                                 {"AVG_TIMER_READ_NO_INSERT", Type::kUint, 0, false},
                                 {"MAX_TIMER_READ_NO_INSERT", Type::kUint, 0, false},
                                 {"COUNT_READ_EXTERNAL", Type::kUint, 0, false},
                                 {"SUM_TIMER_READ_EXTERNAL", Type::kUint, 0, false},
                                 {"MIN_TIMER_READ_EXTERNAL", Type::kUint, 0, false},
                                 {"AVG_TIMER_READ_EXTERNAL", Type::kUint, 0, false},
                                 {"MAX_TIMER_READ_EXTERNAL", Type::kUint, 0, false},
                                 {"COUNT_WRITE_ALLOW_WRITE", Type::kUint, 0, false},
                                 {"SUM_TIMER_WRITE_ALLOW_WRITE", Type::kUint, 0, false},
                                 {"MIN_TIMER_WRITE_ALLOW_WRITE", Type::kUint, 0, false},
                                 {"AVG_TIMER_WRITE_ALLOW_WRITE", Type::kUint, 0, false},
                                 {"MAX_TIMER_WRITE_ALLOW_WRITE", Type::kUint, 0, false},
                                 {"COUNT_WRITE_CONCURRENT_INSERT", Type::kUint, 0, false},
                                 {"SUM_TIMER_WRITE_CONCURRENT_INSERT", Type::kUint, 0, false},
                                 {"MIN_TIMER_WRITE_CONCURRENT_INSERT", Type::kUint, 0, false},
                                 {"AVG_TIMER_WRITE_CONCURRENT_INSERT", Type::kUint, 0, false},
                                 {"MAX_TIMER_WRITE_CONCURRENT_INSERT", Type::kUint, 0, false},
                                 {"COUNT_WRITE_LOW_PRIORITY", Type::kUint, 0, false},
                                 {"SUM_TIMER_WRITE_LOW_PRIORITY", Type::kUint, 0, false},
                                 {"MIN_TIMER_WRITE_LOW_PRIORITY", Type::kUint, 0, false},
                                 {"AVG_TIMER_WRITE_LOW_PRIORITY", Type::kUint, 0, false},
                                 {"MAX_TIMER_WRITE_LOW_PRIORITY", Type::kUint, 0, false},
                                 {"COUNT_WRITE_NORMAL", Type::kUint, 0, false},
                                 {"SUM_TIMER_WRITE_NORMAL", Type::kUint, 0, false},
                                 {"MIN_TIMER_WRITE_NORMAL", Type::kUint, 0, false},
                                 {"AVG_TIMER_WRITE_NORMAL", Type::kUint, 0, false},
                                 {"MAX_TIMER_WRITE_NORMAL", Type::kUint, 0, false},
                                 {"COUNT_WRITE_EXTERNAL", Type::kUint, 0, false},
                                 {"SUM_TIMER_WRITE_EXTERNAL", Type::kUint, 0, false},
                                 {"MIN_TIMER_WRITE_EXTERNAL", Type::kUint, 0, false},
                                 {"AVG_TIMER_WRITE_EXTERNAL", Type::kUint, 0, false},
                                 {"MAX_TIMER_WRITE_EXTERNAL", Type::kUint, 0, false}};
constexpr Column kFileEvents[] = {{"EVENT_NAME"},
                                  {"COUNT_STAR", Type::kUint, 0, false},
                                  {"SUM_TIMER_WAIT", Type::kUint, 0, false},
                                  {"MIN_TIMER_WAIT", Type::kUint, 0, false},
                                  {"AVG_TIMER_WAIT", Type::kUint, 0, false},
                                  {"MAX_TIMER_WAIT", Type::kUint, 0, false},
                                  {"COUNT_READ", Type::kUint, 0, false},
                                  {"SUM_TIMER_READ", Type::kUint, 0, false},
                                  {"MIN_TIMER_READ", Type::kUint, 0, false},
                                  {"AVG_TIMER_READ", Type::kUint, 0, false},
                                  {"MAX_TIMER_READ", Type::kUint, 0, false},
                                  {"SUM_NUMBER_OF_BYTES_READ", Type::kUint, 0, false},
                                  {"COUNT_WRITE", Type::kUint, 0, false},
                                  {"SUM_TIMER_WRITE", Type::kUint, 0, false},
                                  {"MIN_TIMER_WRITE", Type::kUint, 0, false},
                                  {"AVG_TIMER_WRITE", Type::kUint, 0, false},
                                  {"MAX_TIMER_WRITE", Type::kUint, 0, false},
                                  {"SUM_NUMBER_OF_BYTES_WRITE", Type::kUint, 0, false},
                                  {"COUNT_MISC", Type::kUint, 0, false},
                                  {"SUM_TIMER_MISC", Type::kUint, 0, false},
                                  {"MIN_TIMER_MISC", Type::kUint, 0, false},
                                  {"AVG_TIMER_MISC", Type::kUint, 0, false},
                                  {"MAX_TIMER_MISC", Type::kUint, 0, false}};

/// Appends the columns from COUNT_STAR onward and sends the row.
void SendCounts(const txn::TableUse& use, VirtualRow& row) {
  const uint64_t written = use.inserted + use.updated + use.deleted;
  for (const uint64_t count :
       {use.all(), use.fetched, written, use.fetched, use.inserted, use.updated, use.deleted}) {
    row.Uint(count);
    for (int timer = 0; timer < 4; ++timer) row.Uint(0);
  }
  row.Send();
}

/// Calls `visit(table, uses)` for each visible table that has been accessed. `uses` pairs each
/// index, including unused ones, with its row counts. The entry with a null index counts the
/// accesses that used no index.
template <typename Visit>
void ForEachUse(Session& session, Visit visit) {
  const auto all = session.server().instance().transactions()->table_uses().All();
  ForEachTable(session, {}, {}, [&](const catalog::TableDef& table, bool is_virtual) {
    if (is_virtual) return;
    const auto use_of = [&](IndexId index) {
      txn::TableUse sum{table.id, index};
      const auto add = [&](TableId id) {
        if (const auto found = all.find({id, index}); found != all.end()) sum.Add(found->second);
      };
      add(table.id);
      for (uint32_t i = 0; i < table.partitioning.store_count(); ++i)
        add(table.partitioning.store(i).id);
      return sum;
    };
    std::vector<std::pair<const catalog::IndexDef*, txn::TableUse>> uses;
    uint64_t count = 0;
    for (const catalog::IndexDef& index : table.indexes) {
      if (table.implicit_row_id && &index == table.indexes.data()) continue;
      count += uses.emplace_back(&index, use_of(index.id)).second.all();
    }
    count += uses.emplace_back(nullptr, use_of(IndexId(0))).second.all();
    if (count != 0) visit(table, uses);
  });
}

void FillTableUse(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachUse(session, [&row](const catalog::TableDef& table, const auto& uses) {
    txn::TableUse sum;
    for (const auto& [index, use] : uses) sum.Add(use);
    row.Text("TABLE").Text(table.schema).Text(table.name);
    SendCounts(sum, row);
  });
}

void FillIndexUse(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachUse(session, [&row](const catalog::TableDef& table, const auto& uses) {
    for (const auto& [index, use] : uses) {
      row.Text("TABLE").Text(table.schema).Text(table.name);
      index == nullptr ? row.Null() : row.Text(index->name);
      SendCounts(use, row);
    }
  });
}

void TruncateTableIo(Session& session) {
  session.server().instance().transactions()->table_uses().Forget();
}

constexpr VirtualTableSpec kPerformanceTables[] = {
    {kTableIoSchema, "table_io_waits_summary_by_table", kTableWaits, FillTableUse, TruncateTableIo},
    {kTableIoSchema, "table_io_waits_summary_by_index_usage", kIndexWaits, FillIndexUse,
     TruncateTableIo},
    {kTableIoSchema, "table_lock_waits_summary_by_table", kLockWaits, nullptr},
    {kTableIoSchema, "file_summary_by_event_name", kFileEvents, nullptr},
};

}  // namespace

std::span<const VirtualTableSpec> PerformanceInformation() { return kPerformanceTables; }

}  // namespace sixfold::server
