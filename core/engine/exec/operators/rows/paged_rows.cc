#include "core/engine/exec/operators/rows/paged_rows.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/engine/plan/execution_environment.h"

namespace sixfold::exec {

namespace {
/// A page ends with the row that reaches this size, so most pages take one read of the file.
constexpr uint64_t kRowPageBytes = uint64_t{60} << 10;
/// The minimum cache size, however small tmp_table_size is. Rereading a page for every row would be
/// far too slow.
constexpr uint64_t kMinPageCacheBytes = uint64_t{4} << 20;
}  // namespace

PagedRows::PagedRows(Execution& execution, uint32_t width)
    : execution_(execution), width_(width), file_(execution, width) {}

void PagedRows::Append(const types::Value* row) {
  DCHECK(current_ == nullptr);
  if (pages_.empty() || file_.bytes() - pages_.back().position >= kRowPageBytes)
    pages_.push_back({size(), file_.bytes(), 0, nullptr});
  file_.Append(row);
}

const types::Value* PagedRows::row(size_t i) {
  const bool is_here = current_ != nullptr && i >= current_->first_row &&
                       i < current_->first_row + current_->rows->size();
  if (!is_here) SwitchToPageOf(i);
  return current_->rows->row(i - current_->first_row);
}

void PagedRows::SwitchToPageOf(size_t row) {
  CHECK(row < size(), "row {} of {}", row, size());
  const auto page = std::ranges::upper_bound(pages_, row, {}, &Page::first_row) - 1;
  if (page->rows == nullptr) Read(static_cast<size_t>(page - pages_.begin()));
  page->used_at = ++access_counter_;
  current_ = &*page;
}

void PagedRows::Read(size_t number) {
  execution_.environment().CheckInterrupted();
  EvictPages();
  Page& page = pages_[number];
  const size_t end = number + 1 < pages_.size() ? pages_[number + 1].first_row : size();
  auto rows = std::make_unique<RowStore>(width_);
  SpillFile::Reader reader(file_, page.position);
  std::vector<types::Value> values(width_);
  Arena arena;
  for (size_t i = page.first_row; i < end; i++) {
    const bool is_there = reader.Next(values.data(), &arena);
    CHECK(is_there, "row {} of {}", i, size());
    rows->Append(values.data());
  }
  cached_bytes_ += rows->bytes();
  page.rows = std::move(rows);
  cached_pages_.push_back(&page);
}

void PagedRows::EvictPages() {
  const uint64_t bytes_max = std::max(kMinPageCacheBytes, execution_.SpillBytes() / 4);
  while (cached_pages_.size() >= kMinCachedPages && cached_bytes_ > bytes_max) {
    const auto oldest = std::ranges::min_element(cached_pages_, {}, &Page::used_at);
    cached_bytes_ -= (*oldest)->rows->bytes();
    (*oldest)->rows.reset();
    cached_pages_.erase(oldest);
  }
}

}  // namespace sixfold::exec
