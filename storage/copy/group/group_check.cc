#include "storage/copy/group/group_check.h"

#include <lmdb.h>

#include "storage/lmdb/lmdb_val.h"

namespace sixfold::storage {
namespace {

constexpr unsigned kFreePages = 0, kTables = 1;  // LMDB's internal tables.

}  // namespace

GroupCheck::GroupCheck(MDB_txn* txn, const GroupTables& tables, std::string_view end)
    : txn_(txn), tables_(tables), end_(end), remaining_tables_{tables.rows,       tables.meta,
                                                               tables.tombstones, tables.history,
                                                               kTables,           kFreePages} {}

GroupCheck::~GroupCheck() {
  if (cursor_ != nullptr) mdb_cursor_close(cursor_);
}

StatusOr<bool> GroupCheck::Step(size_t bytes) {
  auto more = CheckEntries(bytes);
  if (!more.ok()) return WithContext(more.status(), LmdbEnv::Of(txn_).directory());
  return more;
}

StatusOr<bool> GroupCheck::CheckEntries(size_t bytes) {
  for (size_t seen = 0; seen < bytes;) {
    if (remaining_tables_.empty()) return false;
    if (cursor_ == nullptr) RETURN_IF_ERROR(BeginTable());
    MDB_val key, value;
    const int code = GuardedCursorGet(cursor_, &key, &value, entries_ == 0 ? MDB_FIRST : MDB_NEXT);
    if (code != MDB_SUCCESS || entries_ == expected_) {
      RETURN_IF_ERROR(EndTable(code));
      continue;
    }
    ++entries_;
    seen += key.mv_size + value.mv_size;
    if (remaining_tables_.back() == tables_.rows)
      RETURN_IF_ERROR(CheckRow(ViewOf(key), ViewOf(value)));
    if (remaining_tables_.back() == tables_.meta && ViewOf(key).starts_with(kRunBlockPrefix)) {
      RETURN_IF_ERROR(RunBlock().Load(ViewOf(key), ViewOf(value)));
      run_bytes_ += value.mv_size;
    }
  }
  return true;
}

Status GroupCheck::BeginTable() {
  const unsigned table = remaining_tables_.back();
  if (table == tables_.rows) {
    RETURN_IF_ERROR(CheckRunBytes());  // The table `meta` has been read by now.
    ASSIGN_OR_RETURN(dead_, ReadDeadPrefixes(txn_, tables_));
  }
  if (int code = GuardedCursorOpen(txn_, table, &cursor_)) return LmdbStatus(code, "open table");
  MDB_stat stat;
  if (int code = GuardedMapCall([&] { return mdb_stat(txn_, table, &stat); }))
    return LmdbStatus(code, "stat table");
  entries_ = 0;
  expected_ = stat.ms_entries;
  return OkStatus();
}

Status GroupCheck::EndTable(int code) {
  mdb_cursor_close(std::exchange(cursor_, nullptr));
  remaining_tables_.pop_back();
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "walk table");
  if (code == MDB_SUCCESS || entries_ != expected_)
    return Corrupt("table does not have the {} entries that its metadata lists", expected_);
  return OkStatus();
}

/// Checks the order of keys too, because LMDB does not as it moves from page to page.
Status GroupCheck::CheckRow(std::string_view key, std::string_view value) {
  if (!end_.empty() && key >= end_) return OkStatus();
  if (key < before_) return Corrupt("rows are out of order");
  before_ = key;
  ahead_.At(txn_, "rows", key);
  const auto accept_row = [](std::string_view, std::string_view, Lsn) -> StatusOr<bool> {
    return true;
  };
  return VisitStored(key, value, dead_, "", accept_row, nullptr).status();
}

Status GroupCheck::CheckRunBytes() const {
  ASSIGN_OR_RETURN(const GroupState state, ReadGroupState(txn_, tables_));
  ASSIGN_OR_RETURN(const RunList list, ReadRuns(txn_, tables_, state));
  if (list.bytes() == run_bytes_) return OkStatus();
  return Corrupt("the sorted runs have {} bytes, but their list says {}", run_bytes_, list.bytes());
}

}  // namespace sixfold::storage
