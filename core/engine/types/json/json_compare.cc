#include "core/engine/types/json/json_compare.h"

#include <algorithm>
#include <utility>

#include "core/base/checksum.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::types {
namespace {

template <typename T>
int JsonOrder(const T& a, const T& b) {
  return a < b ? -1 : b < a;
}

/// Returns the type that represents all types comparable by value with `json`. The enumerators of
/// Json::Type are in order of precedence.
Json::Type PrecedenceOf(JsonView json) {
  if (json.IsNumber()) return Json::Type::kInt;
  return json.type() == Json::Type::kTimestamp ? Json::Type::kDatetime : json.type();
}

int CompareJsonNumbers(JsonView a, JsonView b) {
  if (a.type() == Json::Type::kInt && b.type() == Json::Type::kInt)
    return JsonOrder(a.integer(), b.integer());
  const int rough = JsonOrder(a.AsDouble(), b.AsDouble());
  if (rough != 0 || (a.type() == Json::Type::kDouble && b.type() == Json::Type::kDouble))
    return rough;
  // They may differ beyond the precision of a double.
  return JsonOrder(a.AsDecimal(), b.AsDecimal());
}

int CompareJsonObjects(JsonView a, JsonView b) {
  int order = JsonOrder(a.size(), b.size());
  for (size_t i = 0; order == 0 && i < a.size(); ++i) {
    order = JsonOrder(a.key(i), b.key(i));
    if (order == 0) order = CompareJson(a.at(i), b.at(i));
  }
  return order;
}

int CompareJsonArrays(JsonView a, JsonView b) {
  for (size_t i = 0; i < std::min(a.size(), b.size()); ++i) {
    if (const int order = CompareJson(a.at(i), b.at(i)); order != 0) return order;
  }
  return JsonOrder(a.size(), b.size());
}

template <typename T>
uint64_t HashJsonBits(T value, uint64_t seed) {
  return Checksum64({reinterpret_cast<const char*>(&value), sizeof(value)}, seed);
}

}  // namespace

int CompareJson(JsonView a, JsonView b) {
  const Json::Type type = PrecedenceOf(a);
  if (type != PrecedenceOf(b)) return JsonOrder(type, PrecedenceOf(b));
  switch (type) {
    case Json::Type::kNull:
      return 0;
    case Json::Type::kInt:
      return CompareJsonNumbers(a, b);
    case Json::Type::kString:
      return JsonOrder(a.text(), b.text());
    case Json::Type::kObject:
      return CompareJsonObjects(a, b);
    case Json::Type::kArray:
      return CompareJsonArrays(a, b);
    case Json::Type::kOpaque:
      return JsonOrder(std::pair(a.field(), a.text()), std::pair(b.field(), b.text()));
    default:
      return JsonOrder(a.integer(), b.integer());
  }
}

bool HasEqualItem(JsonView array, JsonView wanted) {
  if (!array.IsArray()) return CompareJson(array, wanted) == 0;
  for (size_t i = 0; i < array.size(); ++i) {
    if (CompareJson(array.at(i), wanted) == 0) return true;
  }
  return false;
}

uint64_t HashJson(JsonView json) {
  const Json::Type type = PrecedenceOf(json);
  auto hash = static_cast<uint64_t>(type);
  if (type == Json::Type::kNull) return hash;
  if (json.IsNumber()) return HashJsonBits(json.AsDouble() + 0.0, hash);  // -0.0 + 0.0 is 0.0
  if (type == Json::Type::kString || type == Json::Type::kOpaque)
    return Checksum64(json.text(), hash);
  if (json.IsScalar()) return HashJsonBits(json.integer(), hash);
  for (size_t i = 0; i < json.size(); ++i) {
    if (json.IsObject()) hash = Checksum64(json.key(i), hash);
    hash = HashJsonBits(HashJson(json.at(i)), hash);
  }
  return hash;
}

}  // namespace sixfold::types
