#include "storage/copy/split/group_move.h"

#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {
namespace {

struct MovedSlice {
  uint64_t hash = 0;
  size_t bytes = 0;
  std::string next;  // The first key after the slice, or empty if it reaches the end.
};

/// Hashes the rows in [begin, end), but stops after it has read about `bytes`.
StatusOr<MovedSlice> HashMovedSlice(const BaseGroup& group, std::string_view begin,
                                    std::string_view end, size_t bytes) {
  ASSIGN_OR_RETURN(const auto read, group.BeginRead());
  MovedSlice slice;
  const RowVisitor add = [&](std::string_view key, std::string_view value,
                             Lsn lsn) -> StatusOr<bool> {
    slice.hash = Checksum64(value, Checksum64(key, slice.hash ^ lsn.value()));
    return true;
  };
  const EntryVisitor count = [&](std::string_view stored, size_t more) {
    if (slice.bytes > bytes) slice.next = stored;
    slice.bytes += more;
    return slice.next.empty();
  };
  RETURN_IF_ERROR(VisitRows(read->get(), group.tables(), begin, end, add, nullptr, count));
  return slice;
}

}  // namespace

StatusOr<std::unique_ptr<GroupMove>> GroupMove::Begin(std::shared_ptr<BaseGroup> from,
                                                      const GroupRange& range,
                                                      const std::string& directory,
                                                      const Uuid& volume, size_t map_bytes) {
  // A move is a split at the group's first possible key, whose new group gets the same id.
  const GroupChange whole{.lsn = Lsn(range.id.value()),
                          .group = range.id,
                          .key = range.begin.empty() ? std::string(1, '\0') : range.begin};
  std::unique_ptr<GroupMove> move(new GroupMove(std::move(from), range));
  ASSIGN_OR_RETURN(move->copy_,
                   GroupSplit::Split(*move->from_, range, whole, directory, volume, map_bytes));
  return move;
}

StatusOr<size_t> GroupMove::Step(size_t bytes) {
  return copy_->complete() ? VerifySome(bytes) : copy_->Step(bytes);
}

StatusOr<size_t> GroupMove::VerifySome(size_t bytes) {
  CHECK(copy_->complete() && !copy_->out_of_sync());
  ASSIGN_OR_RETURN(const MovedSlice source, HashMovedSlice(*from_, position_, end_, bytes));
  ASSIGN_OR_RETURN(const MovedSlice copied,
                   HashMovedSlice(copy_->into(), position_, LowerEnd(end_, source.next), SIZE_MAX));
  if (copied.hash != source.hash && !SIM_BROKEN(kMoveMissesCheckpoint))
    return Corrupt("the copy of group {} differs from its source", from_->id());
  position_ = source.next;
  verified_ = source.next.empty();
  return source.bytes;
}

}  // namespace sixfold::storage
