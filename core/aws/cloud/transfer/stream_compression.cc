#include "core/aws/cloud/transfer/stream_compression.h"

#include <zlib.h>
#include <zstd.h>

#include <new>

namespace sixfold::cloud {
namespace {

constexpr size_t kCompressorStepBytes = size_t{64} << 10;
constexpr int kGzipWindowBits = MAX_WBITS + 16;  // Adding 16 selects the gzip header.
constexpr int kGzipMemoryLevel = 8;              // This is zlib's default.
constexpr size_t kMaxZlibInputBytes = size_t{1} << 30;

/// Points `stream` at as much of `input` as zlib can count, and returns that number of bytes.
size_t SetZlibInput(z_stream* stream, std::string_view input) {
  stream->next_in = reinterpret_cast<Bytef*>(const_cast<char*>(input.data()));
  return stream->avail_in = static_cast<uInt>(std::min(input.size(), kMaxZlibInputBytes));
}

void SetZlibOutput(z_stream* stream, std::string* buffer) {
  stream->next_out = reinterpret_cast<Bytef*>(buffer->data());
  stream->avail_out = static_cast<uInt>(buffer->size());
}

class GzipCompressor final : public Compressor {
 public:
  GzipCompressor() {
    if (deflateInit2(&stream_, Z_DEFAULT_COMPRESSION, Z_DEFLATED, kGzipWindowBits, kGzipMemoryLevel,
                     Z_DEFAULT_STRATEGY) != Z_OK)
      throw std::bad_alloc();
  }
  ~GzipCompressor() override { deflateEnd(&stream_); }

  Status Compress(std::string_view input, bool last, std::string* output) override {
    do {
      const size_t offered = SetZlibInput(&stream_, input);
      SetZlibOutput(&stream_, &step_);
      const int flush = last && offered == input.size() ? Z_FINISH : Z_NO_FLUSH;
      if (deflate(&stream_, flush) == Z_STREAM_ERROR) return Internal("gzip compression failed");
      input.remove_prefix(offered - stream_.avail_in);
      output->append(step_, 0, step_.size() - stream_.avail_out);
    } while (!input.empty() || stream_.avail_out == 0);
    return OkStatus();
  }

 private:
  z_stream stream_ = {};
  std::string step_ = std::string(kCompressorStepBytes, '\0');
};

class ZstdCompressor final : public Compressor {
 public:
  ZstdCompressor() : context_(ZSTD_createCCtx()) {
    if (context_ == nullptr) throw std::bad_alloc();
    ZSTD_CCtx_setParameter(context_, ZSTD_c_checksumFlag, 1);
  }
  ~ZstdCompressor() override { ZSTD_freeCCtx(context_); }

  Status Compress(std::string_view input, bool last, std::string* output) override {
    ZSTD_inBuffer in{input.data(), input.size(), 0};
    size_t pending = 0;
    do {
      ZSTD_outBuffer out{step_.data(), step_.size(), 0};
      pending = ZSTD_compressStream2(context_, &out, &in, last ? ZSTD_e_end : ZSTD_e_continue);
      if (ZSTD_isError(pending) != 0)
        return Internal("zstd compression failed: {}", ZSTD_getErrorName(pending));
      output->append(step_, 0, out.pos);
    } while (in.pos < in.size || (last && pending != 0));
    return OkStatus();
  }

 private:
  ZSTD_CCtx* const context_;
  std::string step_ = std::string(kCompressorStepBytes, '\0');
};

class GzipDecompressor final : public Decompressor {
 public:
  GzipDecompressor() {
    if (inflateInit2(&stream_, kGzipWindowBits) != Z_OK) throw std::bad_alloc();
  }
  ~GzipDecompressor() override { inflateEnd(&stream_); }

  StatusOr<std::string> Decompress(std::string_view* input, size_t max_bytes) override {
    std::string output(max_bytes, '\0');
    SetZlibOutput(&stream_, &output);
    do {
      if (complete_ && input->empty()) break;
      if (complete_) inflateReset(&stream_);
      const size_t offered = SetZlibInput(&stream_, *input);
      const int result = inflate(&stream_, Z_NO_FLUSH);
      if (result != Z_OK && result != Z_STREAM_END && result != Z_BUF_ERROR) {
        return InvalidArgument("the gzip data is corrupt ({})",
                               stream_.msg != nullptr ? stream_.msg : zError(result));
      }
      input->remove_prefix(offered - stream_.avail_in);
      complete_ = result == Z_STREAM_END;
    } while (!input->empty() && stream_.avail_out > 0);
    output.resize(max_bytes - stream_.avail_out);
    return output;
  }

 private:
  z_stream stream_ = {};
};

class ZstdDecompressor final : public Decompressor {
 public:
  ZstdDecompressor() : context_(ZSTD_createDCtx()) {
    if (context_ == nullptr) throw std::bad_alloc();
  }
  ~ZstdDecompressor() override { ZSTD_freeDCtx(context_); }

  StatusOr<std::string> Decompress(std::string_view* input, size_t max_bytes) override {
    std::string output(max_bytes, '\0');
    ZSTD_inBuffer in{input->data(), input->size(), 0};
    ZSTD_outBuffer out{output.data(), output.size(), 0};
    do {
      if (complete_ && in.pos == in.size) break;
      const size_t expected = ZSTD_decompressStream(context_, &out, &in);
      if (ZSTD_isError(expected) != 0)
        return InvalidArgument("the zstd data is corrupt ({})", ZSTD_getErrorName(expected));
      complete_ = expected == 0;
    } while (in.pos < in.size && out.pos < out.size);
    input->remove_prefix(in.pos);
    output.resize(out.pos);
    return output;
  }

 private:
  ZSTD_DCtx* const context_;
};

}  // namespace

Compression CompressionOfName(std::string_view name) {
  if (name.ends_with(".gz") || name.ends_with(".gzip")) return Compression::kGzip;
  if (name.ends_with(".zst") || name.ends_with(".zstd")) return Compression::kZstd;
  return Compression::kNone;
}

std::string_view SuffixOf(Compression compression) {
  if (compression == Compression::kNone) return "";
  return compression == Compression::kGzip ? ".gz" : ".zst";
}

std::unique_ptr<Compressor> Compressor::Create(Compression compression) {
  if (compression == Compression::kGzip) return std::make_unique<GzipCompressor>();
  if (compression == Compression::kZstd) return std::make_unique<ZstdCompressor>();
  return nullptr;
}

std::unique_ptr<Decompressor> Decompressor::Create(Compression compression) {
  if (compression == Compression::kGzip) return std::make_unique<GzipDecompressor>();
  if (compression == Compression::kZstd) return std::make_unique<ZstdDecompressor>();
  return nullptr;
}

}  // namespace sixfold::cloud
