#include <gtest/gtest.h>

#include <atomic>

#include "core/rds/data_api/open_transactions.h"
#include "core/rds/data_api/sql_statement.h"
#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {
namespace {

std::string BoundText(std::string_view sql, bool backslash_escapes = true) {
  return BindNamedValues(sql, {{"a", int64_t{1}}}, backslash_escapes).text;
}

TEST(SqlStatement, ReplacesNamesOnlyInCode) {
  EXPECT_EQ(BoundText(":a ':a''s :a' \":a\" `:a\\` :a"), "? ':a''s :a' \":a\" `:a\\` ?");
  EXPECT_EQ(BoundText("# :a\n:a -- :a\n1--:a /*/ :a */ /*! :a */"),
            "# :a\n? -- :a\n1--? /*/ :a */ /*! ? */");
  EXPECT_EQ(BoundText("@v := :a, ':a"), "@v := ?, ':a");
  EXPECT_THROW(BoundText(":ab"), AwsError);
  EXPECT_THROW(BoundText(":a, ?"), AwsError);
}

TEST(SqlStatement, FollowsTheSqlMode) {
  EXPECT_EQ(BoundText("'\\' :a ' :a", true), "'\\' :a ' ?");
  EXPECT_EQ(BoundText("'\\' :a ' :a", false), "'\\' ? ' :a");
}

struct TransactionTestClock final : Clock {
  uint64_t MonotonicNanos() const override { return now_ms * 1'000'000; }
  int64_t WallMicros() const override { return 0; }
  std::atomic<uint64_t> now_ms = 0;
};

class OpenTransactionsTest : public testing::Test {
 protected:
  static constexpr uint64_t kIdleMs = OpenTransactions::kIdleTimeoutMs;

  TransactionTestClock clock_;
  OpenTransactions transactions_{clock_};
  const std::string id_ = transactions_.Add("owner", nullptr);
};

TEST_F(OpenTransactionsTest, ExpiresOnlyWhileIdle) {
  clock_.now_ms += kIdleMs - 1;
  auto lease = transactions_.Acquire(id_, "owner");
  clock_.now_ms += 2 * kIdleMs;
  lease.reset();
  clock_.now_ms += kIdleMs - 1;
  EXPECT_NO_THROW(transactions_.Acquire(id_, "owner"));
  clock_.now_ms += kIdleMs;
  EXPECT_THROW(transactions_.Acquire(id_, "owner"), AwsError);
}

TEST_F(OpenTransactionsTest, ExpiresAfterADay) {
  auto lease = transactions_.Acquire(id_, "owner");
  clock_.now_ms += OpenTransactions::kMaxAgeMs;
  lease.reset();
  EXPECT_THROW(transactions_.Acquire(id_, "owner"), AwsError);
}

TEST_F(OpenTransactionsTest, IsBounded) {
  for (size_t i = 1; i < OpenTransactions::kMaxTransactions; ++i)
    transactions_.Add("owner", nullptr);
  EXPECT_THROW(transactions_.Add("owner", nullptr), AwsError);
  clock_.now_ms += kIdleMs;
  EXPECT_NO_THROW(transactions_.Add("owner", nullptr));
}

}  // namespace
}  // namespace sixfold::rds
