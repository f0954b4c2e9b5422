// The history window of a base: the moments of the last `history_seconds` at which its rows can
// still be read (past_view.h). The file `moments` lists them (docs/formats/base.md).
//
// Invariants:
//  1. Moments ascend by LSN and by time.
//  2. A moment is durable in the list before any group drains beyond it, and drains keep what the
//     listed ones see.
//  3. They leave the list at its front only: so a group's window floor tells a reader with an old
//     list which ones are gone.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"

namespace sixfold::storage {

/// At this time the AZ showed all up to this LSN.
struct Moment {
  int64_t wall_us = 0;  // since 1970 UTC
  Lsn lsn;
  bool operator==(const Moment&) const = default;
};

/// A long window has them further apart than a second: the list is written at each drain.
inline constexpr size_t kMomentsAWindow = 4096;

/// `listed`, then those of `coming` that no group has drained beyond (`applied`: the furthest),
/// beginning with the last one at or before `start_us`.
std::vector<Moment> MoveWindow(std::vector<Moment> listed, const std::vector<Moment>& coming,
                               Lsn applied, int64_t start_us);

std::string EncodeMoments(const std::vector<Moment>& moments);
/// DataLoss where the bytes are not what was written.
StatusOr<std::vector<Moment>> DecodeMoments(std::string_view bytes);
/// Empty where the base has no window.
StatusOr<std::vector<Moment>> LoadMoments(const std::string& base_directory);
/// Durable when it returns.
Status StoreMoments(const std::string& base_directory, const std::vector<Moment>& moments);

}  // namespace sixfold::storage
