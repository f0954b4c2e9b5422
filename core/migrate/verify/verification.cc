#include "core/migrate/verify/verification.h"

#include <fmt/format.h>

#include "core/migrate/lossy_values.h"
#include "core/migrate/snapshot.h"
#include "core/migrate/verify/changed_rows.h"
#include "core/migrate/verify/definition_comparison.h"
#include "core/migrate/verify/row_comparison.h"

namespace sixfold::migrate {
namespace {

constexpr double kSmallLagS = 0.5;
constexpr double kMaxPauseS = 3;

/// Waits until the cluster needs only a moment to apply what the source has just committed.
void WaitForSmallLag(Connection& source, Replication& replication, double timeout_s) {
  const double deadline_s = MonotonicSeconds() + timeout_s;
  while (true) {
    const double started_s = MonotonicSeconds();
    if (!replication.WaitFor(BinlogPosition::Current(source), deadline_s - started_s) ||
        started_s > deadline_s)
      throw MigrationError(
          "the cluster has not caught up with the source. Try again later, or raise --timeout");
    if (MonotonicSeconds() - started_s < kSmallLagS) return;
  }
}

void StartClusterSnapshots(Workers& workers) {
  for (const auto& worker : workers.all()) {
    worker->target.Execute("SET transaction_isolation = 'REPEATABLE-READ'");
    worker->target.Execute("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
  }
}

/// Compares the objects and their definitions. Returns the tables whose rows can be compared.
std::set<const Table*> CompareSchemas(const Request& request, Connection& source,
                                      const Definitions& definitions, Report& report) {
  Connection target(request.target, Side::kTarget);
  const std::set<ObjectName> found = CompareObjectNames(definitions, target, report);
  std::set<const Table*> comparable;
  for (const Table& table : definitions.tables) {
    if (!found.contains(table.name)) continue;
    const Table copy = ReadTable(target, table.NameOn(Side::kTarget));
    if (ReadTableDefinition(source, table.name).statement != table.definition.statement)
      throw DefinitionChanged(table.name.Title() + ": its definition has changed");
    const DefinitionDifferences differences = CompareDefinitions(table, copy);
    if (!differences.error.empty()) report.Error(differences.error);
    for (const std::string& warning : differences.warnings) report.Warning(warning);
    if (differences.has_comparable_rows) comparable.insert(&table);
  }
  return comparable;
}

void CompareAllRows(Workers& workers, const TableList& tables, Report& report) {
  RowComparison comparison;
  {
    ProgressMeter progress("Verifying", EstimatedBytes(tables));
    workers.ForEachChunk(tables, progress, [&](Worker& worker, const Chunk& chunk) {
      comparison.Compare(worker, chunk, progress);
    });
  }
  for (const auto& [table, result] : comparison.TakeResults()) report.AddComparison(result);
  WarnAboutTypedJson(workers, tables, report);
}

/// Compares the changed rows whose keys are known. Returns the tables that have to be compared as a
/// whole, which include those with a difference, so that the report describes all their rows.
TableList CompareChangedRows(Workers& workers, const TableList& tables, const ChangedRows& changes,
                             Report& report) {
  TableList remaining;
  std::vector<Chunk> chunks;
  for (const Table* table : tables) {
    if (changes.IsWhollyChanged(*table)) {
      remaining.push_back(table);
    } else {
      std::ranges::move(changes.ChunksOf(*table), std::back_inserter(chunks));
    }
  }
  RowComparison comparison;
  ProgressMeter progress("Verifying the changed rows", /*estimated_bytes=*/0);
  workers.ForEach(chunks, progress, [&](Worker& worker, size_t i) {
    comparison.Compare(worker, chunks[i], progress);
  });
  for (const auto& [table, result] : comparison.TakeResults()) {
    report.Count("changed_rows_verified", result.source.rows);
    if (result.source != result.target) remaining.push_back(table);
  }
  return remaining;
}

}  // namespace

std::set<ObjectName> CompareObjectNames(const Definitions& definitions, Connection& target,
                                        Report& report) {
  std::set<ObjectName> expected, found;
  for (const Table& table : definitions.tables) expected.insert(table.name);
  for (const Program& program : definitions.programs) expected.insert(program.name);
  for (const auto& [schema, target_schema] : definitions.target_schemas)
    for (const ObjectName& object : ListObjects(target, target_schema))
      found.insert({object.kind, schema, object.name});
  for (const auto& [object, reason] : definitions.unreadable)
    report.Error(fmt::format("{} cannot be compared: {}", object.Title(), reason));
  for (const ObjectName& object : expected)
    if (!found.contains(object)) report.Error(object.Title() + " is missing from the cluster");
  for (const ObjectName& object : found)
    if (!expected.contains(object) && !definitions.removed.contains(object))
      report.Warning(object.Title() + " exists only in the cluster");
  return found;
}

std::optional<BinlogPosition> VerifyCluster(const Request& request, const Definitions& definitions,
                                            Replication* replication, Report& report,
                                            const std::optional<BinlogPosition>& since) try {
  Workers workers(request);
  Connection source(request.source, Side::kSource);
  SourceSnapshot snapshot(
      request, definitions, workers,
      [&] {
        if (replication != nullptr) WaitForSmallLag(source, *replication, request.timeout_s);
      },
      [&](const BinlogPosition& position) {
        if (replication != nullptr && position.file.empty())
          throw MigrationError(
              "the source account cannot read the position of the binary log. Grant REPLICATION "
              "CLIENT on *.*");
        if (replication != nullptr && !replication->WaitFor(position, kMaxPauseS)) return false;
        StartClusterSnapshots(workers);
        return true;
      });
  const std::set<const Table*> comparable = CompareSchemas(request, source, definitions, report);
  ChangedRows changes(definitions);
  if (since) changes.Read(request.source, source.uses_tls(), *since, snapshot.position(), report);
  snapshot.ReadTables([&](TableList tables) {
    std::erase_if(tables, [&](const Table* table) { return !comparable.contains(table); });
    CompareAllRows(workers, since ? CompareChangedRows(workers, tables, changes, report) : tables,
                   report);
  });
  return report.error_count() == 0 ? std::optional(snapshot.position()) : std::nullopt;
} catch (const DefinitionChanged& change) {
  throw MigrationError(
      fmt::format("a schema change has interrupted the verification of {}. Run the command again",
                  change.what()));
}

}  // namespace sixfold::migrate
