#include "core/engine/exec/operators/scan/intervals.h"

#include <algorithm>

#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/key_codec.h"

namespace sixfold::exec {
namespace {

/// A position between two values: immediately before or after the value of a bound.
struct Cut {
  const Interval::Bound& bound;
  bool after;
  int infinity;  // -1 or 1 if the bound is absent, otherwise 0.
};

Cut LowerCut(const Interval& i) { return {i.lower, !i.lower.inclusive, i.lower.present ? 0 : -1}; }
Cut UpperCut(const Interval& i) { return {i.upper, i.upper.inclusive, i.upper.present ? 0 : 1}; }

/// Returns the first encoded key after the cut. Keys are needed because no value marks the end of
/// all strings with a given prefix.
std::string KeyAtCut(const Cut& cut, const types::DataType& type) {
  std::string key(1, '\0');  // The leading byte ensures that every key has an upper bound.
  if (cut.bound.is_string_prefix) {
    types::AppendKeyPartPrefix(cut.bound.value.bytes(), type, {}, &key);
  } else {
    types::AppendKeyPart(cut.bound.value, type, {}, &key);
  }
  if (cut.after) txn::MakePrefixEnd(&key);
  return key;
}

int CompareCuts(const Cut& a, const Cut& b, const types::DataType& type) {
  if (a.infinity != 0 || b.infinity != 0) return a.infinity - b.infinity;
  const bool has_null = a.bound.value.is_null() || b.bound.value.is_null();
  if (!has_null && (a.bound.is_string_prefix || b.bound.is_string_prefix))
    return KeyAtCut(a, type).compare(KeyAtCut(b, type));
  const int order = CompareValues(a.bound.value, b.bound.value, type);
  return order != 0 ? order : int{a.after} - int{b.after};
}

bool IsEmpty(const Interval& i, const types::DataType& type) {
  return CompareCuts(LowerCut(i), UpperCut(i), type) >= 0;
}

}  // namespace

bool Interval::IsPoint(const types::DataType& type) const {
  const auto is_value = [](const Bound& b) {
    return b.present && b.inclusive && !b.is_string_prefix;
  };
  return is_value(lower) && is_value(upper) && CompareValues(lower.value, upper.value, type) == 0;
}

void Normalize(Intervals* list, const types::DataType& type) {
  std::erase_if(*list, [&](const Interval& i) { return IsEmpty(i, type); });
  if (list->size() < 2) return;
  std::ranges::sort(*list, [&](const Interval& a, const Interval& b) {
    return CompareCuts(LowerCut(a), LowerCut(b), type) < 0;
  });
  auto last = list->begin();
  for (auto next = last + 1; next != list->end(); ++next) {
    if (CompareCuts(UpperCut(*last), LowerCut(*next), type) < 0) {
      *++last = *next;
    } else if (CompareCuts(UpperCut(*last), UpperCut(*next), type) < 0) {
      last->upper = next->upper;
    }
  }
  list->erase(last + 1, list->end());
}

Intervals Intersect(const Intervals& a, const Intervals& b, const types::DataType& type) {
  Intervals result;
  for (auto x = a.begin(), y = b.begin(); x != a.end() && y != b.end();) {
    const bool x_begins_last = CompareCuts(LowerCut(*x), LowerCut(*y), type) >= 0;
    const bool x_ends_first = CompareCuts(UpperCut(*x), UpperCut(*y), type) <= 0;
    const Interval both{(x_begins_last ? x : y)->lower, (x_ends_first ? x : y)->upper};
    if (!IsEmpty(both, type)) result.push_back(both);
    ++(x_ends_first ? x : y);
  }
  return result;
}

Intervals ComplementOfPoints(const Intervals& points) {
  Intervals result{Interval::NotNull()};
  for (const Interval& point : points) {
    const Interval::Bound open{.present = true, .inclusive = false, .value = point.lower.value};
    result.back().upper = open;
    result.push_back({open, {}});
  }
  return result;
}

}  // namespace sixfold::exec
