// Implements ANALYZE TABLE ... UPDATE HISTOGRAM and DROP HISTOGRAM.
//
// A histogram is built from all values of the column, which a query counts. If there are no more
// distinct values than buckets, each value gets its own bucket (a singleton histogram). Otherwise
// the buckets hold about the same number of rows (an equi-height histogram).
#include "core/base/clock.h"
#include "core/engine/catalog/histogram.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/statement.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/printer.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/format.h"
#include "core/engine/types/json/json_print.h"
#include "core/engine/types/key_codec.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

namespace {

using catalog::Histogram;
using catalog::HistogramBucket;

constexpr uint64_t kBucketsDefault = 100;
constexpr uint64_t kBucketsMax = 1024;

/// Builds a histogram from (value, count) rows that arrive sorted by value.
class HistogramSink final : public ResultSink {
 public:
  explicit HistogramSink(const types::DataType& type) : type_(type) {}

  void BeginRows(std::span<const ResultColumn>) override {}
  void EndRows() override {}
  void AddRows(const types::RowBatch& batch) override {
    for (uint32_t row = 0; row < batch.rows(); row++) {
      const auto count = batch.at(1, row).uint_value();
      rows_ += count;
      const types::Value& value = batch.at(0, row);
      if (value.is_null()) {
        nulls_ += count;
        continue;
      }
      Counted& counted = values_.emplace_back();
      counted.count = count;
      types::AppendKeyPart(value, type_, {}, &counted.key);
      types::AppendText(value, type_, types::TimeZone::Utc(), &counted.text);
      if (type_.IsNumeric()) continue;
      std::string quoted;
      types::AppendJsonString(counted.text, &quoted);
      counted.text = std::move(quoted);
    }
  }

  Histogram Finish(uint64_t wanted) const {
    Histogram histogram;
    histogram.type = type_.id;
    histogram.collation = type_.collation == nullptr ? 0 : type_.collation->id;
    histogram.requested_buckets = static_cast<uint32_t>(wanted);
    histogram.singleton = values_.size() <= wanted;
    const auto all = static_cast<double>(std::max<uint64_t>(1, rows_));
    histogram.nulls = static_cast<double>(nulls_) / all;
    const uint64_t each = histogram.singleton ? 1 : (rows_ - nulls_ + wanted - 1) / wanted;
    uint64_t seen = 0, in_bucket = each;
    for (const Counted& value : values_) {
      if (in_bucket >= each) {
        histogram.buckets.push_back({value.key, "", value.text, "", 0, 0});
        in_bucket = 0;
      }
      HistogramBucket& bucket = histogram.buckets.back();
      seen += value.count;
      in_bucket += value.count;
      bucket.high = value.key;
      bucket.high_text = value.text;
      bucket.cumulative_frequency = static_cast<double>(seen) / all;
      bucket.distinct++;
    }
    return histogram;
  }

