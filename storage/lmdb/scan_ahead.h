// ScanAhead: asks the kernel for the pages that a scan comes to next. Maps of bases are read with
// single rows in mind (MDB_NORDAHEAD), so that a scan of what is not in memory would wait for one
// page of 4 KiB after the other. Where its pages are in memory it costs a look at a few of them now
// and then.
#pragma once

#include <cstdint>
#include <string_view>

struct MDB_txn;

namespace sixfold::storage {

class ScanAhead {
 public:
  /// The scan, forward through a table whose keys compare as bytes, is at this key in the map.
  void At(MDB_txn* txn, std::string_view table, std::string_view key) {
    const uintptr_t page = reinterpret_cast<uintptr_t>(key.data()) / kPageBytes;
    if (page == page_) [[likely]]
      return;
    page_ = page;
    if (++leaves_ == next_) [[unlikely]]
      Ask(txn, table, key);
  }
  /// It begins anew somewhere else.
  void Reset() { *this = ScanAhead(); }

 private:
  static constexpr uintptr_t kPageBytes = 4096;
  static constexpr uint32_t kFirstLeaves = 16;  // shorter scans are left alone

  void Ask(MDB_txn* txn, std::string_view table, std::string_view key);

  uintptr_t page_ = 0;
  uint32_t leaves_ = 0;  // seen so far
  uint32_t next_ = kFirstLeaves;
  uint32_t interval_ = 512;
  uint64_t asked_to_ = 0;  // the last page that was asked for
};

}  // namespace sixfold::storage
