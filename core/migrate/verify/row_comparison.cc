#include "core/migrate/verify/row_comparison.h"

#include <absl/container/flat_hash_map.h>
#include <fmt/ranges.h>

#include "core/base/checksum.h"
#include "core/migrate/row_copier.h"

namespace sixfold::migrate {
namespace {

constexpr size_t kMaxReportedRanges = 20;

/// Joins consecutive rows that have the same problem. It keeps one range more than is reported.
class RangeCollector {
 public:
  /// `problem` is empty for a row that is equal.
  void Add(std::string_view problem, const std::string& key) {
    const bool continues = std::exchange(previous_, problem) == problem;
    if (problem.empty() || ranges_.size() > kMaxReportedRanges) return;
    if (!continues) ranges_.push_back({.first = key, .problem = std::string(problem)});
    ranges_.back().last = key;
    ++ranges_.back().rows;
  }

  std::vector<KeyRange> Take() { return std::move(ranges_); }

 private:
  std::string_view previous_;
  std::vector<KeyRange> ranges_;
};

std::vector<KeyRange> DifferentRanges(Worker& worker, const Chunk& chunk) {
  const RowFormat format(*chunk.table, RowFormat::Purpose::kVerify);
  const std::string target_rows = format.Select(Side::kTarget, chunk.condition);
  absl::flat_hash_map<uint64_t, uint64_t>
      unmatched;  // The cluster's rows, by the hashes of their keys.
  worker.target.Stream(target_rows, [&](auto row) {
    unmatched[Checksum64(format.KeyText(row))] = format.Hash(row);
  });
  RangeCollector ranges;
  worker.source.Stream(format.Select(Side::kSource, chunk.condition), [&](auto row) {
    const std::string key = format.KeyText(row);
    const auto match = unmatched.extract(Checksum64(key));
    ranges.Add(!match ? "missing" : match.mapped() != format.Hash(row) ? "different" : "", key);
  });
  if (unmatched.empty()) return ranges.Take();
  worker.target.Stream(target_rows, [&](auto row) {
    const std::string key = format.KeyText(row);
    ranges.Add(unmatched.contains(Checksum64(key)) ? "extra" : "", key);
  });
  return ranges.Take();
}

std::string KeyColumnsText(const Table& table) {
  std::vector<std::string> names;
  for (const size_t part : table.key) names.push_back(QuoteName(table.columns[part].name));
  return fmt::format(fmt::runtime(names.size() > 1 ? "({})" : "{}"), fmt::join(names, ", "));
}

}  // namespace

void RowComparison::Compare(Worker& worker, const Chunk& chunk, ProgressMeter& progress) {
  constexpr auto kPurpose = RowFormat::Purpose::kVerify;
  const TableChecksum source = ChecksumChunk(worker, Side::kSource, chunk, kPurpose);
  const TableChecksum target = ChecksumChunk(worker, Side::kTarget, chunk, kPurpose);
  progress.Advance(source.rows, source.rows * chunk.table->bytes_per_row());
  {
    const MutexLock lock(mutex_);
    TableComparison& result = results_[chunk.table];
    result.source.Add(source);
    result.target.Add(target);
    if (source == target || chunk.table->key.empty() || result.ranges.size() > kMaxReportedRanges)
      return;
  }
  const std::vector<KeyRange> ranges = DifferentRanges(worker, chunk);
  const MutexLock lock(mutex_);
  std::ranges::copy(ranges, std::back_inserter(results_[chunk.table].ranges));
}

std::map<const Table*, TableComparison> RowComparison::TakeResults() {
  const MutexLock lock(mutex_);
  for (auto& [table, result] : results_) {
    result.table = table->name.Quoted();
    result.key = KeyColumnsText(*table);
    result.has_more_ranges = result.ranges.size() > kMaxReportedRanges;
    if (result.has_more_ranges) result.ranges.resize(kMaxReportedRanges);
  }
  return std::exchange(results_, {});
}

}  // namespace sixfold::migrate
