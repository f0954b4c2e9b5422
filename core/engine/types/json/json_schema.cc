#include "core/engine/types/json/json_schema.h"

#include <unicode/uregex.h>
#include <unicode/ustring.h>

#include <algorithm>
#include <cmath>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_compare.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::types {
namespace {

constexpr int kMaxReferenceDepth = 64;
constexpr int kMatchTimeLimit = 800;  // In ICU's units of 10,000 steps, as for REGEXP.

std::u16string Utf16Of(std::string_view text) {
  std::u16string units(text.size(), u'\0');  // UTF-16 needs at most one unit per UTF-8 byte.
  int32_t length = 0;
  UErrorCode status = U_ZERO_ERROR;
  u_strFromUTF8(reinterpret_cast<UChar*>(units.data()), static_cast<int32_t>(units.size()), &length,
                text.data(), static_cast<int32_t>(text.size()), &status);
  units.resize(U_SUCCESS(status) ? static_cast<size_t>(length) : 0);
  return units;
}

// Returns true if `pattern` matches somewhere in `text`. An invalid pattern matches everything.
bool MatchesPattern(std::string_view pattern, std::string_view text) {
  const std::u16string wanted = Utf16Of(pattern);
  const std::u16string subject = Utf16Of(text);
  UErrorCode status = U_ZERO_ERROR;
  URegularExpression* expression =
      uregex_open(reinterpret_cast<const UChar*>(wanted.data()),
                  static_cast<int32_t>(wanted.size()), 0, nullptr, &status);
  if (U_FAILURE(status)) return true;
  uregex_setText(expression, reinterpret_cast<const UChar*>(subject.data()),
                 static_cast<int32_t>(subject.size()), &status);
  uregex_setTimeLimit(expression, kMatchTimeLimit, &status);
  const bool found = uregex_find(expression, 0, &status);
  uregex_close(expression);
  if (status == U_REGEX_TIME_OUT) throw MakeError(ErrorCode::kRegexpTimeOut);
  if (U_FAILURE(status)) throw MakeError(ErrorCode::kRegexpStackOverflow);
  return found;
}

bool IsIntegral(const Json& json) {
  if (json.type == Json::Type::kInt || json.type == Json::Type::kUint) return true;
  return json.IsNumber() && std::trunc(json.AsDouble()) == json.AsDouble();
}

bool IsOfType(const Json& json, std::string_view type) {
  if (type == "object") return json.type == Json::Type::kObject;
  if (type == "array") return json.type == Json::Type::kArray;
  if (type == "string") return json.type == Json::Type::kString;
  if (type == "boolean") return json.type == Json::Type::kBool;
  if (type == "null") return json.type == Json::Type::kNull;
  if (type == "integer") return IsIntegral(json);
  return type == "number" && json.IsNumber();
}

// A location in the document or schema, linked to its parent. The JSON pointer is built only when a
// failure is reported.
struct Location {
  const Location* parent = nullptr;
  std::string_view key;
  size_t index = 0;
  bool is_index = false;

  std::string Pointer() const {
    if (parent == nullptr) return "#";
    return parent->Pointer() + "/" + (is_index ? std::to_string(index) : std::string(key));
  }
};

class Validator {
 public:
  explicit Validator(const Json& root) : root_(root) {}

  bool IsValid(const Json& schema, const Json& json, const Location& schema_at,
               const Location& at) {
    RequireStack();
    if (schema.type != Json::Type::kObject) return true;
    if (const Json* reference = schema.Member("$ref");
        reference != nullptr && reference->type == Json::Type::kString)
      return FollowReference(reference->text, json, schema_at, at);
    return CheckType(schema, json, schema_at, at) && CheckEnum(schema, json, schema_at, at) &&
           CheckNumber(schema, json, schema_at, at) && CheckString(schema, json, schema_at, at) &&
           CheckArray(schema, json, schema_at, at) && CheckObject(schema, json, schema_at, at) &&
           CheckCombinators(schema, json, schema_at, at);
  }
  const std::optional<SchemaFailure>& failure() const { return failure_; }

 private:
  bool Fail(std::string_view keyword, const Location& schema_at, const Location& at) {
    if (quiet_ == 0 && !failure_)
      failure_ = SchemaFailure{at.Pointer(), schema_at.Pointer(), std::string(keyword)};
    return false;
  }

  bool FollowReference(std::string_view reference, const Json& json, const Location& schema_at,
                       const Location& at) {
    if (!reference.starts_with('#')) {
      throw MakeError(ErrorCode::kNotSupportedYet, "references to other schemas in JSON Schema");
    }
    if (++references_ > kMaxReferenceDepth) throw MakeError(ErrorCode::kJsonDocumentTooDeep);
    const Json* target = &root_;
    reference.remove_prefix(1);
    while (!reference.empty() && target != nullptr) {
      reference.remove_prefix(1);  // Skip the '/'.
      const std::string_view key = reference.substr(0, reference.find('/'));
      reference.remove_prefix(key.size());
      target = target->type == Json::Type::kObject ? target->Member(key) : nullptr;
    }
    const bool valid = target == nullptr || IsValid(*target, json, schema_at, at);
    --references_;
    return valid;
  }

