#include "core/engine/exec/dml/pipeline/row_pipeline.h"

#include <algorithm>

#include "core/engine/exec/dml/pipeline/standalone_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/encoding/duplicate_text.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::exec {

using catalog::TriggerEvent;
using types::Value;

namespace {

/// Returns true for the errors of a table writer that IGNORE turns into warnings.
bool IsIgnorableWriteError(ErrorCode code) {
  return code == ErrorCode::kRowIsReferenced2 || code == ErrorCode::kNoReferencedRow2 ||
         code == ErrorCode::kNoPartitionForGivenValue ||
         code == ErrorCode::kRowDoesNotMatchGivenPartitionSet;
}

}  // namespace

// ---- the order of the steps ----

RowOutcome RowPipeline::Run(RowChange change) {
  const bool builds = builder_ != nullptr && change.event != TriggerEvent::kDelete;
  RowOutcome outcome = RowOutcome::kDone;

  if (builds && steps_.automatic_values) SetAutomaticValues(change);
  if (triggers_.HasBefore(change.event)) RunBeforeTriggers(change);
  if (builds) {
    builder_->ComputeGenerated();
    builder_->ReportMissingDefaults();
    if (change.event == TriggerEvent::kUpdate && builder_->Equals(change.old_row)) {
      outcome = RowOutcome::kUnchanged;
    } else {
      if (steps_.checks && !builder_->Check()) return RowOutcome::kSkipped;
      if (steps_.auto_increment && change.event == TriggerEvent::kInsert)
        auto_increment_.Assign(*builder_);
      builder_->ComputePartitioning();
    }
    change.new_row = builder_->Row();
  }
  if (steps_.write && outcome == RowOutcome::kDone) {
    outcome = Write(change);
    if (outcome == RowOutcome::kSkipped || outcome == RowOutcome::kDuplicate) return outcome;
    if (outcome == RowOutcome::kDone) RecordChange(change);
  }
  triggers_.After(change.event, change.old_row, change.new_row, change.arena);
  return outcome;
}

struct RowPipeline::Child {
  Child(SessionContext& session, const catalog::TablePtr& table)
      : row(session, table, /*ignore=*/false), pipeline(session, table, &row.builder()) {}

  StandaloneBuilder row;
  RowPipeline pipeline;
};

// ---- entry points ----

RowPipeline::RowPipeline(SessionContext& session, catalog::TablePtr table, RowBuilder* builder,
                         const PipelineOptions& options)
    : session_(session),
      table_(std::move(table)),
      builder_(builder),
      steps_(options.steps),
      on_duplicate_(options.on_duplicate),
      ignore_(options.ignore),
      own_writer_(steps_.write ? session.transaction().NewWriter(table_) : nullptr),
      writer_(own_writer_.get()),
      triggers_(steps_.triggers ? TriggerCalls(session, *table_) : TriggerCalls()),
      auto_increment_(session, table_) {
  if (writer_ == nullptr) return;
  if (!options.stores.empty()) writer_->SelectStores(options.stores);
  writer_->set_foreign_key_checks(session.UnsignedVariable("foreign_key_checks") != 0);
  writer_->set_changes_duplicates(on_duplicate_ == OnDuplicate::kReplace ||
                                  on_duplicate_ == OnDuplicate::kUpdate);
  writer_->set_cascade_runner(this);
}

RowPipeline::RowPipeline(SessionContext& session, catalog::TablePtr table, RowBuilder* builder)
    : session_(session),
      table_(std::move(table)),
      builder_(builder),
      steps_(kCascadeSteps),
      on_duplicate_(OnDuplicate::kReport),
      ignore_(false),
      auto_increment_(session, table_) {}

RowPipeline::~RowPipeline() = default;

void RowPipeline::BeginInsert(uint64_t row_number) {
  builder_->NextRow(row_number);
  builder_->BeginNewRow();
  builder_->set_nulls_allowed(triggers_.HasBefore(TriggerEvent::kInsert));
}

RowOutcome RowPipeline::Insert() {
  return Run({.event = TriggerEvent::kInsert, .arena = builder_->arena()});
}

