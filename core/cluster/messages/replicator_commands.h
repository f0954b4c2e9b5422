// The commands that change the role of a member of a global cluster. The replicator answers each
// with its status (core/cluster/topology/replicator.h).
#pragma once

#include <string>

#include "core/cluster/messages/command.h"

namespace sixfold::messages {

/// Makes the member a secondary of `source`.
struct FollowMemberCommand {
  static constexpr char kCommand[] = "follow";
  uint64_t generation = 0;
  std::string source;
  bool discard = false;  // The member gives up its own rows.
};
JSON_STRUCT(FollowMemberCommand) {
  JSON_REQUIRED(generation, source);
  JSON_OPTIONAL(discard);
}

/// Makes the primary give its role to `successor`.
struct DemoteMemberCommand {
  static constexpr char kCommand[] = "demote";
  uint64_t generation = 0;
  std::string successor;
};
JSON_STRUCT(DemoteMemberCommand) { JSON_REQUIRED(generation, successor); }

/// Makes the member the primary.
struct PromoteMemberCommand {
  static constexpr char kCommand[] = "promote";
  uint64_t generation = 0;
  bool force = false;  // It does not wait for the demotion of the old primary.
};
JSON_STRUCT(PromoteMemberCommand) {
  JSON_REQUIRED(generation);
  JSON_OPTIONAL(force);
}

/// Replaces the rows of a member that has diverged.
struct ReseedMemberCommand {
  static constexpr char kCommand[] = "reseed";
  uint64_t generation = 0;
};
JSON_STRUCT(ReseedMemberCommand) { JSON_REQUIRED(generation); }

}  // namespace sixfold::messages
