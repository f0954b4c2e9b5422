#include "core/server/replication/replica/table_applier.h"

#include <algorithm>

#include "core/engine/binlog/decode/event_reader.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::server {

using binlog::RowsEvent;

namespace {

[[noreturn]] void ThrowDifferentColumns(const binlog::SourceTable& source, size_t own_columns) {
  throw MakeError(
      ErrorCode::kReplicaFatalError,
      fmt::format(
          "the table has {} columns on the source{} and {} on the replica; give both tables the "
          "same columns, or copy the table again",
          source.columns.size(),
          source.has_generated_primary_key ? ", including the generated key my_row_id," : "",
          own_columns));
}

std::vector<ColumnConverter> MatchColumns(const binlog::SourceTable& source,
                                          const catalog::TableDef& table,
                                          TypeConversions conversions) {
  const std::vector<binlog::ColumnDetails> details = binlog::DecodeColumnDetails(source);
  const size_t own_columns = std::ranges::count(table.columns, false, &catalog::ColumnDef::hidden);
  if (own_columns < source.columns.size() ||
      (source.has_generated_primary_key && table.FindColumn("my_row_id") == nullptr))
    ThrowDifferentColumns(source, own_columns);
  std::vector<ColumnConverter> converters;
  for (uint32_t c = 0; converters.size() < source.columns.size(); ++c) {
    const size_t s = converters.size();
    if (!table.columns[c].hidden)
      converters.emplace_back(source.columns[s], details[s], table, c, conversions);
  }
  if (own_columns > source.columns.size() && details[0].name.empty() && !conversions.non_lossy)
    ThrowDifferentColumns(source, own_columns);
  return converters;
}

}  // namespace

TableApplier::TableApplier(plan::SessionContext& session, const binlog::SourceTable& source,
                           catalog::TablePtr table, TypeConversions conversions)
    : session_(session),
      table_(std::move(table)),
      source_columns_(source.columns),
      source_metadata_(source.optional_metadata),
      converters_(MatchColumns(source, *table_, conversions)),
      row_(session, table_, /*ignore=*/false),
      pipeline_(session, table_, &row_.builder(),
                {.steps = {.auto_increment = true, .write = true}}),
      finder_(session, table_),
      before_(table_->columns.size()) {}

void TableApplier::Apply(const RowsEvent& event) {
  if (table_->is_blackhole()) return;  // The source has logged the rows and discarded them.
  txn::Transaction& transaction = session_.transaction();
  if (event.kind != RowsEvent::Kind::kDelete) MarkColumns(event.after_columns, &in_after_);
  if (event.kind != RowsEvent::Kind::kInsert) BeginSearch(event);
  transaction.BeginInnerStatement();
  for (size_t row = 0; row < event.rows; ++row) {
    // A search sees only the changes of earlier inner statements.
    if (row > 0 && event.kind != RowsEvent::Kind::kInsert) {
      transaction.EndInnerStatement();
      transaction.BeginInnerStatement();
    }
    arena_.Reset();
    ApplyRow(event, row);
  }
  transaction.EndInnerStatement();
}

void TableApplier::MarkColumns(std::string_view bitmap, std::vector<bool>* marks) const {
  marks->assign(table_->columns.size(), false);
  for (size_t s = 0; s < converters_.size(); ++s) {
    const catalog::ColumnDef& column = converters_[s].column();
    if (binlog::IsBitSet(bitmap, s) && (!column.generated || column.generated_stored))
      (*marks)[converters_[s].ordinal()] = true;
  }
}

void TableApplier::BeginSearch(const RowsEvent& event) {
  MarkColumns(event.before_columns, &in_before_);
  if (!std::ranges::contains(in_before_, true))
    throw MakeError(ErrorCode::kKeyNotFound, table_->name);
  finder_.BeginEvent(in_before_);
  for (size_t row = 0; finder_.scans_table() && row < event.rows; ++row)
    finder_.ExpectImage(ConvertBeforeImage(event.Before(row)));
}

TableApplier::Image TableApplier::ConvertBeforeImage(Image before) {
  for (size_t s = 0; s < converters_.size(); ++s) {
    const uint32_t c = converters_[s].ordinal();
    if (in_before_[c]) before_[c] = converters_[s].Convert(before[s], &arena_);
  }
  return before_;
}

void TableApplier::ApplyRow(const RowsEvent& event, size_t row) {
  if (event.kind == RowsEvent::Kind::kInsert) return Insert(event.After(row));
  const Image found = finder_.Find(ConvertBeforeImage(event.Before(row)), &arena_);
  if (found.empty()) throw MakeError(ErrorCode::kKeyNotFound, table_->name);
  const Image old_row = found.first(table_->columns.size());
  if (event.kind == RowsEvent::Kind::kDelete) {
    pipeline_.Delete(old_row, found.back(), &arena_);
    return;
  }
  row_.builder().NextRow(1);
  pipeline_.BeginUpdate(old_row);
  Assign(event.After(row), old_row);
  pipeline_.Update(old_row, found.back());
}

void TableApplier::Insert(Image after) {
  pipeline_.BeginInsert(1);
  row_.builder().SetDefaults(in_after_, /*fill=*/false);
  Assign(after, {});
  pipeline_.Insert();
}

void TableApplier::Assign(Image after, Image old_row) {
  exec::RowBuilder& builder = row_.builder();
  for (size_t s = 0; s < converters_.size(); ++s) {
    const uint32_t c = converters_[s].ordinal();
    if (!in_after_[c]) continue;
    builder.SetStored(c, old_row.empty()
                             ? converters_[s].Convert(after[s], &arena_)
                             : converters_[s].ConvertUpdate(after[s], old_row[c], &arena_));
  }
  if (old_row.empty()) {
    builder.SetDependentDefaults();
    pipeline_.auto_increment().SetPlaceholder(builder);
  }
}

}  // namespace sixfold::server
