#include "storage/copy/history/changed_keys.h"

#include <algorithm>
#include <memory>

#include "storage/copy/group/change_index.h"
#include "storage/copy/history/past_view.h"

namespace sixfold::storage {
namespace {

/// Iterates over the ranges of one run, and skips the blocks that have no change above `since`.
class ChangeRunCursor {
 public:
  ChangeRunCursor(const PastView::Group& group, std::string_view run, Lsn since)
      : blocks_(group.txn, group.tables.meta, std::string(kChangeIndexPrefix).append(run)),
        since_(since) {}

  /// Moves to the first range that ends at or after a stored key. Returns false if there is none.
  StatusOr<bool> Seek(std::string_view stored) {
    RETURN_IF_ERROR(blocks_.SeekBackward(std::string(stored) + '\0'));
    if (!blocks_.valid()) RETURN_IF_ERROR(blocks_.SeekForward(stored));
    ASSIGN_OR_RETURN(bool found, EnterBlock());
    while (found && range().last() < stored) {
      ASSIGN_OR_RETURN(found, Next());
    }
    return found;
  }
  StatusOr<bool> Next() {
    ASSIGN_OR_RETURN(const bool found, block_.NextRange());
    if (found) return true;
    RETURN_IF_ERROR(blocks_.Step(true));
    return EnterBlock();
  }
  const ChangeBlock& range() const { return block_; }

 private:
  StatusOr<bool> EnterBlock() {
    while (blocks_.valid()) {
      RETURN_IF_ERROR(block_.Load(blocks_));
      if (block_.newest() > since_) return block_.NextRange();
      RETURN_IF_ERROR(blocks_.Step(true));
    }
    return false;
  }

  PrefixCursor blocks_;
  ChangeBlock block_;
  const Lsn since_;
};

/// Merges the ranges of all runs after an LSN, in the order of their first keys.
class ChangeRunMerge {
 public:
  Status Open(const PastView::Group& group, Lsn since, std::string_view stored) {
    PrefixCursor index(group.txn, group.tables.meta, kChangeIndexPrefix);
    std::string run;
    PutBigEndian64(&run, since.value() + 1);
    RETURN_IF_ERROR(index.SeekForward(run));
    while (index.valid()) {
      if (index.key().size() <= kChangeRunBytes || index.key() < run)
        return Corrupt("a key of the change index is malformed");
      run = index.key().substr(0, kChangeRunBytes);
      auto cursor = std::make_unique<ChangeRunCursor>(group, run, since);
      ASSIGN_OR_RETURN(const bool found, cursor->Seek(stored));
      if (found) heap_.push_back(std::move(cursor));
      run.append(kBucketKeyBytes + 1, '\xff');  // This sorts after all keys of the run.
      RETURN_IF_ERROR(index.SeekForward(run));
    }
    std::ranges::make_heap(heap_, StartsLater);
    return OkStatus();
  }

  bool valid() const { return !heap_.empty(); }
  const ChangeBlock& range() const { return heap_.front()->range(); }
  Status Next() {
    std::ranges::pop_heap(heap_, StartsLater);
    ASSIGN_OR_RETURN(const bool found, heap_.back()->Next());
    if (found) {
      std::ranges::push_heap(heap_, StartsLater);
    } else {
      heap_.pop_back();
    }
    return OkStatus();
  }

 private:
  using Run = std::unique_ptr<ChangeRunCursor>;
  static bool StartsLater(const Run& a, const Run& b) {
    return a->range().first() > b->range().first();
  }

  std::vector<Run> heap_;
};

/// Collects the changed keys in [begin, end), which lies within one group.
class ChangedKeyScan {
 public:
  ChangedKeyScan(const PastView::Group& group, Lsn since, std::string_view begin,
                 std::string_view end, size_t keys_max)
      : group_(group),
        keys_(group.txn, group.tables),
        since_(since),
        begin_(begin),
        end_(end),
        position_(StoredKeyOf(begin)),
        keys_left_(keys_max) {}

  StatusOr<ChangedKeySlice> Run() {
    ChangeRunMerge runs;
    RETURN_IF_ERROR(runs.Open(group_, since_, position_));
    while (runs.valid() && IsBeforeEnd(runs.range().first()) && !slice_.resume.has_value()) {
      RETURN_IF_ERROR(ScanRange(runs.range()));
      RETURN_IF_ERROR(runs.Next());
    }
    return std::move(slice_);
  }

 private:
  bool IsBeforeEnd(std::string_view key) const { return end_.empty() || key < end_; }

  Status ScanRange(const ChangeBlock& range) {
    if (range.last() < position_) return OkStatus();
    RETURN_IF_ERROR(keys_.SeekForward(std::max(range.first(), position_)));
    position_ = range.last() + '\0';
    while (keys_.valid() && keys_.key() < position_ && IsBeforeEnd(keys_.key())) {
      if (keys_left_-- == 0) {
        slice_.resume = keys_.key();
        return OkStatus();
      }
      RETURN_IF_ERROR(keys_.VisitChanges(since_, [this](std::string_view key, Lsn) {
        if (key >= begin_ && IsBeforeEnd(key)) slice_.keys.emplace_back(key);
      }));
      RETURN_IF_ERROR(keys_.Advance());
    }
    return OkStatus();
  }

  const PastView::Group& group_;
  StoredKeyCursor keys_;
  const Lsn since_;
  const std::string_view begin_;
  const std::string_view end_;
  std::string position_;  // The stored keys before this one have been scanned.
  size_t keys_left_;
  ChangedKeySlice slice_;
};

}  // namespace

StatusOr<ChangedKeySlice> ReadChangedKeys(BaseView& view, Lsn since, std::string_view begin,
                                          std::string_view end, size_t keys_max) {
  CHECK_GT(keys_max, 0u);
  RETURN_IF_ERROR(view.RequireHeld(KeySpan{std::string(begin), std::string(end)}));
  std::optional<std::string> next = PastView(view).SkipUnchangedGroups(begin, since);
  if (!next.has_value() || (!end.empty() && *next >= end)) return ChangedKeySlice();
  if (*next != begin) return ChangedKeySlice{.resume = std::move(next)};
  ASSIGN_OR_RETURN(const PastView::Group group, PastView(view).Enter(begin, since));
  RETURN_IF_ERROR(PastView(view).CheckHeld(begin, end));
  const std::string_view scan_end = LowerEnd(end, group.end);
  ASSIGN_OR_RETURN(ChangedKeySlice slice,
                   ChangedKeyScan(group, since, begin, scan_end, keys_max).Run());
  if (!slice.resume.has_value() && scan_end != end) slice.resume = scan_end;
  return slice;
}

}  // namespace sixfold::storage
