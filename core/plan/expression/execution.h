// Execution: the state of one run of a statement. Plans are immutable and shared; whatever varies
// between runs hangs here or in cursors.
//
//   constants   values of constant subexpressions, evaluated at most once a run (by constant id)
//   states      results of subqueries, materialised tables … (by state id)
//   arena       lives as long as the run
//
// One thread.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <unordered_map>
#include <vector>

#include "core/base/arena.h"
#include "core/plan/expression/expression.h"
#include "core/types/convert.h"
#include "core/types/temporal/locale.h"

namespace sixfold::txn {
struct StatementWork;
}

namespace sixfold::plan {

class SubqueryRunner;

/// A value for a `?` of one run.
struct Parameter {
  types::Value value;
  types::DataType type;
};

/// State of one run that belongs to one node of the plan.
struct RunState {
  virtual ~RunState() = default;
};

struct Aggregate;
struct PlanNode;

/// What a node of a plan did in a run, with all below it.
struct NodeProfile {
  uint64_t loops = 0, rows = 0;
  uint64_t first_ns = 0;  // until the first rows, over all loops
  uint64_t total_ns = 0;
};
using RunProfile = std::unordered_map<const PlanNode*, NodeProfile>;

class Execution {
 public:
  Execution(SessionContext& session, SubqueryRunner& subqueries,
            std::span<const Parameter> parameters, uint32_t constant_count, uint32_t state_count);
  ~Execution();

  SessionContext& session() { return session_; }
  SubqueryRunner& subqueries() { return subqueries_; }
  std::span<const Parameter> parameters() const { return parameters_; }
  Arena* arena() { return &arena_; }
  /// For operators to count what they do.
  txn::StatementWork& work() { return work_; }
  /// What one operator holds before it puts rows on disk: four times tmp_table_size, since rows are
  /// wider here than in a table.
  uint64_t SpillBytes();

  struct Constant {
    bool known = false;
    types::Value value;
  };
  Constant& constant(uint32_t id) { return constants_[id]; }

  template <typename T>
  T* state(uint32_t id) {
    return static_cast<T*>(states_[id].get());
  }
  void set_state(uint32_t id, std::unique_ptr<RunState> state) { states_[id] = std::move(state); }

  /// The same for a node that has no id, made when it first asks.
  template <typename T>
  T& StateOf(const void* node) {
    std::unique_ptr<RunState>& state = states_by_node_[node];
    if (state == nullptr) state = std::make_unique<T>();
    return static_cast<T&>(*state);
  }

  /// For conversions whose results live in `arena`.
  types::ConversionContext Conversion(Arena* arena);

  /// How lc_time_names calls months and days.
  const types::LocaleWords& date_words();

  /// A context without a row: for constants, and as the base of cursors' contexts.
  EvalContext Context(Arena* arena, const EvalContext* outer = nullptr);

  /// Run counters reported by EXPLAIN ANALYZE, and FOUND_ROWS of the query.
  uint64_t found_rows = 0;
  bool found_rows_known = false;
  /// What each node of the plan did; null: nobody asks (EXPLAIN ANALYZE does).
  RunProfile* profile = nullptr;
  /// For UPDATE, whose warnings tell how far its scan had come: of each row in the scan's last
  /// batch, which one it was of those read. Null: nobody asks.
  struct ReadNumbers {
    const PlanNode* scan = nullptr;
    std::vector<uint64_t> rows;
  } read_numbers;
  /// Rows in the texts of all groups so far, by GROUP_CONCAT: what its warning calls a row.
  std::unordered_map<const Aggregate*, uint64_t> concatenated;
  /// UPDATE IGNORE and its like: errors that IGNORE makes warnings do not end the statement.
  bool ignores_errors = false;

 private:
  SessionContext& session_;
  SubqueryRunner& subqueries_;
  std::span<const Parameter> parameters_;
  Arena arena_;
  txn::StatementWork& work_;
  uint64_t spill_bytes_ = 0;  // 0: not asked yet
  types::ConversionContext conversion_;
  const types::LocaleWords* date_words_ = nullptr;  // null: not asked yet
  std::vector<Constant> constants_;
  std::vector<std::unique_ptr<RunState>> states_;
  std::unordered_map<const void*, std::unique_ptr<RunState>> states_by_node_;
};

}  // namespace sixfold::plan
