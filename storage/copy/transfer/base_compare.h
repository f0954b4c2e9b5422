// Compares the rows of several copies at the same LSN, one key range at a time.
//
// A range ends between stored keys and never inside a bucket of long keys (see version_key.h), so
// that a copy can replace exactly the rows of a range. Ends are exclusive, and an empty end means
// no upper bound.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"

namespace sixfold::storage {

class BaseExport;
class CheckpointBatch;

/// Returns the last valid range end at or before `key`.
std::string RangeEnd(std::string_view key);

/// The digest of one copy's rows in a key range.
struct RangeDigest {
  std::string end;
  uint64_t hash = 0;  // XXH3 over the key, LSN and value of each live row.
  Status corruption;  // The first read error, if any. The hash is then meaningless.
};

/// Returns one digest for each copy, all for the same range. The range starts at `begin`, and ends
/// at `end` or as soon as any copy has yielded about `bytes` of rows. It also ends when a copy has
/// read four times as much, as it does among the rows of a dropped table. Returns an error if no
/// copy can be read that far.
StatusOr<std::vector<RangeDigest>> DigestRange(std::span<const BaseExport* const> copies,
                                               std::string_view begin, std::string_view end,
                                               size_t bytes);
/// Returns the digest that the rows in [begin, end) would have after a checkpoint of `changes`,
/// which holds only puts and deletions. It also verifies the rows that they replace, and returns
/// the first error.
///
/// `bytes` is the argument with which DigestRange() has chosen the range in another copy. If this
/// copy would have to read much more than that one can have, the result has an earlier end and no
/// hash.
StatusOr<RangeDigest> DigestWithChanges(const BaseExport& copy, CheckpointBatch& changes,
                                        std::string_view begin, std::string_view end, size_t bytes);

/// Returns the hash of the rows in a chunk from BaseExport::ChunkOf(), which is comparable with
/// RangeDigest::hash. Returns DataLoss if the chunk is corrupt.
StatusOr<uint64_t> HashOfChunk(std::string_view chunk);

}  // namespace sixfold::storage
