// RowPipeline is the one way to write a row. INSERT, REPLACE, UPDATE, DELETE, LOAD DATA,
// CREATE TABLE ... SELECT, table rebuilds and foreign key actions all use it.
//
// The caller begins a row and assigns its values through a RowBuilder. RowPipeline::Run() then
// takes the row through the remaining steps. That function is the only place that knows their
// order. A caller can leave steps out (see RowSteps), but cannot reorder them.
// docs/internals/row-pipeline.md describes each step.
//
// Invariants:
// 1. Whenever a step changes a column, the generated columns that depend on it are computed again
//    before the row is checked or written.
// 2. A row that is not written leaves no change behind, other than the effects of its BEFORE
//    triggers.
// 3. RecordChange() sees every row that is written exactly once, with its old and new values.
//
// A pipeline serves one table during one statement, on one thread.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "core/engine/exec/dml/pipeline/auto_increment.h"
#include "core/engine/exec/dml/pipeline/row_program.h"
#include "core/engine/exec/dml/pipeline/trigger_calls.h"
#include "core/engine/txn/table/table_writer.h"

namespace sixfold::exec {

/// Selects the optional steps of the pipeline. Generated columns and partitioning expressions are
/// not optional: they are computed for every row that a RowBuilder holds.
struct RowSteps {
  bool automatic_values = false;  // Defaults that read other columns, and ON UPDATE values.
  bool triggers = false;
  bool checks = false;  // WITH CHECK OPTION and CHECK constraints.
  bool auto_increment = false;
  bool write = false;  // Partition routing, unique keys, foreign keys and indexes.
};

/// The steps of a statement that a client or a stored program runs.
inline constexpr RowSteps kStatementSteps{.automatic_values = true,
                                          .triggers = true,
                                          .checks = true,
                                          .auto_increment = true,
                                          .write = true};
/// The steps of a foreign key action. As in InnoDB, it fires no triggers and sets no ON UPDATE
/// values.
inline constexpr RowSteps kCascadeSteps{.write = true};
/// The steps that prepare a row for a rebuilt table. They are separate from kRebuildWriteSteps,
/// because an online rebuild also prepares the rows that it must remove from the new table.
inline constexpr RowSteps kRebuildPrepareSteps{.checks = true};
/// The steps that store a prepared row in a rebuilt table.
inline constexpr RowSteps kRebuildWriteSteps{.write = true};

/// The treatment of a new row that has the same unique key as an existing row.
enum class OnDuplicate : uint8_t {
  kReject,   // Throw ER_DUP_ENTRY (1062), or skip the row with a warning under IGNORE.
  kReplace,  // Delete the existing row.
  kUpdate,   // Lock the existing row for update, and return RowOutcome::kDuplicate.
  kReport,   // Return RowOutcome::kDuplicate.
};

struct PipelineOptions {
  RowSteps steps = kStatementSteps;
  OnDuplicate on_duplicate = OnDuplicate::kReject;
  /// True for IGNORE: a row that violates a key or has no partition is skipped with a warning.
  bool ignore = false;
  /// The ordinals of the stores (partitions or subpartitions) that may be written. Empty means all.
  std::span<const uint32_t> stores = {};
};

enum class RowOutcome : uint8_t {
  kDone,       // The row passed all selected steps.
  kUnchanged,  // The table already has exactly this row.
  kSkipped,    // IGNORE turned an error into a warning.
  kDuplicate,  // The row was not written; see RowPipeline::conflict().
};

/// The numbers of rows that a pipeline has written to its table.
struct RowCounts {
  uint64_t inserted = 0, updated = 0, deleted = 0;
};

class RowPipeline final : private txn::CascadeRunner {
 public:
  /// `builder` holds the new rows and must outlive the pipeline. It may be null if the caller uses
  /// only Delete() and InsertPrepared().
  RowPipeline(SessionContext& session, catalog::TablePtr table, RowBuilder* builder,
              const PipelineOptions& options);
  ~RowPipeline() override;

  /// Begins a new row, which is number `row_number` of the statement. The caller then sets its
  /// defaults and values in the builder, and calls Insert().
  void BeginInsert(uint64_t row_number);
  /// Inserts the builder's row. Throws SqlError if a step rejects it.
  RowOutcome Insert();
  /// Inserts a row that has already passed kRebuildPrepareSteps.
  RowOutcome InsertPrepared(std::span<const types::Value> row, Arena* arena);

  /// Loads `old_row` into the builder. The caller then assigns the new values and calls Update().
  void BeginUpdate(std::span<const types::Value> old_row);
  /// Replaces `old_row` with the builder's row. `row_id` is the implicit row id, or NULL. Throws
  /// SqlError if a step rejects the row.
  RowOutcome Update(std::span<const types::Value> old_row, types::Value row_id);

  /// Deletes `row`. Throws SqlError if a trigger or a foreign key prevents it.
  RowOutcome Delete(std::span<const types::Value> row, types::Value row_id, Arena* arena);

  /// Brings a row that the statement has read up to date with the foreign key actions that ran
  /// since. Returns false if one of them has deleted it.
  bool Reread(std::span<types::Value> row, types::Value row_id, Arena* arena) {
    return writer_->Reread(row, row_id, arena);
  }

  /// Returns the existing row that caused the last RowOutcome::kDuplicate.
  const txn::WriteResult& conflict() const { return conflict_; }
  const RowCounts& counts() const { return counts_; }
  const TriggerCalls& triggers() const { return triggers_; }
  AutoIncrement& auto_increment() { return auto_increment_; }

 private:
  /// One row on its way through the pipeline.
  struct RowChange {
    catalog::TriggerEvent event;
    std::span<const types::Value> old_row = {};  // Empty for an insert.
    std::span<const types::Value> new_row = {};  // Empty for a delete, and until the row is built.
    types::Value row_id = {};
    Arena* arena = nullptr;
  };
  struct Child;

  /// Creates the pipeline for the foreign key actions on `table`, which bring their own writers.
  RowPipeline(SessionContext& session, catalog::TablePtr table, RowBuilder* builder);

  /// Runs the selected steps in order.
  RowOutcome Run(RowChange change);
  void SetAutomaticValues(const RowChange& change);
  void RunBeforeTriggers(const RowChange& change);
  RowOutcome Write(const RowChange& change);
  void RecordChange(const RowChange& change);

  /// Passes the change to the table writer. Returns false if IGNORE turned its error into a
  /// warning, and otherwise sets `conflict_`.
  bool TryWrite(const RowChange& change);
  RowOutcome RejectDuplicate(std::span<const types::Value> row);
  bool MayReplaceConflict() const;
  bool ReplacesInPlace() const;

  txn::WriteResult RunAction(const txn::CascadeAction& action) override;
  Child& ChildFor(const catalog::TablePtr& table);

  SessionContext& session_;
  const catalog::TablePtr table_;
  RowBuilder* const builder_;
  const RowSteps steps_;
  const OnDuplicate on_duplicate_;
  const bool ignore_;
  std::unique_ptr<txn::TableWriter> own_writer_;
  txn::TableWriter* writer_ = nullptr;  // `own_writer_`, or that of the running foreign key action.
  TriggerCalls triggers_;
  AutoIncrement auto_increment_;
  txn::WriteResult conflict_;
  RowCounts counts_;
  /// The pipelines of the tables that foreign key actions have reached from this one. Each level of
  /// a cascade has its own, so a table that refers to itself never reenters a builder.
  std::vector<std::unique_ptr<Child>> children_;
};

}  // namespace sixfold::exec
