#include "core/server/variables/persisted_variables.h"

#include <algorithm>
#include <iterator>

#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"
#include "core/server/instance.h"
#include "core/server/session/session.h"
#include "core/server/variables/session_variables.h"

namespace sixfold::server {
namespace {

constexpr std::string_view kNotPersistable[] = {"aurora_server_id",
                                                "aurora_version",
                                                "basedir",
                                                "build_id",
                                                "character_set_system",
                                                "character_sets_dir",
                                                "core_file",
                                                "datadir",
                                                "hostname",
                                                "innodb_data_file_path",
                                                "innodb_data_home_dir",
                                                "innodb_directories",
                                                "innodb_log_group_home_dir",
                                                "innodb_page_size",
                                                "innodb_read_only",
                                                "innodb_temp_data_file_path",
                                                "innodb_undo_directory",
                                                "innodb_version",
                                                "large_files_support",
                                                "large_page_size",
                                                "license",
                                                "locked_in_memory",
                                                "log_bin",
                                                "log_bin_basename",
                                                "log_bin_index",
                                                "log_error",
                                                "lower_case_file_system",
                                                "persist_only_admin_x509_subject",
                                                "persisted_globals_load",
                                                "pid_file",
                                                "plugin_dir",
                                                "port",
                                                "protocol_version",
                                                "secure_file_priv",
                                                "server_uuid",
                                                "sixfold_engine_version",
                                                "sixfold_storage_encrypted",
                                                "sixfold_version",
                                                "socket",
                                                "system_time_zone",
                                                "tmpdir",
                                                "version",
                                                "version_comment",
                                                "version_compile_machine",
                                                "version_compile_os",
                                                "version_compile_zlib"};

void ApplyPersisted(GlobalVariables& globals, const txn::PersistedVariable& variable) {
  const VariableIndex index = FindVariable(variable.name);
  VariableValue value;
  if (index == kNoVariable || !ParseVariable(AllVariables()[index], variable.value, &value)) {
    log::Warning("ignoring persisted variable {} = {}: unknown variable or invalid value",
                 variable.name, variable.value);
    return;
  }
  globals.Assign(index, std::move(value));
}

/// Removes and returns the values that the command which restored or cloned the cluster overrides.
std::vector<txn::PersistedVariable> TakeOverridden(const Instance& instance,
                                                   std::vector<txn::PersistedVariable>* variables) {
  const auto applies = [&](const txn::PersistedVariable& variable) {
    return variable.volume == instance.volume() ||
           std::ranges::none_of(instance.cluster().override_persisted, [&](const auto& name) {
             return FindVariable(name) == FindVariable(variable.name);
           });
  };
  const auto overridden = std::stable_partition(variables->begin(), variables->end(), applies);
  std::vector<txn::PersistedVariable> taken(overridden, variables->end());
  variables->erase(overridden, variables->end());
  return taken;
}

}  // namespace

bool IsPersistable(const VariableDef& def) {
  return !def.read_only || !std::ranges::contains(kNotPersistable, def.name);
}

void PersistedVariables::Load() {
  MutexLock lock(mutex_);
  try {
    auto now = txn::ReadPersistedVariables(*instance_.transactions());
    const auto overridden = TakeOverridden(instance_, &now);
    for (const txn::PersistedVariable& variable : now) {
      const bool known = std::ranges::contains(cached_, variable);
      if (!known) ApplyPersisted(globals_, variable);
    }
    cached_ = std::move(now);
    if (instance_.is_writer()) txn::RemovePersistedVariables(*instance_.transactions(), overridden);
  } catch (const SqlError& error) {
    // Any error is logged: the instance must start even if the volume cannot be read yet.
    log::Warning("persisted variables cannot be loaded: {}", error.message());
  }
}

void PersistedVariables::Persist(Session& session, VariableIndex index,
                                 const VariableValue& value) {
  const VariableDef& def = AllVariables()[index];
  txn::PersistedVariable variable;
  variable.name = def.name;
  variable.value = VariableText(def, value);
  variable.user = session.user();
  variable.host = session.host();
  variable.set_us = clock_.WallMicros();
  variable.volume = instance_.volume();
  txn::WritePersistedVariable(*instance_.transactions(), variable);
  MutexLock lock(mutex_);
  std::erase_if(cached_, [&](const auto& cached) { return cached.name == variable.name; });
  cached_.push_back(std::move(variable));
}

void PersistedVariables::Reset(Session& session, std::string_view name, bool if_exists) {
  txn::TransactionManager& manager = *instance_.transactions();
  auto all = txn::ReadPersistedVariables(manager);
  if (!name.empty()) {
    std::erase_if(all, [name](const txn::PersistedVariable& variable) {
      return !EqualNames(variable.name, name);
    });
    if (all.empty()) {
      if (!if_exists) throw MakeError(ErrorCode::kVarDoesNotExist, name);
      session.diagnostics().Warn(ErrorCode::kVarDoesNotExist, name);
      return;
    }
  }
  txn::RemovePersistedVariables(manager, all);
  MutexLock lock(mutex_);
  std::erase_if(cached_, [&](const auto& cached) {
    return std::any_of(all.begin(), all.end(),
                       [&](const auto& removed) { return removed.name == cached.name; });
  });
}

std::optional<std::string> PersistedVariables::PersistedValue(std::string_view name) const {
  MutexLock lock(mutex_);
  for (const txn::PersistedVariable& cached : cached_)
    if (cached.name == name) return cached.value;
  return std::nullopt;
}

}  // namespace sixfold::server
