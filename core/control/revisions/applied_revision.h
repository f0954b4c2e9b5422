// AppliedRevision is what a host remembers, in its control state, of the shared configuration and
// of its own file.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/revisions/revision_record.h"

namespace sixfold::control {

class ControlState;

struct AppliedRevision {
  RevisionRecord record;  // The revision that is in effect on this host.
  /// The section of the host's file when it last matched a revision. A file with other keys has
  /// edits that were not applied.
  std::string file_section;
  uint64_t file_revision = 0;  // The revision that the file stated then.
  /// The last revision that the operator is known to have seen, because it came from a file that
  /// stated no revision. Another such file must not undo what has changed since.
  std::string baseline;

  /// Returns the stored value, or revision 0 if there is none.
  static StatusOr<AppliedRevision> Load(const ControlState& state);
  Status Store(ControlState& state) const;

  bool operator==(const AppliedRevision&) const = default;
};

/// Prepares the first start of a host's processes. If the host's file, whose contents are `text`,
/// could not follow the revision that was last applied, replaces `text` and `config` with that
/// revision.
Status StartFromAppliedRevision(const std::string& path, ControlState& state, std::string* text,
                                ClusterConfig* config);

/// Writes the file from which the processes of this host learn which hosts to trust.
Status PublishTrustedHosts(const ClusterConfig& config, const RevisionRecord& record);

/// Parses the text of a configuration file as sixfoldd does for a change.
StatusOr<Config> ParseChangedConfig(const std::string& text, const std::string& path);

}  // namespace sixfold::control
