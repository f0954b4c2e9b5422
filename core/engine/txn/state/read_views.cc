#include "core/engine/txn/state/read_views.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/engine/txn/coordination.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/state/past_views.h"
#include "core/engine/txn/state/temporary_tables.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

/// Limits the duration of an LMDB read transaction, which prevents the reuse of pages in the
/// base store. Clock::RecentNanos() may lag by a few milliseconds. A checkpoint never
/// removes versions younger than one second, so a snapshot registered this late is still complete.
constexpr uint64_t kReadMaxNs = 90'000'000;

}  // namespace

ReadViews::ReadViews(const TransactionContext& context, CommitDependency& dependency)
    : context_(context),
      manager_(context.manager()),
      dependency_(dependency),
      overlay_view_(manager_.reader(), manager_.overlay()),
      snapshot_(manager_.reader(), manager_.clock()),
      latest_(manager_.reader(), manager_.clock(), &overlay_view_) {}

ReadViews::~ReadViews() = default;

void ReadViews::BeginStatement() {
  DropPastViews();
  ForgetResolvedTables();
  fresh_for_scans_ = false;
  snapshot_.ClearFault();
  latest_.ClearFault();
  if (context_.options().isolation <= Isolation::kReadCommitted) {
    hold_.reset();
    snapshot_.Release();
    snapshot_.MoveTo(Lsn(0));
  }
}

void ReadViews::Verify() {
  snapshot_.Verify();
  latest_.Verify();
  if (past_ != nullptr) past_->Verify();
}

void ReadViews::ReleaseBetweenStatements() {
  DropPastViews();
  if (snapshot_.has_lsn() && context_.options().isolation >= Isolation::kRepeatableRead)
    RegisterSnapshot();
  snapshot_.Release();
  latest_.Release();
}

void ReadViews::Close() {
  CHECK(context_.closed());
  DropPastViews();
  snapshot_.Release();
  latest_.Release();
  if (temporary_slot_ != nullptr) temporary_slot_->Release();
  hold_.reset();
}

void ReadViews::Pause() {
  if (context_.closed()) return;
  latest_.Pause();
  if (past_ != nullptr) past_->Pause();
  if (!snapshot_.has_lsn() || TryRegisterSnapshot()) snapshot_.Pause();
}

void ReadViews::PauseExpired() {
  if (context_.closed()) return;
  const uint64_t now_ns = manager_.clock().RecentNanos();
  if (now_ns < kReadMaxNs) return;
  const uint64_t old_ns = now_ns - kReadMaxNs;
  if (latest_.OpenedBefore(old_ns)) latest_.Pause();
  if (past_ != nullptr) past_->PauseOpenedBefore(old_ns);
  if (!snapshot_.has_lsn() || snapshot_taken_ns_ >= old_ns) return;
  if (TryRegisterSnapshot() && snapshot_.OpenedBefore(old_ns)) snapshot_.Pause();
}

ViewSlot& ReadViews::Snapshot() {
  context_.CheckOpen();
  if (!snapshot_.has_lsn()) {
    AwaitDependencies();
    const Lsn lsn = manager_.FetchSnapshotLsn(context_.options().killed);
    manager_.WaitApplied(lsn, context_.options().killed);
    snapshot_.MoveTo(lsn);
    snapshot_taken_ns_ = manager_.clock().RecentNanos();
    too_late_to_hold_ = false;
    VerifyResolvedTables();
  }
  return snapshot_;
}

void ReadViews::TakeSnapshot() {
  Snapshot();
  if (context_.options().isolation >= Isolation::kRepeatableRead) RegisterSnapshot();
}

std::optional<Lsn> ReadViews::RegisteredSnapshotLsn() {
  const Lsn lsn = Snapshot().lsn();
  return TryRegisterSnapshot() ? std::optional(lsn) : std::nullopt;
}

void ReadViews::AdoptSnapshot(Lsn lsn) {
  CHECK(!snapshot_.has_lsn());
  snapshot_.MoveTo(lsn);
  snapshot_taken_ns_ = manager_.clock().RecentNanos();
}

void ReadViews::RegisterSnapshot() {
  if (hold_ != nullptr) return;
  auto hold = manager_.reader().Hold(snapshot_.lsn(), context_.options().connection);
  if (!hold.ok()) ThrowStorageError(hold.status());
  hold_ = std::move(hold).value();
}

bool ReadViews::TryRegisterSnapshot() {
  if (hold_ != nullptr) return true;
  if (too_late_to_hold_) return false;
  auto hold = manager_.reader().Hold(snapshot_.lsn(), context_.options().connection);
  too_late_to_hold_ = !hold.ok();
  if (too_late_to_hold_) return false;
  hold_ = std::move(hold).value();
  return true;
}

void ReadViews::AdvanceLatest(Lsn lsn) {
  DCHECK(lsn >= latest_.lsn());
  if (lsn < required_in_storage_) {
    manager_.WaitApplied(required_in_storage_, context_.options().killed);
    lsn = NewestApplied(required_in_storage_);
  }
  latest_.MoveTo(lsn);
}

storage::ReadView& ReadViews::LatestView() {
  // The LSN of this view is not registered, so it may be unreadable once the view was released.
  if (!latest_.open()) AdvanceLatest(NewestApplied(snapshot_.lsn()));
  return latest_.Use();
}

