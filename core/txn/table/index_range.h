// From bounds in terms of values to the keys of an index that lie between them.
#pragma once

#include <string>

#include "core/txn/table/table_reader.h"

namespace sixfold::txn {

/// The parts of an entry's key: those of the index, then, but for the clustered index itself, those
/// of the clustered one.
const catalog::KeyPart& EntryPart(const catalog::TableDef& table, const catalog::IndexDef& index,
                                  size_t ordinal);

enum class RangeShape : uint8_t {
  kEmpty,
  kUniquePoint,  // one value, without NULL, of all columns of a unique index
  kOther,
};
/// The keys are [*begin, *end); an empty end is that of all keys.
RangeShape EncodeRange(const catalog::TableDef& table, const catalog::IndexDef& index,
                       KeyBound lower, KeyBound upper, std::string* begin, std::string* end);

}  // namespace sixfold::txn
