#include "core/server/session/statement_state.h"

#include <utility>

#include "core/engine/txn/stats/table_uses.h"

namespace sixfold::server {

StatementState::StatementState(Clock& clock)
    : clock_(clock), diagnostics_(std::make_unique<types::Diagnostics>()) {}

StatementState::~StatementState() = default;

void StatementState::Begin(bool keep_diagnostics) {
  alters_standby_ = false;
  previous_warning_count_ = diagnostics_->total();
  previous_error_count_ = diagnostics_->errors();
  if (!keep_diagnostics) diagnostics_->Clear();
  start_us_ = clock_.WallMicros();
  time_us_ = fixed_time_us_ != 0 ? fixed_time_us_ : start_us_;
  work_ = {};
  table_uses_.clear();
  has_external_effects_ = false;
  insert_id_ = 0;
}

void StatementState::BeginInProgram() {
  if (fixed_time_us_ == 0) time_us_ = clock_.WallMicros();
  insert_id_ = 0;
}

LastStatementInfo StatementState::BeginFunction() {
  LastStatementInfo caller{std::make_unique<types::Diagnostics>(), last_insert_id_, insert_id_,
                           row_count_, found_rows_};
  std::swap(caller.diagnostics, diagnostics_);
  diagnostics_->set_limit(max_error_count_);
  diagnostics_->set_notes(records_notes_);
  return caller;
}

void StatementState::EndFunction(LastStatementInfo caller, size_t first) {
  std::swap(caller.diagnostics, diagnostics_);
  diagnostics_->Append(*caller.diagnostics, first);
  last_insert_id_ = caller.last_insert_id;
  insert_id_ = caller.insert_id;
  row_count_ = caller.row_count;
  found_rows_ = caller.found_rows;
}

void StatementState::SetRandSeed(size_t which, uint64_t seed) { rand_seeds_[which] = seed; }

std::optional<double> StatementState::NextSeededRand() {
  constexpr uint64_t kModulus = 0x3FFFFFFF;
  auto& [first, second] = rand_seeds_;
  if (first == 0 && second == 0) return std::nullopt;
  first = (first * 3 + second) % kModulus;
  second = (first + second + 33) % kModulus;
  return static_cast<double>(first) / kModulus;
}

void StatementState::Reset() {
  rand_seeds_ = {};
  diagnostics_->Clear();
  fixed_time_us_ = 0;
  last_insert_id_ = 0;
  insert_id_ = 0;
  row_count_ = -1;
  found_rows_ = 0;
}

void StatementState::SetFixedTime(int64_t time_us) {
  fixed_time_us_ = time_us;
  if (fixed_time_us_ != 0) time_us_ = fixed_time_us_;
}

void StatementState::ClearDiagnostics() {
  previous_warning_count_ = diagnostics_->total();
  previous_error_count_ = diagnostics_->errors();
  diagnostics_->Clear();
}

void StatementState::SetMaxErrorCount(uint32_t count) {
  max_error_count_ = count;
  diagnostics_->set_limit(count);
}

void StatementState::SetRecordsNotes(bool records_notes) {
  records_notes_ = records_notes;
  diagnostics_->set_notes(records_notes);
}

}  // namespace sixfold::server
