// The hints that are about a whole statement: SELECT /*+ SET_VAR(sort_buffer_size = 16M) */ …
//
// They hold for this execution alone: the object sets the session's variables and gives them their
// values back. A hint that names an unknown variable, one that hints cannot set, a value it cannot
// have, or a resource group other than the default is a warning; the statement runs.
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

  /// Of a hint MAX_EXECUTION_TIME; 0: there is none.
  uint32_t time_limit_ms() const { return time_limit_ms_; }

 private:
  void Set(StatementRunner& runner, std::string_view name, std::string_view value);

  Session& session_;
  uint32_t time_limit_ms_ = 0;
  std::vector<std::pair<VariableIndex, VariableValue>> before_;
};

}  // namespace sixfold::server