RowOutcome RowPipeline::InsertPrepared(std::span<const Value> row, Arena* arena) {
  CHECK(builder_ == nullptr);
  return Run({.event = TriggerEvent::kInsert, .new_row = row, .arena = arena});
}

void RowPipeline::BeginUpdate(std::span<const Value> old_row) {
  builder_->LoadRow(old_row);
  builder_->set_nulls_allowed(triggers_.HasBefore(TriggerEvent::kUpdate));
}

RowOutcome RowPipeline::Update(std::span<const Value> old_row, Value row_id) {
  return Run({TriggerEvent::kUpdate, old_row, {}, row_id, builder_->arena()});
}

RowOutcome RowPipeline::Delete(std::span<const Value> row, Value row_id, Arena* arena) {
  return Run({TriggerEvent::kDelete, row, {}, row_id, arena});
}

// ---- the steps ----

void RowPipeline::SetAutomaticValues(const RowChange& change) {
  if (change.event == TriggerEvent::kUpdate) {
    builder_->SetOnUpdateValues(change.old_row);
    // MySQL computes all generated columns of a logged row, both as a source and as a replica.
    if (!builder_->program().session_dependent.empty() && session_.transaction().WritesBinlog())
      builder_->ComputeSessionDependent();
    return;
  }
  builder_->SetDependentDefaults();
  auto_increment_.SetPlaceholder(*builder_);
}

/// Runs the BEFORE triggers, and then applies the NOT NULL rules, which wait for them.
void RowPipeline::RunBeforeTriggers(const RowChange& change) {
  if (change.event == TriggerEvent::kDelete)
    return triggers_.Before(change.event, change.old_row, {}, change.arena);
  builder_->ComputeGenerated();  // The triggers can read them.
  const std::span<Value> row = builder_->Row();
  const auto reads_as_null = [&](uint32_t c) {
    return change.event == TriggerEvent::kInsert && builder_->LacksValue(c) &&
           !triggers_.Sets(change.event, c);
  };
  for (uint32_t c = 0; c < row.size(); ++c) {
    if (reads_as_null(c)) row[c] = Value::Null();
  }
  triggers_.Before(change.event, change.old_row, row, change.arena);
  bool sets_null = false;
  for (uint32_t c = 0; c < row.size(); ++c) {
    if (reads_as_null(c) || SameRow(row.subspan(c, 1), {&builder_->column(c), 1})) continue;
    sets_null |= row[c].is_null() && !table_->columns[c].type.nullable;
    builder_->Set(c, row[c]);
  }
  const bool updates = change.event == TriggerEvent::kUpdate;
  builder_->CheckNulls(builder_->several_rows() && !(updates && sets_null));
  if (updates) auto_increment_.ReplaceNullWithZero(*builder_);
}

RowOutcome RowPipeline::Write(const RowChange& change) {
  const bool inserts = change.event == TriggerEvent::kInsert;
  while (TryWrite(change)) {
    if (conflict_.ok) return RowOutcome::kDone;
    if (inserts) auto_increment_.RecordRejectedInsert(/*duplicate=*/true);
    if (on_duplicate_ == OnDuplicate::kReport || (on_duplicate_ == OnDuplicate::kUpdate && inserts))
      return RowOutcome::kDuplicate;
    if (!MayReplaceConflict()) return RejectDuplicate(change.new_row);
    if (!builder_->ViewShows(conflict_.existing))
      throw MakeError(ErrorCode::kReplaceInaccessibleRows);
    if (ReplacesInPlace() && SameRow(change.new_row, conflict_.existing))
      return RowOutcome::kUnchanged;
    if (Delete(conflict_.existing, conflict_.existing_row_id, change.arena) != RowOutcome::kDone)
      return RowOutcome::kSkipped;
  }
  if (inserts) auto_increment_.RecordRejectedInsert(/*duplicate=*/false);
  return RowOutcome::kSkipped;
}

