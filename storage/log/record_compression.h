// Compresses the parts of large transactions. Every byte of log is written to six copies, so a bulk
// load is limited by the disks or the network long before it is limited by compression.
//
// A compressed part has the header of the original record (see record.h), except for its length and
// the version kCompressedRecordVersion. Its body is:
//
//   offset  size  field
//        0     4  size of the original body
//        4     4  size of the frame
//        8        a Zstandard frame that holds the original body, followed by zeros
//
// Invariant: a record expands to at most kMaxRecordExpansion times its size, and is padded with
// zeros if necessary. The limits on unacknowledged log, on reads and on replay steps count bytes of
// log, and rely on this to bound memory and time.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"
#include "storage/log/record.h"

struct ZSTD_CCtx_s;

namespace sixfold::storage {

inline constexpr size_t kMaxRecordExpansion = 4;

/// Compresses one part after another with the same memory. It is not thread-safe.
class PartCompressor {
 public:
  PartCompressor() = default;
  ~PartCompressor();
  PartCompressor(const PartCompressor&) = delete;
  PartCompressor& operator=(const PartCompressor&) = delete;

  /// Returns the compressed form of an encoded part, which is valid until the next call. Returns
  /// `part` itself if compression would save less than an eighth.
  std::string_view Compress(std::string_view part);

 private:
  ZSTD_CCtx_s* context_ = nullptr;  // It is created on first use.
  std::string buffer_;
};

/// Returns a copy of the encoded record that is not compressed. Fails with DataLoss if the record
/// is corrupt.
StatusOr<std::string> ExpandRecord(const RecordView& record);

}  // namespace sixfold::storage
