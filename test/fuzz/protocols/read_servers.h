// The volume and the operations of remote_read_fuzz, which first_inputs.cc also uses to record its
// seeds.
#pragma once

#include "storage/remote/test_servers.h"

namespace sixfold::fuzz {

inline constexpr uint8_t kRemoteReaderOperations = 8;

/// Returns the server "a", whose volume has rows in the base store and in the recent layer. It is
/// created once, so callers must not change the rows.
inline storage::remote::TestServers& FilledReadServers() {
  static storage::remote::TestServers servers;
  static bool is_filled = false;
  if (std::exchange(is_filled, true)) return servers;
  servers.Fill("base", 10, 5);
  servers.volume().Checkpoint();
  servers.Fill("row", 10, 5);
  servers.Add("a", "a", {.evaluate = [](const auto&) { return "result"; }, .apply_wait_us = 0});
  return servers;
}

/// Performs one of the operations that send a request, and ignores its errors.
inline void UseRemoteReader(storage::remote::RemoteVolumeReader& reader, uint8_t operation) {
  using storage::remote::TestServers;
  const Lsn lsn = reader.Progress().applied;
  const auto view = reader.OpenView(lsn);
  if (!view.ok()) return;
  storage::RowView row;
  switch (operation % kRemoteReaderOperations) {
    case 0:
      return (*view)->Get("row00002", &row).IgnoreError();
    case 1:
      return (*view)->Prefetch(std::vector<std::string>{"base00003", "row00004"});
    case 2:
      return TestServers::Scan(**view).IgnoreError();
    case 3:
      return TestServers::Scan(**view, {}, /*backward=*/true).IgnoreError();
    case 4:
      return reader.FollowChanges().IgnoreError();
    case 5:
      return reader.RenewLeases();
    case 6:
      return reader.Size().IgnoreError();
    default:
      return reader.Evaluate({lsn, {"row", "s"}, "request"}).IgnoreError();
  }
}

}  // namespace sixfold::fuzz