/// Accounts for a row that has been written. This is the point of change capture: every insert,
/// update and delete arrives here with its final values, before its AFTER triggers run.
void RowPipeline::RecordChange(const RowChange& change) {
  switch (change.event) {
    case TriggerEvent::kInsert:
      counts_.inserted++;
      if (steps_.auto_increment) auto_increment_.RecordInsert();
      return;
    case TriggerEvent::kUpdate:
      counts_.updated++;
      if (steps_.auto_increment) auto_increment_.RecordUpdate(change.old_row, change.new_row);
      return;
    case TriggerEvent::kDelete:
      counts_.deleted++;
      return;
  }
}

// ---- writing and duplicate keys ----

bool RowPipeline::TryWrite(const RowChange& change) {
  try {
    if (change.event == TriggerEvent::kInsert) {
      conflict_ = writer_->Insert(change.new_row, change.arena);
    } else if (change.event == TriggerEvent::kUpdate) {
      conflict_ = writer_->Update(change.old_row, change.new_row, change.row_id, change.arena);
    } else {
      writer_->Delete(change.old_row, change.row_id, change.arena);
      conflict_ = {};
    }
    return true;
  } catch (const SqlError& error) {
    if (!ignore_ || !IsIgnorableWriteError(error.code())) throw;
    session_.diagnostics().Add(types::Severity::kWarning, error.code(), error.message());
    return false;
  }
}

RowOutcome RowPipeline::RejectDuplicate(std::span<const Value> row) {
  const catalog::IndexDef& index = table_->indexes[conflict_.duplicate_index];
  const std::string entry =
      txn::DuplicateText(*table_, index, row, types::TimeZone::Find(session_.time_zone()));
  const std::string key = table_->name + "." + index.name;
  if (!ignore_) throw MakeError(ErrorCode::kDupEntry, entry, key);
  session_.diagnostics().Warn(ErrorCode::kDupEntry, entry, key);
  return RowOutcome::kSkipped;
}

/// Returns true if REPLACE may delete the conflicting row. A generated AUTO_INCREMENT value
/// conflicts only when the counter is exhausted, and must not displace the row that has it.
bool RowPipeline::MayReplaceConflict() const {
  return on_duplicate_ == OnDuplicate::kReplace &&
         !auto_increment_.GeneratedKeyOf(table_->indexes[conflict_.duplicate_index]);
}

/// Returns true if MySQL overwrites the conflicting row instead of deleting it. It does so when
/// nothing can observe the deletion and no other unique key remains to be checked.
bool RowPipeline::ReplacesInPlace() const {
  const auto refers_to_itself = [this](const catalog::ForeignKeyDef& key) {
    return key.parent_schema == table_->schema && key.parent_table == table_->name;
  };
  return table_->referenced_by.empty() &&
         std::ranges::none_of(table_->foreign_keys, refers_to_itself) &&
         !triggers_.Has(TriggerEvent::kDelete) &&
         std::none_of(table_->indexes.begin() + conflict_.duplicate_index + 1,
                      table_->indexes.end(), [](const auto& index) { return index.unique(); });
}

// ---- foreign key actions ----

RowPipeline::Child& RowPipeline::ChildFor(const catalog::TablePtr& table) {
  for (const std::unique_ptr<Child>& child : children_) {
    if (child->pipeline.table_->id == table->id) return *child;
  }
  return *children_.emplace_back(std::make_unique<Child>(session_, table));
}

txn::WriteResult RowPipeline::RunAction(const txn::CascadeAction& action) {
  RowPipeline& child = ChildFor(action.table).pipeline;
  child.writer_ = &action.writer;
  action.writer.set_cascade_runner(&child);
  if (action.columns.empty()) {
    child.Delete(action.row, action.row_id, action.arena);
    return {};
  }
  child.builder_->NextRow(session_.diagnostics().row());
  child.BeginUpdate(action.row);
  for (size_t i = 0; i < action.columns.size(); ++i)
    child.builder_->Set(action.columns[i], action.values[i]);
  const bool duplicate = child.Update(action.row, action.row_id) == RowOutcome::kDuplicate;
  return duplicate ? child.conflict_ : txn::WriteResult();
}

}  // namespace sixfold::exec
