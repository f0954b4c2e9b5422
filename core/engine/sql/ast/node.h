// Building blocks of the syntax tree: arena-allocated lists, names, source spans and checked casts.
//
// The tree consists of plain structs allocated in an Arena. Children are raw pointers that stay
// valid as long as the arena exists. Strings are views into the arena or into the statement text,
// so the caller must keep the text alive as long as the tree. Every struct is trivially
// destructible, and destroying the arena frees the tree. A tree is never modified after parsing,
// because a prepared statement is bound many times from the same tree.
//
// Each node family (Expression, QueryBody, TableReference, Statement) has an enum class Kind, and
// each struct in the family has a static kKind. As<T>() and TryAs<T>() use these to check casts.
//
// A member whose name ends in `_written` is true if the statement specifies that option explicitly.
// The enumerator kNotWritten means that the statement omits the option.
#pragma once

#include <cstdint>
#include <cstring>
#include <string_view>
#include <type_traits>

#include "core/base/arena.h"
#include "core/base/check.h"
#include "core/engine/types/error/error_codes.h"

namespace sixfold::sql {

/// A growable array that is allocated in an arena. Copying a List does not copy its elements.
template <typename T>
class List {
 public:
  /// Appends `item`. This may move the elements, so earlier pointers to them become stale.
  void Add(Arena* arena, T item) {
    if (size_ == capacity_) Grow(arena);
    data_[size_++] = item;
  }
  bool empty() const { return size_ == 0; }
  size_t size() const { return size_; }
  T& operator[](size_t i) { return data_[i]; }
  const T& operator[](size_t i) const { return data_[i]; }
  T& back() { return data_[size_ - 1]; }
  const T& back() const { return data_[size_ - 1]; }
  T* begin() { return data_; }
  T* end() { return data_ + size_; }
  const T* begin() const { return data_; }
  const T* end() const { return data_ + size_; }

 private:
  void Grow(Arena* arena) {
    static_assert(std::is_trivially_copyable_v<T>);
    const uint32_t capacity = capacity_ == 0 ? 4 : capacity_ * 2;
    T* data = static_cast<T*>(arena->Allocate(sizeof(T) * capacity, alignof(T)));
    if (size_ != 0) std::memcpy(static_cast<void*>(data), data_, sizeof(T) * size_);
    data_ = data;
    capacity_ = capacity;
  }

  T* data_ = nullptr;
  uint32_t size_ = 0;
  uint32_t capacity_ = 0;
};

/// The byte range [begin, end) in the text that was passed to Parse().
struct SourceSpan {
  uint32_t begin = 0;
  uint32_t end = 0;
};

/// A name of the form [schema.]table. `schema` is empty if it was not specified.
struct TableName {
  std::string_view schema;
  std::string_view table;
};

/// An account or role name of the form 'user'@'host'. `is_current` is true for CURRENT_USER.
struct AccountName {
  std::string_view user;
  std::string_view host = "%";
  bool is_current = false;
  bool has_host = false;
};

/// A warning raised during parsing, such as one for deprecated syntax.
struct ParseWarning {
  ErrorCode code{};
  std::string_view message;
};

/// Casts `node` to T. Its kind must be T::kKind, which only debug builds check.
template <typename T, typename Base>
const T& As(const Base& node) {
  DCHECK(node.kind == T::kKind);
  return static_cast<const T&>(node);
}
/// Casts `node` to T. Returns null if `node` is null or of another kind.
template <typename T, typename Base>
const T* TryAs(const Base* node) {
  return node != nullptr && node->kind == T::kKind ? static_cast<const T*>(node) : nullptr;
}
template <typename T, typename Base>
T* TryAs(Base* node) {
  return node != nullptr && node->kind == T::kKind ? static_cast<T*>(node) : nullptr;
}

}  // namespace sixfold::sql