  bool CheckType(const Json& schema, const Json& json, const Location& schema_at,
                 const Location& at) {
    const Json* type = schema.Member("type");
    if (type == nullptr) return true;
    if (type->type == Json::Type::kString)
      return IsOfType(json, type->text) || Fail("type", schema_at, at);
    const bool any = std::any_of(type->items.begin(), type->items.end(),
                                 [&](const Json& item) { return IsOfType(json, item.text); });
    return any || Fail("type", schema_at, at);
  }

  bool CheckEnum(const Json& schema, const Json& json, const Location& schema_at,
                 const Location& at) {
    const Json* list = schema.Member("enum");
    if (list == nullptr || list->type != Json::Type::kArray) return true;
    const bool any = HasEqualItem(JsonView(EncodeJson(*list)), JsonView(EncodeJson(json)));
    return any || Fail("enum", schema_at, at);
  }

  bool CheckNumber(const Json& schema, const Json& json, const Location& schema_at,
                   const Location& at) {
    if (!json.IsNumber()) return true;
    const double value = json.AsDouble();
    auto flag = [&](std::string_view name) {
      const Json* member = schema.Member(name);
      return member != nullptr && member->type == Json::Type::kBool && member->integer != 0;
    };
    if (const Json* limit = NumberOf(schema, "minimum")) {
      const double low = limit->AsDouble();
      if (value < low || (value == low && flag("exclusiveMinimum")))
        return Fail("minimum", schema_at, at);
    }
    if (const Json* limit = NumberOf(schema, "maximum")) {
      const double high = limit->AsDouble();
      if (value > high || (value == high && flag("exclusiveMaximum")))
        return Fail("maximum", schema_at, at);
    }
    const Json* step = NumberOf(schema, "multipleOf");
    if (step == nullptr || step->AsDouble() == 0) return true;
    const double times = value / step->AsDouble();
    return std::abs(times - std::round(times)) < 1e-9 || Fail("multipleOf", schema_at, at);
  }

  bool CheckString(const Json& schema, const Json& json, const Location& schema_at,
                   const Location& at) {
    if (json.type != Json::Type::kString) return true;
    const double length = static_cast<double>(CharLength(kUtf8mb4Charset, json.text));
    if (!InBounds(schema, length, "minLength", "maxLength", schema_at, at)) return false;
    const Json* pattern = schema.Member("pattern");
    return pattern == nullptr || pattern->type != Json::Type::kString ||
           MatchesPattern(pattern->text, json.text) || Fail("pattern", schema_at, at);
  }

  bool CheckArray(const Json& schema, const Json& json, const Location& schema_at,
                  const Location& at) {
    if (json.type != Json::Type::kArray) return true;
    const double size = static_cast<double>(json.items.size());
    if (!InBounds(schema, size, "minItems", "maxItems", schema_at, at)) return false;
    const Json* unique = schema.Member("uniqueItems");
    if (unique != nullptr && unique->integer != 0 && HasDuplicates(json))
      return Fail("uniqueItems", schema_at, at);
    const Json* items = schema.Member("items");
    if (items == nullptr) return true;
    const Location items_at{&schema_at, "items"};
    for (size_t i = 0; i < json.items.size(); ++i) {
      const Location here{&at, "", i, true};
      if (items->type == Json::Type::kObject) {
        if (!IsValid(*items, json.items[i], items_at, here)) return false;
      } else if (i < items->items.size()) {
        if (!IsValid(items->items[i], json.items[i], {&items_at, "", i, true}, here)) return false;
      } else if (!CheckAdditional(schema, "additionalItems", json.items[i], schema_at, here)) {
        return false;
      }
    }
    return true;
  }

  bool CheckObject(const Json& schema, const Json& json, const Location& schema_at,
                   const Location& at) {
    if (json.type != Json::Type::kObject) return true;
    const double size = static_cast<double>(json.members.size());
    if (!InBounds(schema, size, "minProperties", "maxProperties", schema_at, at)) return false;
    if (const Json* required = schema.Member("required")) {
      for (const Json& name : required->items) {
        if (json.Member(name.text) == nullptr) return Fail("required", schema_at, at);
      }
    }
    for (const auto& [key, member] : json.members) {
      if (!CheckMember(schema, key, member, schema_at, {&at, key})) return false;
    }
    return CheckDependencies(schema, json, schema_at, at);
  }

