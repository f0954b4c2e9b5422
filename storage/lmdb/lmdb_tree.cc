#include "storage/lmdb/lmdb_tree.h"

#include <lmdb.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <vector>

#include "core/base/bytes.h"

namespace sixfold::storage {

namespace {

constexpr size_t kTreePageBytes = 4096;
constexpr size_t kPageHeaderBytes = 16;
constexpr size_t kEntryHeaderBytes = 8;
constexpr uint16_t kBranch = 1, kLeaf = 2, kOverflow = 4;
// The flags that give the page type. The others are LMDB's bookkeeping.
constexpr uint16_t kKinds = 0x6f;
constexpr uint16_t kOnOverflowPages = 1;
constexpr unsigned kTableOfTables = 1;
constexpr uint64_t kEmptyTree = ~uint64_t{0};

struct TreeEntry {
  std::string_view key;
  uint64_t page = 0;         // In a branch, the child. In a leaf, the first overflow page or 0.
  uint64_t value_bytes = 0;  // Only in a leaf.
  size_t page_bytes = 0;     // The space that the entry and its offset take in the page.

  /// Returns the number of pages that the value of a leaf entry takes outside the leaf.
  uint64_t overflow_pages() const {
    return page == 0 ? 0 : (kPageHeaderBytes - 1 + value_bytes) / kTreePageBytes + 1;
  }
};

class TreeWalk {
 public:
  TreeWalk(const LmdbEnv& env, std::string_view begin, std::string_view end)
      : env_(env), last_page_(env.used_bytes() / kTreePageBytes - 1), begin_(begin), end_(end) {}

  /// Validates a page and its relevant descendants. Its keys must be in [from, to), where an empty
  /// `to` means no upper bound. After a lost write, the page may still hold the data of another
  /// table.
  Status Check(uint64_t number, size_t levels_left, std::string_view from = "",
               std::string_view to = "") {
    // Work on a copy, because the page may be unreadable, or may change if the tree is corrupt.
    const auto page = std::make_unique<char[]>(kTreePageBytes);
    RETURN_IF_ERROR(Copy(number, kTreePageBytes, page.get()));
    const bool leaf = levels_left == 1;
    std::vector<TreeEntry> entries;
    RETURN_IF_ERROR(Parse(number, page.get(), leaf, &entries));
    const size_t first_compared = leaf ? 0 : 1;
    if (entries.size() > first_compared &&
        (entries[first_compared].key < from || (!to.empty() && entries.back().key >= to)))
      return Corrupt("page {} holds keys outside its parent's range", number);
    for (size_t i = 0; i < entries.size(); ++i) {
      if (leaf && entries[i].page != 0) RETURN_IF_ERROR(CheckOverflow(entries[i]));
      if (leaf || !IsWanted(entries, i)) continue;
      RETURN_IF_ERROR(Check(entries[i].page, levels_left - 1, i == 0 ? from : entries[i].key,
                            i + 1 == entries.size() ? to : entries[i + 1].key));
    }
    return OkStatus();
  }

  /// Collects leaf page numbers without reading the leaves.
  Status FindLeaves(uint64_t number, size_t levels_left, size_t max_leaves,
                    std::vector<uint64_t>* leaves) {
    if (leaves->size() >= max_leaves) return OkStatus();
    if (levels_left == 1) {
      leaves->push_back(number);
      return OkStatus();
    }
    char page[kTreePageBytes];
    RETURN_IF_ERROR(Copy(number, kTreePageBytes, page));
    std::vector<TreeEntry> entries;
    RETURN_IF_ERROR(Parse(number, page, /*leaf=*/false, &entries));
    for (size_t i = 0; i < entries.size(); ++i)
      if (IsWanted(entries, i))
        RETURN_IF_ERROR(FindLeaves(entries[i].page, levels_left - 1, max_leaves, leaves));
    return OkStatus();
  }

  /// Replaces the branch page in `*place` by its child that holds `begin`.
  Status DescendToBegin(TreeLeaf* place) const {
    char page[kTreePageBytes];
    RETURN_IF_ERROR(Copy(place->page, kTreePageBytes, page));
    ASSIGN_OR_RETURN(const size_t count, CountEntries(place->page, page, /*leaf=*/false));
    const uint64_t number = place->page;
    const size_t first = CountKeysBelow(page, count, /*leaf=*/false, begin_) - 1;
    for (size_t i = first; i < count; ++i) {
      TreeEntry entry;
      if (!ParseEntryAt(page, i, /*leaf=*/false, &entry))
        return Corrupt("page {}: an entry is out of bounds", number);
      if (i > first && entry.key > begin_) {
        place->end = entry.key;
        break;
      }
      place->page = entry.page;
    }
    return OkStatus();
  }

