#include "core/engine/types/json/json_editor.h"

#include <cstring>

#include "core/base/check.h"

namespace sixfold::types {
namespace {

/// A range of byte offsets within a container.
struct JsonExtent {
  size_t begin;
  size_t end;
};

JsonExtent ExtentIn(JsonView container, std::string_view part) {
  const auto begin = static_cast<size_t>(part.data() - container.bytes().data());
  return {begin, begin + part.size()};
}

/// Returns the byte range of the value at `index`, or nullopt if it is inlined in its entry.
std::optional<JsonExtent> ExtentOfValue(JsonView container, size_t index) {
  const JsonView value = container.at(index);
  if (JsonHeader(container.tag(), container.size()).Inlines(value.tag())) return std::nullopt;
  return ExtentIn(container, value.bytes());
}

/// Returns the space available for the value at `index`: all bytes between the preceding and the
/// following value.
JsonExtent AvailableExtent(JsonView container, size_t index) {
  const JsonHeader header(container.tag(), container.size());
  std::optional<JsonExtent> before, after;
  for (size_t i = index; i > 0 && !before; --i) before = ExtentOfValue(container, i - 1);
  for (size_t i = index + 1; i < header.count && !after; ++i) after = ExtentOfValue(container, i);
  if (!before && header.is_object) before = ExtentIn(container, container.key(header.count - 1));
  return {before ? before->end : header.bytes(), after ? after->begin : container.bytes().size()};
}

}  // namespace

JsonEditor::JsonEditor(JsonView document, Arena* arena) : arena_(arena) {
  const std::string_view copy = document.ToValue(arena).bytes();
  bytes_ = {const_cast<char*>(copy.data()), copy.size()};
}

bool JsonEditor::Has(const JsonPath& path) {
  return tree_ ? FindOneInJson(*tree_, path, path.legs.size()) != nullptr
               : FindOneInJson(View(), path, path.legs.size()).has_value();
}

void JsonEditor::Replace(const JsonPath& path, Json value) {
  if (const auto slot = FindSlot(path); slot && ReplaceInPlace(*slot, value)) return;
  Json* target = FindOneInJson(Tree(), path, path.legs.size());
  CHECK(target != nullptr);
  *target = std::move(value);
}

void JsonEditor::Add(const JsonPath& path, Json value) {
  Json* parent = FindOneInJson(Tree(), path, path.legs.size() - 1);
  if (parent == nullptr) return;
  const JsonPathLeg& leg = path.legs.back();
  if (leg.type == JsonPathLeg::Type::kMember) {
    if (parent->type == Json::Type::kObject) parent->SetMember(leg.key, std::move(value));
    return;
  }
  parent->WrapAsArray();
  parent->items.insert(leg.from_end ? parent->items.begin() : parent->items.end(),
                       std::move(value));
}

void JsonEditor::Remove(const JsonPath& path) {
  if (!tree_) {
    if (const auto slot = FindSlot(path)) RemoveInPlace(*slot);
    return;
  }
  Json* parent = FindOneInJson(*tree_, path, path.legs.size() - 1);
  if (parent == nullptr) return;
  const JsonPathLeg& leg = path.legs.back();
  size_t index;
  if (leg.type == JsonPathLeg::Type::kMember) {
    parent->RemoveMember(leg.key);
  } else if (ResolveCell(leg, parent->items.size(), &index)) {
    parent->items.erase(parent->items.begin() + static_cast<int64_t>(index));
  }
}

Value JsonEditor::Finish() const {
  return tree_ ? JsonValue(*tree_, arena_) : Value::Json({bytes_.data(), bytes_.size()});
}

Json& JsonEditor::Tree() {
  if (!tree_) tree_ = View().ToTree();
  return *tree_;
}

std::optional<JsonEditor::Slot> JsonEditor::FindSlot(const JsonPath& path) const {
  if (tree_ || path.legs.empty()) return std::nullopt;
  const std::optional<JsonView> parent = FindOneInJson(View(), path, path.legs.size() - 1);
  if (!parent) return std::nullopt;
  const JsonPathLeg& leg = path.legs.back();
  if (leg.type == JsonPathLeg::Type::kMember) {
    const std::optional<size_t> member = parent->IndexOf(leg.key);
    return member ? std::optional(Slot{*parent, *member}) : std::nullopt;
  }
  size_t item;
  if (!parent->IsArray() || !ResolveCell(leg, parent->size(), &item)) return std::nullopt;
  return Slot{*parent, item};
}

char* JsonEditor::Writable(JsonView container) const {
  return bytes_.data() + (container.bytes().data() - bytes_.data());
}

bool JsonEditor::ReplaceInPlace(const Slot& slot, const Json& value) {
  const JsonHeader header(slot.parent.tag(), slot.parent.size());
  char* container = Writable(slot.parent);
  char* entry = container + header.ValueEntry(slot.index);
  std::string encoded;
  const JsonTag tag = AppendJsonValue(value, slot.parent.depth() + 1, &encoded);
  if (header.Inlines(tag)) {
    encoded.resize(header.width);
    encoded.copy(entry + 1, header.width);
  } else {
    const JsonExtent room = AvailableExtent(slot.parent, slot.index);
    if (room.begin + encoded.size() > room.end) return false;
    // Keep the old offset if possible, so that setting a value to itself changes no bytes.
    const std::optional<JsonExtent> old = ExtentOfValue(slot.parent, slot.index);
    const size_t offset = old && old->begin + encoded.size() <= room.end ? old->begin : room.begin;
    encoded.copy(container + offset, encoded.size());
    header.Store(entry + 1, offset);
  }
  entry[0] = static_cast<char>(tag);
  return true;
}

void JsonEditor::RemoveInPlace(const Slot& slot) {
  const JsonHeader header(slot.parent.tag(), slot.parent.size());
  char* container = Writable(slot.parent);
  const auto close_up = [&](size_t begin, size_t end) {
    std::memmove(container + begin, container + end, header.bytes() - end);
  };
  close_up(header.ValueEntry(slot.index), header.ValueEntry(slot.index + 1));
  if (header.is_object) close_up(header.KeyEntry(slot.index), header.KeyEntry(slot.index + 1));
  header.Store(container, header.count - 1);
}

}  // namespace sixfold::types
