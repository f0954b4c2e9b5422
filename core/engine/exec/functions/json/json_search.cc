#include "core/engine/exec/functions/json/json_search.h"

#include <absl/container/flat_hash_set.h>

#include "core/base/work_monitor.h"
#include "core/engine/exec/functions/json/json_arguments.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_compare.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

using types::Json;
using types::JsonPath;
using types::JsonView;
using types::Value;

namespace {

/// Returns true if `holds` is true for the index of any element or member of `json`.
template <typename Predicate>
bool AnyIndexOf(JsonView json, Predicate holds) {
  for (size_t i = 0; i < json.size(); ++i) {
    if (holds(i)) return true;
  }
  return false;
}

// Returns true if `target` contains `candidate`:
// - A scalar contains an equal scalar.
// - An object contains an object if it has each of its keys, with a value that contains the
//   candidate's value.
// - An array contains an array if it contains each of its elements. It contains any other value if
//   one of its elements does.
bool JsonContains(JsonView target, JsonView candidate) {
  CountWork();
  if (target.IsScalar()) return types::CompareJson(target, candidate) == 0;
  if (target.IsObject()) {
    return candidate.IsObject() && !AnyIndexOf(candidate, [&](size_t i) {
             const std::optional<JsonView> own = target.Member(candidate.key(i));
             return !own || !JsonContains(*own, candidate.at(i));
           });
  }
  if (candidate.IsArray())
    return !AnyIndexOf(candidate, [&](size_t i) { return !JsonContains(target, candidate.at(i)); });
  return AnyIndexOf(target, [&](size_t i) { return JsonContains(target.at(i), candidate); });
}

bool JsonOverlaps(JsonView a, JsonView b) {
  if (a.IsArray()) {
    return AnyIndexOf(a, [&](size_t i) {
      CountWork(b.IsArray() ? b.size() : 1);
      return types::HasEqualItem(b, a.at(i));
    });
  }
  if (!a.IsObject() || !b.IsObject()) return types::HasEqualItem(b, a);
  return AnyIndexOf(a, [&](size_t i) {
    const std::optional<JsonView> other = b.Member(a.key(i));
    return other && types::CompareJson(*other, a.at(i)) == 0;
  });
}

bool OneOrAllArg(const FunctionCall& call, size_t i, EvalContext& context, bool* one) {
  std::string_view text;
  if (!Utf8Arg(call, i, context, &text)) return false;
  *one = EqualNames(text, "one");
  if (!*one && !EqualNames(text, "all"))
    throw MakeError(ErrorCode::kJsonBadOneOrAllArg, call.def().name);
  return true;
}

uint32_t JsonEscapeArg(const FunctionCall& call, size_t i, EvalContext& context) {
  std::string_view text;
  if (call.args().size() <= i || !Utf8Arg(call, i, context, &text) || text.empty()) return '\\';
  const char* at = text.data();
  const char* end = at + text.size();
  const uint32_t escape = types::DecodeChar(types::kUtf8mb4Charset, &at, end);
  if (at != end) throw MakeError(ErrorCode::kWrongArguments, "ESCAPE");
  return escape;
}

/// Collects the paths of the strings in a document that match a LIKE pattern, without duplicates.
class StringSearch {
 public:
  StringSearch(std::string_view pattern, uint32_t escape, bool one)
      : pattern_(pattern), escape_(escape), one_(one) {}

  void SearchWithin(JsonView document, const JsonPath& parts) {
    parts_.clear();
    for (const JsonView part : types::FindInJson(document, parts))
      parts_.insert(part.bytes().data());
    Visit(document, /*inside=*/false);
  }

  const Json& paths() const { return paths_; }

 private:
  void Visit(JsonView json, bool inside) {
    if (one_ && !paths_.items.empty()) return;
    inside = inside || parts_.contains(json.bytes().data());
    if (inside && json.type() == Json::Type::kString &&
        types::kUtf8mb4Bin.Like(json.text(), pattern_, escape_) &&
        found_.insert(json.bytes().data()).second) {
      paths_.items.push_back(Json::String(types::PrintJsonPath(at_)));
    }
    for (size_t i = 0; i < json.size(); ++i) {
      at_.legs.push_back(LegTo(json, i));
      Visit(json.at(i), inside);
      at_.legs.pop_back();
    }
  }

  static types::JsonPathLeg LegTo(JsonView parent, size_t i) {
    using Type = types::JsonPathLeg::Type;
    if (parent.IsObject()) return {.type = Type::kMember, .key = std::string(parent.key(i))};
    return {.type = Type::kCell, .from = static_cast<uint32_t>(i)};
  }

  std::string_view pattern_;
  uint32_t escape_;
  bool one_;
  JsonPath at_;
  absl::flat_hash_set<const void*> parts_, found_;  // Values are identified by their addresses.
  Json paths_ = Json::Array();
};

}  // namespace

Value EvalJsonContains(const FunctionCall& call, EvalContext& context) {
  const std::optional<JsonView> document = DocumentArg(call, 0, context);
  if (!document) return Value::Null();
  const std::optional<JsonView> candidate = DocumentArg(call, 1, context);
  if (!candidate) return Value::Null();
  const std::optional<JsonView> part = SubdocumentArg(call, 2, context, *document);
  return part ? Value::Bool(JsonContains(*part, *candidate)) : Value::Null();
}

Value EvalJsonContainsPath(const FunctionCall& call, EvalContext& context) {
  const std::optional<JsonView> document = DocumentArg(call, 0, context);
  bool one;
  if (!document || !OneOrAllArg(call, 1, context, &one)) return Value::Null();
  for (size_t i = 2; i < call.args().size(); ++i) {
    JsonPath path;
    if (!PathArg(call, i, context, &path)) return Value::Null();
    const bool exists = !types::FindInJson(*document, path).empty();
    if (exists == one) return Value::Bool(one);
  }
  return Value::Bool(!one);
}

Value EvalJsonOverlaps(const FunctionCall& call, EvalContext& context) {
  const std::optional<JsonView> a = DocumentArg(call, 0, context);
  if (!a) return Value::Null();
  const std::optional<JsonView> b = DocumentArg(call, 1, context);
  return b ? Value::Bool(JsonOverlaps(*a, *b)) : Value::Null();
}

Value EvalMemberOf(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  const JsonView wanted(
      types::ToJsonValue(value, call.arg(0).type(), ConversionOf(context)).bytes());
  const std::optional<JsonView> array = DocumentArg(call, 1, context);
  return array ? Value::Bool(types::HasEqualItem(*array, wanted)) : Value::Null();
}

Value EvalJsonSearch(const FunctionCall& call, EvalContext& context) {
  constexpr size_t kFirstPath = 4;
  const std::optional<JsonView> document = DocumentArg(call, 0, context);
  bool one;
  std::string_view pattern;
  if (!document || !OneOrAllArg(call, 1, context, &one) || !Utf8Arg(call, 2, context, &pattern))
    return Value::Null();
  StringSearch search(pattern, JsonEscapeArg(call, 3, context), one);
  if (call.args().size() <= kFirstPath) search.SearchWithin(*document, JsonPath());
  for (size_t i = kFirstPath; i < call.args().size(); ++i) {
    JsonPath path;
    if (!PathArg(call, i, context, &path)) return Value::Null();
    search.SearchWithin(*document, path);
  }
  const Json& paths = search.paths();
  if (paths.items.empty()) return Value::Null();
  return JsonResult(context, paths.items.size() == 1 ? paths.items[0] : paths);
}

}  // namespace sixfold::exec
