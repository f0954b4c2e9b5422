// The commands of the control socket of a storage daemon, and their results
// (docs/internals/formats/control-api.md). core/cluster/topology/fork_messages.h defines `fork`.
//
// A reply is a refusal if it has the key "error". A successful one may lack the key "ok".
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/messages/command.h"

namespace sixfold::messages {

/// Starts a checkpoint.
struct CheckpointCommand {
  static constexpr char kCommand[] = "checkpoint";
  static constexpr char kReleaseLog[] = "release_log";
  std::optional<std::string> action;  // Empty or kReleaseLog.
};
JSON_STRUCT(CheckpointCommand) { JSON_LENIENT(action); }

/// Asks for a hash of the rows of each full copy.
struct HashCommand {
  static constexpr char kCommand[] = "hash";
};

/// Holds either the hash of a copy, in hexadecimal, or an error. In a volume with additional
/// nodes, a copy has one of these for each of its key ranges.
struct HashedCopy {
  uint64_t id = 0;
  uint64_t base_lsn = 0;
  std::optional<std::string> hash;
  std::optional<std::string> error;
  std::optional<std::string> begin;  // The bounds of the key range, in hexadecimal.
  std::optional<std::string> end;
};
JSON_STRUCT(HashedCopy) { JSON_OPTIONAL(id, base_lsn, hash, error, begin, end); }

struct HashResult {
  std::vector<HashedCopy> copies = {};
  bool has_log_only = false;
};
JSON_STRUCT(HashResult) {
  JSON_REQUIRED(copies);
  JSON_OPTIONAL(has_log_only);
}

struct CopySelection {
  std::optional<uint64_t> copy;
  std::optional<bool> force = {};  // sixfoldd does not check the write quorum.
};
JSON_STRUCT(CopySelection) { JSON_LENIENT(copy, force); }

struct AttachCommand : CopySelection {
  static constexpr char kCommand[] = "attach";
};

struct DetachCommand : CopySelection {
  static constexpr char kCommand[] = "detach";
};

/// Accepts the new disk at a mount in place of the former one.
struct ReplaceDiskCommand {
  static constexpr char kCommand[] = "replace";
  std::string mount;
};
JSON_STRUCT(ReplaceDiskCommand) { JSON_LENIENT(mount); }

/// Runs an action of storage/node/striping/disk_commands.h on a mount.
struct DiskCommand {
  static constexpr char kCommand[] = "disk";
  std::string action;
  std::string mount;
};
JSON_STRUCT(DiskCommand) { JSON_LENIENT(action, mount); }

struct ListedNode {
  std::optional<std::string> name;
  std::string state = "active";  // "active" or "draining".
};
JSON_STRUCT(ListedNode) {
  // A state of the wrong type must not count as the default.
  if constexpr (Mapper::kReads) {
    if (json.object.contains("state")) value.state.clear();
  }
  JSON_LENIENT(name, state);
}

/// Tells the first storage node of an AZ which additional nodes the AZ has.
struct NodesCommand {
  static constexpr char kCommand[] = "nodes";
  std::vector<ListedNode> nodes;
};
JSON_STRUCT(NodesCommand) { JSON_REQUIRED(nodes); }

/// Declares copies lost. Without `confirm`, the declaration is only checked.
struct DeclareLostCommand {
  static constexpr char kCommand[] = "declare_lost";
  std::vector<uint64_t> copies;
  bool confirm = false;
};
JSON_STRUCT(DeclareLostCommand) {
  JSON_OPTIONAL(copies, confirm);
  // The conversion above would take 2.5 for copy 2. This one throws.
  if constexpr (Mapper::kReads) {
    for (size_t i = 0; i < value.copies.size(); ++i)
      value.copies[i] = json.object.at("copies").at(i).template get_ref<const uint64_t&>();
  }
}

/// Names the directory in which a new copy is built, unless there is an error.
struct ReplacementCopy {
  std::string path;
  std::optional<std::string> error;
};
JSON_STRUCT(ReplacementCopy) { JSON_OPTIONAL(path, error); }

struct DeclareLostResult {
  bool stored = false;
  std::vector<uint64_t> survivors;
  std::vector<uint64_t> uncertain;
  uint64_t membership_version = 0;
  std::vector<ReplacementCopy> replacements;
};
JSON_STRUCT(DeclareLostResult) {
  JSON_REQUIRED(stored, survivors, uncertain, membership_version, replacements);
}

/// The daemon runs only these commands. Each must also have a row in
/// core/control/api/permissions.cc, which says whether the HTTP API forwards it, and for which
/// role.
inline constexpr std::string_view kStorageCommands[] = {StatusCommand::kCommand,
                                                        CheckpointCommand::kCommand,
                                                        HashCommand::kCommand,
                                                        DetachCommand::kCommand,
                                                        AttachCommand::kCommand,
                                                        ReplaceDiskCommand::kCommand,
                                                        "fork",
                                                        DiskCommand::kCommand,
                                                        NodesCommand::kCommand,
                                                        DeclareLostCommand::kCommand};

/// Returns the reply to a command without a result. An error starts with the name of its code.
inline std::string EncodeStorageOutcome(const Status& status) {
  return status.ok() ? EncodeSuccess() : EncodeStruct(Outcome{.error = ToString(status)});
}

/// Parses the result of EncodeStorageOutcome(). Returns Unavailable if the command can be repeated,
/// FailedPrecondition for any other refusal, and Internal if the reply is malformed.
inline Status ParseStorageOutcome(const StatusOr<std::string>& reply) {
  if (!reply.ok()) return Unavailable("{}", MessageOf(reply.status()));
  const Status status = StatusOfReply(reply);
  const std::string_view error = MessageOf(status);
  const size_t code_end = error.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_");
  if (code_end == error.npos || error.substr(code_end, 2) != ": ") return status;
  return MakeStatus(error.starts_with("UNAVAILABLE") ? StatusCode::kUnavailable : status.code(),
                    "{}", error.substr(code_end + 2));
}

}  // namespace sixfold::messages
