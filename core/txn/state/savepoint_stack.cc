#include "core/txn/state/savepoint_stack.h"

#include <utility>

#include "core/base/check.h"
#include "core/catalog/definitions.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::txn {

void SavepointStack::Set(std::string_view name, Position position) {
  std::erase_if(savepoints_,
                [name](const Savepoint& s) { return catalog::SameName(s.name, name); });
  savepoints_.push_back({std::string(name), position});
}

SavepointStack::Position SavepointStack::RewindTo(std::string_view name) {
  savepoints_.resize(IndexOf(name) + 1);
  return savepoints_.back().position;
}

void SavepointStack::Release(std::string_view name) { savepoints_.resize(IndexOf(name)); }

size_t SavepointStack::IndexOf(std::string_view name) const {
  for (size_t i = savepoints_.size(); i-- > 0;) {
    if (catalog::SameName(savepoints_[i].name, name)) return i;
  }
  throw MakeError(ErrorCode::kSpDoesNotExist, "SAVEPOINT", name);
}

void SavepointStack::OpenLevel() { outer_levels_.push_back(std::exchange(savepoints_, {})); }

void SavepointStack::CloseLevel() {
  CHECK(!outer_levels_.empty());
  savepoints_ = std::move(outer_levels_.back());
  outer_levels_.pop_back();
}

}  // namespace sixfold::txn
