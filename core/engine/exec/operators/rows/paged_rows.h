// Random access to rows in a spill file, through a page cache.
#pragma once

#include <memory>
#include <vector>

#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/exec/operators/rows/spill_file.h"

namespace sixfold::exec {

/// Rows in a spill file that can be read by row number. The most recently used pages are cached, so
/// several readers that each advance sequentially read the file only once each.
///
/// All rows must be appended before any is read. Methods throw the errors of SpillFile, and
/// ER_QUERY_INTERRUPTED (1317) if the statement is killed.
class PagedRows {
 public:
  /// The minimum number of cached pages, and thus of rows that can be in use at the same time.
  static constexpr size_t kMinCachedPages = 4;

  PagedRows(Execution& execution, uint32_t width);

  uint32_t width() const { return width_; }
  size_t size() const { return file_.rows(); }
  void Append(const types::Value* row);
  /// Returns row `i`. The values remain valid until kMinCachedPages other rows have been requested.
  const types::Value* row(size_t i);

 private:
  struct Page {
    size_t first_row = 0;
    uint64_t position = 0;           // The byte offset in the file.
    uint64_t used_at = 0;            // The value of `access_counter_` at the last use.
    std::unique_ptr<RowStore> rows;  // Null if the page is not cached.
  };

  void SwitchToPageOf(size_t row);
  void Read(size_t number);
  void EvictPages();

  Execution& execution_;
  const uint32_t width_;
  SpillFile file_;
  std::vector<Page> pages_;
  std::vector<Page*> cached_pages_;
  uint64_t cached_bytes_ = 0;
  Page* current_ = nullptr;
  uint64_t access_counter_ = 0;
};

}  // namespace sixfold::exec
