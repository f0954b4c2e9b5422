// Converts the value bounds of an index range into a range of encoded keys.
#pragma once

#include <string>

#include "core/engine/txn/table/table_reader.h"

namespace sixfold::txn {

/// Returns the key part at position `ordinal` of an index entry. The entry of a secondary index has
/// the index's own parts, followed by those of the clustered index.
const catalog::KeyPart& EntryPart(const catalog::TableDef& table, const catalog::IndexDef& index,
                                  size_t ordinal);

/// Classifies an index range.
enum class RangeShape : uint8_t {
  kEmpty,
  kUniquePoint,  // One non-NULL value for all columns of a unique index.
  kOther,
};
/// Encodes the bounds as the key range [*begin, *end), and returns its shape. An empty `*end` means
/// the end of the keyspace.
RangeShape EncodeRange(const catalog::TableDef& table, const catalog::IndexDef& index,
                       KeyBound lower, KeyBound upper, std::string* begin, std::string* end);

}  // namespace sixfold::txn
