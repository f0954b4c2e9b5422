// The table and the queries of pushdown_fuzz, which first_inputs.cc also uses to record its seeds.
#pragma once

#include <functional>

#include "core/engine/exec/pushdown/scan_evaluator.h"
#include "core/engine/plan/services/read_servers.h"
#include "test/lib/sampled_columns.h"
#include "test/lib/test_database.h"

namespace sixfold::fuzz {

inline constexpr const char* kPushdownQueries[] = {
    "SELECT id, v9, de, js FROM t WHERE ti > 0 AND v9 LIKE 'a%'",
    "SELECT bt, tm, ts FROM t WHERE id BETWEEN 2 AND 9 AND (bi IN (0, 5, 128) OR fl IS NULL)",
    "SELECT COUNT(*), SUM(de * 2 - ti), AVG(ti), MIN(v9), MAX(da), BIT_OR(bu) FROM t WHERE db < 9",
    "SELECT vg, en, COUNT(*), AVG(de), st FROM t GROUP BY vg, en",
    "SELECT YEAR(dt), SUM(CASE WHEN ti > 0 THEN de / 3 END) FROM t GROUP BY 1",
    "SELECT SUM(fl) FROM t WHERE dt > NOW() - INTERVAL 1 YEAR",
    "SELECT SUM(ti), MAX(da), SUM(id) FROM t FORCE INDEX (ti) WHERE ti IN (-1, 5) AND id > 2",
    "SELECT v9, bi FROM t FORCE INDEX (v9) WHERE v9 > 'a'",
    "SELECT ROUND(CAST(ti AS DECIMAL(9,2)) / 7, 1) r, COUNT(*) FROM t GROUP BY r",
    "SELECT id FROM t WHERE CONCAT(UPPER(v9), SUBSTRING(vw, 2)) = 'a' ORDER BY de, id LIMIT 5"};

/// Has a table with columns of all types, and passes the requests of its scans to `on_request`.
class PushdownDatabase final : public exec::TestDatabase, private plan::ReadServers {
 public:
  PushdownDatabase() {
    const std::vector<exec::SampledColumn> columns = exec::SampledColumns();
    std::string definition;
    for (const auto& column : columns)
      definition += fmt::format(", {} {}", column.name, column.type);
    session_.mode = 0;
    CHECK_EQ(Run("CREATE TABLE t (id INT PRIMARY KEY" + definition + ", KEY (ti, da), KEY (v9))"),
             "");
    for (size_t id = 0; id < 12; ++id) {
      std::string row = std::to_string(id);
      for (const auto& column : columns)
        row += "," + (id == 11 ? "NULL" : column.values[id % column.values.size()]);
      CHECK_EQ(Run("INSERT INTO t VALUES (" + row + ")"), "");
    }
    session_.servers = this;
    session_.unsigned_variables["sixfold_pushdown"] = 1;
  }

  /// Evaluates a request as a read server does.
  StatusOr<std::string> Serve(std::string_view begin, std::string_view end,
                              std::string_view request) {
    ASSIGN_OR_RETURN(const auto view, volume_.OpenView(volume_.durable()));
    return exec::pushdown::EvaluateScan(*view, begin, end, request, clock_);
  }

  std::function<StatusOr<std::string>(std::string_view begin, std::string_view end,
                                      std::string_view request)>
      on_request;

 private:
  StatusOr<plan::PartialEvaluation> Evaluate(Lsn, std::string_view begin, std::string_view end,
                                             std::string_view request) override {
    ASSIGN_OR_RETURN(std::string result, on_request(begin, end, request));
    return plan::PartialEvaluation{std::move(result)};
  }
};

}  // namespace sixfold::fuzz
