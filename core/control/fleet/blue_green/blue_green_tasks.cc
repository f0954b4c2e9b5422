#include "core/control/fleet/blue_green/blue_green_tasks.h"

#include "core/control/fleet/blue_green/blue_green_description.h"
#include "core/control/fleet/blue_green/blue_green_service.h"
#include "core/control/fleet/lifecycle/child_operation.h"
#include "core/control/fleet/lifecycle/cloned_volume.h"
#include "core/control/fleet/lifecycle/cluster_task.h"

namespace sixfold::control {
namespace {

/// A switchover waits this long for the former production cluster to follow, before it warns.
constexpr uint64_t kReverseReplicationWaitMs = 5'000;
constexpr char kSwitchoverCancelled[] = "it was cancelled";

class BlueGreenTask : public ClusterTask {
 public:
  BlueGreenTask(BlueGreenService& service, OperationContext& context)
      : ClusterTask(service.lifecycle().clusters(), context), service_(service) {}

 protected:
  /// Takes the next step. `record` is null if the deployment does not exist.
  virtual void Step(const BlueGreenRecord* record) = 0;

  const BlueGreenCatalog& catalog() const { return service_.reconcilers().catalog(); }
  const nlohmann::ordered_json& parameters() const { return context_.record().parameters.json(); }
  BlueGreenMember green() const { return parameters().value("green", BlueGreenMember()); }
  StatusOr<BlueGreenSideStatus> StatusOf(const BlueGreenRecord& record,
                                         const BlueGreenMember& member) const {
    return service_.reconcilers().Of(record).StatusOf(member);
  }
  bool IsFollowing(const BlueGreenRecord& record) const {
    return service_.Summarize(record).at("replication").at("state") == "running";
  }
  void ShowObstacle(const BlueGreenRecord& record, const std::string& phase) {
    const std::string& obstacle = service_.reconcilers().Of(record).obstacle();
    ShowPhase(obstacle.empty() ? phase : phase + ": " + obstacle);
  }
  /// Returns a test for the operations of a kind on the green cluster.
  ChildOperation::IsChild OnGreen(const std::string& kind) const {
    return [kind, volume = green().volume](const OperationRecord& operation) {
      return operation.kind == kind && operation.parameters.Text("volume") == volume &&
             (kind != kDeleteClusterKind || !operation.finished());
    };
  }

  /// Deletes the green cluster if it exists. Returns the outcome, or nothing until there is one.
  std::optional<Status> DeleteGreen() {
    if (!deletion_.started() && service_.members().Find(green()) == nullptr) return OkStatus();
    const auto outcome = deletion_.Follow(
        context_, service_.operations(), OnGreen(kDeleteClusterKind), "deleting the green cluster",
        [this](const auto& started) {
          service_.lifecycle().Delete(
              {.id = service_.members().IdOf(green()), .skip_final_snapshot = true}, started);
        });
    return outcome ? std::optional(outcome->status()) : std::nullopt;
  }

  BlueGreenService& service_;
  const std::string deployment_ = context_.record().parameters.Text("deployment");
  const std::string name_ = context_.record().parameters.Text("name");

 private:
  void Advance(const ClusterRecord*) final { Step(catalog().Find(deployment_)); }

  ChildOperation deletion_;
};

class CreateBlueGreenTask final : public BlueGreenTask {
 public:
  using BlueGreenTask::BlueGreenTask;

  Status CheckCancellable() const override {
    if (Saved("complete").empty()) return OkStatus();
    return FailedPrecondition("it is too late; run `sixfoldctl blue-green delete {}`", name_);
  }

 private:
  void Step(const BlueGreenRecord* record) override {
    if (!Failure().ok()) return Undo(record);
    const bool is_deleted = record == nullptr || record->state == BlueGreenState::kDeleting;
    if (is_deleted && Saved("complete").empty())
      return RecordFailure(Aborted("it was deleted during its creation"));
    if (is_deleted) return context_.Finish(Aborted("deployment {} has been deleted", name_));
    if (record->state != BlueGreenState::kCreating)
      return context_.Finish(JsonObject::Of({{"deployment", service_.Summarize(*record)}}));
    if (!HasBlueJoined(*record) || !HasCloned(*record) || !IsGreenFollowing(*record)) return;
    if (!Save("complete", "1")) return;
    const auto complete = [](BlueGreenRecord& changed, StoreTransaction&) {
      changed.state = BlueGreenState::kAvailable;
      return OkStatus();
    };
    Update(catalog().Advance(*record, complete), nullptr);
  }

  /// The clone must begin later, so that it inherits its role.
  bool HasBlueJoined(const BlueGreenRecord& record) {
    if (!Saved("joined").empty()) return true;
    const auto blue = StatusOf(record, record.blue);
    if (blue.ok() && blue->roles == record.Roles()) return Save("joined", "1");
    if (blue.ok())
      RecordFailure(FailedPrecondition(
          "cluster {}: {}", id(),
          blue->conflict.empty() ? "its role has changed; try again" : blue->conflict));
    ShowPhase("preparing the blue cluster");
    return false;
  }

  bool HasCloned(const BlueGreenRecord& record) {
    const auto outcome = FollowClone([&](const ClusterLifecycle::Started& started) {
      StartClone(service_.lifecycle(),
                 {.id = context_.record().parameters.Text("green_id"),
                  .source = id(),
                  .deletion_protection = false,
                  .config = parameters().value("config", ClusterPatch::object()),
                  .volume = record.green.volume},
                 started);
    });
    if (outcome && !outcome->ok()) RecordFailure(outcome->status());
    return outcome && outcome->ok();
  }

