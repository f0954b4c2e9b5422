// Applies changes to a JSON document, in place where possible (see "Partial Updates of JSON Values"
// in the MySQL manual).
//
// The editor starts with a copy of the document's bytes and modifies them directly as long as each
// new value fits in the space of the old one. All other bytes keep their position, so only the
// changed chunks of a large document are written to the log. The first change that does not fit
// converts the document to a tree, which Finish() encodes again without unused space.
#pragma once

#include <optional>
#include <span>

#include "core/engine/types/json/json_path.h"

namespace sixfold::types {

/// A JSON document that is being modified. Paths passed to its methods must not contain wildcards.
class JsonEditor {
 public:
  /// Copies `document` into `arena` for modification in place.
  JsonEditor(JsonView document, Arena* arena);
  /// Takes a tree, which Finish() encodes from scratch.
  JsonEditor(Json tree, Arena* arena) : arena_(arena), tree_(std::move(tree)) {}

  /// Returns true if the document has a value at `path`.
  bool Has(const JsonPath& path);
  /// Replaces the value at `path`, which must exist.
  void Replace(const JsonPath& path, Json value);
  /// Adds a value at `path`, which must not exist yet. If the last leg (step) of the path is an
  /// array index, the value is appended, or prepended if the index counts from the end; a non-array
  /// parent is first wrapped in an array. Does nothing if the parent is missing, or if the last leg
  /// is a key and the parent is not an object.
  void Add(const JsonPath& path, Json value);
  /// Removes the member or element at `path`, if it exists. The path must have at least one leg.
  void Remove(const JsonPath& path);

  /// Returns the modified document, allocated in the arena. Throws the same errors as EncodeJson().
  Value Finish() const;

 private:
  /// The position of a member or element in its container.
  struct Slot {
    JsonView parent;
    size_t index;
  };

  JsonView View() const { return JsonView({bytes_.data(), bytes_.size()}); }
  /// Returns the document as a tree, converting it on the first call.
  Json& Tree();
  /// Returns the position that `path` refers to, or nullopt if there is none or the document has
  /// been converted to a tree.
  std::optional<Slot> FindSlot(const JsonPath& path) const;
  /// Returns a mutable pointer to the first byte of `container` within `bytes_`.
  char* Writable(JsonView container) const;
  /// Overwrites the value at `slot`. Returns false if the new value does not fit.
  bool ReplaceInPlace(const Slot& slot, const Json& value);
  void RemoveInPlace(const Slot& slot);

  Arena* arena_;
  std::span<char> bytes_;  // The binary document. Used only while `tree_` is unset.
  std::optional<Json> tree_;
};

}  // namespace sixfold::types
