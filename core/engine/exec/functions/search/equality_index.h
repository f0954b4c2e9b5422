// EqualityIndex narrows down a long list of alternatives of the form
//
//   operand 1 = constant 1 AND operand 2 = constant 2 AND ...
//
// to the few that can matter for given values of the operands. The caller then evaluates those as
// usual, so the index never decides that two values are equal.
//
// Invariants:
//  1. An alternative is left out only if it is false, or if it has the same result as an earlier
//     alternative that is not left out.
//  2. If converting an operand causes a warning, at least one alternative that converts it remains.
//
// Alternatives are grouped by the way they compare, because a list can mix strings, numbers and
// dates. A comparison with NULL is never false, so each group has a hash table for each combination
// of non-NULL columns that has been searched for.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <unordered_map>
#include <vector>

#include "core/engine/exec/functions/comparison.h"
#include "core/engine/types/error/diagnostics.h"

namespace sixfold::exec {

class EqualityIndex {
 public:
  /// The comparison of one operand with one constant.
  struct Equality {
    const Comparison* comparison;
    types::Value constant;  // Its data must outlive the index.
  };

  /// Appends an alternative that has one equality for each operand. Alternatives are numbered from
  /// 0, and must all be added before the first search.
  void Add(std::span<const Equality> equalities, EvalContext& context);
  /// Appends an alternative of another form, which every search returns.
  void AddUnindexed() { unindexed_.push_back(count_++); }

  /// Returns the numbers of the alternatives to evaluate, in ascending order. The result is valid
  /// until the next search.
  std::span<const uint32_t> Search(std::span<const types::Value> operands, EvalContext& context);

 private:
  using ColumnMask = uint64_t;
  static constexpr size_t kMaxColumns = 64;
  /// Maps the hash of some columns to positions in Group::alternatives.
  using Table = std::unordered_multimap<uint64_t, size_t>;

  struct Group {
    bool Accepts(std::span<const Equality> equalities) const;
    const Table& TableFor(ColumnMask columns);
    bool HaveSameConstants(size_t a, size_t b, ColumnMask columns) const;

    std::vector<const Comparison*> comparisons;  // Null for a column whose constants are NULL.
    std::vector<uint32_t> alternatives;
    // These have one element for each column of each alternative.
    std::vector<types::Value> constants;
    std::vector<uint64_t> hashes;
    std::map<ColumnMask, Table> tables;
  };

  Group& GroupFor(std::span<const Equality> equalities);
  void SearchGroup(Group& group, std::span<const types::Value> operands, EvalContext& context);
  /// Returns a context whose warnings go to `warnings_`, which it clears.
  types::ConversionContext QuietConversion(EvalContext& context);

  uint32_t count_ = 0;
  std::vector<Group> groups_;
  std::vector<uint32_t> unindexed_;
  std::vector<uint32_t> found_;
  types::Diagnostics warnings_;
};

}  // namespace sixfold::exec
