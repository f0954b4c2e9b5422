// JsonDraft: a document while it is changed. It begins as a copy of its bytes, and stays in them as
// long as each change finds room where the old value was (MySQL's manual, "Partial Updates of JSON
// Values"): all else keeps its place, so that of a large document only the chunks around the change
// go to the log. The first change that does not fit makes a tree of it, which is written anew
// without gaps.
//
// Paths have no wildcards.
#pragma once

#include <optional>
#include <span>

#include "core/types/json/json_path.h"

namespace sixfold::types {

class JsonDraft {
 public:
  /// To be changed in place; the copy is in the arena.
  JsonDraft(JsonView document, Arena* arena);
  /// To be written anew.
  JsonDraft(Json tree, Arena* arena) : arena_(arena), tree_(std::move(tree)) {}

  bool Has(const JsonPath& path);
  /// Of a path that it has.
  void Replace(const JsonPath& path, Json value);
  /// Of a path that it has not: a new member, or an item at an end of the array, which a scalar
  /// becomes. Nothing where the path's parent is missing, or has no members.
  void Add(const JsonPath& path, Json value);
  /// Nothing where there is no such member or item. The path has a leg.
  void Remove(const JsonPath& path);

  /// In the arena. Throws as EncodeJson.
  Value Finish() const;

 private:
  struct Place {
    JsonView parent;
    size_t index;
  };

  JsonView View() const { return JsonView({bytes_.data(), bytes_.size()}); }
  Json& Tree();
  /// Of the member or item that the path's last leg names.
  std::optional<Place> PlaceOf(const JsonPath& path) const;
  char* Writable(JsonView container) const;
  /// False: there is no room.
  bool ReplaceInPlace(const Place& place, const Json& value);
  void RemoveInPlace(const Place& place);

  Arena* arena_;
  std::span<char> bytes_;  // until there is a tree
  std::optional<Json> tree_;
};

}  // namespace sixfold::types
