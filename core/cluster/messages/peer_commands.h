// The commands that one sixfoldd sends to another (docs/internals/formats/host-links.md). A command
// that contains types of the control plane is defined beside its feature.
#pragma once

#include <string>

#include "core/cluster/messages/command.h"

namespace sixfold::messages {

/// Asks for the HostReport.
struct ReportCommand {
  static constexpr char kCommand[] = "report";
};

/// Announces that an instance has opened the volume for writing.
struct NewWriterCommand {
  static constexpr char kCommand[] = "new_writer";
  std::string instance;
  uint64_t epoch = 0;
};
JSON_STRUCT(NewWriterCommand) { JSON_REQUIRED(instance, epoch); }

/// Makes the host read the store now.
struct ReadResourcesCommand {
  static constexpr char kCommand[] = "read_resources";
};

/// Makes the host apply the stored spec. The reply is its RevisionReport.
struct FollowSpecCommand {
  static constexpr char kCommand[] = "follow_spec";
};

/// Asks for the copies on the mounts of the host.
struct FindCopiesCommand {
  static constexpr char kCommand[] = "find_copies";
};

/// Asks the leader for a failover. If `to` is empty, the leader chooses the new writer.
struct FailoverCommand {
  static constexpr char kCommand[] = "failover";
  std::string to;
  uint64_t drain_timeout_ms = 0;
  /// The writer that the sender knows, if any, and its epoch. The leader may not have heard yet
  /// that its promotion has finished.
  std::string writer;
  uint64_t epoch = 0;
};
JSON_STRUCT(FailoverCommand) { JSON_OPTIONAL(to, drain_timeout_ms, writer, epoch); }

/// Asks the host to let an instance remain the writer while its process is replaced.
struct KeepWriterCommand {
  static constexpr char kCommand[] = "keep_writer";
  std::string instance;
};
JSON_STRUCT(KeepWriterCommand) { JSON_REQUIRED(instance); }

/// Reboots an instance of the receiving host.
struct RebootCommand {
  static constexpr char kCommand[] = "reboot";
  std::string instance;
  uint64_t drain_timeout_ms = 0;
  std::string turn;  // Empty unless the reboot is part of a maintenance window.
};
JSON_STRUCT(RebootCommand) {
  JSON_REQUIRED(instance);
  JSON_OPTIONAL(drain_timeout_ms, turn);
}

struct RebootResult {
  std::string instance;
};
JSON_STRUCT(RebootResult) { JSON_REQUIRED(instance); }

/// Starts or stops the draining of a storage node.
struct DrainNodeCommand {
  static constexpr char kCommand[] = "drain_node";
  std::string node;
  bool draining = false;
};
JSON_STRUCT(DrainNodeCommand) { JSON_REQUIRED(node, draining); }

/// Offers the sender's deployment keys. The reply has those of the receiver.
struct ExchangeKeysCommand {
  static constexpr char kCommand[] = "exchange_keys";
  std::string keys;
};
JSON_STRUCT(ExchangeKeysCommand) { JSON_REQUIRED(keys); }

}  // namespace sixfold::messages
