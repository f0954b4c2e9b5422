// PagedRows: rows in a spill file that are read by their number. The pages that were read last stay
// in memory, so several places that each move on slowly read the file once each.
//
// First all rows are appended, then they are read. Errors: those of SpillFile, and 1317.
#pragma once

#include <memory>
#include <vector>

#include "core/exec/operators/rows/row_store.h"
#include "core/exec/operators/rows/spill_file.h"

namespace sixfold::exec {

class PagedRows {
 public:
  /// So many rows can be looked at together.
  static constexpr size_t kPagesKeptMin = 4;

  PagedRows(Execution& execution, uint32_t width);

  uint32_t width() const { return width_; }
  size_t size() const { return file_.rows(); }
  void Append(const types::Value* row);
  /// The values stay until kPagesKeptMin other rows have been asked for.
  const types::Value* row(size_t i);

 private:
  struct Page {
    size_t first_row = 0;
    uint64_t position = 0;           // in the file, bytes
    uint64_t used_at = 0;            // by the count of turns_
    std::unique_ptr<RowStore> rows;  // null: not in memory
  };

  void TurnTo(size_t row);
  void Read(size_t number);
  void MakeRoom();

  Execution& execution_;
  const uint32_t width_;
  SpillFile file_;
  std::vector<Page> pages_;
  std::vector<Page*> kept_;
  uint64_t kept_bytes_ = 0;
  Page* current_ = nullptr;
  uint64_t turns_ = 0;
};

}  // namespace sixfold::exec