  std::optional<StatusOr<JsonObject>> FollowClone(const ChildOperation::Start& start) {
    return clone_.Follow(context_, service_.operations(), OnGreen("clone"),
                         "creating the green cluster", start);
  }

  bool IsGreenFollowing(const BlueGreenRecord& record) {
    if (IsFollowing(record)) return true;
    const auto side = StatusOf(record, record.green);
    if (!service_.members().Exists(record.green)) {
      RecordFailure(Aborted("the green cluster has been deleted"));
    } else if (side.ok() && !side->is_replicating) {
      RecordFailure(FailedPrecondition("the green cluster cannot follow the blue one: {}",
                                       side->error.empty() ? side->conflict : side->error));
    }
    const std::string detail(side.ok() ? side->error : MessageOf(side.status()));
    ShowPhase("starting replication" + (detail.empty() ? "" : ": " + detail));
    return false;
  }

  void Undo(const BlueGreenRecord* record) {
    if (record != nullptr && record->state != BlueGreenState::kDeleting) {
      const auto remove = [](BlueGreenRecord& changed, StoreTransaction&) {
        changed.state = BlueGreenState::kDeleting;
        changed.deletes_green = true;
        return OkStatus();
      };
      return Update(catalog().Advance(*record, remove), nullptr);
    }
    const bool was_started = clone_.started();  // The first call may come from within Operations.
    if (!FollowClone([this](const auto& started) { started(Failure()); })) {
      if (was_started) service_.operations().Cancel(clone_.id()).IgnoreError();
      return;
    }
    const std::optional<Status> deleted = DeleteGreen();
    if (!deleted) return;
    if (deleted->ok() && record != nullptr) return ShowObstacle(*record, "undoing the creation");
    std::string message =
        fmt::format("blue/green deployment {} was not created: {}", name_, MessageOf(Failure()));
    if (!deleted->ok())
      message += fmt::format(". Its green cluster remains: {}", MessageOf(*deleted));
    context_.Finish(Status(Failure().code(), message));
  }

  ChildOperation clone_;
};

class SwitchoverTask final : public BlueGreenTask {
 public:
  using BlueGreenTask::BlueGreenTask;

 private:
  void Step(const BlueGreenRecord* record) override {
    const bool is_requested =
        record != nullptr && record->switchover.term == parameters().value("term", uint64_t{0});
    if (is_requested && record->switchover.is_complete)
      result_ = JsonObject::Of({{"deployment", service_.Summarize(*record)}});
    const bool is_superseded = !is_requested || record->state == BlueGreenState::kDeleting;
    if (is_superseded && result_) return context_.Finish(*result_);
    if (is_superseded)
      return context_.Finish(Aborted(
          "deployment {} has changed since the request; `sixfoldctl cluster list` shows which "
          "cluster has the addresses",
          name_));
    if (record->state == BlueGreenState::kAvailable) return Conclude(*record);
    ShowObstacle(*record, "switching over");
    if (Failure().ok() || record->state != BlueGreenState::kSwitching ||
        !record->switchover.failure.empty())
      return;
    const auto cancel = [](BlueGreenRecord& changed, StoreTransaction&) {
      changed.switchover.failure = kSwitchoverCancelled;
      return OkStatus();
    };
    Update(catalog().Advance(*record, cancel), nullptr);
  }

  void Conclude(const BlueGreenRecord& record) {
    const Switchover& switchover = record.switchover;
    if (!switchover.is_complete)
      return context_.Finish(
          MakeStatus(switchover.failure == kSwitchoverCancelled ? StatusCode::kCancelled
                                                                : StatusCode::kAborted,
                     "cluster {} remains production, because the switchover was abandoned: {}",
                     service_.members().IdOf(record.production()), switchover.failure));
    const uint64_t now_ms = fleet_.clock().MonotonicMillis();
    if (!completed_ms_) completed_ms_ = now_ms;
    if (!IsFollowing(record) && now_ms < *completed_ms_ + kReverseReplicationWaitMs)
      return ShowPhase("starting the replication to the former production cluster");
    context_.Finish(*result_);
  }

  std::optional<uint64_t> completed_ms_;
  /// Set once the switchover is complete. A later deletion or switchover does not make it fail.
  std::optional<JsonObject> result_;
};

class DeleteBlueGreenTask final : public BlueGreenTask {
 public:
  using BlueGreenTask::BlueGreenTask;

  Status CheckCancellable() const override {
    return FailedPrecondition("the deletion of a blue/green deployment cannot be undone");
  }

 private:
  void Step(const BlueGreenRecord* record) override {
    if (parameters().value("delete_green", false)) {
      const std::optional<Status> deleted = DeleteGreen();
      if (!deleted) return;
      if (!deleted->ok())
        return context_.Finish(MakeStatus(deleted->code(),
                                          "{}. Repeat the command, with or without --delete-green",
                                          MessageOf(*deleted)));
    }
    if (record != nullptr) return ShowObstacle(*record, "ending the replication");
    context_.Finish(JsonObject());
  }
};

template <typename Task>
void RegisterBlueGreenTask(BlueGreenService& service, const char* kind) {
  service.operations().Register(kind, [&service](OperationContext& context) {
    return std::make_unique<Task>(service, context);
  });
}

}  // namespace

void RegisterBlueGreenTasks(BlueGreenService& service) {
  RegisterBlueGreenTask<CreateBlueGreenTask>(service, kCreateBlueGreenKind);
  RegisterBlueGreenTask<SwitchoverTask>(service, kSwitchOverKind);
  RegisterBlueGreenTask<DeleteBlueGreenTask>(service, kDeleteBlueGreenKind);
}

}  // namespace sixfold::control
