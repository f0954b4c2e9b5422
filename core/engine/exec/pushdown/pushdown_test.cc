// Compares pushed-down scans with plain ones, and sends malformed requests to the evaluator. The
// read server is a function call on the same in-memory volume.
#include "core/engine/exec/pushdown/scan_evaluator.h"
#include "core/engine/plan/services/read_servers.h"
#include "test/lib/exec_test_support.h"
#include "test/lib/sampled_columns.h"

namespace sixfold::exec::pushdown {
namespace {

/// Advances whenever it is read, so that a request covers only a few batches.
class HurriedClock final : public Clock {
 public:
  uint64_t MonotonicNanos() const override { return now_ns_ += 14'000'000; }
  int64_t WallMicros() const override { return 0; }

 private:
  mutable uint64_t now_ns_ = 0;
};

class PushdownTest : public ExecTest, private plan::ReadServers {
 protected:
  struct Request {
    Lsn lsn;
    std::string begin, end, bytes;
  };

  void SetUp() override {
    session_.servers = this;
    session_.mode = 0;
    std::string definition, rows;
    for (const SampledColumn& column : sampled_)
      definition += fmt::format(", {} {}", column.name, column.type);
    ASSERT_EQ(Run("CREATE TABLE t (id INT PRIMARY KEY" + definition +
                  ", KEY (ti, da), KEY (v9), KEY (db), KEY (de DESC, en), KEY (vb(1)))"),
              "");
    for (int id = 0; id < 130; ++id) {
      rows += fmt::format("{}({}", id == 0 ? "" : ",", id);
      for (const SampledColumn& column : sampled_)
        rows += "," + (draws_.Uniform(7) == 0 ? "NULL" : AnyOf(column.values));
      rows += ")";
    }
    ASSERT_EQ(Run("INSERT INTO t VALUES " + rows), "");
    session_.mode = types::kSqlModeDefault & ~types::kSqlModeOnlyFullGroupBy;
  }

  StatusOr<std::string> Serve(const Request& request) {
    ASSIGN_OR_RETURN(const auto view, volume_.OpenView(request.lsn));
    HurriedClock clock;
    return EvaluateScan(*view, request.begin, request.end, request.bytes, clock);
  }

  template <typename List>
  std::string AnyOf(const List& list) {
    return list[draws_.Uniform(std::size(list))];
  }

  /// Returns the rows or the error of `sql`, and the number of its warnings.
  std::string Outcome(const std::string& sql, bool pushed) {
    session_.unsigned_variables["sixfold_pushdown"] = pushed;
    const std::string result = Run(sql);
    return fmt::format("{} with {} warnings", result, session_.diagnostics().total());
  }

  /// Compares both ways of running `sql`. Returns true if read servers did the whole scan.
  bool Compare(const std::string& sql) {
    const std::string plain = Outcome(sql, false);
    session_.work() = {};
    EXPECT_EQ(Outcome(sql, true), plain) << sql;
    return session_.work().pushed_scans > 0 && session_.work().pushdown_fallbacks == 0;
  }

  const std::vector<SampledColumn> sampled_ = SampledColumns();
  SeededRandom draws_{1};
  std::vector<Request> requests_;
  size_t failing_request_ = SIZE_MAX;

