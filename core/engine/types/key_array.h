// Encodes the arrays of multi-valued indexes, which have one entry for each element of a JSON
// array. Each element is converted to the index's SQL type and encoded as a key, in the
// order-preserving format of core/engine/types/key_codec.h. A key array holds the distinct keys in
// ascending order, each as:
//
//   the length in bytes (varint), then the key
//
// Key arrays have two uses. The index's hidden column holds one for each row. The values that a
// query looks for with MEMBER OF, JSON_CONTAINS() or JSON_OVERLAPS() form another, so that the two
// can be compared bytewise. If the query looks for a value that cannot be converted to the index's
// type, its array gets a zero-length key, which never occurs in the array of a row.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/engine/types/convert.h"
#include "core/engine/types/data_type.h"

namespace sixfold::types {

class JsonView;

/// The result of converting a JSON array element to the index's SQL type. MySQL has an error for
/// each kind of failure.
enum class ElementStatus : uint8_t {
  kOk,
  kInvalid,  // JSON null, or a value that the type cannot hold, such as "abc" for an integer type.
  kExceeds64Bits,    // A number that does not fit in 64 bits.
  kOutOfRange,       // A number outside the range of the type.
  kInvalidTemporal,  // Not a valid date or time.
  /// A string that is longer than the type allows.
  kTooLong,
  kNested,  // An array or an object.
};

/// Returns the type of the hidden column that holds key arrays.
DataType KeyArrayType();

/// Converts `element` to `type` and appends its key to `keys`. The value is rounded as if it were
/// stored into a column. Appends nothing unless the result is kOk.
ElementStatus AddElement(JsonView element, const DataType& type, const ConversionContext& context,
                         std::vector<std::string>* keys);

/// Sorts the keys, removes duplicates and returns them as a key array.
std::string PackKeyArray(std::vector<std::string> keys);
/// Returns the keys of a key array, as views into `array`. Throws ER_NOT_KEYFILE (1034) if the
/// array is corrupt.
std::vector<std::string_view> UnpackKeyArray(std::string_view array);

/// Decodes an element from its key. Throws ER_NOT_KEYFILE (1034) if the key is corrupt.
Value ElementValue(std::string_view key, const DataType& type, Arena* arena);
/// Returns a key array as text for error messages, such as [1, 2].
std::string KeyArrayText(std::string_view array, const DataType& type);

}  // namespace sixfold::types
