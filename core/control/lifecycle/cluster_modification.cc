#include "core/control/lifecycle/cluster_modification.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/events/event_history.h"
#include "core/control/lifecycle/cluster_directories.h"
#include "core/control/reconfigure/cluster_patch.h"
#include "core/control/resources/parameter_group.h"
#include "core/control/state/master_password_file.h"

namespace sixfold::control {
namespace {

constexpr char kPasswordChanged[] = "master password changed";
constexpr char kPasswordPending[] = "master password, effective when a writer is available";

/// Holds one request. It is copied into the callbacks that continue it.
class ClusterModification {
 public:
  ClusterModification(RuntimeClusters& clusters, std::string id, ClusterPatch patch,
                      ChangeCallback done)
      : clusters_(clusters), id_(std::move(id)), patch_(std::move(patch)), done_(std::move(done)) {}

  void Run() const {
    if (ManagedCluster* const running = clusters_.FindRunning(id_)) return ModifyRunning(*running);
    const auto lock = LockConfigFile(RuntimeConfigFile(clusters_.owner(), id_), /*wait=*/false);
    if (!lock) return done_(Unavailable("the configuration is being edited; try again"));
    const auto edit = PrepareFileEdit();
    if (!edit.ok()) return done_(edit.status());
    if (edit->change.parameters == checked_) return done_(CommitFileEdit(*edit));
    // The cluster can start and its file can change meanwhile, so the request then starts over.
    ClusterModification next = *this;
    next.checked_ = edit->change.parameters;
    clusters_.CheckParameters(next.checked_, [next](const StatusOr<ParameterFindings>& findings) {
      findings.ok() ? next.Run() : next.done_(findings.status());
    });
  }

 private:
  struct FileEdit {
    Config before;
    Config after;
    ConfigChange change;
  };

  StatusOr<ConfigEdits> Plan(const ClusterConfig& cluster) const {
    AddressClaims& claims = clusters_.RefreshAddressClaims();
    return ClusterPatchEdits(cluster, patch_, [&claims](const ListenAddress& address) {
      if (claims.Claim(address)) return OkStatus();
      return FailedPrecondition("port: the address {} is not available; choose another port",
                                address.ToString());
    });
  }

  void ModifyRunning(ManagedCluster& cluster) const {
    const auto plan = [self = *this](const ClusterConfig& config) { return self.Plan(config); };
    cluster.Edit(plan, [self = *this, &cluster](StatusOr<ChangeSummary> summary) {
      if (!summary.ok() || !self.patch_.contains("master_password")) return self.done_(summary);
      const auto changed = [done = self.done_, summary](const StatusOr<bool>& applied) mutable {
        if (!applied.ok()) return done(applied.status());
        (*applied ? summary->applied : summary->pending)
            .push_back(*applied ? kPasswordChanged : kPasswordPending);
        done(summary);
      };
      cluster.SetMasterPassword(self.patch_["master_password"], changed);
    });
  }

  StatusOr<FileEdit> PrepareFileEdit() const {
    FileEdit edit;
    ASSIGN_OR_RETURN(edit.before, LoadRuntimeConfig(clusters_.owner(), id_));
    const ClusterConfig& before = edit.before.clusters.front();
    ASSIGN_OR_RETURN(const ConfigEdits edits, Plan(before));
    ASSIGN_OR_RETURN(edit.after, EditedConfig(edit.before, id_, edits));
    RETURN_IF_ERROR(
        CheckParameterGroupsExist(clusters_.resources(), edit.after.clusters.front(), before));
    ASSIGN_OR_RETURN(edit.change, CompareClusters(before, edit.after.clusters.front()));
    return edit;
  }

  StatusOr<ChangeSummary> CommitFileEdit(FileEdit edit) const {
    RETURN_IF_ERROR(ReplaceConfig(edit.before, edit.after.text));
    edit.change.DescribeParameters({});
    ChangeSummary summary{edit.change.applied, edit.change.pending};
    for (const std::string& line : summary.applied) {
      log::Info("cluster {}: applied: {}", id_, line);
      clusters_.events().RecordCluster(id_, EventCategory::kConfigurationChange,
                                       fmt::format("Configuration change applied: {}.", line));
    }
    if (patch_.contains("master_password")) {
      RETURN_IF_ERROR(MasterPasswordFile::PendingIn(edit.after.clusters.front())
                          .Write(patch_["master_password"]));
      summary.pending.push_back(kPasswordPending);
    }
    return summary;
  }

  RuntimeClusters& clusters_;
  const std::string id_;
  const ClusterPatch patch_;
  const ChangeCallback done_;
  std::vector<ParameterChange> checked_;  // The changes that an instance has validated.
};

}  // namespace

void ModifyClusterConfig(RuntimeClusters& clusters, const std::string& id, const std::string& patch,
                         const ChangeCallback& done) {
  ClusterPatch json = TryParseJsonText<ClusterPatch>(patch);
  if (const Status valid = CheckClusterPatch(json); !valid.ok()) return done(valid);
  if (json.empty()) return done(ChangeSummary());
  ClusterModification(clusters, id, std::move(json), done).Run();
}

}  // namespace sixfold::control