 private:
  StatusOr<plan::PartialEvaluation> Evaluate(Lsn lsn, std::string_view begin, std::string_view end,
                                             std::string_view request) override {
    requests_.push_back({lsn, std::string(begin), std::string(end), std::string(request)});
    if (requests_.size() - 1 == failing_request_) return Unavailable("no read server answers");
    ASSIGN_OR_RETURN(std::string result, Serve(requests_.back()));
    return plan::PartialEvaluation{std::move(result)};
  }
};

constexpr const char* kPushedQueries[] = {
    "SELECT id, v9, de FROM t WHERE ti > 0 AND v9 LIKE 'a%'",
    "SELECT id, js FROM t WHERE id BETWEEN 5 AND 100 AND (bi IN (0, 5, 128) OR fl IS NULL)",
    "SELECT COUNT(*) FROM t",
    "SELECT COUNT(*), SUM(de * 2 - ti), AVG(ti), MIN(v9), MAX(da), BIT_OR(bu) FROM t WHERE db < 9",
    "SELECT COUNT(bi), SUM(bi), MIN(tx) FROM t WHERE ti + id > 1000",
    "SELECT vg, en, COUNT(*), AVG(de), st FROM t GROUP BY vg, en",
    "SELECT YEAR(dt), SUM(CASE WHEN ti > 0 THEN de / 3 END) FROM t GROUP BY 1",
    "SELECT SUM(fl) FROM t WHERE dt > NOW() - INTERVAL 1 YEAR",
    "SELECT SUM(ti), MAX(da), SUM(id) FROM t FORCE INDEX (ti) WHERE ti IN (-1, 5) AND id > 2",
    "SELECT de, en, id FROM t FORCE INDEX (de) WHERE de < 6 AND en <> 'a'",
    "SELECT v9, bi FROM t FORCE INDEX (v9) WHERE v9 > 'a'",
    "SELECT db, id FROM t FORCE INDEX (db) WHERE db < 1 AND id > 2",
    "SELECT ROUND(CAST(ti AS DECIMAL(9,2)) / 7, 1) r, COUNT(*) FROM t GROUP BY r",
    "SELECT a.id, b.id FROM t a LEFT JOIN t b ON a.bu = b.bi AND b.yr = 2005 WHERE a.bt = 5",
    "SELECT id FROM t WHERE CONCAT(UPPER(v9), SUBSTRING(v9, 2)) = 'a' ORDER BY de, id LIMIT 5"};

TEST_F(PushdownTest, PushesFiltersProjectionsAndAggregates) {
  for (const char* sql : kPushedQueries) EXPECT_TRUE(Compare(sql)) << sql;
  EXPECT_GT(requests_.size(), 2 * std::size(kPushedQueries));
}

TEST_F(PushdownTest, ComparesEveryTypeWithEveryConstant) {
  constexpr const char* kForms[] = {"{0} = {1}",
                                    "{1} < {0}",
                                    "{0} NOT IN ({1}, 7)",
                                    "{0} LIKE {1}",
                                    "{0} + {1} > 2",
                                    "{0} BETWEEN {1} AND {0}",
                                    "GREATEST({0}, {1}) = IFNULL({0}, {1})"};
  size_t pushed = 0;
  for (const SampledColumn& column : sampled_) {
    for (const char* constant : kComparedConstants) {
      pushed += Compare("SELECT id FROM t WHERE " +
                        fmt::format(fmt::runtime(AnyOf(kForms)), column.name, constant));
    }
  }
  EXPECT_GT(pushed, sampled_.size() * std::size(kComparedConstants) / 2);
}

TEST_F(PushdownTest, GroupsAndAggregatesEveryType) {
  for (const SampledColumn& column : sampled_) {
    const bool pushed = Compare(
        fmt::format("SELECT {0}, COUNT({0}), MIN({0}), MAX({0}) FROM t USE INDEX () GROUP BY {0}",
                    column.name));
    EXPECT_TRUE(pushed) << column.name;
    Compare(fmt::format("SELECT SUM({0}), AVG({0}), BIT_XOR({0}) FROM t", column.name));
  }
}

TEST_F(PushdownTest, ReadsPartitionsAddedColumnsAndLongValues) {
  ASSERT_EQ(Run("CREATE TABLE p (id INT, k INT, b LONGTEXT, KEY (k)) PARTITION BY HASH (id) "
                "PARTITIONS 3"),
            "");
  ASSERT_EQ(Run("INSERT INTO p SELECT id, ti, REPEAT('x', id * 200) FROM t"), "");
  ASSERT_EQ(Run("ALTER TABLE p ADD COLUMN added INT DEFAULT 7"), "");
  EXPECT_TRUE(Compare("SELECT id, added FROM p WHERE LENGTH(b) > 20000"));
  EXPECT_TRUE(Compare("SELECT id FROM p FORCE INDEX (k) WHERE k IN (0, 5) AND added = 7"));
  EXPECT_TRUE(Compare("SELECT SUM(added) FROM p PARTITION (p0, p2)"));
  EXPECT_TRUE(Compare("SELECT k FROM p WHERE id IN (3, 4, 6)"));
  ASSERT_EQ(Run("UPDATE p SET b = REPEAT('y', 2000000) WHERE id = 100"), "");
  EXPECT_FALSE(Compare("SELECT id FROM p WHERE LENGTH(b) > 20000"));
}

TEST_F(PushdownTest, ContinuesWithPlainReadsAfterAnyFailedRequest) {
  for (const char* sql : kPushedQueries) {
    for (failing_request_ = 0; failing_request_ < 20; ++failing_request_) {
      requests_.clear();
      if (Compare(sql)) break;
    }
    EXPECT_GT(failing_request_, 0u) << sql;
  }
}

TEST_F(PushdownTest, LeavesWarningsAndErrorsToTheInstance) {
  EXPECT_FALSE(Compare("SELECT id FROM t WHERE id > 90 AND v9 + 0 = 0"));
  EXPECT_GT(session_.diagnostics().total(), 10u);
  EXPECT_FALSE(Compare("SELECT AVG(1 / (id - 100)) FROM t"));
  EXPECT_EQ(session_.diagnostics().total(), 1u);
  EXPECT_FALSE(Compare("SELECT SUM(bi * bi) FROM t"));
}

TEST_F(PushdownTest, DoesNotPushLockingReadsOrUnlistedFunctions) {
  for (const char* sql :
       {"SELECT SUM(ti) FROM t FOR UPDATE", "SELECT id FROM t WHERE MD5(v9) > 'a'",
        "SELECT id FROM t WHERE js = 5", "SELECT id FROM t WHERE ti > 0 LIMIT 3"})
    Compare(sql);
  EXPECT_TRUE(requests_.empty());
}

TEST_F(PushdownTest, RefusesAnotherVersion) {
  ASSERT_TRUE(Compare("SELECT COUNT(*) FROM t"));
  requests_[0].bytes[1] = '9';
  EXPECT_NE(MessageOf(Serve(requests_[0]).status()).find("another version"), std::string::npos);
}

TEST_F(PushdownTest, SurvivesMalformedRequests) {
  for (const char* sql : kPushedQueries) Compare(sql);
  size_t refused = 0;
  constexpr size_t kAttempts = 5'000;
  for (size_t attempt = 0; attempt < kAttempts; ++attempt) {
    Request request = requests_[draws_.Uniform(requests_.size())];
    std::string& target = draws_.Uniform(10) == 0 ? request.begin : request.bytes;
    for (uint64_t changes = 1 + draws_.Uniform(2); changes > 0; --changes)
      target[draws_.Uniform(target.size())] =
          static_cast<char>(draws_.Uniform(attempt % 2 ? 32 : 256));
    if (draws_.Uniform(20) == 0) target.resize(draws_.Uniform(target.size()));
    const Status status = Serve(request).status();
    ASSERT_TRUE(status.ok() || absl::IsAborted(status)) << ToString(status);
    refused += !status.ok();
  }
  EXPECT_GT(refused, kAttempts / 4);
  EXPECT_LT(refused, kAttempts);
}

}  // namespace
}  // namespace sixfold::exec::pushdown
