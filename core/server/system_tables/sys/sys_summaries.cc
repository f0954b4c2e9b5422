// The `sys` views that summarize statements by user and by host, and waits by class. Each summary
// has an x$ variant with unformatted values. File I/O and memory are not measured, so those columns
// are 0.
#include <fmt/format.h>

#include <deque>
#include <string>
#include <vector>

#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

// In these queries, {who} is "user" or "host", and {other} is the other of the two. {time} and
// {bytes} are the functions that format a value, and are empty in the x$ variants.

constexpr std::string_view kStatementStatsColumns =
    "SUM(`COUNT_STAR`) AS `total`, {time}(SUM(`SUM_TIMER_WAIT`)) AS `total_latency`, "
    "{time}(MAX(`MAX_TIMER_WAIT`)) AS `max_latency`, {time}(SUM(`SUM_LOCK_TIME`)) AS "
    "`lock_latency`, {time}(SUM(`SUM_CPU_TIME`)) AS `cpu_latency`, SUM(`SUM_ROWS_SENT`) AS "
    "`rows_sent`, SUM(`SUM_ROWS_EXAMINED`) AS `rows_examined`, SUM(`SUM_ROWS_AFFECTED`) AS "
    "`rows_affected`, SUM(`SUM_NO_INDEX_USED`) AS `full_scans` FROM "
    "`performance_schema`.`events_statements_summary_by_{who}_by_event_name` AS `s`";

constexpr std::string_view kSessionsSummary =
    "SELECT IFNULL(`a`.`name`, 'background') AS `{who}`, `s`.`total` AS `statements`, "
    "{time}(`s`.`total_latency`) AS `statement_latency`, {time}(`s`.`total_latency` / `s`.`total`) "
    "AS `statement_avg_latency`, `s`.`full_scans` AS `table_scans`, 0 AS `file_ios`, {time}(0) AS "
    "`file_io_latency`, `a`.`current_connections`, `a`.`total_connections`, `a`.`others` AS "
    "`unique_{other}s`, {bytes}(0) AS `current_memory`, {bytes}(0) AS `total_memory_allocated` "
    "FROM (SELECT `{who}` AS `name`, SUM(`CURRENT_CONNECTIONS`) AS `current_connections`, "
    "SUM(`TOTAL_CONNECTIONS`) AS `total_connections`, COUNT(`{other}`) AS `others` FROM "
    "`performance_schema`.`accounts` GROUP BY `{who}`) AS `a` LEFT JOIN "
    "`sys`.`x${who}_summary_by_statement_latency` AS `s` ON `s`.`{who}` = IFNULL(`a`.`name`, "
    "'background') ORDER BY `s`.`total_latency` DESC";

constexpr std::string_view kWaitClasses =
    "SELECT SUBSTRING_INDEX(`EVENT_NAME`, '/', 3) AS `event_class`, SUM(`COUNT_STAR`) AS `total`, "
    "{time}(SUM(`SUM_TIMER_WAIT`)) AS `total_latency`, {time}(MIN(`MIN_TIMER_WAIT`)) AS "
    "`min_latency`, {time}(SUM(`SUM_TIMER_WAIT`) / SUM(`COUNT_STAR`)) AS `avg_latency`, "
    "{time}(MAX(`MAX_TIMER_WAIT`)) AS `max_latency` FROM "
    "`performance_schema`.`events_waits_summary_global_by_event_name` WHERE `COUNT_STAR` > 0 GROUP "
    "BY `event_class` ORDER BY SUM(`SUM_TIMER_WAIT`)";

constexpr std::string_view kSslStatus =
    "SELECT `v`.`THREAD_ID` AS `thread_id`, `v`.`VARIABLE_VALUE` AS `ssl_version`, "
    "`c`.`VARIABLE_VALUE` AS `ssl_cipher`, '0' AS `ssl_sessions_reused` FROM "
    "`performance_schema`.`status_by_thread` AS `v` JOIN `performance_schema`.`status_by_thread` "
    "AS `c` ON `c`.`THREAD_ID` = `v`.`THREAD_ID` WHERE `v`.`VARIABLE_NAME` = 'Ssl_version' AND "
    "`c`.`VARIABLE_NAME` = 'Ssl_cipher'";

constexpr std::string_view kLostInstrumentation =
    "SELECT `VARIABLE_NAME` AS `variable_name`, `VARIABLE_VALUE` AS `variable_value` FROM "
    "`performance_schema`.`global_status` WHERE `VARIABLE_NAME` LIKE 'Performance%lost' AND "
    "`VARIABLE_VALUE` <> '0'";

class SummaryViews {
 public:
  SummaryViews() {
    const std::string select = "SELECT IFNULL(`s`.`{who}`, 'background') AS `{who}`, ";
    const std::string columns(kStatementStatsColumns);
    for (const std::string_view who : {"user", "host"}) {
      AddWithRawVariant("{who}_summary", std::string(kSessionsSummary), who);
      AddWithRawVariant(
          "{who}_summary_by_statement_latency",
          select + columns + " GROUP BY `s`.`{who}` ORDER BY SUM(`SUM_TIMER_WAIT`) DESC", who);
      AddWithRawVariant("{who}_summary_by_statement_type",
                        select + "SUBSTRING_INDEX(`EVENT_NAME`, '/', -1) AS `statement`, " +
                            columns +
                            " GROUP BY `s`.`{who}`, `EVENT_NAME` ORDER BY `s`.`{who}`, "
                            "SUM(`SUM_TIMER_WAIT`) DESC",
                        who);
    }
    const std::string classes(kWaitClasses);
    AddWithRawVariant("wait_classes_global_by_latency", classes + " DESC");
    AddWithRawVariant("wait_classes_global_by_avg_latency", classes + " / SUM(`COUNT_STAR`) DESC");
    specs_.push_back({"session_ssl_status", kSslStatus});
    specs_.push_back({"ps_check_lost_instrumentation", kLostInstrumentation});
  }

  std::span<const VirtualViewSpec> specs() const { return specs_; }

 private:
  // Adds the view `name` and its x$ variant.
  void AddWithRawVariant(const std::string& name, const std::string& query,
                         std::string_view who = {}) {
    for (const bool raw : {false, true}) {
      const auto expand = [&](const std::string& text) -> std::string_view {
        return strings_.emplace_back(fmt::format(fmt::runtime(text), fmt::arg("who", who),
                                                 fmt::arg("other", who == "user" ? "host" : "user"),
                                                 fmt::arg("time", raw ? "" : "FORMAT_PICO_TIME"),
                                                 fmt::arg("bytes", raw ? "" : "FORMAT_BYTES")));
      };
      specs_.push_back({expand(raw ? "x$" + name : name), expand(query)});
    }
  }

  std::deque<std::string> strings_;
  std::vector<VirtualViewSpec> specs_;  // These point into `strings_`.
};

}  // namespace

std::span<const VirtualViewSpec> SysSummaries() {
  static const SummaryViews kViews;
  return kViews.specs();
}

}  // namespace sixfold::server
