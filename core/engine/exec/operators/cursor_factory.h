// Defines CursorFactory, which lets one execution replace the cursors of some plan nodes.
#pragma once

#include <memory>
#include <utility>

#include "core/engine/exec/operators/cursor.h"

namespace sixfold::exec {

/// NewCursor() asks the factory of the Execution, if it has one, before it creates a cursor itself.
class CursorFactory {
 public:
  virtual ~CursorFactory() = default;
  /// Returns a cursor that produces the rows of `node`, or null to select the ordinary cursor.
  virtual std::unique_ptr<Cursor> Make(const PlanNode& node, Execution& execution) = 0;
};

/// Installs the factory of an execution until the end of the scope. The factory may be null.
class CursorFactoryScope {
 public:
  CursorFactoryScope(Execution& execution, CursorFactory* factory)
      : execution_(execution), outer_(std::exchange(execution.cursor_factory, factory)) {}
  ~CursorFactoryScope() { execution_.cursor_factory = outer_; }
  CursorFactoryScope(const CursorFactoryScope&) = delete;
  CursorFactoryScope& operator=(const CursorFactoryScope&) = delete;

 private:
  Execution& execution_;
  CursorFactory* const outer_;
};

}  // namespace sixfold::exec
