#include "core/server/instance.h"

#include "core/base/clock.h"
#include "core/cluster/topology/access_files.h"
#include "core/cluster/topology/topology.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/instance/remote_volume.h"
#include "core/server/backtrack/backtrack_thread.h"
#include "core/server/remote/remote_storage.h"
#include "storage/backtrack/backtrack_guard.h"
#include "storage/client/writer/quorum_writer.h"

namespace sixfold::server {

Instance::Instance(ClusterConfig cluster, InstanceConfig self, Clock& clock)
    : VolumeRole(std::move(cluster), std::move(self), clock) {}

Instance::~Instance() {
  Close();
  if (transactions_ == nullptr || transactions_->coordination() == nullptr) return;
  // No session waits for the commits of other writers. Those in flight hold locks and report to the
  // TransactionManager, so the volume writer must end before it does.
  backtrack_thread_.reset();
  transactions_->SetWriter(nullptr);
  CloseWriter();
}

bool Instance::AllowsSideEffects() const {
  const auto access = topology::ReadClusterAccess(topology::ClusterAccessFile(cluster().RunDir()));
  return access.ok() ? access->side_effects : cluster().side_effects;
}

Status Instance::OpenReader() {
  RETURN_IF_ERROR(VolumeRole::OpenReader());
  if (instance::RemoteVolume* const remote = remote_volume())
    remote_storage_ = std::make_unique<RemoteStorage>(remote->client());
  transactions_ = std::make_unique<txn::TransactionManager>(reader(), clock());
  return OkStatus();
}

Status Instance::AwaitApplied(Lsn lsn) try {
  transactions_->WaitApplied(lsn, nullptr);
  return OkStatus();
} catch (const SqlError& error) {
  // Any error fails the promotion. It comes from storage, or from turning the binary log off.
  return Unavailable("{}", error.what());
}

Status Instance::BeginWriting() {
  transaction_writer_ = std::make_unique<storage::DeferringWriter>(writer());
  const Status enabled = EnableTransactions();
  if (enabled.ok()) return enabled;
  transactions_->SetWriter(nullptr);
  transaction_writer_.reset();
  return WithContext(enabled, "cannot read the volume after opening it for writing");
}

Status Instance::EnableTransactions() {
  try {
    const Lsn durable = writer().durable();
    transactions_->WaitApplied(durable, nullptr);
    ASSIGN_OR_RETURN(const auto seen,
                     backtrack_guard().Examine(std::max(durable, Progress().applied)));
    // A backtrack that has just ended also refuses views. The process restarts in both cases.
    if (!seen.refuses_views()) transactions_->SetWriter(transaction_writer_.get());
  } catch (const SqlError& error) {
    if (error.code() != ErrorCode::kUnknownError) throw;  // See ThrowStorageError().
    return Unavailable("{}", error.what());
  }
  return OkStatus();
}

void Instance::StartBacktrackThread() {
  MutexLock lock(backtrack_mutex_);
  if (backtrack_thread_ != nullptr) return;
  storage::WindowOptions window{.window_us = cluster().settings.backtrack_window_s * 1'000'000,
                                .bytes_max = cluster().settings.backtrack_bytes_max,
                                .room_bytes = [this] { return writer().room_bytes(); }};
  backtrack_thread_ = std::make_unique<BacktrackThread>(
      clock(), backtrack_guard().unguarded(), writer(), *transaction_writer_, std::move(window));
  started_backtrack_thread_.store(backtrack_thread_.get());
}

std::unique_ptr<txn::Transaction> Instance::BeginTransaction(
    const txn::TransactionOptions& options) {
  return transactions_->Begin(options);
}

}  // namespace sixfold::server
