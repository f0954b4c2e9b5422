#include "core/migrate/report.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/status.h"

namespace sixfold::migrate {
namespace {

constexpr char kEraseLine[] = "\r\033[K";

nlohmann::ordered_json ChecksumJson(const TableChecksum& checksum) {
  return {{"rows", checksum.rows}, {"checksum", fmt::format("{:016x}", checksum.sum)}};
}

nlohmann::ordered_json ComparisonJson(const TableComparison& table) {
  nlohmann::ordered_json json = {{"table", table.table},
                                 {"equal", table.source == table.target},
                                 {"source", ChecksumJson(table.source)},
                                 {"cluster", ChecksumJson(table.target)}};
  if (table.ranges.empty()) return json;
  json["key"] = table.key;
  for (const auto& [first, last, rows, problem] : table.ranges)
    json["ranges"].push_back(
        {{"first", first}, {"last", last}, {"rows", rows}, {"problem", problem}});
  json["has_more_ranges"] = table.has_more_ranges;
  return json;
}

void PrintJobLine(const char* key, const nlohmann::ordered_json& value) {
  fmt::print("{}\n", FormatJsonLossy(nlohmann::ordered_json{{key, value}}));
  std::fflush(stdout);
}

}  // namespace

std::string RowCountText(uint64_t rows) {
  return fmt::format("{} row{}", rows, rows == 1 ? "" : "s");
}

void Report::Step(const std::string& text) const {
  std::FILE* const stream = as_json_ ? stderr : stdout;
  fmt::print(stream, "{}\n", text);
  std::fflush(stream);
}

void Report::AddFinding(const char* level, const std::string& text,
                        std::vector<std::string>& findings) {
  if (std::ranges::contains(findings, text)) return;
  findings.push_back(text);
  Step(fmt::format("{}: {}", level, text));
}

void Report::AddComparison(const TableComparison& comparison) {
  std::erase_if(comparisons_,
                [&](const auto& earlier) { return earlier.table == comparison.table; });
  comparisons_.push_back(comparison);
  const auto& [table, source, target, key, ranges, has_more_ranges] = comparison;
  if (source == target)
    return Step(fmt::format("{}: the contents are equal ({}, checksum {:016x})", table,
                            RowCountText(source.rows), source.sum));
  Error(fmt::format(
      "table {} differs: the source has {} with checksum {:016x}, and the "
      "cluster has {} with checksum {:016x}",
      table, RowCountText(source.rows), source.sum, RowCountText(target.rows), target.sum));
  for (const KeyRange& range : ranges) {
    const char* const problem = range.problem == "missing" ? "missing from the cluster"
                                : range.problem == "extra" ? "only in the cluster"
                                                           : "different";
    Step(range.rows == 1 ? fmt::format("  {} = {}: the row is {}", key, range.first, problem)
                         : fmt::format("  {} from {} to {}: {} rows are {}", key, range.first,
                                       range.last, range.rows, problem));
  }
  if (has_more_ranges) Step("  Further ranges differ.");
  if (key.empty()) Step("  The rows that differ cannot be listed without a unique key.");
}

void Report::Finish(const std::string& failure) const {
  if (!as_json_) return;
  nlohmann::ordered_json result = {
      {"ok", failure.empty()}, {"phase", phase_}, {"errors", errors_}, {"warnings", warnings_}};
  if (!failure.empty()) result["failure"] = failure;
  for (const auto& [name, amount] : counters_) result[name] = amount;
  for (const TableComparison& table : comparisons_)
    result["tables"].push_back(ComparisonJson(table));
  fmt::print("{}\n", FormatJsonLossy(result, 2));
}

void Report::FinishJob(const std::string& failure) const {
  if (!failure.empty())
    return PrintJobLine("error", {{"code", StatusCode::kFailedPrecondition}, {"message", failure}});
  nlohmann::ordered_json result = counters_;
  result["warnings"] = warnings_;
  PrintJobLine("result", result);
}

ProgressMeter::ProgressMeter(std::string activity, uint64_t estimated_bytes)
    : activity_(std::move(activity)),
      estimated_bytes_(estimated_bytes),
      on_terminal_(::isatty(STDERR_FILENO) != 0),
      started_s_(MonotonicSeconds()),
      shown_s_(started_s_) {}

ProgressMeter::~ProgressMeter() {
  if (on_terminal_) std::fputs(kEraseLine, stderr);
}

void ProgressMeter::Show() {
  const double now_s = MonotonicSeconds();
  if (now_s - shown_s_ < (on_terminal_ ? 0.5 : 5)) return;
  shown_s_ = now_s;
  const double elapsed_s = now_s - started_s_;
  const double done = estimated_bytes_ == 0 ? 0 : static_cast<double>(bytes_) / estimated_bytes_;
  std::string estimate;
  if (done >= 1) {
    estimate = ", more than the source's statistics predicted";
  } else if (done > 0) {
    estimate = fmt::format(", {}%, about {} left", static_cast<int>(done * 100),
                           DurationText(elapsed_s * (1 - done) / done));
  }
  fmt::print(stderr, "{}{}: {} rows, {:.0f} rows/s{}{}", on_terminal_ ? kEraseLine : "", activity_,
             rows_.load(), rows_ / elapsed_s, estimate, on_terminal_ ? "" : "\n");
}

void ProgressMeter::ShowAsJob() const {
  PrintJobLine("progress",
               {{"phase", "copying rows"}, {"done", bytes_.load()}, {"total", estimated_bytes_}});
}

double MonotonicSeconds() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

std::string DurationText(double seconds) {
  const auto whole = static_cast<uint64_t>(seconds);
  if (whole < 10) return fmt::format("{:.1f} s", seconds);
  if (whole < 60) return fmt::format("{} s", whole);
  if (whole < 3600) return fmt::format("{} min {} s", whole / 60, whole % 60);
  return fmt::format("{} h {} min", whole / 3600, whole % 3600 / 60);
}

}  // namespace sixfold::migrate
