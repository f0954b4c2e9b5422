// Implements GTID_SUBSET and GTID_SUBTRACT, which operate on GTID sets of the form
// "uuid:first-last:..., uuid:...". The functions that wait for GTIDs are in server_functions.cc.
#include <algorithm>
#include <charconv>
#include <map>

#include "core/base/uuid.h"
#include "core/exec/functions/arguments.h"
#include "core/exec/functions/tables.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"
#include "core/types/text/trim_whitespace.h"

namespace sixfold::exec {
namespace {

using types::Value;

// A range of transaction numbers, with both ends included. The ranges in a GtidSet are sorted and
// disjoint.
struct GtidRange {
  int64_t first, last;
};
using GtidRanges = std::vector<GtidRange>;
using GtidSet = std::map<std::string, GtidRanges>;  // Keyed by server UUID.

std::string_view TakeUntil(char separator, std::string_view* text) {
  const size_t at = std::min(text->find(separator), text->size());
  const std::string_view taken = types::TrimWhitespace(text->substr(0, at));
  text->remove_prefix(std::min(at + 1, text->size()));
  return taken;
}

bool ReadNumber(std::string_view text, int64_t* number) {
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, *number);
  return read.ec == std::errc() && read.ptr == end && *number > 0;
}

bool ReadRange(std::string_view text, GtidRange* range) {
  const std::string_view first = TakeUntil('-', &text);
  if (!ReadNumber(first, &range->first)) return false;
  range->last = range->first;
  return text.empty() || ReadNumber(types::TrimWhitespace(text), &range->last);
}

GtidRanges MergeRanges(GtidRanges ranges) {
  std::sort(ranges.begin(), ranges.end(),
            [](const GtidRange& a, const GtidRange& b) { return a.first < b.first; });
  GtidRanges joined;
  for (const GtidRange& range : ranges) {
    if (range.last < range.first) continue;
    if (!joined.empty() && range.first <= joined.back().last + 1)
      joined.back().last = std::max(joined.back().last, range.last);
    else
      joined.push_back(range);
  }
  return joined;
}

GtidSet ReadGtids(std::string_view text) {
  const auto fail = [text] { return MakeError(ErrorCode::kMalformedGtidSetSpecification, text); };
  GtidSet set;
  for (std::string_view rest = text; !rest.empty();) {
    std::string_view member = TakeUntil(',', &rest);
    if (member.empty()) continue;
    const std::optional<Uuid> uuid = Uuid::Parse(TakeUntil(':', &member));
    if (!uuid || member.empty()) throw fail();
    GtidRanges& ranges = set[uuid->ToString()];
    while (!member.empty()) {
      GtidRange range;
      if (!ReadRange(TakeUntil(':', &member), &range)) throw fail();
      ranges.push_back(range);
    }
  }
  for (auto& [uuid, ranges] : set) ranges = MergeRanges(std::move(ranges));
  return set;
}

GtidRanges SubtractRanges(const GtidRanges& from, const GtidRanges& taken) {
  GtidRanges left;
  for (GtidRange range : from) {
    for (const GtidRange& removed : taken) {
      if (removed.last < range.first || removed.first > range.last) continue;
      if (removed.first > range.first) left.push_back({range.first, removed.first - 1});
      range.first = removed.last + 1;
    }
    if (range.first <= range.last) left.push_back(range);
  }
  return left;
}

GtidSet Subtract(GtidSet from, const GtidSet& taken) {
  for (auto& [uuid, ranges] : from) {
    const auto removed = taken.find(uuid);
    if (removed != taken.end()) ranges = SubtractRanges(ranges, removed->second);
  }
  std::erase_if(from, [](const auto& member) { return member.second.empty(); });
  return from;
}

std::string TextOf(const GtidSet& set) {
  std::string text;
  for (const auto& [uuid, ranges] : set) {
    if (!text.empty()) text += ",\n";
    text += uuid;
    for (const auto& [first, last] : ranges)
      text += first == last ? fmt::format(":{}", first) : fmt::format(":{}-{}", first, last);
  }
  return text;
}

bool GtidArgs(const FunctionCall& call, EvalContext& context, GtidSet* a, GtidSet* b) {
  std::string_view first, second;
  if (!Utf8Arg(call, 0, context, &first) || !Utf8Arg(call, 1, context, &second)) return false;
  *a = ReadGtids(first);
  *b = ReadGtids(second);
  return true;
}

void BindGtidSubset(FunctionCall& call, BindContext&) { BindBool(call); }
void BindGtidSubtract(FunctionCall& call, BindContext& context) {
  BindPlainText(call, context, ArgLength(call, 0) + ArgLength(call, 1));
}

Value EvalGtidSubset(const FunctionCall& call, EvalContext& context) {
  GtidSet a, b;
  return GtidArgs(call, context, &a, &b) ? Value::Bool(Subtract(a, b).empty()) : Value::Null();
}

Value EvalGtidSubtract(const FunctionCall& call, EvalContext& context) {
  GtidSet a, b;
  return GtidArgs(call, context, &a, &b) ? TextResult(context, TextOf(Subtract(a, b)))
                                         : Value::Null();
}

constexpr FunctionDef kGtidTable[] = {
    {"gtid_subset", 2, 2, BindGtidSubset, EvalGtidSubset},
    {"gtid_subtract", 2, 2, BindGtidSubtract, EvalGtidSubtract},
};

}  // namespace

FunctionTable GtidFunctions() { return kGtidTable; }

}  // namespace sixfold::exec
