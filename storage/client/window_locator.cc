#include "storage/client/window_locator.h"

#include <algorithm>

#include "core/base/sim_hooks.h"
#include "storage/copy/history/past_view.h"

namespace sixfold::storage {

std::vector<AzMaps*> WindowLocator::Azs() const {
  if (pinned_az_.empty()) return reader_.Azs();
  AzMaps* const pinned = reader_.AzNamed(pinned_az_);
  return pinned == nullptr ? std::vector<AzMaps*>() : std::vector{pinned};
}

StatusOr<AzWindow> WindowLocator::Read(AzMaps& az) {
  MappedReadView view(reader_);
  RETURN_IF_ERROR(view.RenewIn(az, kMaxLsn));
  RowView row;
  ASSIGN_OR_RETURN(const bool found, view.Get(kWindowFloorKey, &row));
  RETURN_IF_ERROR(view.Verify());
  if (!found)
    return FailedPrecondition("the volume has no backtrack window; set backtrack_window_s");
  ASSIGN_OR_RETURN(const WindowFloor floor, DecodeWindowFloor(row.value, row.lsn));
  ASSIGN_OR_RETURN(const Lsn readable_from, PastView(*view.state().base).ReadableFrom());
  return AzWindow{&az, floor, std::max(floor.lsn, readable_from)};
}

StatusOr<AzWindow> WindowLocator::FindFirst(Lsn now) {
  Status first_error;
  for (AzMaps* const az : Azs()) {
    if (az->applied() < now) continue;
    auto window = Read(*az);
    if (window.ok() || absl::IsFailedPrecondition(window.status())) return window;
    first_error.Update(window.status());
  }
  if (!first_error.ok()) return first_error;
  return FailedPrecondition("cannot read at LSN {}: no AZ on this host has applied it yet", now);
}

StatusOr<AzWindow> WindowLocator::Find(Lsn now) {
  ASSIGN_OR_RETURN(AzWindow window, FindFirst(now));
  for (AzMaps* const az : Azs()) {
    if (window.readable_from == window.floor.lsn) break;
    if (az == window.az || az->applied() < window.readable_from) continue;
    if (const auto other = Read(*az); other.ok())
      window.readable_from =
          std::clamp(other->readable_from, window.floor.lsn, window.readable_from);
  }
  return window;
}

StatusOr<AzMaps*> WindowLocator::AzWithHistory(Lsn since, Lsn now) {
  ASSIGN_OR_RETURN(const AzWindow window, FindFirst(now));
  if (since >= window.readable_from) return window.az;
  if (since < window.floor.lsn) {
    return MakeStatus(StatusCode::kOutOfRange,
                      "cannot read at LSN {}: the backtrack window begins at LSN {}", since,
                      window.floor.lsn);
  }
  for (AzMaps* const az : Azs()) {
    if (az == window.az || az->applied() < since) continue;
    const auto other = Read(*az);
    if (!other.ok() || other->readable_from > since) continue;
    if (az->applied() >= now) return az;
    return Unavailable("the AZ that has the history since LSN {} lags behind; try again", since);
  }
  return MakeStatus(StatusCode::kOutOfRange,
                    "cannot read at LSN {}: a repair has discarded the history before LSN {} on "
                    "this host; an instance on another host may still have it",
                    since, window.readable_from);
}

}  // namespace sixfold::storage
