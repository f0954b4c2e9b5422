// Bounds the depth of a tree while it is built, so that code which walks, prints, runs or destroys
// the tree needs no check of its own (core/base/stack_guard.h reserves the stack for that).
//
// A tree grows in two ways. Recursion adds levels below the current one, and opens a Scope for
// them. A loop such as the one for `a + b + c` adds levels above what it has built so far; it opens
// a Scope of zero levels and calls AddParents(). Every method throws ER_STACK_OVERRUN_NEED_MORE
// (1436) if the tree would exceed kMaxLevels.
#pragma once

#include <algorithm>
#include <cstddef>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold {

class TreeDepth {
 public:
  static constexpr size_t kMaxLevels = 5000;

  /// Covers the construction of one subtree.
  class Scope {
   public:
    /// Starts a subtree `levels` below the current level. If `adopts` is true, the subtree also
    /// contains the nodes that the enclosing scope has built so far.
    Scope(TreeDepth* tree, size_t levels, bool adopts = false)
        : tree_(*tree), outer_level_(tree->level_), outer_deepest_(tree->deepest_) {
      if (levels > 0) RequireStack();
      tree_.level_ = Checked(outer_level_ + levels);
      tree_.deepest_ = adopts ? std::max(outer_deepest_, tree_.level_) : tree_.level_;
    }
    ~Scope() {
      tree_.level_ = outer_level_;
      tree_.deepest_ = std::max(tree_.deepest_, outer_deepest_);
    }
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

    /// Returns the number of levels that the subtree has so far.
    size_t height() const { return tree_.deepest_ - outer_level_; }

   private:
    TreeDepth& tree_;
    const size_t outer_level_, outer_deepest_;
  };

  /// Records new levels above all nodes of the innermost scope.
  void AddParents(size_t levels = 1) { deepest_ = Checked(deepest_ + levels); }
  /// Records that a subtree built earlier is also attached at the current level.
  void AddSubtree(size_t height) { deepest_ = std::max(deepest_, Checked(level_ + height)); }

 private:
  static size_t Checked(size_t level) {
    if (level > kMaxLevels) [[unlikely]]
      ThrowTooDeep();
    return level;
  }
  [[noreturn]] static void ThrowTooDeep() {
    throw SqlError(ErrorCode::kStackOverrunNeedMore, "HY000",
                   "Thread stack overrun: the statement is nested too deeply. Use fewer chained "
                   "operators, nested queries or views");
  }

  size_t level_ = 0;    // The level of the node being built.
  size_t deepest_ = 0;  // The maximum level of all nodes in the innermost scope.
};

}  // namespace sixfold
