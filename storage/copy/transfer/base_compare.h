// Comparing the rows of copies that stand at one LSN, range by range.
//
// Ends of ranges lie between stored keys, never within the bucket of long keys (version_key.h), so
// that each copy can replace what is between two of them. An end is the first key behind it, ""
// stands behind the last one.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"

namespace sixfold::storage {

class BaseExport;

/// The last end at or before `key`.
std::string RangeEnd(std::string_view key);

struct RangeDigest {
  std::string end;
  uint64_t hash = 0;  // XXH3 over key, LSN and value of each live row
  Status damage;      // what could not be read: the hash says nothing then
};

/// What each of the copies holds from `begin` on, before `end`, all up to where the first of them
/// has given `bytes`. Not OK where none can be walked that far.
StatusOr<std::vector<RangeDigest>> DigestRange(std::span<const BaseExport* const> copies,
                                               std::string_view begin, std::string_view end,
                                               size_t bytes);
/// The hash of the rows of such a chunk.
StatusOr<uint64_t> HashOfChunk(std::string_view chunk);

}  // namespace sixfold::storage
