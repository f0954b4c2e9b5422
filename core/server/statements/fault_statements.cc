// Executes ALTER SYSTEM, Aurora's fault injection queries. A crash is real. All other faults are
// a while: by the storage daemons, which the writer orders to (storage/node/disk/fault_disk.h), and
// by the readers (frozen_reader.h).
//
// A DISK is a logical block of the volume (a protection group). A NODE is a copy, numbered by
// position: 0 and 1 are in the first AZ, 2 and 3 in the second, and 4 and 5 in the third. Each copy
// of a disk is a segment. The given percentage of the targeted segments is chosen at random, and a
// fractional count is rounded up or down at random.
#include <signal.h>

#include <algorithm>

#include "core/base/log.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/instance/running_instances.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/statements.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "storage/client/volume_fault.h"

namespace sixfold::server {
namespace {

using sql::AlterSystemStatement;
using sql::SystemFault;
using storage::VolumeFault;

constexpr std::string_view kSimulate = "ALTER SYSTEM SIMULATE";

[[noreturn]] void ThrowInvalidFault(std::string_view why) {
  throw MakeError(ErrorCode::kWrongArguments, fmt::format("{}: {}", kSimulate, why));
}

uint64_t SecondsOf(sql::IntervalUnit unit) {
  constexpr uint64_t kDay = 86'400;
  switch (unit) {
    case sql::IntervalUnit::kMinute:
      return 60;
    case sql::IntervalUnit::kHour:
      return 3'600;
    case sql::IntervalUnit::kDay:
      return kDay;
    case sql::IntervalUnit::kWeek:
      return 7 * kDay;
    case sql::IntervalUnit::kMonth:
      return 30 * kDay;
    case sql::IntervalUnit::kQuarter:
      return 91 * kDay;
    case sql::IntervalUnit::kYear:
      return 365 * kDay;
    default:
      return 1;
  }
}

uint64_t MicrosOf(const AlterSystemStatement& statement) {
  constexpr uint64_t kSecondsMax = uint64_t{100} * 365 * 86'400;
  const uint64_t unit = SecondsOf(statement.unit);
  return std::min(statement.quantity, kSecondsMax / unit) * unit * 1'000'000;
}

/// Returns the positions of the copies that the statement targets. Every copy holds a segment of
/// every disk.
std::vector<uint8_t> TargetedSegments(const AlterSystemStatement& statement, uint64_t disks) {
  if (statement.place == "NODE") {
    if (statement.index >= storage::kVolumeNodes)
      ThrowInvalidFault(fmt::format("the highest NODE index is {}", storage::kVolumeNodes - 1));
    return {static_cast<uint8_t>(statement.index)};
  }
  if (statement.place == "DISK" && statement.index >= disks)
    ThrowInvalidFault(fmt::format("the highest DISK index is {}", disks - 1));
  std::vector<uint8_t> all(storage::kVolumeNodes);
  for (size_t n = 0; n < all.size(); ++n) all[n] = static_cast<uint8_t>(n);
  return all;
}

/// Chooses `percent` percent of `segments` at random. Returns a mask in which bit n is set if the
/// copy at position n was chosen.
uint8_t ChooseSegments(std::vector<uint8_t> segments, double percent, Random& random) {
  const double exact = static_cast<double>(segments.size()) * percent / 100;
  auto count = static_cast<size_t>(exact);
  constexpr uint64_t kResolution = 1'000'000;
  const double rest = exact - static_cast<double>(count);
  count += static_cast<double>(random.Uniform(kResolution)) < rest * kResolution;
  uint8_t marked = 0;
  for (size_t i = 0; i < count; ++i) {
    std::swap(segments[i], segments[i + random.Uniform(segments.size() - i)]);
    marked = static_cast<uint8_t>(marked | 1 << segments[i]);
  }
  return marked;
}

void RequireReader(const Instance& instance, std::string_view name) {
  for (const std::string& id : sixfold::instance::MemberIds(instance.cluster())) {
    if (id != name) continue;
    if (id != instance.id()) return;
    ThrowInvalidFault(fmt::format("{} is the writer, not a reader", name));
  }
  ThrowInvalidFault(fmt::format("there is no instance {}", name));
}

VolumeFault FaultOf(StatementContext& context, const AlterSystemStatement& statement) {
  if (statement.percent > 100) ThrowInvalidFault("the percentage must be between 0 and 100");
  VolumeFault fault;
  fault.for_us = MicrosOf(statement);
  fault.percent = statement.percent;
  if (statement.fault == SystemFault::kReplicaFailure) {
    fault.kind = VolumeFault::Kind::kReplicaFailure;
    if (!statement.target.empty()) RequireReader(context.server.instance(), statement.target);
    fault.reader = statement.target;
    return fault;
  }
  const auto size = context.server.instance().transactions()->reader().Size();
  const uint64_t disks = size.ok() ? std::max<uint64_t>(size->groups, 1) : 1;
  fault.copies = ChooseSegments(TargetedSegments(statement, disks), statement.percent,
                                context.server.random());
  if (statement.fault == SystemFault::kDiskFailure) return fault;
  constexpr double kCongestionMsMax = 3'600'000;
  if (statement.minimum_ms > statement.maximum_ms || statement.maximum_ms > kCongestionMsMax)
    ThrowInvalidFault("BETWEEN requires a minimum followed by a maximum of at most one hour");
  fault.kind = VolumeFault::Kind::kDiskCongestion;
  fault.min_us = static_cast<uint64_t>(statement.minimum_ms * 1000);
  fault.max_us = static_cast<uint64_t>(statement.maximum_ms * 1000);
  return fault;
}

}  // namespace

exec::StatementResult AlterSystem(StatementContext& context,
                                  const AlterSystemStatement& statement) {
  context.server.accounts().RequireGlobal(context.session, catalog::Privilege::kSuper);
  Instance& instance = context.server.instance();
  if (statement.fault != SystemFault::kCrash) {
    if (!instance.is_writer())
      ThrowInvalidFault("this instance is a reader; run the statement on the writer");
    instance.Simulate(FaultOf(context, statement));
    log::Warning("{} by {}", kSimulate, context.session.account());
    return {};
  }
  log::Warning("ALTER SYSTEM CRASH {} by {}", statement.target, context.session.account());
  if (statement.target != "DISPATCHER") ::raise(SIGKILL);
  // The dispatcher is the component that writes to the volume. A reader has none, so this does
  // nothing there.
  instance.BreakWriterConnections();
  return {};
}

}  // namespace sixfold::server
