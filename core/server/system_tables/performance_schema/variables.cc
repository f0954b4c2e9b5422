// The performance_schema tables that show the variables of all sessions, and variables_info, which
// shows the source of each value.
#include <set>

#include "core/engine/txn/catalog/persisted_variables.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/system_tables/table_text.h"
#include "core/server/system_tables/visible_sessions.h"
#include "core/server/variables/versioned_variables.h"

namespace sixfold::server {
namespace {

void FillUserVariables(Session& session, const VirtualHints&, VirtualRow& row) {
  const auto extract = [](Session& other) { return other.user_variables().CopyAsStrings(); };
  for (const auto& [thread, variables] : MapVisibleSessions(session, extract)) {
    for (const auto& [name, text] : variables) {
      row.Uint(thread).Text(name);
      text ? row.Text(*text) : row.Null();
      row.Send();
    }
  }
}

void FillThreadVariables(Session& session, const VirtualHints& hints, VirtualRow& row) {
  const std::string_view wanted = hints.Get("VARIABLE_NAME");
  const VariableIndex only = wanted.empty() ? kNoVariable : FindVariable(wanted);
  const auto extract = [](Session& other) { return other.settings().variables().Copy(); };
  for (const auto& [thread, variables] : MapVisibleSessions(session, extract)) {
    for (VariableIndex index = 0; index < AllVariables().size(); ++index) {
      const VariableDef& def = AllVariables()[index];
      if (!def.has_session() || (!wanted.empty() && index != only) ||
          !IsVariableIn(session.settings().engine_version(), def))
        continue;
      const VariableValue& value = variables->Get(CanonicalVariable(index));
      row.Uint(thread).Text(def.name).Text(value.null ? "" : VariableText(def, value)).Send();
    }
  }
}

/// Returns the VARIABLE_SOURCE. It is inferred from the value, because Sixfold does not record who
/// set a variable or when.
std::string_view SourceOf(Session& session, VariableIndex index, bool persisted) {
  const VariableDef& def = AllVariables()[index];
  const VariableValue global = session.server().globals().Get(index);
  if (def.has_session() && session.settings().Variable(index) != global) return "DYNAMIC";
  if (persisted) return "PERSISTED";
  if (global == VariableDefaultIn(session.settings().engine_version(), def)) return "COMPILED";
  return def.read_only ? "GLOBAL" : "DYNAMIC";
}

void FillVariablesInfo(Session& session, const VirtualHints&, VirtualRow& row) {
  std::set<VariableIndex> persisted;
  for (const txn::PersistedVariable& variable :
       txn::ReadPersistedVariables(*session.server().instance().transactions())) {
    persisted.insert(FindVariable(variable.name));
  }
  for (VariableIndex index = 0; index < AllVariables().size(); ++index) {
    const VariableDef& def = AllVariables()[index];
    if (!IsVariableIn(session.settings().engine_version(), def)) continue;
    const VariableIndex newest = CanonicalVariable(index);
    const bool has_range = def.type == VariableType::kInt || def.type == VariableType::kUint ||
                           def.type == VariableType::kDouble;
    row.Text(def.name).Text(SourceOf(session, newest, persisted.contains(newest))).Text("");
    row.Text(std::to_string(has_range ? def.min_value : 0));
    row.Text(std::to_string(has_range ? def.max_value : 0)).Nulls(3).Send();
  }
}

constexpr TableText kVariableTables[] = {
    {"user_variables_by_thread", "THREAD_ID:U VARIABLE_NAME:T VARIABLE_VALUE:l", FillUserVariables},
    {"variables_by_thread", "THREAD_ID:U VARIABLE_NAME:T VARIABLE_VALUE:l", FillThreadVariables},
    {"variables_info",
     "VARIABLE_NAME:T VARIABLE_SOURCE:t VARIABLE_PATH:t MIN_VALUE:t MAX_VALUE:t SET_TIME:d "
     "SET_USER:t SET_HOST:t",
     FillVariablesInfo},
};

}  // namespace

std::span<const VirtualTableSpec> VariableInformation() {
  static const TextTables kTables("performance_schema", kVariableTables);
  return kTables.specs();
}

}  // namespace sixfold::server
