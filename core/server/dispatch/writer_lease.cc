#include "core/server/dispatch/writer_lease.h"

#include <chrono>
#include <thread>

#include "core/base/blocking.h"
#include "core/base/clock.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

constexpr std::chrono::milliseconds kLeasePollInterval(2);

}  // namespace

void AwaitWriterLease(Session& session) {
  Instance& instance = session.server().instance();
  txn::TransactionManager& manager = *instance.transactions();
  const storage::VolumeWriter* const writer = manager.writer();
  if (writer == nullptr || writer->lease_end_ms() == UINT64_MAX) return;
  const uint64_t began_ms = manager.clock().MonotonicMillis();
  if (writer->lease_end_ms() >= began_ms) return;

  const BlockingScope blocking;
  const uint64_t timeout_ms = instance.cluster().settings.quorum_loss_timeout_ms;
  while (writer->lease_end_ms() < began_ms) {
    if (session.activity().killed_flag()->load(std::memory_order_relaxed) != 0)
      throw MakeError(ErrorCode::kQueryInterrupted);
    if (writer->fenced() || manager.clock().MonotonicMillis() - began_ms >= timeout_ms) {
      throw SqlError(
          ErrorCode::kReadOnlyMode, "HY000",
          "This writer reaches fewer than three of the six storage copies, and may have been "
          "replaced. Connect through another host, or to a reader");
    }
    std::this_thread::sleep_for(kLeasePollInterval);
  }
}

}  // namespace sixfold::server
