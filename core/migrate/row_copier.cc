#include "core/migrate/row_copier.h"

#include <absl/container/flat_hash_map.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "core/migrate/row_loader.h"

namespace sixfold::migrate {
namespace {

constexpr size_t kRowsPerDelete = 100;

/// Maps the hash of each row to the condition that selects it.
using RowsByHash = absl::flat_hash_map<uint64_t, std::string>;

void DeleteOutdatedRows(Connection& target, const Table& table, const RowsByHash& rows) {
  std::vector<std::string_view> conditions;
  for (const auto& [hash, condition] : rows) conditions.push_back(condition);
  for (size_t i = 0; i < conditions.size(); i += kRowsPerDelete) {
    const auto batch =
        std::span(conditions).subspan(i, std::min(kRowsPerDelete, conditions.size() - i));
    const uint64_t deleted = target.Execute(
        fmt::format("DELETE FROM {} WHERE {}", table.name.Quoted(), fmt::join(batch, " OR ")));
    if (deleted != batch.size())
      throw MigrationError("another session changes the table on the cluster. Stop it first");
  }
}

}  // namespace

void RowCopier::Copy(const TableList& tables) {
  TableList empty, started;
  for (const Table* table : tables) {
    const Rows any = target_.Query(fmt::format("SELECT 1 FROM {} LIMIT 1", table->name.Quoted()));
    (any.empty() ? empty : started).push_back(table);
  }
  if (!started.empty()) Repair(started);
  ProgressMeter progress("Copying", EstimatedBytes(empty));
  workers_.ForEachChunk(empty, progress, [&](Worker& worker, const Chunk& chunk) {
    Load(worker, chunk, {}, progress);
  });
}

void RowCopier::Repair(const TableList& tables) {
  ProgressMeter comparing("Comparing the rows of the earlier run", EstimatedBytes(tables));
  workers_.ForEachChunk(tables, comparing, [&](Worker& worker, const Chunk& chunk) {
    chunk.table->key.empty() ? CompareWholeTable(worker, chunk, comparing)
                             : CompareByKey(worker, chunk, comparing);
  });
  MutexLock lock(mutex_);
  const Incomplete work = std::exchange(incomplete_, {});
  lock.Unlock();
  ProgressMeter copying("Copying the missing rows", work.bytes);
  workers_.ForEach(work.chunks, copying, [&](Worker& worker, size_t i) {
    Load(worker, work.chunks[i], work.missing[i], copying);
  });
  for (const Table* table : tables) RequireSourceRowCount(*table);
}

void RowCopier::RequireSourceRowCount(const Table& table) {
  const uint64_t found =
      ToNumber(target_.QueryValue("SELECT COUNT(*) FROM " + table.name.Quoted()));
  const MutexLock lock(mutex_);
  if (found == source_rows_[&table]) return;
  throw MigrationError(
      fmt::format("{} has {} in the cluster after the copy, and {} on the source. Truncate it in "
                  "the cluster, and run the command again",
                  table.name.Title(), RowCountText(found), source_rows_[&table]));
}

void RowCopier::CompareByKey(Worker& worker, const Chunk& chunk, ProgressMeter& progress) {
  const RowFormat format(*chunk.table, RowFormat::Purpose::kLoad);
  RowsByHash unmatched;
  worker.target.Stream(format.Select(Side::kTarget, chunk.condition), [&](auto row) {
    unmatched.emplace(format.Hash(row), format.KeyCondition(row));
  });
  MissingRows missing;
  uint64_t rows = 0, kept = 0;
  if (unmatched.empty()) {
    rows = ToNumber(
        worker.source.QueryValue(fmt::format("SELECT HIGH_PRIORITY COUNT(*) FROM {} WHERE {}",
                                             chunk.table->name.Quoted(), chunk.condition)));
  } else {
    worker.source.Stream(format.Select(Side::kSource, chunk.condition), [&](auto row) {
      missing.push_back(unmatched.erase(format.Hash(row)) == 0);
    });
    rows = missing.size();
    kept = std::ranges::count(missing, false);
  }
  DeleteOutdatedRows(worker.target, *chunk.table, unmatched);
  NoteCompared(chunk, rows, kept, std::move(missing), progress);
}

void RowCopier::CompareWholeTable(Worker& worker, const Chunk& chunk, ProgressMeter& progress) {
  const TableChecksum source =
      ChecksumChunk(worker, Side::kSource, chunk, RowFormat::Purpose::kLoad);
  const bool is_equal =
      source == ChecksumChunk(worker, Side::kTarget, chunk, RowFormat::Purpose::kLoad);
  if (!is_equal) worker.target.Execute("TRUNCATE TABLE " + chunk.table->name.Quoted());
  NoteCompared(chunk, source.rows, is_equal ? source.rows : 0, {}, progress);
}

void RowCopier::NoteCompared(const Chunk& chunk, uint64_t rows, uint64_t kept, MissingRows missing,
                             ProgressMeter& progress) {
  rows_kept_ += kept;
  progress.Advance(rows, rows * chunk.table->bytes_per_row());
  const MutexLock lock(mutex_);
  source_rows_[chunk.table] += rows;
  if (kept == rows) return;
  incomplete_.chunks.push_back(chunk);
  incomplete_.missing.push_back(std::move(missing));
  incomplete_.bytes += (rows - kept) * chunk.table->bytes_per_row();
}

void RowCopier::Load(Worker& worker, const Chunk& chunk, const MissingRows& missing,
                     ProgressMeter& progress) {
  const RowFormat format(*chunk.table, RowFormat::Purpose::kLoad);
  RowLoader loader(worker.target, format);
  const auto count = [&](uint64_t rows) {
    if (rows == 0) return;
    rows_copied_ += rows;
    progress.Advance(rows, rows * chunk.table->bytes_per_row());
  };
  size_t position = 0;
  worker.source.Stream(format.Select(Side::kSource, chunk.condition), [&](auto row) {
    if (position >= missing.size() || missing[position]) count(loader.Add(row));
    ++position;
  });
  count(loader.Flush());
}

TableChecksum ChecksumChunk(Worker& worker, Side side, const Chunk& chunk,
                            RowFormat::Purpose purpose) {
  const RowFormat format(*chunk.table, purpose);
  TableChecksum checksum;
  (side == Side::kSource ? worker.source : worker.target)
      .Stream(format.Select(side, chunk.condition), [&](auto row) {
        checksum.Add({1, format.Hash(row)});
      });
  return checksum;
}

}  // namespace sixfold::migrate
