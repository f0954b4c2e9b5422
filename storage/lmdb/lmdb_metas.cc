#include "storage/lmdb/lmdb_metas.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "core/base/bytes.h"
#include "core/base/unique_fd.h"
#include "storage/lmdb/lmdb_env.h"

namespace sixfold::storage {

namespace {

constexpr size_t kMetaPageBytes = 4096;
constexpr uint16_t kMetaFlag = 0x08;
constexpr uint32_t kLmdbMagic = 0xbeefc0de;
constexpr uint32_t kLmdbDataVersion = 1;
constexpr uint16_t kDepthMax = 32;  // The size of the page stack in LMDB's cursors.
constexpr uint64_t kNoPage = ~uint64_t{0};
constexpr size_t kLastPageAt = 136;
constexpr size_t kTxnAt = 144;

bool IsTree(const char* database, uint64_t last_page) {
  const auto depth = LoadFixed<uint16_t>(database + 6);
  const auto root = LoadFixed<uint64_t>(database + 40);
  if (depth > kDepthMax) return false;
  return root == kNoPage || (depth > 0 && root > 1 && root <= last_page);
}

bool IsMeta(std::string_view page, uint64_t number, size_t map_bytes) {
  const char* const at = page.data();
  const auto last_page = LoadFixed<uint64_t>(at + kLastPageAt);
  return LoadFixed<uint64_t>(at) == number && (LoadFixed<uint16_t>(at + 10) & kMetaFlag) != 0 &&
         LoadFixed<uint32_t>(at + 16) == kLmdbMagic &&
         LoadFixed<uint32_t>(at + 20) == kLmdbDataVersion &&
         LoadFixed<uint32_t>(at + 40) == kMetaPageBytes && last_page >= 1 &&
         last_page < map_bytes / kMetaPageBytes && IsTree(at + 40, last_page) &&
         IsTree(at + 88, last_page);
}

/// Makes the other meta page a copy of the one that transaction `txn` wrote.
void DuplicateMeta(uint64_t txn, std::string* pages) {
  const uint64_t number = txn % 2, other = 1 - number;
  char* const copy = pages->data() + other * kMetaPageBytes;
  std::memcpy(copy, pages->data() + number * kMetaPageBytes, kMetaPageBytes);
  StoreFixed(copy, other);
  StoreFixed<uint64_t>(copy + kTxnAt, txn == 0 ? 0 : txn - 1);
}

}  // namespace

Status CheckLmdbMetas(const std::string& path, size_t map_bytes) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid() && errno == ENOENT) return OkStatus();
  if (!file.valid()) return ErrnoStatus(errno, "open " + path);
  char pages[2 * kMetaPageBytes];
  const ssize_t got = ::pread(file.get(), pages, sizeof(pages), 0);
  if (got < 0) return ErrnoStatus(errno, "read " + path);
  if (got == 0) return OkStatus();
  if (got < static_cast<ssize_t>(sizeof(pages)))
    return Corrupt("{} is truncated to {} bytes", path, got);
  for (uint64_t n = 0; n < 2; ++n) {
    if (!IsMeta({pages + n * kMetaPageBytes, kMetaPageBytes}, n, map_bytes))
      return Corrupt("{}: meta page {} is corrupt", path, n);
  }
  return OkStatus();
}

StatusOr<std::string> ReadLmdbMetasAsOf(const LmdbEnv& env, size_t txn) {
  std::string pages(2 * kMetaPageBytes, '\0');
  const uint64_t number = txn % 2;
  char* const meta = pages.data() + number * kMetaPageBytes;
  const auto at = static_cast<off_t>(number * kMetaPageBytes);
  const ssize_t got = ::pread(env.file(), meta, kMetaPageBytes, at);
  if (got != static_cast<ssize_t>(kMetaPageBytes))
    return ErrnoStatus(errno, "read " + env.directory());
  // The second transaction after `txn` overwrites this page. It cannot begin before the first one
  // has ended.
  if (env.last_txn_id() != txn || LoadFixed<uint64_t>(meta + kTxnAt) != txn)
    return Unavailable("cannot copy the meta pages of {}: a newer transaction has committed",
                       env.directory());
  DuplicateMeta(txn, &pages);
  ClearLayerList(&pages);
  return pages;
}

std::string BranchLmdbMetas(std::string_view metas) {
  std::string pages(metas);
  const auto txn = std::max(LoadFixed<uint64_t>(pages.data() + kTxnAt),
                            LoadFixed<uint64_t>(pages.data() + kMetaPageBytes + kTxnAt));
  char* const free_list = pages.data() + txn % 2 * kMetaPageBytes + 40;
  std::memset(free_list + 6, 0, 34);  // The depth, the page counts and the entry count.
  StoreFixed(free_list + 40, kNoPage);
  DuplicateMeta(txn, &pages);
  return pages;
}

uint64_t PageCountFromLmdbMetas(std::string_view metas) {
  return LoadFixed<uint64_t>(metas.data() + kLastPageAt) + 1;
}

}  // namespace sixfold::storage
