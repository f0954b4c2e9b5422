#include "core/control/fleet/table_restore/table_restores.h"

#include "core/base/random.h"
#include "core/base/utc_time.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/fleet/table_restore/table_restore_task.h"
#include "core/control/store/state/master_password_file.h"

namespace sixfold::control {
namespace {

constexpr char kRestoreTableKind[] = "restore-table";

Status CheckTableRestorePoint(const RestorePoint& point, int64_t now_us) {
  if (point.snapshot.has_value() == point.time_us.has_value())
    return InvalidArgument("specify either a time or a snapshot");
  if (point.snapshot || *point.time_us <= now_us) return OkStatus();
  return InvalidArgument("{} is in the future; the current time is {}",
                         FormatUtcTime(*point.time_us), FormatUtcTime(now_us));
}

}  // namespace

TableRestores::TableRestores(ClusterLifecycle& lifecycle, Operations& operations)
    : clusters_(lifecycle.clusters()), operations_(operations), checks_(clusters_.loop()) {
  operations_.Register(kRestoreTableKind, [&lifecycle, &operations](OperationContext& context) {
    return std::make_unique<TableRestoreTask>(lifecycle, operations, context);
  });
}

void TableRestores::Start(const RestoreTableRequest& request,
                          const ClusterLifecycle::Started& done) {
  const Status valid = CheckTableRestorePoint(request.point, clusters_.clock().WallMicros());
  if (!valid.ok()) return done(valid);
  TableRestorePlan plan{
      .cluster = request.cluster.empty() ? clusters_.specs().default_id() : request.cluster,
      .name = request.name,
      .new_name = request.new_name.empty() ? request.name : request.new_name,
      .point = request.point,
      .suffix = fmt::format("{:08x}", SystemRandom().Next64() >> 32)};
  const ManagedCluster* const cluster = clusters_.FindRunning(plan.cluster);
  if (cluster == nullptr)
    return done(FailedPrecondition("cluster {} is not running; see `sixfoldctl cluster list`",
                                   plan.cluster));
  if (const Status has = CheckEngineHas(*cluster->config().engine, Feature::kTableRestore);
      !has.ok())
    return done(has);
  plan.storage_id = cluster->config().storage_id();
  const std::string password = request.master_password.value_or(cluster->config().master_password);
  // The login of this job also resumes a paused cluster.
  const auto check = plan.DescribeJob(clusters_.program_dir(), "check", {*cluster, password});
  if (!check.ok()) return done(check.status());
  checks_.Run(*check, [=, this](const StatusOr<JsonObject>& checked) {
    if (!checked.ok()) return done(checked.status());
    ChooseWindow(plan, [=, this, chosen = plan](bool tries_window) mutable {
      chosen.tries_window = tries_window;
      done(Record(chosen, password));
    });
  });
}

void TableRestores::ChooseWindow(const TableRestorePlan& plan,
                                 const std::function<void(bool)>& done) {
  ManagedCluster* const cluster = clusters_.FindRunning(plan.cluster);
  if (cluster == nullptr || !plan.point.time_us) return done(false);
  // Without a backup, it is the backtrack's refusal that names the available times.
  const bool has_backup = cluster->config().backup.enabled();
  cluster->backtracks().Describe(std::nullopt, [=](const StatusOr<BacktrackStatus>& status) {
    done(status.ok() && status->window &&
         (status->window->earliest_us <= *plan.point.time_us || !has_backup));
  });
}

StatusOr<OperationRecord> TableRestores::Record(const TableRestorePlan& plan,
                                                const std::string& password) {
  const auto file = MasterPasswordFile::OfTableRestore(clusters_.owner(), plan.suffix);
  RETURN_IF_ERROR(file.Write(password));
  auto operation = operations_.Start(kRestoreTableKind, plan.cluster, plan.Encode());
  if (!operation.ok()) file.Remove().IgnoreError();
  return operation;
}

}  // namespace sixfold::control
