#include "core/engine/exec/functions/search/equality_index.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::exec {
namespace {

uint64_t AddColumnHash(uint64_t hash, uint64_t column_hash) {
  hash = (hash ^ column_hash) * 0xff51afd7ed558ccdull;
  return hash ^ hash >> 32;
}

bool AreIdenticalConstants(const types::Value& a, const types::Value& b) {
  if (a.kind() != b.kind()) return false;
  if (a.kind() == types::ValueKind::kDecimal) return (a.decimal() <=> b.decimal()) == 0;
  return HasBytes(a) ? a.bytes() == b.bytes() : a.int_value() == b.int_value();
}

}  // namespace

bool EqualityIndex::Group::Accepts(std::span<const Equality> equalities) const {
  return std::ranges::equal(comparisons, equalities, [](const Comparison* own, const Equality& e) {
    if (own == nullptr || e.constant.is_null()) return own == nullptr && e.constant.is_null();
    return own->HashesLike(*e.comparison);
  });
}

bool EqualityIndex::Group::HaveSameConstants(size_t a, size_t b, ColumnMask columns) const {
  const size_t width = comparisons.size();
  for (size_t c = 0; c < width; ++c) {
    if ((columns >> c & 1) &&
        !AreIdenticalConstants(constants[a * width + c], constants[b * width + c]))
      return false;
  }
  return true;
}

const EqualityIndex::Table& EqualityIndex::Group::TableFor(ColumnMask columns) {
  if (const auto known = tables.find(columns); known != tables.end()) return known->second;
  const size_t width = comparisons.size();
  Table table;
  for (size_t at = 0; at < alternatives.size(); ++at) {
    CountWork(width);
    uint64_t hash = 0;
    for (size_t c = 0; c < width; ++c) {
      if (columns >> c & 1) hash = AddColumnHash(hash, hashes[at * width + c]);
    }
    const auto [first, last] = table.equal_range(hash);
    const auto repeats = [&](const auto& entry) {
      return HaveSameConstants(entry.second, at, columns);
    };
    if (std::none_of(first, last, repeats)) table.emplace(hash, at);
  }
  return tables[columns] = std::move(table);
}

types::ConversionContext EqualityIndex::QuietConversion(EvalContext& context) {
  warnings_.Clear();
  types::ConversionContext conversion = ConversionOf(context);
  conversion.diagnostics = &warnings_;
  return conversion;
}

EqualityIndex::Group& EqualityIndex::GroupFor(std::span<const Equality> equalities) {
  for (Group& group : groups_) {
    if (group.Accepts(equalities)) return group;
  }
  Group& group = groups_.emplace_back();
  for (const Equality& equality : equalities)
    group.comparisons.push_back(equality.constant.is_null() ? nullptr : equality.comparison);
  return group;
}

void EqualityIndex::Add(std::span<const Equality> equalities, EvalContext& context) {
  CountWork(equalities.size());
  if (equalities.size() > kMaxColumns) return AddUnindexed();
  const types::ConversionContext conversion = QuietConversion(context);
  uint64_t hashes[kMaxColumns];
  for (size_t c = 0; c < equalities.size(); ++c) {
    const auto& [comparison, constant] = equalities[c];
    const std::optional<uint64_t> hash =
        constant.is_null() ? 0 : comparison->HashRight(constant, conversion);
    if (!hash || warnings_.total() > 0) return AddUnindexed();
    hashes[c] = *hash;
  }
  Group& group = GroupFor(equalities);
  group.alternatives.push_back(count_++);
  group.hashes.insert(group.hashes.end(), hashes, hashes + equalities.size());
  for (const Equality& equality : equalities) group.constants.push_back(equality.constant);
}

void EqualityIndex::SearchGroup(Group& group, std::span<const types::Value> operands,
                                EvalContext& context) {
  const types::ConversionContext conversion = QuietConversion(context);
  ColumnMask columns = 0;
  uint64_t hash = 0;
  for (size_t c = 0; c < operands.size(); ++c) {
    if (group.comparisons[c] == nullptr || operands[c].is_null()) continue;
    columns |= ColumnMask{1} << c;
    // An operand without a hash equals no indexed constant, so any number can stand for it.
    hash = AddColumnHash(hash, group.comparisons[c]->HashLeft(operands[c], conversion).value_or(0));
  }
  const auto [first, last] = group.TableFor(columns).equal_range(hash);
  for (auto entry = first; entry != last; ++entry)
    found_.push_back(group.alternatives[entry->second]);
  if (first == last && warnings_.total() > 0) found_.push_back(group.alternatives.front());
}

std::span<const uint32_t> EqualityIndex::Search(std::span<const types::Value> operands,
                                                EvalContext& context) {
  found_ = unindexed_;
  for (Group& group : groups_) SearchGroup(group, operands, context);
  std::ranges::sort(found_);
  return found_;
}

}  // namespace sixfold::exec