  /// Returns the number of pages that the entries of these leaves fill if they are packed.
  StatusOr<size_t> CountPackedPages(const std::vector<uint64_t>& leaves) {
    size_t pages = 0, room = 0;
    for (const uint64_t number : leaves) {
      char page[kTreePageBytes];
      RETURN_IF_ERROR(Copy(number, kTreePageBytes, page));
      std::vector<TreeEntry> entries;
      RETURN_IF_ERROR(Parse(number, page, /*leaf=*/true, &entries));
      for (const TreeEntry& entry : entries) {
        if (entry.page_bytes > room) {
          ++pages;
          room = kTreePageBytes - kPageHeaderBytes;
        }
        room -= entry.page_bytes;
      }
    }
    return pages;
  }

  /// A page and the lower bound of its keys.
  struct PageStart {
    std::string key;
    uint64_t page;
  };
  /// Returns the children of adjacent pages on one level, or their entries if the pages are leaves.
  StatusOr<std::vector<PageStart>> Descend(const std::vector<PageStart>& pages, bool leaves) {
    std::vector<PageStart> below;
    for (const PageStart& at : pages) {
      char page[kTreePageBytes];
      RETURN_IF_ERROR(Copy(at.page, kTreePageBytes, page));
      std::vector<TreeEntry> entries;
      RETURN_IF_ERROR(Parse(at.page, page, leaves, &entries));
      for (size_t i = 0; i < entries.size(); ++i)
        below.push_back(
            {!leaves && i == 0 ? at.key : std::string(entries[i].key), entries[i].page});
    }
    return below;
  }

  /// Samples the keys of the range below a page. To be fast, it parses only the entries that it
  /// uses.
  Status Sample(uint64_t number, size_t levels_left, SampleShare share, KeySample* sample) {
    char page[kTreePageBytes];
    RETURN_IF_ERROR(Copy(number, kTreePageBytes, page));
    const bool leaf = levels_left == 1;
    ASSIGN_OR_RETURN(const size_t count, CountEntries(number, page, leaf));
    size_t first = 0, end = count;
    if (share.has_begin) first = CountKeysBelow(page, count, leaf, begin_) - (leaf ? 0 : 1);
    if (share.has_end) end = CountKeysBelow(page, count, leaf, end_);
    if (leaf) share.has_begin = share.has_end = false;
    return share.Divide(first, end, number, [&](size_t i, SampleShare child) {
      TreeEntry entry;
      if (!ParseEntryAt(page, i, leaf, &entry))
        return Corrupt("page {}: an entry is out of bounds", number);
      if (!leaf) return Sample(entry.page, levels_left - 1, child, sample);
      // A page that the range shares with other keys is not charged to it.
      const size_t bytes = end - first == count ? kTreePageBytes / count : entry.page_bytes;
      sample->push_back({std::string(entry.key), child.weight,
                         child.weight * (bytes + entry.overflow_pages() * kTreePageBytes)});
      return OkStatus();
    });
  }

 private:
  Status Copy(uint64_t number, size_t bytes, char* to) const {
    if (number < 2 || number > last_page_) return Corrupt("page number {} is out of range", number);
    const char* const from = static_cast<const char*>(env_.map()) + number * kTreePageBytes;
    if (GuardedMapCall([=] {
          std::memcpy(to, from, bytes);
          return 0;
        }) != 0)
      return Corrupt("page {} cannot be read", number);
    return OkStatus();
  }

  /// Validates the header of a page, and returns its number of entries, which is not 0.
  static StatusOr<size_t> CountEntries(uint64_t number, const char* page, bool leaf) {
    const auto lower = LoadFixed<uint16_t>(page + 12), upper = LoadFixed<uint16_t>(page + 14);
    const uint16_t kind = LoadFixed<uint16_t>(page + 10) & kKinds;
    if (LoadFixed<uint64_t>(page) != number || kind != (leaf ? kLeaf : kBranch) ||
        lower <= kPageHeaderBytes || lower % 2 != 0 || lower > upper || upper > kTreePageBytes)
      return Corrupt("page {} is corrupt", number);
    return (lower - kPageHeaderBytes) / 2;
  }

