#include "core/migrate/workers.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <deque>
#include <future>

#include "core/base/mutex.h"
#include "core/migrate/row_format.h"
#include "core/migrate/state.h"

namespace sixfold::migrate {
namespace {

constexpr uint64_t kChunkBytes = 8 << 20;

/// Finds the chunks of a table by walking its key, so that they are even whatever the distribution.
class ChunkCursor {
 public:
  ChunkCursor(const Table& table, uint64_t chunk_rows)
      : table_(table),
        rows_(chunk_rows != 0
                  ? chunk_rows
                  : std::clamp<uint64_t>(kChunkBytes / table.bytes_per_row(), 100, 100'000)) {}

  const Table& table() const { return table_; }

  /// Returns the next chunk, or nullopt after the last one. Together they cover all possible keys.
  std::optional<Chunk> Next(Connection& source) {
    const MutexLock lock(mutex_);
    if (finished_) return std::nullopt;
    const Rows last = table_.key.empty() ? Rows() : source.Query(BoundaryQuery(after_));
    finished_ = last.empty();
    if (finished_) return Chunk{&table_, after_};
    Chunk chunk{&table_, after_ + " AND " + Compare(last[0], "<", "<=")};
    after_ = Compare(last[0], ">", ">");
    return chunk;
  }

 private:
  std::string BoundaryQuery(const std::string& after) const {
    std::vector<std::string> names;
    for (const size_t part : table_.key) names.push_back(QuoteName(table_.columns[part].name));
    return fmt::format(
        "SELECT {0}{1} FROM {2} FORCE INDEX ({3}) WHERE {4} ORDER BY {1} LIMIT {5}, 1",
        table_.is_transactional() ? "" : "HIGH_PRIORITY ", fmt::join(names, ", "),
        table_.name.Quoted(), QuoteName(table_.key_name), after, rows_ - 1);
  }

  /// Compares the key with `values`. MySQL uses no index range for a comparison of rows.
  std::string Compare(const std::vector<std::string>& values, const char* leading,
                      const char* last) const {
    std::string condition;
    for (size_t i = values.size(); i-- > 0;) {
      const Column& column = table_.columns[table_.key[i]];
      const std::string name = QuoteName(column.name), value = KeyLiteral(column, values[i]);
      condition = condition.empty() ? fmt::format("{} {} {}", name, last, value)
                                    : fmt::format("({0} {1} {2} OR {0} = {2} AND {3})", name,
                                                  leading, value, condition);
    }
    return condition;
  }

  const Table& table_;
  const uint64_t rows_;
  Mutex mutex_;
  std::string after_ ABSL_GUARDED_BY(mutex_) = "TRUE";
  bool finished_ ABSL_GUARDED_BY(mutex_) = false;
};

/// Runs `read`, which reads from the table on the source and returns false if it had nothing to do.
/// Then releases the table's metadata lock, because an ALTER TABLE that waited for it until the end
/// of the copy would block the application.
bool ReadUnderDefinition(Connection& source, const Table& table,
                         const std::function<bool()>& read) {
  constexpr int kUnknownColumn = 1054, kNoSuchTable = 1146, kNoSuchKey = 1176, kRebuilt = 1412;
  try {
    if (!read()) return false;
    if (ReadTableDefinition(source, table.name).statement != table.definition.statement)
      throw MigrationError("its definition has changed", kRebuilt);
    source.Execute("ROLLBACK TO SAVEPOINT snapshot");
    return true;
  } catch (const MigrationError& error) {
    const std::string message = fmt::format("{}: {}", table.name.Title(), error.what());
    for (const int number : {kUnknownColumn, kNoSuchTable, kNoSuchKey, kRebuilt})
      if (error.number() == number) throw DefinitionChanged(message, number);
    throw MigrationError(message, error.number());
  }
}

}  // namespace

Worker::Worker(const Request& request, int number)
    : source(request.source, Side::kSource), target(request.target, Side::kTarget) {
  if (!request.restore && !request.verify_replica) MigrationState::RegisterWorker(target, number);
  target.Execute(
      "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', foreign_key_checks = 0, "
      "transaction_isolation = 'READ-COMMITTED', pseudo_replica_mode = 1");
}

uint64_t EstimatedBytes(const TableList& tables) {
  uint64_t bytes = 0;
  for (const Table* table : tables) bytes += table->estimated_rows * table->bytes_per_row();
  return bytes;
}

Workers::Workers(const Request& request)
    : chunk_rows_(request.chunk_rows), is_job_(request.restore.has_value()) {
  for (int i = 0; i < request.threads; ++i)
    workers_.push_back(std::make_unique<Worker>(request, i));
}

void Workers::ForEachChunk(TableList tables, ProgressMeter& progress,
                           const std::function<void(Worker&, const Chunk&)>& visit) {
  // A table that cannot be divided starts first, so that it does not run alone at the end.
  std::stable_partition(tables.begin(), tables.end(),
                        [](const Table* table) { return table->key.empty(); });
  std::deque<ChunkCursor> cursors;
  for (const Table* table : tables) cursors.emplace_back(*table, chunk_rows_);
  Run(progress, [&](Worker& worker) {
    for (ChunkCursor& cursor : cursors) {
      const auto visit_next = [&] {
        const std::optional<Chunk> chunk = cursor.Next(worker.source);
        if (chunk) visit(worker, *chunk);
        return chunk.has_value();
      };
      for (bool more = true; more && !failed_;)
        more = ReadUnderDefinition(worker.source, cursor.table(), visit_next);
    }
  });
}

void Workers::ForEach(std::span<const Chunk> chunks, ProgressMeter& progress,
                      const std::function<void(Worker&, size_t)>& visit) {
  std::atomic<size_t> next = 0;
  Run(progress, [&](Worker& worker) {
    for (size_t i = next++; i < chunks.size() && !failed_; i = next++) {
      ReadUnderDefinition(worker.source, *chunks[i].table, [&] {
        visit(worker, i);
        return true;
      });
    }
  });
}

void Workers::Run(ProgressMeter& progress, const std::function<void(Worker&)>& body) {
  std::exception_ptr first_error;
  std::vector<std::future<void>> threads;
  for (const auto& worker : workers_) {
    threads.push_back(std::async(std::launch::async, [&, self = worker.get()] {
      try {
        body(*self);
      } catch (...) {
        if (!failed_.exchange(true)) first_error = std::current_exception();
      }
    }));
  }
  for (const auto& thread : threads)
    while (thread.wait_for(std::chrono::milliseconds(100)) != std::future_status::ready)
      is_job_ ? progress.ShowAsJob() : progress.Show();
  if (first_error) std::rethrow_exception(first_error);
}

}  // namespace sixfold::migrate
