#include "core/engine/exec/functions/json/json_changes.h"

#include "core/engine/exec/functions/json/json_arguments.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_editor.h"

namespace sixfold::exec {
namespace {

using types::Json;
using types::JsonEditor;
using types::JsonPath;
using types::JsonPathLeg;
using types::Value;

/// Marks a call whose result replaces the column from which its document was read.
struct UpdatesInPlace final : CallState {};

/// Returns an editor for the document in argument 0, or nullopt if it is NULL.
std::optional<JsonEditor> JsonEditorArg(const FunctionCall& call, EvalContext& context) {
  if (dynamic_cast<const UpdatesInPlace*>(call.state()) != nullptr) {
    const std::optional<types::JsonView> document = DocumentArg(call, 0, context);
    if (!document) return std::nullopt;
    return JsonEditor(*document, context.arena);
  }
  Json tree;
  if (!TreeArg(call, 0, context, &tree)) return std::nullopt;
  return JsonEditor(std::move(tree), context.arena);
}

void RequirePairs(const FunctionCall& call) {
  if (call.args().size() % 2 == 0)
    throw MakeError(ErrorCode::kWrongParamcountToNativeFct, call.def().name);
}

// Evaluates a call of the form (document, path, value, path, value, ...). Existing values are
// replaced if `replaces` is true, and missing values are added if `adds` is true.
Value ChangePairs(const FunctionCall& call, EvalContext& context, bool replaces, bool adds) {
  RequirePairs(call);
  std::optional<JsonEditor> editor = JsonEditorArg(call, context);
  if (!editor) return Value::Null();
  for (size_t i = 1; i + 1 < call.args().size(); i += 2) {
    JsonPath path;
    if (!WildcardFreePathArg(call, i, context, &path)) return Value::Null();
    const bool exists = editor->Has(path);
    if (exists && replaces) editor->Replace(path, ValueArg(call, i + 1, context));
    if (!exists && adds) editor->Add(path, ValueArg(call, i + 1, context));
  }
  return editor->Finish();
}

/// Returns `expression` as a call if its function can update a document in place, and null
/// otherwise.
FunctionCall* AsChangeInPlace(Expression* expression) {
  auto* call = dynamic_cast<FunctionCall*>(expression);
  if (call == nullptr) return nullptr;
  const auto eval = call->def().eval;
  return eval == EvalJsonSet || eval == EvalJsonReplace || eval == EvalJsonRemove ? call : nullptr;
}

Json MergePreserving(Json a, Json b) {
  if (a.type == Json::Type::kObject && b.type == Json::Type::kObject) {
    for (auto& [key, member] : b.members) {
      Json* own = a.Member(key);
      a.SetMember(key, own != nullptr ? MergePreserving(std::move(*own), std::move(member))
                                      : std::move(member));
    }
    return a;
  }
  a.WrapAsArray();
  b.WrapAsArray();
  for (Json& item : b.items) a.items.push_back(std::move(item));
  return a;
}

// Applies a JSON merge patch as defined in RFC 7396.
Json MergePatch(Json target, Json patch) {
  if (patch.type != Json::Type::kObject) return patch;
  if (target.type != Json::Type::kObject) target = Json::Object();
  for (auto& [key, member] : patch.members) {
    if (member.type == Json::Type::kNull) {
      target.RemoveMember(key);
      continue;
    }
    Json* own = target.Member(key);
    Json merged = MergePatch(own != nullptr ? std::move(*own) : Json(), std::move(member));
    target.SetMember(key, std::move(merged));
  }
  return target;
}

}  // namespace

void AllowUpdateInPlace(Expression* value, uint32_t column) {
  Expression* source = value;
  while (FunctionCall* call = AsChangeInPlace(source)) source = &call->arg(0);
  const auto* read = dynamic_cast<const plan::ColumnExpr*>(source);
  if (read == nullptr || read->ordinal() != column) return;
  for (; value != source; value = &AsChangeInPlace(value)->arg(0))
    AsChangeInPlace(value)->set_state(std::make_unique<UpdatesInPlace>());
}

Value EvalJsonSet(const FunctionCall& call, EvalContext& context) {
  return ChangePairs(call, context, true, true);
}
Value EvalJsonInsert(const FunctionCall& call, EvalContext& context) {
  return ChangePairs(call, context, false, true);
}
Value EvalJsonReplace(const FunctionCall& call, EvalContext& context) {
  return ChangePairs(call, context, true, false);
}

Value EvalJsonRemove(const FunctionCall& call, EvalContext& context) {
  std::optional<JsonEditor> editor = JsonEditorArg(call, context);
  if (!editor) return Value::Null();
  for (size_t i = 1; i < call.args().size(); ++i) {
    JsonPath path;
    if (!WildcardFreePathArg(call, i, context, &path)) return Value::Null();
    if (path.legs.empty()) throw MakeError(ErrorCode::kJsonVacuousPath);
    editor->Remove(path);
  }
  return editor->Finish();
}

Value EvalJsonArrayAppend(const FunctionCall& call, EvalContext& context) {
  RequirePairs(call);
  Json document;
  if (!TreeArg(call, 0, context, &document)) return Value::Null();
  for (size_t i = 1; i + 1 < call.args().size(); i += 2) {
    JsonPath path;
    if (!WildcardFreePathArg(call, i, context, &path)) return Value::Null();
    Json* existing = types::FindOneInJson(document, path, path.legs.size());
    if (existing == nullptr) continue;
    existing->WrapAsArray();
    existing->items.push_back(ValueArg(call, i + 1, context));
  }
  return JsonResult(context, document);
}

Value EvalJsonArrayInsert(const FunctionCall& call, EvalContext& context) {
  RequirePairs(call);
  Json document;
  if (!TreeArg(call, 0, context, &document)) return Value::Null();
  for (size_t i = 1; i + 1 < call.args().size(); i += 2) {
    JsonPath path;
    if (!WildcardFreePathArg(call, i, context, &path)) return Value::Null();
    if (path.legs.empty() || path.legs.back().type != JsonPathLeg::Type::kCell)
      throw MakeError(ErrorCode::kInvalidJsonPathArrayCell);
    Json* parent = types::FindOneInJson(document, path, path.legs.size() - 1);
    if (parent == nullptr || parent->type != Json::Type::kArray) continue;
    const JsonPathLeg& leg = path.legs.back();
    const size_t size = parent->items.size();
    const size_t index = leg.from_end ? size - std::min<size_t>(leg.from + 1, size)
                                      : std::min<size_t>(leg.from, size);
    parent->items.insert(parent->items.begin() + static_cast<int64_t>(index),
                         ValueArg(call, i + 1, context));
  }
  return JsonResult(context, document);
}

Value EvalJsonMergePreserve(const FunctionCall& call, EvalContext& context) {
  Json merged;
  if (!TreeArg(call, 0, context, &merged)) return Value::Null();
  for (size_t i = 1; i < call.args().size(); ++i) {
    Json next;
    if (!TreeArg(call, i, context, &next)) return Value::Null();
    merged = MergePreserving(std::move(merged), std::move(next));
  }
  return JsonResult(context, merged);
}

Value EvalJsonMergePatch(const FunctionCall& call, EvalContext& context) {
  Json merged;
  bool known = TreeArg(call, 0, context, &merged);
  for (size_t i = 1; i < call.args().size(); ++i) {
    Json patch;
    // A NULL makes the result unknown until a patch that is not an object replaces it entirely.
    if (!TreeArg(call, i, context, &patch)) {
      known = false;
    } else if (known || patch.type != Json::Type::kObject) {
      merged = MergePatch(std::move(merged), std::move(patch));
      known = true;
    }
  }
  return known ? JsonResult(context, merged) : Value::Null();
}

}  // namespace sixfold::exec
