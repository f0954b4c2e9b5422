#include "core/server/variables/session_variables.h"

#include <numeric>
#include <utility>

#include "core/base/check.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"
#include "core/server/variables/variable_effects.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

/// Pairs of an old name and a new name. Both names exist and refer to the same variable.
constexpr std::pair<std::string_view, std::string_view> kRenamed[] = {
    {"init_slave", "init_replica"},
    {"log_slave_updates", "log_replica_updates"},
    {"log_slow_slave_statements", "log_slow_replica_statements"},
    {"master_verify_checksum", "source_verify_checksum"},
    {"pseudo_slave_mode", "pseudo_replica_mode"},
    {"rpl_stop_slave_timeout", "rpl_stop_replica_timeout"},
    {"skip_slave_start", "skip_replica_start"},
    {"slave_allow_batching", "replica_allow_batching"},
    {"slave_checkpoint_group", "replica_checkpoint_group"},
    {"slave_checkpoint_period", "replica_checkpoint_period"},
    {"slave_compressed_protocol", "replica_compressed_protocol"},
    {"slave_exec_mode", "replica_exec_mode"},
    {"slave_load_tmpdir", "replica_load_tmpdir"},
    {"slave_max_allowed_packet", "replica_max_allowed_packet"},
    {"slave_net_timeout", "replica_net_timeout"},
    {"slave_parallel_type", "replica_parallel_type"},
    {"slave_parallel_workers", "replica_parallel_workers"},
    {"slave_pending_jobs_size_max", "replica_pending_jobs_size_max"},
    {"slave_preserve_commit_order", "replica_preserve_commit_order"},
    {"slave_skip_errors", "replica_skip_errors"},
    {"slave_sql_verify_checksum", "replica_sql_verify_checksum"},
    {"slave_transaction_retries", "replica_transaction_retries"},
    {"slave_type_conversions", "replica_type_conversions"},
    {"sql_slave_skip_counter", "sql_replica_skip_counter"},
    {"storage_engine", "default_storage_engine"},
    {"sync_master_info", "sync_source_info"},
    {"tx_isolation", "transaction_isolation"},
    {"tx_read_only", "transaction_read_only"},
};

std::vector<VariableIndex> BuildCanonicalIndexes() {
  std::vector<VariableIndex> canonical(AllVariables().size());
  std::iota(canonical.begin(), canonical.end(), VariableIndex{0});
  for (const auto& [old_name, new_name] : kRenamed) {
    canonical[vars::Resolve(old_name)] = vars::Resolve(new_name);
  }
  return canonical;
}

}  // namespace

GlobalVariables::GlobalVariables() {
  auto values = std::make_shared<std::vector<VariableValue>>();
  for (const VariableDef& def : AllVariables()) values->push_back(VariableDefault(def));
  values_ = std::move(values);
}

VariableSnapshot GlobalVariables::Snapshot() const {
  MutexLock lock(mutex_);
  return values_;
}

VariableValue GlobalVariables::Get(VariableIndex index) const {
  if (const auto found = computed_.find(index); found != computed_.end()) return found->second();
  return (*Snapshot())[index];
}

void GlobalVariables::SetComputed(std::string_view name, std::function<VariableValue()> compute) {
  computed_[vars::Resolve(name)] = std::move(compute);
}

bool GlobalVariables::IsOn(std::string_view name) const {
  return Get(FindVariable(name)).integer != 0;
}

void GlobalVariables::Set(VariableIndex index, VariableValue value) {
  MutexLock lock(mutex_);
  auto changed = std::make_shared<std::vector<VariableValue>>(*values_);
  CHECK_LT(index, changed->size());
  (*changed)[index] = std::move(value);
  values_ = std::move(changed);
}

VariableIndex CanonicalVariable(VariableIndex index) {
  static const std::vector<VariableIndex> kCanonical = BuildCanonicalIndexes();
  return kCanonical[index];
}

VariableValue SqlBigSelectsFor(const VariableValue& max_join_size) {
  VariableValue value;
  value.integer = static_cast<uint64_t>(max_join_size.integer) == UINT64_MAX ? 1 : 0;
  return value;
}

void GlobalVariables::Assign(VariableIndex index, VariableValue value) {
  // A stored configuration can have such a value. Clients must see what the log really contains.
  if (const VariableDef& def = AllVariables()[index];
      !def.read_only && UnsupportedBinlogSetting(def, value))
    value = VariableDefault(def);
  const std::pair<VariableIndex, VariableIndex> pairs[] = {
      {vars::CharacterSetConnection(), vars::CollationConnection()},
      {vars::CharacterSetDatabase(), vars::CollationDatabase()},
      {vars::CharacterSetServer(), vars::CollationServer()}};
  for (const auto& [charset_index, collation_index] : pairs) {
    if (index != charset_index && index != collation_index) continue;
    const bool by_charset = index == charset_index;
    const types::Charset* charset = types::FindCharset(value.text);
    const types::Collation* collation =
        by_charset ? (charset == nullptr ? nullptr : &types::DefaultCollation(*charset))
                   : types::FindCollation(value.text);
    if (collation == nullptr) {
      throw MakeError(by_charset ? ErrorCode::kUnknownCharacterSet : ErrorCode::kUnknownCollation,
                      value.text);
    }
    VariableValue other;
    value.text = by_charset ? charset->name : collation->name;
    other.text = by_charset ? collation->name : collation->charset->name;
    Set(by_charset ? collation_index : charset_index, other);
  }
  // Enabling super_read_only enables read_only, and disabling read_only disables super_read_only.
  const bool on = value.integer != 0;
  if (index == vars::SuperReadOnly() && on) Set(vars::ReadOnly(), value);
  if (index == vars::ReadOnly() && !on) Set(vars::SuperReadOnly(), value);
  if (index == vars::MaxJoinSize()) Set(vars::SqlBigSelects(), SqlBigSelectsFor(value));
  Set(index, std::move(value));
}

void GlobalVariables::SetText(std::string_view name, std::string_view text) {
  const VariableIndex index = FindVariable(name);
  CHECK(index != kNoVariable, "{}", name);
  VariableValue value;
  CHECK(ParseVariable(AllVariables()[index], text, &value), "{} = {}", name, text);
  Set(index, std::move(value));
}

void SessionVariables::Set(VariableIndex index, VariableValue value) {
  MutexLock lock(mutex_);
  overrides_[index] = std::move(value);
}

void SessionVariables::Reset(VariableSnapshot globals) {
  MutexLock lock(mutex_);
  base_ = std::move(globals);
  overrides_.clear();
}

std::unique_ptr<SessionVariables> SessionVariables::Copy() const {
  MutexLock lock(mutex_);
  return std::make_unique<SessionVariables>(base_, overrides_);
}

}  // namespace sixfold::server
