// Lists the kinds of child process that sixfoldd keeps running, and what is fixed for each kind.
#pragma once

#include <string>
#include <string_view>

namespace sixfold::control {

/// A kind depends only on those before it. An upgrade replaces the processes in this order.
enum class ProcessKind {
  kStorage,      // The storage daemon of an AZ.
  kStorageNode,  // The daemon of an additional storage node.
  kReadServer,
  kBackup,
  kReplicator,
  kInstance,
  kProxy,
  kRdsApi,
  kPublisher,
};

/// The subject of a process is the AZ, storage node or instance that it serves. It is empty for a
/// kind of which a cluster has only one process on each host.
struct ProcessTraits {
  std::string_view program;
  std::string_view name_prefix;  // The name of a process is this, followed by its subject.
  std::string_view subject_option;
  /// False if the process exits with sixfoldd, and so is neither adopted nor upgraded by itself.
  bool outlives_daemon = true;
  /// True if the cluster works without the process, which is therefore restarted less eagerly.
  bool is_auxiliary = false;
};

const ProcessTraits& TraitsOf(ProcessKind kind);

/// Returns the name under which a process is recorded and shown, such as "storage-az-a".
std::string ProcessName(ProcessKind kind, std::string_view subject = "");

}  // namespace sixfold::control