  bool CheckMember(const Json& schema, const std::string& key, const Json& member,
                   const Location& schema_at, const Location& at) {
    bool known = false;
    const Json* properties = schema.Member("properties");
    if (const Json* own = properties != nullptr ? properties->Member(key) : nullptr) {
      known = true;
      const Location properties_at{&schema_at, "properties"};
      if (!IsValid(*own, member, {&properties_at, key}, at)) return false;
    }
    if (const Json* patterns = schema.Member("patternProperties")) {
      const Location patterns_at{&schema_at, "patternProperties"};
      for (const auto& [pattern, own] : patterns->members) {
        if (!MatchesPattern(pattern, key)) continue;
        known = true;
        if (!IsValid(own, member, {&patterns_at, pattern}, at)) return false;
      }
    }
    return known || CheckAdditional(schema, "additionalProperties", member, schema_at, at);
  }

  // Checks "additionalItems" or "additionalProperties". The value false forbids additional entries,
  // and a schema requires them to match it.
  bool CheckAdditional(const Json& schema, std::string_view keyword, const Json& json,
                       const Location& schema_at, const Location& at) {
    const Json* additional = schema.Member(keyword);
    if (additional == nullptr) return true;
    if (additional->type == Json::Type::kBool)
      return additional->integer != 0 || Fail(keyword, schema_at, *at.parent);
    return IsValid(*additional, json, {&schema_at, keyword}, at);
  }

  bool CheckDependencies(const Json& schema, const Json& json, const Location& schema_at,
                         const Location& at) {
    const Json* dependencies = schema.Member("dependencies");
    if (dependencies == nullptr) return true;
    const Location dependencies_at{&schema_at, "dependencies"};
    for (const auto& [key, needed] : dependencies->members) {
      if (json.Member(key) == nullptr) continue;
      if (needed.type == Json::Type::kObject) {
        if (!IsValid(needed, json, {&dependencies_at, key}, at)) return false;
        continue;
      }
      for (const Json& name : needed.items) {
        if (json.Member(name.text) == nullptr) return Fail("dependencies", schema_at, at);
      }
    }
    return true;
  }

  bool CheckCombinators(const Json& schema, const Json& json, const Location& schema_at,
                        const Location& at) {
    if (const Json* all = schema.Member("allOf");
        all != nullptr && CountValid(*all, json, schema_at, at) != all->items.size())
      return Fail("allOf", schema_at, at);
    if (const Json* any = schema.Member("anyOf");
        any != nullptr && CountValid(*any, json, schema_at, at) == 0)
      return Fail("anyOf", schema_at, at);
    if (const Json* one = schema.Member("oneOf");
        one != nullptr && CountValid(*one, json, schema_at, at) != 1)
      return Fail("oneOf", schema_at, at);
    const Json* negated = schema.Member("not");
    if (negated == nullptr) return true;
    ++quiet_;
    const bool holds = IsValid(*negated, json, schema_at, at);
    --quiet_;
    return !holds || Fail("not", schema_at, at);
  }

  size_t CountValid(const Json& schemas, const Json& json, const Location& schema_at,
                    const Location& at) {
    size_t count = 0;
    ++quiet_;
    for (const Json& schema : schemas.items) count += IsValid(schema, json, schema_at, at) ? 1 : 0;
    --quiet_;
    return count;
  }

  bool InBounds(const Json& schema, double size, std::string_view low, std::string_view high,
                const Location& schema_at, const Location& at) {
    if (const Json* limit = NumberOf(schema, low); limit != nullptr && size < limit->AsDouble())
      return Fail(low, schema_at, at);
    if (const Json* limit = NumberOf(schema, high); limit != nullptr && size > limit->AsDouble())
      return Fail(high, schema_at, at);
    return true;
  }

  static const Json* NumberOf(const Json& schema, std::string_view keyword) {
    const Json* member = schema.Member(keyword);
    return member != nullptr && member->IsNumber() ? member : nullptr;
  }

  static bool HasDuplicates(const Json& array) {
    const std::string bytes = EncodeJson(array);
    const JsonView items(bytes);
    for (size_t i = 0; i < items.size(); ++i) {
      for (size_t j = 0; j < i; ++j) {
        if (CompareJson(items.at(i), items.at(j)) == 0) return true;
      }
    }
    return false;
  }

  const Json& root_;
  int references_ = 0;
  // Nonzero inside "allOf", "anyOf", "oneOf" and "not", where failures are not recorded.
  int quiet_ = 0;
  std::optional<SchemaFailure> failure_;
};

}  // namespace

std::optional<SchemaFailure> ValidateJson(const Json& schema, const Json& document) {
  Validator validator(schema);
  const Location top;
  if (validator.IsValid(schema, document, top, top)) return std::nullopt;
  return validator.failure();
}

}  // namespace sixfold::types
