#include "core/engine/txn/state/savepoint_stack.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::txn {

void SavepointStack::Set(std::string_view name, Position position) {
  std::vector<Savepoint>& savepoints = level_.savepoints;
  savepoints.push_back({LowerName(name), position});
  if (level_.names.insert(savepoints.back().name).second) return;
  const auto earlier = std::ranges::find(savepoints.rbegin() + 1, savepoints.rend(),
                                         savepoints.back().name, &Savepoint::name);
  savepoints.erase(std::prev(earlier.base()));
}

SavepointStack::Position SavepointStack::RewindTo(std::string_view name) {
  KeepFirst(IndexOf(name) + 1);
  return level_.savepoints.back().position;
}

void SavepointStack::Release(std::string_view name) { KeepFirst(IndexOf(name)); }

void SavepointStack::KeepFirst(size_t count) {
  for (; level_.savepoints.size() > count; level_.savepoints.pop_back())
    level_.names.erase(level_.savepoints.back().name);
}

size_t SavepointStack::IndexOf(std::string_view name) const {
  for (size_t i = level_.savepoints.size(); i-- > 0;) {
    if (EqualNames(level_.savepoints[i].name, name)) return i;
  }
  throw MakeError(ErrorCode::kSpDoesNotExist, "SAVEPOINT", name);
}

void SavepointStack::OpenLevel() { outer_levels_.push_back(std::exchange(level_, {})); }

void SavepointStack::CloseLevel() {
  CHECK(!outer_levels_.empty());
  level_ = std::move(outer_levels_.back());
  outer_levels_.pop_back();
}

}  // namespace sixfold::txn