  /// Parses entry `i` of a page. Returns false if it does not lie within the page.
  static bool ParseEntryAt(const char* page, size_t i, bool leaf, TreeEntry* entry) {
    const size_t offset = LoadFixed<uint16_t>(page + kPageHeaderBytes + 2 * i);
    if (offset < LoadFixed<uint16_t>(page + 14) || offset + kEntryHeaderBytes > kTreePageBytes)
      return false;
    const size_t size = ParseEntry(page + offset, kTreePageBytes - offset, leaf, entry);
    if (offset + size > kTreePageBytes) return false;
    entry->key = {page + offset + kEntryHeaderBytes, LoadFixed<uint16_t>(page + offset + 6)};
    entry->page_bytes = size + sizeof(uint16_t);
    return true;
  }

  /// Returns the number of entries below `key`. The first entry of a branch page is always one of
  /// them.
  static size_t CountKeysBelow(const char* page, size_t count, bool leaf, std::string_view key) {
    size_t low = leaf ? 0 : 1, high = count;
    while (low < high) {
      const size_t middle = (low + high) / 2;
      if (TreeEntry entry; ParseEntryAt(page, middle, leaf, &entry) && entry.key < key) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  static Status Parse(uint64_t number, const char* page, bool leaf,
                      std::vector<TreeEntry>* entries) {
    ASSIGN_OR_RETURN(const size_t count, CountEntries(number, page, leaf));
    size_t bytes = 0;
    for (size_t i = 0; i < count; ++i) {
      TreeEntry entry;
      if (!ParseEntryAt(page, i, leaf, &entry))
        return Corrupt("page {}: an entry is out of bounds", number);
      // The first key of a branch page is ignored: its child covers all smaller keys.
      const size_t first_compared = leaf ? 0 : 1;
      if (entries->size() > first_compared && entry.key <= entries->back().key)
        return Corrupt("page {}: keys are out of order", number);
      entries->push_back(entry);
      bytes += entry.page_bytes - sizeof(uint16_t);
    }
    if (bytes != kTreePageBytes - LoadFixed<uint16_t>(page + 14))
      return Corrupt("page {}: the entry sizes do not match the page header", number);
    return OkStatus();
  }

  /// Parses one entry and returns its size in bytes. It reads at most `room` bytes.
  static size_t ParseEntry(const char* at, size_t room, bool leaf, TreeEntry* entry) {
    const uint64_t low = LoadFixed<uint16_t>(at), high = LoadFixed<uint16_t>(at + 2);
    const uint64_t flags = LoadFixed<uint16_t>(at + 4);
    size_t size = kEntryHeaderBytes + LoadFixed<uint16_t>(at + 6);
    if (!leaf) {
      entry->page = low | high << 16 | flags << 32;
    } else if (entry->value_bytes = low | high << 16; (flags & kOnOverflowPages) == 0) {
      size += entry->value_bytes;
    } else {
      if (size + sizeof(uint64_t) <= room) entry->page = LoadFixed<uint64_t>(at + size);
      size += sizeof(uint64_t);
    }
    return size + size % 2;
  }

  Status CheckOverflow(const TreeEntry& entry) const {
    char header[kPageHeaderBytes];
    RETURN_IF_ERROR(Copy(entry.page, sizeof(header), header));
    const uint64_t pages = entry.overflow_pages();
    if (LoadFixed<uint64_t>(header) != entry.page ||
        (LoadFixed<uint16_t>(header + 10) & kKinds) != kOverflow ||
        LoadFixed<uint32_t>(header + 12) != pages || entry.page + pages - 1 > last_page_)
      return Corrupt("overflow page {} is corrupt", entry.page);
    return OkStatus();
  }

  /// Returns true if child `i` overlaps the key range or is adjacent to a child that does.
  bool IsWanted(const std::vector<TreeEntry>& entries, size_t i) const {
    const bool ends_before = i + 2 < entries.size() && entries[i + 2].key <= begin_;
    const bool begins_after = i > 1 && !end_.empty() && entries[i - 1].key >= end_;
    return !ends_before && !begins_after;
  }

  const LmdbEnv& env_;
  const uint64_t last_page_;
  const std::string_view begin_, end_;
};

/// The root page and the depth of a table's tree. An empty tree has 0 levels.
struct TreeRoot {
  uint64_t page = 0;
  size_t levels = 0;
};

StatusOr<TreeRoot> RootOf(const LmdbEnv& env, MDB_txn* txn, std::string_view table) {
  if (env.map() == nullptr)
    return Unavailable("cannot find the memory mapping of {}", env.directory());
  MDB_cursor* cursor = nullptr;
  if (int code = GuardedCursorOpen(txn, kTableOfTables, &cursor))
    return LmdbStatus(code, "open the table of tables");
  MDB_val key{table.size(), const_cast<char*>(table.data())}, value;
  const int code = GuardedCursorGet(cursor, &key, &value, MDB_SET);
  char record[48] = {};  // A database record, as described in lmdb_metas.h.
  if (code == MDB_SUCCESS && value.mv_size == sizeof(record))
    std::memcpy(record, value.mv_data, sizeof(record));
  mdb_cursor_close(cursor);
  if (code != MDB_SUCCESS) return LmdbStatus(code, "look up a table");
  if (value.mv_size != sizeof(record))
    return Corrupt("table {} has an invalid metadata record", table);
  const TreeRoot root{LoadFixed<uint64_t>(record + 40), LoadFixed<uint16_t>(record + 6)};
  if (root.page == kEmptyTree) return TreeRoot();
  if (root.levels == 0 || root.levels > 32)
    return Corrupt("table {} has {} levels", table, root.levels);
  return root;
}

}  // namespace

Status CheckLmdbTree(const LmdbEnv& env, MDB_txn* txn, std::string_view table,
                     std::string_view begin, std::string_view end) {
  ASSIGN_OR_RETURN(const TreeRoot root, RootOf(env, txn, table));
  if (root.levels == 0) return OkStatus();
  return WithContext(TreeWalk(env, begin, end).Check(root.page, root.levels), env.directory());
}

StatusOr<std::vector<uint64_t>> FindLeafPages(const LmdbEnv& env, MDB_txn* txn,
                                              std::string_view table, std::string_view key,
                                              size_t max_leaves) {
  ASSIGN_OR_RETURN(const TreeRoot root, RootOf(env, txn, table));
  std::vector<uint64_t> leaves;
  if (root.levels != 0)
    RETURN_IF_ERROR(TreeWalk(env, key, "").FindLeaves(root.page, root.levels, max_leaves, &leaves));
  return leaves;
}

StatusOr<TreeLeaf> FindLeaf(MDB_txn* txn, std::string_view table, std::string_view key) {
  const LmdbEnv& env = LmdbEnv::Of(txn);
  ASSIGN_OR_RETURN(const TreeRoot root, RootOf(env, txn, table));
  const TreeWalk walk(env, key, "");
  TreeLeaf leaf{root.page};
  for (size_t level = root.levels; level > 1; --level) RETURN_IF_ERROR(walk.DescendToBegin(&leaf));
  return leaf;
}

StatusOr<uint64_t> EstimateLeafSlackBytes(const LmdbEnv& env, MDB_txn* txn,
                                          std::string_view table) {
  constexpr size_t kSampledLeaves = 512;
  ASSIGN_OR_RETURN(const auto leaves, FindLeafPages(env, txn, table, "", SIZE_MAX));
  std::vector<uint64_t> sample(std::min(leaves.size(), kSampledLeaves));
  if (sample.empty()) return 0;
  for (size_t i = 0; i < sample.size(); ++i) sample[i] = leaves[i * leaves.size() / sample.size()];
  ASSIGN_OR_RETURN(const size_t packed, TreeWalk(env, "", "").CountPackedPages(sample));
  return (sample.size() - packed) * leaves.size() / sample.size() * kTreePageBytes;
}

StatusOr<std::vector<std::string>> SampleKeys(const LmdbEnv& env, MDB_txn* txn,
                                              std::string_view table, size_t min_keys) {
  ASSIGN_OR_RETURN(const TreeRoot root, RootOf(env, txn, table));
  std::vector<std::string> keys;
  if (root.levels == 0) return keys;
  TreeWalk walk(env, "", "");
  std::vector<TreeWalk::PageStart> level = {{"", root.page}};
  for (size_t below = root.levels; below > 0 && level.size() <= min_keys; --below) {
    ASSIGN_OR_RETURN(level, walk.Descend(level, /*leaves=*/below == 1));
  }
  for (size_t i = 1; i < level.size(); ++i) keys.push_back(std::move(level[i].key));
  return keys;
}

Status SampleTreeRange(const LmdbEnv& env, MDB_txn* txn, std::string_view table,
                       std::string_view begin, std::string_view end, SampleShare share,
                       KeySample* sample) {
  ASSIGN_OR_RETURN(const TreeRoot root, RootOf(env, txn, table));
  if (root.levels == 0) return OkStatus();
  share.has_begin = share.has_end = true;
  return TreeWalk(env, begin, end).Sample(root.page, root.levels, share, sample);
}

}  // namespace sixfold::storage
