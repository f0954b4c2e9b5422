#include "core/engine/exec/pushdown/scan_evaluator.h"

#include "core/engine/exec/operators/cursor_factory.h"
#include "core/engine/exec/parallel/parallel_safety.h"
#include "core/engine/exec/pushdown/expression_codec.h"
#include "core/engine/exec/pushdown/request_environment.h"
#include "core/engine/exec/pushdown/scan_messages.h"
#include "core/engine/exec/pushdown/stored_row_cursor.h"
#include "core/engine/plan/expression/aggregate_types.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/table/key_slice.h"

namespace sixfold::exec::pushdown {
namespace {

/// A scan stops once its reply has the first size. Partial aggregates are refused at the second.
constexpr size_t kTargetReplyBytes = 1 << 20, kMaxReplyBytes = 32 << 20;

/// Returns the table or partition that contains [begin, end), which must lie within one index.
TableId StoreOfRange(std::string_view begin, std::string_view end) {
  std::string_view rest = begin;
  uint64_t store = 0, index = 0;
  Require(txn::TakeOrderedVarint(&rest, &store) && txn::TakeOrderedVarint(&rest, &index) &&
              begin < end && end <= txn::PrefixEnd(begin.substr(0, begin.size() - rest.size())),
          "the key range is not part of one index");
  return TableId(store);
}

std::vector<types::DataType> TypesOfColumns(const StoredColumns& columns) {
  std::vector<types::DataType> types;
  for (const catalog::ColumnDef& column : columns.access.table->columns)
    types.push_back(column.type);
  return types;
}

/// The decoded program of a request.
class ScanProgram {
 public:
  ScanProgram(ByteReader& in, TableId store, ExecutionEnvironment& environment)
      : columns_(TakeStoredColumns(in, store)),
        expressions_(environment, TypesOfColumns(columns_)),
        scan_(columns_.access, TakeExpressions(in)) {
    if (TakeFlag(in)) TakeGrouping(in, environment);
    Require(in.ok() && in.empty(), "the request is malformed");
  }

  const StoredColumns& columns() const { return columns_; }
  const ExpressionDecoder& expressions() const { return expressions_; }
  const plan::TableScan& scan() const { return scan_; }
  const PlanNode& root() const {
    return aggregation_ ? static_cast<const PlanNode&>(*aggregation_) : scan_;
  }

 private:
  std::vector<Expression*> TakeExpressions(ByteReader& in) {
    std::vector<Expression*> list;
    for (uint64_t left = TakeNumber(in, in.remaining()); left > 0; --left)
      list.push_back(expressions_.Take(in));
    return list;
  }

  Aggregate TakeAggregate(ByteReader& in, ExecutionEnvironment& environment) {
    using enum plan::AggregateKind;
    Aggregate aggregate;
    aggregate.kind = static_cast<plan::AggregateKind>(TakeNumber(in, uint64_t(kBitXor)));
    aggregate.args = TakeExpressions(in);
    Require(aggregate.args.size() == (aggregate.kind == kCountStar ? 0 : 1),
            "an aggregate has the wrong number of arguments");
    aggregate.type = plan::AggregateType(aggregate.kind, aggregate.args, environment);
    return aggregate;
  }

  void TakeGrouping(ByteReader& in, ExecutionEnvironment& environment) {
    block_.group_by = TakeExpressions(in);
    block_.group_descending.resize(block_.group_by.size());
    block_.grouped = true;
    block_.single_group = block_.group_by.empty();
    for (uint64_t left = TakeNumber(in, in.remaining()); left > 0; --left)
      block_.aggregates.push_back(TakeAggregate(in, environment));
    for (Expression* value : TakeExpressions(in)) {
      block_.first_values.push_back(dynamic_cast<ColumnExpr*>(value));
      Require(block_.first_values.back() != nullptr, "a first value is not a column");
    }
    aggregation_.emplace(&scan_, &block_, block_.single_group, false);
    Require(AggregatesInTwoPhases(*aggregation_), "an aggregate has no partial form");
  }

