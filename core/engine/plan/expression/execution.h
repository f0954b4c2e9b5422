// Defines Execution, the state of one execution of a statement. Plans are immutable and shared, so
// everything that varies between executions is stored here or in cursors:
//
// - The values of constant subexpressions, by constant ID. Each is evaluated at most once.
// - The states of plan nodes, such as subquery results and materialized tables, by state ID.
// - An arena that lives as long as the execution.
//
// An Execution is used by one thread.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <unordered_map>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/plan/expression/expression.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/temporal/locale.h"

namespace sixfold::txn {
struct KeySlice;
struct StatementWork;
}  // namespace sixfold::txn
namespace sixfold::exec {
class CursorFactory;
}

namespace sixfold::plan {

class SubqueryRunner;

/// The value of a `?` parameter for one execution.
struct Parameter {
  types::Value value;
  types::DataType type;
};

/// The base class for the state that one plan node has during one execution.
struct RunState {
  virtual ~RunState() = default;
};

struct Aggregate;
struct PlanNode;
struct TableAccess;

/// The statistics of a plan node for one execution. The times include those of its children.
struct NodeProfile {
  /// The number of times that it was opened, and the rows returned.
  uint64_t loops = 0, rows = 0;
  uint64_t examined = 0;  // The rows that a table scan has read before its filter.
  uint64_t first_ns = 0;  // The time until the first rows, summed over all loops.
  uint64_t total_ns = 0;
};
using RunProfile = std::unordered_map<const PlanNode*, NodeProfile>;

/// Holds the mutable state of one execution of a plan.
class Execution {
 public:
  Execution(ExecutionEnvironment& environment, SubqueryRunner& subqueries,
            std::span<const Parameter> parameters, uint32_t constant_count, uint32_t state_count);
  ~Execution();

  ExecutionEnvironment& environment() { return environment_; }
  /// Return the wider interfaces of the environment. Throw SessionRequired if it lacks them.
  InstanceEnvironment& instance() { return environment_.AsInstance(); }
  SessionContext& session() { return environment_.AsSession(); }

  SubqueryRunner& subqueries() { return subqueries_; }
  std::span<const Parameter> parameters() const { return parameters_; }
  Arena* arena() { return &arena_; }
  /// Returns the counters in which operators record their work.
  txn::StatementWork& work() { return work_; }
  /// Returns how many bytes one operator may hold before it spills rows to disk. This is four times
  /// tmp_table_size, because rows are wider in memory than in a table, but at most one eighth of
  /// the session's memory limit.
  uint64_t SpillBytes();

  /// The cached value of a constant subexpression.
  struct Constant {
    bool known = false;
    types::Value value;
  };
  Constant& constant(uint32_t id) { return constants_[id]; }

  /// Returns the state with the given ID, or null if it has not been set.
  template <typename T>
  T* state(uint32_t id) {
    return static_cast<T*>(states_[id].get());
  }
  void set_state(uint32_t id, std::unique_ptr<RunState> state) { states_[id] = std::move(state); }

  /// Returns the state of a node that has no state ID, and creates it on first use.
  template <typename T>
  T& StateOf(const void* node) {
    std::unique_ptr<RunState>& state = states_by_node_[node];
    if (state == nullptr) state = std::make_unique<T>();
    return static_cast<T&>(*state);
  }

  /// Returns a context for type conversions that allocate their results in `arena`.
  types::ConversionContext Conversion(Arena* arena);

  /// Returns the names of months and days in the locale that lc_time_names selects.
  const types::LocaleWords& date_words();

  /// Returns an evaluation context without a current row. It can evaluate constants, and cursors
  /// use it as the starting point for their own contexts.
  EvalContext Context(Arena* arena, const EvalContext* outer = nullptr);

  /// The value for FOUND_ROWS(), if the Limit operator has determined it.
  uint64_t found_rows = 0;
  bool found_rows_known = false;
  /// If not null, receives the statistics of each plan node, for EXPLAIN ANALYZE.
  RunProfile* profile = nullptr;
  /// If not null, may replace the cursors of plan nodes
  /// (core/engine/exec/operators/cursor_factory.h).
  exec::CursorFactory* cursor_factory = nullptr;
  /// Restricts the next reader that is created for `access`. Whenever it is opened, it reads only
  /// the slice that `*current` points to, if any. The reader resets `access` to confirm this.
  struct SlicedScan {
    const TableAccess* access = nullptr;
    const txn::KeySlice* const* current = nullptr;
  } sliced_scan;
  /// The position, among all rows read, of each row in the latest batch of `scan`. UPDATE uses it
  /// for the row numbers in its warnings. If `scan` is null, rows are not numbered.
  struct ReadNumbers {
    const PlanNode* scan = nullptr;
    std::vector<uint64_t> rows;
  } read_numbers;
  /// The number of rows that each GROUP_CONCAT has concatenated so far, over all groups. Its
  /// truncation warning reports this as the row number.
  std::unordered_map<const Aggregate*, uint64_t> concatenated;
  /// Describes a read of a table that has examined far more rows than the plan expected. Of the
  /// tables of a join, it is the first with that problem.
  struct Overrun {
    const TableAccess* access = nullptr;  // Null if there was none.
    uint64_t reads = 0, rows = 0;
  } overrun;
  /// True for a statement with IGNORE, which turns certain errors into warnings.
  bool ignores_errors = false;
  /// True once LAST_INSERT_ID() was called with an argument, which the OK packet then reports.
  bool sets_insert_id = false;

 private:
  ExecutionEnvironment& environment_;
  SubqueryRunner& subqueries_;
  std::span<const Parameter> parameters_;
  Arena arena_;
  txn::StatementWork& work_;
  uint64_t spill_bytes_ = 0;  // 0 until it is first needed.
  types::ConversionContext conversion_;
  const types::LocaleWords* date_words_ = nullptr;  // Null until it is first needed.
  std::vector<Constant> constants_;
  std::vector<std::unique_ptr<RunState>> states_;
  std::unordered_map<const void*, std::unique_ptr<RunState>> states_by_node_;
};

}  // namespace sixfold::plan
