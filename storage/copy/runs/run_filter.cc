#include "storage/copy/runs/run_filter.h"

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/checksum.h"

namespace sixfold::storage {

namespace {

constexpr size_t kFilterLineBytes = 64;
constexpr size_t kFilterWords = 7;
constexpr size_t kFilterBitsBytes = kFilterWords * sizeof(uint64_t);
constexpr size_t kKeysPerFilterLine = 40;
constexpr size_t kHashBitsPerWord = 6;

size_t FilterLineOffset(uint64_t hash, size_t filter_bytes) {
  return (hash >> kFilterWords * kHashBitsPerWord) % (filter_bytes / kFilterLineBytes) *
         kFilterLineBytes;
}

uint64_t FilterBit(uint64_t hash, size_t word) {
  return uint64_t{1} << (hash >> word * kHashBitsPerWord) % 64;
}

uint64_t FilterLineChecksum(std::string_view name, std::string_view filter, size_t offset) {
  return Checksum64(filter.substr(offset, kFilterBitsBytes),
                    Checksum64(name) + (filter.size() << 32) + offset);
}

}  // namespace

uint64_t RunFilterHash(std::string_view key) { return Checksum64(key); }

std::string BuildRunFilter(std::string_view name, std::span<const uint64_t> hashes) {
  CHECK(!hashes.empty());
  std::string filter(((hashes.size() - 1) / kKeysPerFilterLine + 1) * kFilterLineBytes, '\0');
  for (const uint64_t hash : hashes) {
    char* word = &filter[FilterLineOffset(hash, filter.size())];
    for (size_t i = 0; i < kFilterWords; ++i, word += sizeof(uint64_t))
      StoreFixed(word, LoadFixed<uint64_t>(word) | FilterBit(hash, i));
  }
  for (size_t offset = 0; offset < filter.size(); offset += kFilterLineBytes)
    StoreFixed(&filter[offset + kFilterBitsBytes], FilterLineChecksum(name, filter, offset));
  return filter;
}

bool RunFilterMayContain(std::string_view name, std::string_view filter, uint64_t hash) {
  if (filter.size() < kFilterLineBytes) return true;
  const size_t offset = FilterLineOffset(hash, filter.size());
  uint64_t missing = 0;
  for (size_t i = 0; i < kFilterWords; ++i)
    missing |= FilterBit(hash, i) & ~LoadFixed<uint64_t>(&filter[offset + i * sizeof(uint64_t)]);
  return missing == 0 || LoadFixed<uint64_t>(&filter[offset + kFilterBitsBytes]) !=
                             FilterLineChecksum(name, filter, offset);
}

bool RunFilterHasName(std::string_view name, std::string_view filter) {
  return filter.size() >= kFilterLineBytes &&
         LoadFixed<uint64_t>(&filter[kFilterBitsBytes]) == FilterLineChecksum(name, filter, 0);
}

}  // namespace sixfold::storage
