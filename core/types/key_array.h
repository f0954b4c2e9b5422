// Arrays as multi-valued keys have them: the different elements of a JSON array, converted to one
// SQL type. The hidden column of such a key part holds, for each element in the key's order,
//
//   varint: bytes, then the element's key part (core/types/key_codec.h)
//
// so that what a row's entries are, and what is searched, compares byte by byte. A search may also
// have an element without bytes: the one that no row has.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/types/convert.h"
#include "core/types/data_type.h"

namespace sixfold::types {

class JsonView;

/// What keeps a JSON value from being an element; MySQL has an error for each.
enum class ElementFit : uint8_t {
  kFits,
  kInvalid,     // null, or a text that is no number
  kBeyond,      // no number of 64 bits
  kOutOfRange,  // of the elements' type
  kNoTime,      // no date or time
  kTooLong,
  kNested,  // an array or object
};

/// The type of the column that holds arrays.
DataType KeyArrayType();

/// Appends the element's key part to `keys`. Rounds as storing into a column does.
ElementFit AddElement(JsonView element, const DataType& type, const ConversionContext& context,
                      std::vector<std::string>* keys);

/// Sorts them and leaves out what is there twice.
std::string PackKeyArray(std::vector<std::string> keys);
/// Views into `array`.
std::vector<std::string_view> UnpackKeyArray(std::string_view array);

/// An element again, from its key part.
Value ElementValue(std::string_view key, const DataType& type, Arena* arena);
/// As errors show it: [1, 2].
std::string KeyArrayText(std::string_view array, const DataType& type);

}  // namespace sixfold::types