  const StoredColumns columns_;
  ExpressionDecoder expressions_;
  const plan::TableScan scan_;
  QueryBlock block_;
  std::optional<plan::Aggregation> aggregation_;
};

/// Runs a program with the ordinary cursors above a StoredRowCursor.
class ProgramRun final : private CursorFactory, private plan::SubqueryRunner {
 public:
  ProgramRun(const ScanProgram& program, storage::ReadView& view, ScanPosition& position,
             ExecutionEnvironment& environment)
      : program_(program),
        view_(view),
        position_(position),
        execution_(environment, *this, program.expressions().parameters(),
                   program.expressions().constant_count(), 0) {}

  void AppendRows(ScanReply* reply) {
    const CursorFactoryScope factory(execution_, this);
    const std::unique_ptr<Cursor> cursor = NewCursor(program_.root(), execution_);
    cursor->Open(nullptr);
    while (const RowBatch* batch = cursor->Next()) {
      for (uint32_t row = 0; row < batch->rows(); ++row) {
        for (uint32_t slot = 0; slot < batch->column_count(); ++slot)
          types::PutValue(&reply->rows, batch->at(slot, row));
        Require(reply->rows.size() <= kMaxReplyBytes, "the reply is too long");
      }
      reply->row_count += batch->rows();
    }
  }

 private:
  std::unique_ptr<Cursor> Make(const PlanNode& node, Execution& execution) override {
    if (&node != &program_.scan()) return nullptr;
    return std::make_unique<StoredRowCursor>(view_, program_.columns(), program_.scan().filters,
                                             position_, execution);
  }
  Value Eval(const SubqueryExpr&, EvalContext&) override { throw Refusal("a subquery occurs"); }

  const ScanProgram& program_;
  storage::ReadView& view_;
  ScanPosition& position_;
  Execution execution_;
};

/// On a busy host the time can pass before a request has done enough work to repay its fixed cost.
/// It may then run longer.
bool HasScannedEnough(const ScanLimits& limits, uint64_t elapsed_us, uint64_t rows) {
  constexpr uint64_t kExpectedRowsPerUs = 4, kMaxOverrunFactor = 20;
  const bool is_behind = rows < limits.time_us * kExpectedRowsPerUs;
  return elapsed_us >= limits.time_us * (is_behind ? kMaxOverrunFactor : 1);
}

std::vector<std::string> ResumeKeys(storage::ReadView& view, const txn::MergedCursor& entries,
                                    std::string_view end, size_t split_keys) {
  if (!entries.Valid()) return {};
  const std::string next(entries.key());
  std::vector<std::string> keys;
  if (split_keys > 0) keys = txn::DivideKeyRange(view, next, std::string(end), split_keys);
  keys.insert(keys.begin(), next);
  return keys;
}

ScanReply ComputeReply(storage::ReadView& view, std::string_view begin, std::string_view end,
                       ByteReader& in, Clock& clock, const MemoryAccount& account) {
  const ScanLimits limits = TakeRequestHeader(in);
  RequestEnvironment environment(in, clock, account);
  const WorkMonitorScope monitor(&environment);
  const ScanProgram program(in, StoreOfRange(begin, end), environment);
  ScanReply reply;
  const uint64_t start_ns = clock.MonotonicNanos();
  ScanPosition position{.entries = {view, nullptr, 0, begin, end}};
  position.has_used_budget = [&] {
    return reply.rows.size() >= kTargetReplyBytes ||
           HasScannedEnough(limits, (clock.MonotonicNanos() - start_ns) / 1000,
                            position.rows_examined);
  };
  position.entries.SeekForward(begin);
  ProgramRun(program, view, position, environment).AppendRows(&reply);
  environment.Check();
  reply.rows_examined = position.rows_examined;
  reply.resume_keys = ResumeKeys(view, position.entries, end, limits.split_keys);
  return reply;
}

}  // namespace

StatusOr<std::string> EvaluateScan(storage::ReadView& view, std::string_view begin,
                                   std::string_view end, std::string_view request,
                                   Clock& clock) try {
  const MemoryAccount::Handle account = MemoryAccount::Open(std::make_shared<MemoryPool>());
  const MemoryAccountScope counted(*account);
  ByteReader in(request);
  const ScanReply reply = ComputeReply(view, begin, end, in, clock, *account);
  RETURN_IF_ERROR(view.Verify());
  return EncodeReply(reply);
} catch (const std::exception& error) {
  // Any error is left to the instance, which meets it again when it reads the rows itself.
  return Aborted("the scan was not evaluated: {}", error.what());
}

}  // namespace sixfold::exec::pushdown