 private:
  struct Counted {
    std::string key, text;
    uint64_t count = 0;
  };
  types::DataType type_;
  std::vector<Counted> values_;
  uint64_t rows_ = 0, nulls_ = 0;
};

Histogram MakeHistogram(SessionContext& session, const catalog::TableDef& table,
                        const catalog::ColumnDef& column, uint64_t wanted) {
  const std::string name = sql::PrintIdentifier(column.name);
  const std::string query =
      fmt::format("SELECT {0}, COUNT(*) FROM {1}.{2} GROUP BY {0} ORDER BY {0}", name,
                  sql::PrintIdentifier(table.schema), sql::PrintIdentifier(table.name));
  Arena arena;
  const sql::ParseResult parsed = sql::Parse(query, {}, &arena);
  HistogramSink sink(column.type);
  Prepare(session, *parsed.statement, query)->Execute(session, {}, sink);
  Histogram histogram = sink.Finish(wanted);
  histogram.updated_us = session.clock().WallMicros();
  return histogram;
}

bool HasSingleColumnUniqueIndex(const catalog::TableDef& table, uint32_t column) {
  for (const catalog::IndexDef& index : table.indexes) {
    if (index.unique() && index.parts.size() == 1 && index.parts[0].column == column) return true;
  }
  return false;
}

/// One row of the statement's result.
struct Outcome {
  const char* type = "status";
  std::string text;
};

Outcome ChangeHistogram(SessionContext& session, const catalog::TableDef& table,
                        std::string_view name, const sql::MaintainTableStatement& tree) {
  const int ordinal = table.ColumnOrdinal(name);
  if (ordinal < 0) return {"Error", fmt::format("The column '{}' does not exist.", name)};
  const catalog::ColumnDef& column = table.columns[static_cast<size_t>(ordinal)];
  txn::Transaction& transaction = session.transaction();
  if (tree.drop_histogram) {
    if (transaction.catalog().Histogram(table, column) == nullptr) {
      return {"Error", fmt::format("No histogram statistics found for column '{}'.", column.name)};
    }
    transaction.catalog_writer().PutHistogram(table, column, "");
    return {"status", fmt::format("Histogram statistics removed for column '{}'.", column.name)};
  }
  if (HasSingleColumnUniqueIndex(table, static_cast<uint32_t>(ordinal))) {
    return {"Error",
            fmt::format("The column '{}' is covered by a single-part unique index.", column.name)};
  }
  const uint64_t wanted = tree.histogram_buckets == 0 ? kBucketsDefault : tree.histogram_buckets;
  transaction.catalog_writer().PutHistogram(
      table, column, catalog::EncodeHistogram(MakeHistogram(session, table, column, wanted)));
  return {"status", fmt::format("Histogram statistics created for column '{}'.", column.name)};
}

std::vector<ResultColumn> OutcomeColumns() {
  constexpr std::pair<const char*, uint32_t> kColumns[] = {
      {"Table", 128}, {"Op", 10}, {"Msg_type", 10}, {"Msg_text", 65535}};
  std::vector<ResultColumn> columns;
  for (const auto& [name, length] : kColumns) {
    ResultColumn& column = columns.emplace_back();
    column.name = name;
    column.type.id = types::TypeId::kVarchar;
    column.type.length = length;
    column.type.collation = &types::kUtf8mb4Collation;
  }
  return columns;
}

void SendOutcome(ResultSink& sink, const std::string& table, const Outcome& outcome) {
  types::RowBatch batch(4, 1);
  batch.at(0, 0) = types::Value::String(table);
  batch.at(1, 0) = types::Value::String("histogram");
  batch.at(2, 0) = types::Value::String(outcome.type);
  batch.at(3, 0) = types::Value::String(outcome.text);
  batch.set_rows(1);
  sink.AddRows(batch);
}

}  // namespace

StatementResult ChangeHistograms(SessionContext& session, const sql::MaintainTableStatement& tree,
                                 ResultSink& sink) {
  if (tree.histogram_buckets > kBucketsMax)
    throw MakeError(ErrorCode::kDataOutOfRange, "Number of buckets", "ANALYZE TABLE");
  StatementResult result;
  result.has_rows = true;
  std::vector<std::pair<std::string, Outcome>> outcomes;
  if (tree.tables.size() != 1) {
    outcomes.push_back({"",
                        {"Error",
                         "Only one table can be specified while modifying histogram "
                         "statistics."}});
  } else {
    const DdlName name = ResolveDdlName(session, tree.tables[0]);
    session.RequirePrivilege("SELECT", name.schema, name.table, "");
    session.RequirePrivilege("INSERT", name.schema, name.table, "");
    const std::string full = name.schema + "." + name.table;
    const catalog::TablePtr table =
        session.transaction().catalog().FindTable(name.schema, name.table);
    if (table == nullptr || table->temporary) {
      outcomes.push_back(
          {full, {"Error", FormatError(ErrorCode::kNoSuchTable, name.schema, name.table)}});
    } else {
      for (const std::string_view column : tree.histogram_columns)
        outcomes.push_back({full, ChangeHistogram(session, *table, column, tree)});
    }
  }
  sink.BeginRows(OutcomeColumns());
  for (const auto& [table, outcome] : outcomes) SendOutcome(sink, table, outcome);
  sink.EndRows();
  return result;
}

}  // namespace sixfold::exec
