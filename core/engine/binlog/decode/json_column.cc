#include "core/engine/binlog/decode/json_column.h"

#include <cmath>

#include "core/engine/binlog/decode/column_value.h"
#include "core/engine/binlog/decode/event_reader.h"
#include "core/engine/types/json/json_path.h"
#include "core/engine/types/json/json_view.h"
#include "core/engine/types/temporal/temporal.h"

namespace sixfold::binlog {
namespace {

using types::Json;
using types::JsonView;

enum class JsonDiffOperation : uint8_t { kReplace, kInsert, kRemove };

/// Charges `bytes` to the size of the document. Entries that overlap could otherwise expand a small
/// document without limit.
void ChargeJsonBytes(size_t bytes, size_t* budget) {
  if (bytes > *budget) ThrowCorruptEvent("the values of a JSON document overlap");
  *budget -= bytes;
}

Json ConvertJsonScalar(JsonView view) {
  if (view.type() == Json::Type::kDecimal) {
    EventReader in(view.bytes().substr(2));  // The type and a length below 128 come first.
    const int precision = in.Byte(), scale = in.Byte();
    CheckedDecimal(in.rest(), precision, scale);
  }
  Json json = view.ToTree();
  if (!std::isfinite(json.real)) ThrowCorruptEvent("a JSON number is not finite");
  if (json.type == Json::Type::kTime) {
    json.integer = MicrosOfPackedTime(json.integer);
  } else if (view.IsTemporal()) {
    CheckedDatetime(json.integer);
    if (json.type == Json::Type::kDate) json.integer = types::DateOfDatetime(json.integer);
  }
  return json;
}

Json ConvertJsonView(JsonView view, size_t* budget) {
  ChargeJsonBytes(view.IsScalar() ? view.bytes().size() : 1, budget);
  if (view.IsScalar()) return ConvertJsonScalar(view);
  Json json = Json::Typed(view.type());
  for (size_t i = 0; i < view.size(); ++i) {
    if (view.IsArray()) {
      json.items.push_back(ConvertJsonView(view.at(i), budget));
      continue;
    }
    if (i > 0 && !types::JsonKeyLess(view.key(i - 1), view.key(i)))
      ThrowCorruptEvent("the keys of a JSON object are out of order");
    ChargeJsonBytes(view.key(i).size(), budget);
    json.members.emplace_back(view.key(i), ConvertJsonView(view.at(i), budget));
  }
  return json;
}

/// Returns false if `parent` has no place for the last leg of the path.
bool InsertIntoJson(Json& parent, const types::JsonPathLeg& leg, Json value) {
  if (leg.type == types::JsonPathLeg::Type::kMember) {
    if (parent.type != Json::Type::kObject) return false;
    parent.SetMember(leg.key, std::move(value));
    return true;
  }
  if (parent.type != Json::Type::kArray) return false;
  size_t index = 0;
  if (!types::ResolveCell(leg, parent.items.size(), &index))
    index = leg.from_end ? 0 : parent.items.size();
  parent.items.insert(parent.items.begin() + static_cast<ptrdiff_t>(index), std::move(value));
  return true;
}

/// Returns false if `parent` has no value at the last leg of the path.
bool RemoveFromJson(Json& parent, const types::JsonPathLeg& leg) {
  if (leg.type == types::JsonPathLeg::Type::kMember) return parent.RemoveMember(leg.key);
  size_t index = 0;
  if (!types::ResolveCell(leg, parent.items.size(), &index)) return false;
  parent.items.erase(parent.items.begin() + static_cast<ptrdiff_t>(index));
  return true;
}

bool ApplyJsonDiff(EventReader& in, Json& document) {
  const auto operation = static_cast<JsonDiffOperation>(in.Byte());
  types::JsonPath path;
  size_t error_at = 0;
  if (operation > JsonDiffOperation::kRemove ||
      !types::ParseJsonPath(in.Bytes(in.Packed()), &path, &error_at) || path.HasWildcard() ||
      path.legs.size() > types::kMaxJsonDepth) {
    ThrowCorruptEvent("a partial JSON update is malformed");
  }
  const bool replaces = operation == JsonDiffOperation::kReplace;
  if (!replaces && path.legs.empty()) return false;
  Json* found = types::FindOneInJson(document, path, path.legs.size() - (replaces ? 0 : 1));
  if (found == nullptr) return false;
  if (operation == JsonDiffOperation::kRemove) return RemoveFromJson(*found, path.legs.back());
  Json value = DecodeSourceJson(in.Bytes(in.Packed()));
  if (!replaces) return InsertIntoJson(*found, path.legs.back(), std::move(value));
  *found = std::move(value);
  return true;
}

}  // namespace

Json DecodeSourceJson(std::string_view document) {
  if (document.empty()) return Json();  // MySQL reads an empty value as JSON null.
  size_t budget = document.size();
  return ConvertJsonView(JsonView(document), &budget);
}

void ApplyJsonDiffs(std::string_view diffs, Json* document) {
  for (EventReader in(diffs); !in.empty();) {
    if (!ApplyJsonDiff(in, *document))
      ThrowUnsupportedEvent("a partial JSON update does not match the document on the replica");
  }
}

}  // namespace sixfold::binlog