Lsn ReadViews::NewestApplied(Lsn waited) const {
  return std::max({waited, manager_.reader().Progress().applied, latest_.lsn()});
}

storage::ReadView& ReadViews::FreshCatalogView() {
  const Lsn catalog = manager_.CatalogLsn();
  if (!latest_.has_lsn() || latest_.lsn() < catalog) {
    manager_.WaitApplied(catalog, context_.options().killed);
    AdvanceLatest(NewestApplied(catalog));
    return latest_.Use();
  }
  return LatestView();
}

storage::ReadView& ReadViews::NewestView() {
  AwaitDependencies();
  const Lsn lsn = manager_.FetchSnapshotLsn(context_.options().killed);
  manager_.WaitApplied(lsn, context_.options().killed);
  AdvanceLatest(std::max(lsn, latest_.lsn()));
  return latest_.Use();
}

bool ReadViews::LatestShows(Lsn lsn) const {
  if (!latest_.has_lsn() || shown_dependency_ != dependency_.number()) return false;
  if (shows_submitted_commits() != dependency_.outstanding()) return false;
  // The row of a submitted commit hides a newer row in storage until the commit's LSN is known.
  if (!shows_submitted_commits() && lsn <= latest_.lsn()) return true;
  // A commit outside the overlay, such as that of an XA branch, can be recorded after later ones.
  return lsn <= overlay_view_.scope().durable &&
         manager_.freshness().RequiredInStorage(lsn) <= latest_.lsn();
}

Lsn ReadViews::RequiredLsn(uint32_t freshness_slot) const {
  return std::max(manager_.freshness().RequiredLsn(freshness_slot),
                  context_.lock_owner().required_lsn());
}

bool ReadViews::RefreshLatestWithoutLock(uint32_t freshness_slot) {
  if (manager_.is_peer()) {
    manager_.coordination()->FetchFreshness(context_.lock_owner(), freshness_slot,
                                            context_.options().killed);
  }
  return RefreshLatest(freshness_slot);
}

bool ReadViews::RefreshLatest(uint32_t freshness_slot) {
  dependency_.Update();
  Lsn needed = RequiredLsn(freshness_slot);
  if (LatestShows(needed)) return false;
  shown_dependency_ = dependency_.number();
  // A submitted commit may be based on any durable commit.
  if (shown_dependency_ != 0) needed = std::max(needed, manager_.last_commit());
  needed = std::max(needed, overlay_view_.scope().durable);
  overlay_view_.set_scope(
      {needed, dependency_.outstanding() ? dependency_.number() : 0, dependency_.chain()});
  // If the wait for storage is interrupted, the next use of the view waits again. The transaction
  // keeps its lock in that case, and will not refresh the view for it a second time.
  required_in_storage_ = manager_.freshness().RequiredInStorage(needed);
  latest_.Invalidate();
  AdvanceLatest(NewestApplied(Lsn()));
  return true;
}

void ReadViews::AwaitDependencies() {
  dependency_.Update();
  if (!dependency_.outstanding()) return;
  const TransactionOptions& options = context_.options();
  RequireHeld(dependency_.Await(
      {.timeout_ms = options.lock_wait_timeout_ms,
       .killed = options.killed,
       .waiting = options.waiting,
       .waiter = this,
       .waited_us = options.work == nullptr ? nullptr : &options.work->lock_wait_us,
       .what = WaitFor::kRow}));
}

void ReadViews::RefreshForLockingScan(std::string_view index_prefix) {
  if (context_.LocksGaps()) {
    RefreshLatest(Freshness::SlotOf(index_prefix));
  } else if (!fresh_for_scans_) {
    NewestView();
    fresh_for_scans_ = true;
  }
}

ViewSlot& ReadViews::TemporarySlot() {
  context_.CheckOpen();
  CHECK(context_.options().temporary != nullptr);
  if (temporary_slot_ == nullptr) {
    temporary_slot_ =
        std::make_unique<ViewSlot>(context_.options().temporary->volume(), manager_.clock());
    temporary_slot_->MoveTo(context_.options().temporary->volume().durable());
  }
  return *temporary_slot_;
}

PastViews& ReadViews::Past() {
  context_.CheckOpen();
  if (past_ == nullptr) past_ = std::make_unique<PastViews>(context_);
  return *past_;
}

void ReadViews::DropPastViews() {
  if (past_ == nullptr) return;
  past_->Pause();  // A table reader may keep a snapshot for longer, but must not keep it open.
  past_.reset();
}

void ReadViews::RecordResolvedTable(const catalog::TablePtr& table) {
  if (table->temporary) return;
  if (!snapshot_.has_lsn()) resolved_.push_back(table);
}

void ReadViews::ForgetResolvedTable(TableId table) {
  std::erase_if(resolved_, [table](const catalog::TablePtr& t) { return t->id == table; });
}

void ReadViews::ForgetResolvedTables() {
  resolved_.clear();
  statement_catalog_ = manager_.CatalogLsn();
}

void ReadViews::VerifyResolvedTables() {
  if (resolved_.empty() || context_.core()->changes_catalog) return;
  if (manager_.CatalogLsn() == statement_catalog_) return;
  for (const catalog::TablePtr& table : resolved_) {
    const auto now = manager_.catalog().Table(table->schema, table->name);
    if (now.definition == nullptr || now.definition->version != table->version) {
      throw MakeError(ErrorCode::kTableDefChanged);
    }
  }
}

}  // namespace sixfold::txn
