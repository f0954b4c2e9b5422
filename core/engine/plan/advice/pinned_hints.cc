#include "core/engine/plan/advice/pinned_hints.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_split.h>
#include <fmt/format.h>

#include <algorithm>

#include "core/engine/sql/hint_parser.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

namespace {

[[noreturn]] void RefusePinnedHints(std::string_view part, std::string_view reason) {
  throw SqlError(ErrorCode::kWrongValueForVar, "42000",
                 fmt::format("Invalid pinned hints: '{}' {}", part, reason));
}

bool CanBePinned(const sql::OptimizerHint& hint) {
  using enum sql::HintKind;
  const auto kinds = {kIndex,     kJoinIndex,  kOrderIndex, kJoinFixedOrder,
                      kJoinOrder, kJoinPrefix, kJoinSuffix, kConditionPushdown};
  const auto only_negated = {kIndexMerge, kSkipScan, kMerge};
  return std::ranges::contains(kinds, hint.type->kind) ||
         (hint.type->forbids() && std::ranges::contains(only_negated, hint.type->kind));
}

void AddPinnedHint(const sql::OptimizerHint& hint, PinnedHints* pinned) {
  if (!CanBePinned(hint))
    RefusePinnedHints(
        hint.type->name,
        "cannot be pinned; use [NO_]INDEX, [NO_]JOIN_INDEX, [NO_]ORDER_INDEX, NO_INDEX_MERGE, "
        "NO_SKIP_SCAN, NO_MERGE, [NO_]DERIVED_CONDITION_PUSHDOWN or a hint for the join order");
  const auto has_block = [](const sql::HintedTable& table) { return !table.block.empty(); };
  if (!hint.block.empty() || std::ranges::any_of(hint.tables, has_block))
    RefusePinnedHints(
        hint.type->name,
        "names a query block; omit the name, because a pinned hint applies to all blocks");
  if (hint.type->shape != sql::HintShape::kEachTable || hint.tables.empty()) {
    pinned->hints.all.Add(&pinned->arena, hint);
    return;
  }
  for (const sql::HintedTable& table : hint.tables) {
    sql::OptimizerHint single{hint.type};
    single.tables.Add(&pinned->arena, table);
    pinned->hints.all.Add(&pinned->arena, single);
  }
}

std::shared_ptr<const PinnedHints> ParseHintsOfDigest(std::string_view text) {
  auto pinned = std::make_shared<PinnedHints>();
  pinned->text = text;
  sql::List<sql::ParseWarning> warnings;
  const std::string_view comment = pinned->arena.Copy(fmt::format("/*+ {} */", text));
  const auto hints = sql::ParseHints(comment, 0, /*sql_mode=*/0, &pinned->arena, &warnings);
  if (hints.empty() || !warnings.empty() || text.contains("*/"))
    RefusePinnedHints(text,
                      "is not a list of optimizer hints; write only the hints, with spaces between "
                      "them, as in INDEX(ALIAS INDEX_NAME) JOIN_FIXED_ORDER()");
  for (const sql::OptimizerHint& hint : hints) AddPinnedHint(hint, pinned.get());
  return pinned;
}

}  // namespace

HintsByDigest ParsePinnedHints(std::string_view text) {
  constexpr size_t kDigestDigits = 64;
  HintsByDigest all;
  const std::vector<std::string> entries =
      absl::StrSplit(std::string(text), ';', absl::SkipWhitespace());
  for (const std::string& entry : entries) {
    std::pair<std::string, std::string> parts = absl::StrSplit(entry, absl::MaxSplits(':', 1));
    const std::string digest = absl::AsciiStrToLower(absl::StripAsciiWhitespace(parts.first));
    absl::StripAsciiWhitespace(&parts.second);
    if (digest.size() != kDigestDigits || !std::ranges::all_of(digest, absl::ascii_isxdigit))
      RefusePinnedHints(entry,
                        "must begin with a statement digest of 64 hexadecimal digits and a colon");
    if (!all.emplace(digest, ParseHintsOfDigest(parts.second)).second)
      RefusePinnedHints(digest, "occurs twice; put all of its hints in one entry");
  }
  return all;
}

}  // namespace sixfold::plan
