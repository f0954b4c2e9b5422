#include "core/server/admin/connection_limit.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

// A connection needs its socket and one more descriptor: for a temporary file, or for its session
// state during a failover, when the proxy holds both as well.
constexpr uint64_t kFilesPerConnection = 2;
constexpr uint64_t kFilesPerWorker = 4;
// Storage, logs and internal sockets get an eighth of the limit, and at least this many.
constexpr uint64_t kMinReservedFiles = 192;
// The sockets allowed beyond max_connections: one administrator, the logins in progress, and
// evicted logins that are not yet closed.
constexpr uint64_t kExtraSockets = 1 + 2 * ConnectionLimit::kLoginSlots;

uint64_t ConnectionCeiling(uint64_t open_files, uint64_t workers) {
  const uint64_t reserved =
      std::max(kMinReservedFiles, open_files / 8) + kFilesPerWorker * workers + kExtraSockets;
  return std::max<uint64_t>(1, (open_files - std::min(open_files, reserved)) / kFilesPerConnection);
}

}  // namespace

ConnectionLimit::ConnectionLimit(GlobalVariables& globals, uint64_t open_files, uint64_t workers)
    : globals_(globals),
      open_files_(open_files),
      ceiling_(ConnectionCeiling(open_files, workers)) {}

void ConnectionLimit::ClampVariable() {
  VariableValue value = globals_.Get(vars::MaxConnections());
  if (static_cast<uint64_t>(value.integer) <= ceiling_) return;
  log::Warning(
      "max_connections is lowered from {} to {} because the open-file limit is {}. Raise the hard "
      "limit (LimitNOFILE=, ulimit -Hn) to three times max_connections and restart sixfoldd",
      value.integer, ceiling_, open_files_);
  value.integer = static_cast<int64_t>(ceiling_);
  globals_.Set(vars::MaxConnections(), std::move(value));
}

uint64_t ConnectionLimit::max_connections() const {
  return std::min(ceiling_, static_cast<uint64_t>(globals_.Get(vars::MaxConnections()).integer));
}

bool ConnectionLimit::AcceptsClient(uint64_t open) const {
  const uint64_t limit = max_connections();
  return admitted_.load() <= limit && open < limit + kExtraSockets;
}

bool ConnectionLimit::TryAdmit(bool administrator) {
  const uint64_t limit = max_connections() + (administrator ? 1 : 0);
  uint64_t admitted = admitted_.load();
  while (admitted < limit)
    if (admitted_.compare_exchange_weak(admitted, admitted + 1)) return true;
  return false;
}

void ConnectionLimit::Release() {
  const uint64_t before = admitted_.fetch_sub(1);
  CHECK_GT(before, 0u);
}

}  // namespace sixfold::server
