#include "core/server/replication/replica/gtid_state.h"

#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/binlog/binlog_store.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/instance.h"
#include "core/server/replication/replica/replica_store.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

constexpr int64_t kGtidModeOff = 0, kGtidModeOnPermissive = 2, kGtidModeOn = 3;

GtidState GtidStateOf(Instance& instance) {
  if (instance.transactions() == nullptr || instance.backtracking()) return {};
  return GtidState::Read(*instance.transactions());
}

}  // namespace

GtidState GtidState::Read(txn::TransactionManager& manager) {
  GtidState state;
  ReplicaStore::Read(manager, [&](ReplicaStore& store) { state.executed = store.AppliedGtids(); });
  // This view is the later one, so a GTID that is being applied never seems to be purged.
  const auto view = manager.binlog().OpenLatest();
  txn::BinlogStore log(*view);
  const binlog::GtidSet logged = log.LoggedGtids();
  state.purged = state.executed;
  state.purged.Subtract(logged);
  state.purged.Add(log.PurgedGtids());
  state.executed.Add(logged);
  state.binlog_enabled = manager.binlog().enabled();
  return state;
}

void ComputeGtidVariables(Instance& instance, GlobalVariables& globals) {
  globals.SetComputed("gtid_executed", [&instance] {
    return VariableValue{.text = GtidStateOf(instance).executed.ToString()};
  });
  globals.SetComputed("gtid_purged", [&instance] {
    return VariableValue{.text = GtidStateOf(instance).purged.ToString()};
  });
  globals.SetComputed("gtid_mode", [&instance, &globals] {
    const GtidState state = GtidStateOf(instance);
    VariableValue mode = (*globals.Snapshot())[vars::Resolve("gtid_mode")];
    if (mode.integer == kGtidModeOff && !state.executed.empty())
      mode.integer = kGtidModeOnPermissive;
    if (state.binlog_enabled) mode.integer = kGtidModeOn;
    return mode;
  });
}

binlog::GtidSet GtidsAddedToPurged(std::string_view text, const GtidState& state) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  const bool appends = text.starts_with('+');
  std::optional<binlog::GtidSet> added = binlog::GtidSet::Parse(text.substr(appends ? 1 : 0));
  if (!added) throw MakeError(ErrorCode::kMalformedGtidSetSpecification, text);
  if (!appends && !added->Contains(state.purged)) {
    throw MakeError(ErrorCode::kCantSetGtidPurgedDueSetsConstraints,
                    "the new value must be a superset of the old value");
  }
  if (!appends) added->Subtract(state.purged);
  binlog::GtidSet unknown = *added;
  unknown.Subtract(state.executed);
  if (unknown != *added) {
    throw MakeError(ErrorCode::kCantSetGtidPurgedDueSetsConstraints,
                    "the added gtid set must not overlap with @@GLOBAL.GTID_EXECUTED");
  }
  return unknown;
}

}  // namespace sixfold::server
