// Encodes the arrays of multi-valued indexes. A key array holds the distinct elements of a JSON
// array, converted to one SQL type. It is the value of the index's hidden column, and contains for
// each element, in key order:
//
//   the length in bytes (varint), then the element's key part (core/types/key_codec.h)
//
// A row's elements can therefore be compared bytewise with the elements of a search. A search array
// may also contain an empty element, which matches no row.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/types/convert.h"
#include "core/types/data_type.h"

namespace sixfold::types {

class JsonView;

/// The result of converting a JSON value to an array element. MySQL has an error for each kind of
/// failure.
enum class ElementStatus : uint8_t {
  kOk,
  kInvalid,          // JSON null, or a string that is not a number.
  kExceeds64Bits,    // A number that does not fit in 64 bits.
  kOutOfRange,       // Outside the range of the element type.
  kInvalidTemporal,  // Not a valid date or time.
  kTooLong,
  kNested,  // An array or an object.
};

/// Returns the type of the hidden column that holds key arrays.
DataType KeyArrayType();

/// Converts `element` to `type` and appends its key part to `keys`. The value is rounded as if it
/// were stored into a column. Appends nothing unless the result is kOk.
ElementStatus AddElement(JsonView element, const DataType& type, const ConversionContext& context,
                         std::vector<std::string>* keys);

/// Returns the key array for the given key parts, sorted and without duplicates.
std::string PackKeyArray(std::vector<std::string> keys);
/// Returns the key parts of a key array, as views into `array`. Throws ER_NOT_KEYFILE (1034) if the
/// array is corrupt.
std::vector<std::string_view> UnpackKeyArray(std::string_view array);

/// Decodes an element from its key part. Throws ER_NOT_KEYFILE (1034) if the key is corrupt.
Value ElementValue(std::string_view key, const DataType& type, Arena* arena);
/// Returns a key array as text for error messages, such as [1, 2].
std::string KeyArrayText(std::string_view array, const DataType& type);

}  // namespace sixfold::types
