// Runs passes over the rows on several threads, each with a connection to either side.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "core/migrate/definitions.h"
#include "core/migrate/report.h"
#include "core/migrate/request.h"

namespace sixfold::migrate {

/// Reports that a table of the source was altered, renamed or dropped since the snapshot.
class DefinitionChanged : public MigrationError {
 public:
  using MigrationError::MigrationError;
};

struct Worker {
  Worker(const Request& request, int number);

  Connection source;
  Connection target;
};

/// A range of a table's key, or the whole table if it has no suitable key.
struct Chunk {
  const Table* table = nullptr;
  std::string condition;
};

using TableList = std::vector<const Table*>;

/// Returns the estimated size of the tables, in the unit of Table::bytes_per_row().
uint64_t EstimatedBytes(const TableList& tables);

/// The passes require that the source connections are in a SourceSnapshot. They rethrow the first
/// exception of a thread, after all threads have stopped. They throw DefinitionChanged if a table
/// was read under another definition than the one in its Table.
class Workers {
 public:
  explicit Workers(const Request& request);

  std::span<const std::unique_ptr<Worker>> all() const { return workers_; }

  /// Divides the tables into chunks, and calls `visit` once for each.
  void ForEachChunk(TableList tables, ProgressMeter& progress,
                    const std::function<void(Worker&, const Chunk&)>& visit);
  /// Calls `visit` once for the index of each of the given chunks.
  void ForEach(std::span<const Chunk> chunks, ProgressMeter& progress,
               const std::function<void(Worker&, size_t)>& visit);

 private:
  void Run(ProgressMeter& progress, const std::function<void(Worker&)>& body);

  const uint64_t chunk_rows_;
  const bool is_job_;
  std::vector<std::unique_ptr<Worker>> workers_;
  std::atomic<bool> failed_ = false;
};

}  // namespace sixfold::migrate
