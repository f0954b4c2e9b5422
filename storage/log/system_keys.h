// Defines the keys that the volume reserves for itself. They start with a zero byte, which is the
// table ID that holds no SQL rows (docs/internals/formats/keyspace.md). System rows are written by
// ordinary commits, so they are replicated, scrubbed and rebuilt like all other rows.
//
// clang-format off
//   key                 contents                              in backups  rewound by a backtrack
//   00 00 01            the window floor                      no          no
//   00 00 02 <time>     the commit time index                 no          no
//   00 00 03            the history of backtracks             no          no
//   00 00 04            set while the window is shortened     no          no
//   00 00 05            the role in a global database         no          no
//   00 00 06            the position in the primary's log     no          no
//   00 00 07            rewritten whenever seeding begins     no          no
//   00 00 08            the placement (storage/placement)     no          no
//   00 00 09 <time>     the clock segments of the window      no          no
//   00 00 10 <writer>   the last commits of another writer    no          no
//   00 00 11            the password of PostgreSQL's readers  no          no
//   00 01               the backtrack in progress, if any     yes         no
//   00 02 <prefix>      a dropped prefix awaiting its purge   yes         yes
//   00 03               the seeding in progress, if any       yes         never present
//   00 04               the engine, unless it is MySQL        yes         never changes
// clang-format on
#pragma once

#include <string_view>

namespace sixfold::storage {

/// Keys below this one are local: they describe this volume's own history, and have no meaning in a
/// volume that is restored from it.
inline constexpr std::string_view kLocalKeysEnd{"\0\1", 2};

inline constexpr std::string_view kWindowFloorKey{"\0\0\1", 3};
inline constexpr std::string_view kCommitTimePrefix{"\0\0\2", 3};
inline constexpr std::string_view kBacktrackHistoryKey{"\0\0\3", 3};
inline constexpr std::string_view kWindowShortenedKey{"\0\0\4", 3};
inline constexpr std::string_view kGlobalRoleKey{"\0\0\5", 3};
inline constexpr std::string_view kGlobalPositionKey{"\0\0\6", 3};
inline constexpr std::string_view kLastSeedingKey{"\0\0\7", 3};
inline constexpr std::string_view kClockSegmentPrefix{"\0\0\x09", 3};
inline constexpr std::string_view kCommitMarkerPrefix{"\0\0\x10", 3};
inline constexpr std::string_view kReplicationPasswordKey{"\0\0\x11", 3};
inline constexpr std::string_view kBacktrackMarkerKey{"\0\1", 2};
inline constexpr std::string_view kDeferredDropPrefix{"\0\2", 2};
inline constexpr std::string_view kSeedingMarkerKey{"\0\3", 2};
inline constexpr std::string_view kEngineKey{"\0\4", 2};

/// Returns true if `key` is neither backed up nor rewound.
inline bool IsLocalKey(std::string_view key) { return key < kLocalKeysEnd; }

}  // namespace sixfold::storage
