// Applies the optimizer hints that affect a whole statement: SET_VAR, MAX_EXECUTION_TIME and
// RESOURCE_GROUP. For example:
//
//   SELECT /*+ SET_VAR(sort_buffer_size = 16M) */ ...
//
// The constructor sets the session's variables and the destructor restores them, so the hints apply
// to one execution only. An invalid hint causes a warning and the statement still runs. A hint is
// invalid if it names an unknown variable, a variable that hints cannot set, an invalid value, or a
// resource group other than the default.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "core/server/variables/variable_def.h"

namespace sixfold::sql {
struct Statement;
}

namespace sixfold::server {

class Session;
class StatementRunner;

class HintedVariables {
 public:
  HintedVariables(StatementRunner& runner, Session& session, const sql::Statement& tree);
  ~HintedVariables();
  HintedVariables(const HintedVariables&) = delete;
  HintedVariables& operator=(const HintedVariables&) = delete;

  /// Returns the limit of a MAX_EXECUTION_TIME hint in milliseconds, or 0 if there is none.
  uint32_t time_limit_ms() const { return time_limit_ms_; }

 private:
  void Set(StatementRunner& runner, std::string_view name, std::string_view value);

  Session& session_;
  uint32_t time_limit_ms_ = 0;
  /// The previous values, which the destructor restores.
  std::vector<std::pair<VariableIndex, VariableValue>> previous_values_;
};

}  // namespace sixfold::server
