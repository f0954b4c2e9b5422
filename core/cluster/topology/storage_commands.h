// Lists the commands of a storage daemon's control socket (docs/internals/formats/control-api.md).
//
// The daemon runs only the commands that are listed here. Each of them must also have a row in
// core/control/api/permissions.cc, which says whether the HTTP API forwards it, and for which role.
#pragma once

#include <string_view>

namespace sixfold::topology {

inline constexpr std::string_view kStorageCommands[] = {
    "status", "checkpoint", "hash",  "detach",       "attach",        "replace",
    "fork",   "disk",       "nodes", "declare_lost", "writer_silence"};

}  // namespace sixfold::topology
