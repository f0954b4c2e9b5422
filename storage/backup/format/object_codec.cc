#include "storage/backup/format/object_codec.h"

#include <zstd.h>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/checksum.h"

namespace sixfold::storage::backup {

namespace {

constexpr std::string_view kEnvelopeMagic = "SXFBACKP";
constexpr uint16_t kEnvelopeVersion = 1;
constexpr uint16_t kZstandardCodec = 1;
constexpr size_t kEnvelopeHeaderBytes = 24;
constexpr size_t kEnvelopeChecksumBytes = 8;
constexpr uint64_t kMaxBodyBytes = uint64_t{2} << 30;
constexpr int kCompressionLevel = 1;  // The backup shares its CPUs with the database.

}  // namespace

std::string SealObject(std::string_view name, std::string_view body) {
  CHECK_LE(body.size(), kMaxBodyBytes);
  std::string stored(kEnvelopeMagic);
  PutFixed(&stored, kEnvelopeVersion);
  PutFixed(&stored, kZstandardCodec);
  PutFixed<uint32_t>(&stored, 0);
  PutFixed<uint64_t>(&stored, body.size());
  const size_t bound = ZSTD_compressBound(body.size());
  stored.resize(kEnvelopeHeaderBytes + bound);
  const size_t compressed = ZSTD_compress(stored.data() + kEnvelopeHeaderBytes, bound, body.data(),
                                          body.size(), kCompressionLevel);
  CHECK(!ZSTD_isError(compressed));
  stored.resize(kEnvelopeHeaderBytes + compressed);
  PutFixed(&stored, Checksum64(stored, Checksum64(name)));
  return stored;
}

StatusOr<std::string> UnsealObject(std::string_view name, std::string_view stored) {
  if (stored.size() < kEnvelopeHeaderBytes + kEnvelopeChecksumBytes)
    return Corrupt("it is truncated to {} bytes", stored.size());
  const std::string_view covered = stored.substr(0, stored.size() - kEnvelopeChecksumBytes);
  if (LoadFixed<uint64_t>(covered.data() + covered.size()) != Checksum64(covered, Checksum64(name)))
    return Corrupt("its checksum does not match, so it is damaged or truncated");
  ByteReader reader(covered);
  if (reader.Bytes(kEnvelopeMagic.size()) != kEnvelopeMagic)
    return Corrupt("it is not a Sixfold backup object");
  const auto version = reader.Fixed<uint16_t>();
  const auto codec = reader.Fixed<uint16_t>();
  const auto key_id = reader.Fixed<uint32_t>();
  const auto size = reader.Fixed<uint64_t>();
  if (version != kEnvelopeVersion || codec != kZstandardCodec || key_id != 0)
    return FailedPrecondition("it was written by a newer release; upgrade Sixfold to read it");
  if (size > kMaxBodyBytes) return Corrupt("its size of {} bytes is invalid", size);
  std::string body(size, '\0');
  if (ZSTD_decompress(body.data(), size, reader.rest().data(), reader.remaining()) != size)
    return Corrupt("it cannot be decompressed");
  return body;
}

Status MissingObject(const ObjectStore& store, std::string_view name) {
  return Corrupt("backup object {}/{} is missing", store.url(), name);
}

StatusOr<std::string> LoadBody(ObjectStore& store, const std::string& name) {
  const StatusOr<std::string> stored = store.Get(name);
  if (absl::IsNotFound(stored.status())) return MissingObject(store, name);
  RETURN_IF_ERROR(stored.status());
  StatusOr<std::string> body = UnsealObject(name, *stored);
  if (body.ok()) return body;
  return WithContext(body.status(),
                     fmt::format("cannot use backup object {}/{}", store.url(), name));
}

}  // namespace sixfold::storage::backup
