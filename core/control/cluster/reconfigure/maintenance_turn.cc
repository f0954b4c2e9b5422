#include "core/control/cluster/reconfigure/maintenance_turn.h"

namespace sixfold::control {

std::optional<std::string> NextTurn(const std::vector<MaintainedInstance>& instances) {
  std::optional<std::string> writer;
  std::optional<std::string> reader;
  for (const MaintainedInstance& instance : instances) {
    if (!instance.ready) return std::nullopt;
    if (!instance.needs_restart || instance.had_turn) continue;
    std::optional<std::string>& next = instance.writer ? writer : reader;
    if (!next) next = instance.id;
  }
  return reader ? reader : writer;
}

}  // namespace sixfold::control
