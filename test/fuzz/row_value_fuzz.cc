// Fuzzes the values stored in the base store: row values, and buckets of long
// keys. The input is the length of a key, the key and the value.
#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "storage/copy/format/row_value.h"
#include "storage/lmdb/version_key.h"
#include "test/fuzz/input.h"

namespace sixfold::storage {
namespace {

constexpr size_t kSummedFrom = 5;

void TryRow(std::string_view key, std::string value) {
  (void)DecodeRowValue(key, value);
  if (value.size() < kSummedFrom) return;
  const uint64_t seed = Checksum64(key) + static_cast<uint8_t>(value[0]);
  StoreFixed(value.data() + 1,
             static_cast<uint32_t>(Checksum64(std::string_view(value).substr(kSummedFrom), seed)));
  auto version = DecodeRowValue(key, value);
  if (version.ok()) (void)EncodeRowValue(key, *version);
}

}  // namespace
}  // namespace sixfold::storage

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold::storage;
  sixfold::fuzz::Input input(data, size);
  const std::string key(input.Bytes(input.Take<uint8_t>()));
  const std::string value(input.rest());
  TryRow(key, value);
  std::vector<BucketEntry> entries;
  if (!ParseBucket(value, &entries)) return 0;
  for (const BucketEntry& entry : entries) {
    TryRow(entry.suffix, std::string(entry.payload));
  }
  return 0;
}
