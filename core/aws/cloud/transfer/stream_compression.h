// Compresses and decompresses streams in the formats of gzip (RFC 1952) and zstd (RFC 8878).
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::cloud {

enum class Compression { kNone, kGzip, kZstd };

/// Returns the format that the end of `name` denotes: ".gz" or ".gzip", or ".zst" or ".zstd".
Compression CompressionOfName(std::string_view name);
/// Returns ".gz", ".zst" or an empty string.
std::string_view SuffixOf(Compression compression);

class Compressor {
 public:
  /// Returns null for Compression::kNone.
  static std::unique_ptr<Compressor> Create(Compression compression);
  virtual ~Compressor() = default;

  /// Consumes `input` and appends the output that is ready. If `last` is true, it ends the stream.
  virtual Status Compress(std::string_view input, bool last, std::string* output) = 0;
};

/// Reads a sequence of gzip members or zstd frames. Its memory does not depend on the compression
/// ratio. It refuses a zstd frame that needs a window of more than 128 MiB.
class Decompressor {
 public:
  /// Returns null for Compression::kNone.
  static std::unique_ptr<Decompressor> Create(Compression compression);
  virtual ~Decompressor() = default;

  /// Returns at most `max_bytes` of output, and removes the consumed bytes from `*input`. If the
  /// result and `*input` are both empty, it needs more input. Fails with InvalidArgument if the
  /// data is corrupt.
  virtual StatusOr<std::string> Decompress(std::string_view* input, size_t max_bytes) = 0;

  /// Returns true if the input so far ends with a complete member or frame.
  bool complete() const { return complete_; }

 protected:
  bool complete_ = false;
};

}  // namespace sixfold::cloud
