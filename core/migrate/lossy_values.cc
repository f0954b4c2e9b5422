#include "core/migrate/lossy_values.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/mutex.h"

namespace sixfold::migrate {
namespace {

/// Returns true if `value` has a four-byte character in any row that `rows` selects.
bool HasWideCharacter(Connection& source, const std::string& value, const std::string& rows) {
  return !source
              .TryQuery(fmt::format("SELECT 1 FROM (SELECT {} AS v FROM {}) AS t WHERE "
                                    "HEX(CONVERT(CONVERT(v USING utf8) USING utf32)) <> "
                                    "HEX(CONVERT(v USING utf32)) LIMIT 1",
                                    value, rows))
              .value_or(Rows())
              .empty();
}

std::vector<std::string> TypedJsonConditions(const Table& table) {
  std::vector<std::string> conditions;
  for (const Column& column : table.columns) {
    if (column.kind != ColumnKind::kUntypedJson || column.is_virtual) continue;
    conditions.push_back(
        fmt::format("{0} <> CAST(CAST({0} AS CHAR) AS JSON)", QuoteName(column.name)));
  }
  return conditions;
}

}  // namespace

ObjectProblems FindHiddenCharacters(Connection& source, const Definitions& definitions,
                                    Report& report) {
  ObjectProblems problems;
  for (const Table& table : definitions.tables) {
    for (const Column& column : table.columns) {
      if (!column.question_mark_in_members && !column.question_mark_in_default) continue;
      const std::string name = QuoteName(column.name), rows = table.name.Quoted();
      if ((column.question_mark_in_members && HasWideCharacter(source, name, rows)) ||
          (column.question_mark_in_default &&
           HasWideCharacter(source, "DEFAULT(" + name + ")", rows + " LIMIT 1"))) {
        problems[table.name] = fmt::format(
            "the source shows '?' for a four-byte character in the definition of column {}", name);
      } else {
        report.Warning(
            fmt::format("{} has '?' in the definition of column {}. If that stands for a four-byte "
                        "character, correct it after the cutover",
                        table.name.Title(), name));
      }
    }
  }
  return problems;
}

void WarnAboutTypedJson(Workers& workers, TableList tables, Report& report) {
  std::erase_if(tables, [](const Table* table) { return TypedJsonConditions(*table).empty(); });
  Mutex mutex;
  std::map<const Table*, uint64_t> counts;
  {
    ProgressMeter progress("Examining JSON documents", EstimatedBytes(tables));
    workers.ForEachChunk(tables, progress, [&](Worker& worker, const Chunk& chunk) {
      const Rows sums =
          worker.source.Query(fmt::format("SELECT HIGH_PRIORITY COUNT(*), SUM({}) FROM {} WHERE {}",
                                          fmt::join(TypedJsonConditions(*chunk.table), " OR "),
                                          chunk.table->name.Quoted(), chunk.condition));
      const uint64_t rows = ToNumber(sums[0][0]), typed = ToNumber(sums[0][1]);
      progress.Advance(rows, rows * chunk.table->bytes_per_row());
      const MutexLock lock(mutex);
      if (typed != 0) counts[chunk.table] += typed;
    });
  }
  for (const auto& [table, count] : counts) {
    report.Warning(fmt::format(
        "{} has {} rows with temporal, binary or long decimal values inside JSON documents. "
        "In the cluster they are strings and doubles, and a double keeps only 17 digits",
        table->name.Title(), count));
  }
}

}  // namespace sixfold::migrate
