#include "storage/client/mapped_volume_history.h"

#include <algorithm>

#include "storage/client/commit_time_index.h"
#include "storage/client/read_view.h"
#include "storage/client/window_locator.h"
#include "storage/copy/history/changed_keys.h"
#include "storage/copy/history/past_view.h"

namespace sixfold::storage {
namespace {

// Changed keys are read in slices, so that no read transaction is open while they are visited.
constexpr size_t kBaseKeysPerSlice = 8'192;
constexpr size_t kRecentKeysPerSlice = 32'768;

StatusOr<CommitPoint> EarliestPoint(const AzWindow& window, CommitTimeIndex& index) {
  const Lsn lsn = window.readable_from;
  const bool complete = lsn == window.floor.lsn;
  if (complete && !window.floor.initial) return CommitPoint{lsn, window.floor.time_us};
  // An initial floor precedes the index row of its own batch. History is lost at a checkpoint,
  // which ends after the index row of its last batch.
  ASSIGN_OR_RETURN(const auto rows, index.AroundLsn(lsn));
  if (!complete && rows.before.has_value())
    return CommitPoint{lsn, std::max(rows.before->time_us, window.floor.time_us)};
  return CommitPoint{lsn, rows.after.has_value() ? rows.after->time_us : window.floor.time_us};
}

/// Adds the keys of the recent layer to a slice that starts at `begin`, and may shorten the slice.
Status AddRecentChanges(ReadState& state, Lsn since, Lsn now, std::string_view begin,
                        std::string_view end, ChangedKeySlice* slice) {
  if (!state.reads_recent) return OkStatus();
  const std::string limit = slice->resume.value_or(std::string(end));
  const auto cursor = state.envs->recent->NewCursor();
  cursor->set_range(begin, limit);
  RETURN_IF_ERROR(cursor->Renew(now));
  RETURN_IF_ERROR(cursor->SeekForward(begin));
  for (size_t read = 0; cursor->valid() && (limit.empty() || cursor->key() < limit); ++read) {
    if (read == kRecentKeysPerSlice) {
      slice->resume = cursor->key();
      std::erase_if(slice->keys, [&](const std::string& key) { return key >= *slice->resume; });
      break;
    }
    if (cursor->version().lsn > since) slice->keys.emplace_back(cursor->key());
    RETURN_IF_ERROR(cursor->Next());
  }
  return OkStatus();
}

/// Returns the first changed keys in [begin, end), sorted and distinct.
StatusOr<ChangedKeySlice> ReadChangedSlice(MappedVolumeReader& reader, std::string_view pinned_az,
                                           Lsn since, Lsn now, std::string_view begin,
                                           std::string_view end) {
  ASSIGN_OR_RETURN(AzMaps* const az, WindowLocator(reader, pinned_az).AzWithHistory(since, now));
  MappedReadView view(reader, MappedReadView::Mode::kWindow);
  RETURN_IF_ERROR(view.RenewIn(*az, now));
  auto slice = ReadChangedKeys(*view.state().base, since, begin, end, kBaseKeysPerSlice);
  RETURN_IF_ERROR(view.Reported(slice.status()));
  RETURN_IF_ERROR(view.Reported(AddRecentChanges(view.state(), since, now, begin, end, &*slice)));
  RETURN_IF_ERROR(view.Verify());
  std::vector<std::string>& keys = slice->keys;
  std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return slice;
}

}  // namespace

StatusOr<CommitPoint> MappedVolumeHistory::Earliest(Lsn now) {
  ASSIGN_OR_RETURN(const AzWindow window, WindowLocator(reader_, pinned_az_).Find(now));
  MappedReadView view(reader_);
  RETURN_IF_ERROR(view.RenewIn(*window.az, kMaxLsn));
  CommitTimeIndex index(view);
  ASSIGN_OR_RETURN(const CommitPoint earliest, EarliestPoint(window, index));
  RETURN_IF_ERROR(view.Verify());
  return earliest;
}

/// If the floor advances during the call and index rows are removed, the result may be too low. It
/// is then below the new floor as well, so it cannot be read.
StatusOr<Lsn> MappedVolumeHistory::LsnAt(int64_t time_us, Lsn now) {
  ASSIGN_OR_RETURN(const AzWindow window, WindowLocator(reader_, pinned_az_).Find(now));
  MappedReadView view(reader_);
  RETURN_IF_ERROR(view.RenewIn(*window.az, kMaxLsn));
  CommitTimeIndex index(view);
  ASSIGN_OR_RETURN(const CommitPoint earliest, EarliestPoint(window, index));
  if (time_us < earliest.time_us || now < earliest.lsn) {
    return MakeStatus(StatusCode::kOutOfRange,
                      "the requested time is before the start of the backtrack window");
  }
  ASSIGN_OR_RETURN(const auto rows, index.AroundTime(time_us));
  RETURN_IF_ERROR(view.Verify());
  if (!rows.after.has_value()) return now;
  return std::clamp(rows.before.value_or(earliest).lsn, earliest.lsn, now);
}

StatusOr<std::unique_ptr<ReadView>> MappedVolumeHistory::OpenPastView(Lsn lsn) {
  auto view = std::make_unique<MappedReadView>(reader_, MappedReadView::Mode::kWindow);
  view->PinTo(pinned_az_);
  RETURN_IF_ERROR(view->Renew(lsn));
  return view;
}

Status MappedVolumeHistory::VisitChangedKeys(Lsn since, Lsn now, std::string_view begin,
                                             std::string_view end, const KeyVisitor& visit) {
  if (since > now) return InvalidArgument("LSN {} is after the current LSN {}", since, now);
  std::optional<std::string> position(std::max(begin, kLocalKeysEnd));
  while (position.has_value() && (end.empty() || *position < end)) {
    ASSIGN_OR_RETURN(ChangedKeySlice slice,
                     ReadChangedSlice(reader_, pinned_az_, since, now, *position, end));
    for (const std::string& key : slice.keys) {
      ASSIGN_OR_RETURN(const bool more, visit(key));
      if (!more) return OkStatus();
    }
    position = std::move(slice.resume);
  }
  return OkStatus();
}

StatusOr<uint64_t> MappedVolumeHistory::Bytes() {
  ASSIGN_OR_RETURN(const AzWindow window, WindowLocator(reader_, pinned_az_).Find(Lsn()));
  MappedReadView view(reader_);
  RETURN_IF_ERROR(view.RenewIn(*window.az, kMaxLsn));
  return PastView(*view.state().base).Bytes();
}

}  // namespace sixfold::storage
