#include "core/migrate/last_transaction.h"

#include <absl/time/clock.h>
#include <fmt/format.h>

#include <algorithm>

namespace sixfold::migrate {
namespace {

constexpr double kIdleIfReadOnlyS = 1;
constexpr double kIdleIfWritableS = 5;

/// Returns false also if the account lacks the PROCESS privilege.
bool HasUncommittedChanges(Connection& source) {
  return !source.TryQuery("SELECT 1 FROM information_schema.INNODB_TRX WHERE trx_rows_modified > 0")
              .value_or(Rows())
              .empty();
}

bool IsReadOnly(Connection& source) {
  return !source.Query("SELECT 1 FROM DUAL WHERE @@GLOBAL.read_only").empty();
}

/// Returns the channels of a source that is itself a replica. Throws if one has stopped.
std::vector<UpstreamChannel> RunningChannels(Connection& source, const SourceServer& server) {
  auto channels = UpstreamChannel::ReadAll(source, server).value_or(std::vector<UpstreamChannel>());
  for (const UpstreamChannel& channel : channels) {
    if (channel.is_running) continue;
    throw MigrationError(
        fmt::format("the cutover was canceled: the source is a replica of {}, and that replication "
                    "is not running, so the source can lack transactions. Start it, or remove it "
                    "with RESET REPLICA ALL if it is obsolete",
                    channel.address));
  }
  return channels;
}

bool HasPendingChanges(Connection& source, const std::vector<UpstreamChannel>& channels) {
  return HasUncommittedChanges(source) ||
         !std::ranges::all_of(channels, &UpstreamChannel::has_caught_up);
}

void WarnOfLaterWrites(Connection& source, const SourceServer& server, Report& report) {
  constexpr char kConsequence[] =
      "Whatever is written to that server from now on will not reach the cluster";
  if (!IsReadOnly(source))
    report.Warning(fmt::format("the source is not read-only. {}", kConsequence));
  const auto channels = UpstreamChannel::ReadAll(source, server);
  if (!channels)
    return report.Warning(
        "the source account may not see whether the source is a replica. If it is one, check that "
        "it has caught up");
  for (const UpstreamChannel& channel : *channels)
    report.Warning(fmt::format("the source is a replica of {}. {}", channel.address, kConsequence));
}

}  // namespace

void RequireEffectiveReadOnly(Connection& source, const SourceServer& server) {
  if (const auto channels = RunningChannels(source, server); !channels.empty())
    throw MigrationError(
        fmt::format("cannot use --set-read-only: the source is a replica of {}, whose writes would "
                    "continue. Omit the option, and make that server read-only yourself",
                    channels.front().address));
  if (const auto error = source.TryExecute("SET GLOBAL read_only = @@GLOBAL.read_only"))
    throw MigrationError(fmt::format("cannot use --set-read-only: {}", error->what()));
}

void RequireIdleSource(Connection& source, const SourceServer& server,
                       const BinlogPosition& position, Report& report) {
  if (HasPendingChanges(source, RunningChannels(source, server)) ||
      (!position.file.empty() && BinlogPosition::Current(source) != position))
    throw MigrationError(
        "the cutover was canceled: the source has newer or uncommitted changes, and the cluster "
        "does not replicate from it. Stop the application's writes, and use `migration start "
        "--resync`");
  WarnOfLaterWrites(source, server, report);
}

void MakeSourceReadOnly(Connection& source, const SourceServer& server, Report& report) {
  const char* const variable = server.is_mariadb ? "read_only" : "super_read_only";
  source.Execute("SET lock_wait_timeout = 30");
  if (const auto error = source.TryExecute(fmt::format("SET GLOBAL {} = ON", variable)))
    throw MigrationError(fmt::format("cannot set {}: {}", variable, error->what()));
  report.Step("The source is now read-only. To undo that, run SET GLOBAL read_only = OFF on it.");
}

BinlogPosition WaitForLastTransaction(Connection& source, const SourceServer& server,
                                      Replication& replication, double timeout_s, Report& report) {
  report.Step("Waiting for the source's last transaction.");
  const double deadline_s = MonotonicSeconds() + timeout_s;
  BinlogPosition last;
  for (double changed_s = MonotonicSeconds(); MonotonicSeconds() < deadline_s;
       absl::SleepFor(absl::Milliseconds(150))) {
    const bool applied = replication.WaitFor(last, deadline_s - MonotonicSeconds());
    const std::vector<UpstreamChannel> channels = RunningChannels(source, server);
    const bool read_only = channels.empty() && IsReadOnly(source);
    const bool busy = HasPendingChanges(source, channels);
    if (const BinlogPosition current = BinlogPosition::Current(source); busy || current != last) {
      last = current;
      changed_s = MonotonicSeconds();
    }
    if (!applied ||
        MonotonicSeconds() - changed_s < (read_only ? kIdleIfReadOnlyS : kIdleIfWritableS))
      continue;
    WarnOfLaterWrites(source, server, report);
    return last;
  }
  for (const UpstreamChannel& channel : RunningChannels(source, server)) {
    if (!channel.has_caught_up)
      throw MigrationError(
          fmt::format("the cutover was canceled: the source is a replica of {}, and has not caught "
                      "up with it. Try again later, or raise --timeout",
                      channel.address));
  }
  if (!source.TryQuery("XA RECOVER").value_or(Rows()).empty())
    throw MigrationError(
        "the cutover was canceled: the source has prepared XA transactions. Commit them or roll "
        "them back");
  throw MigrationError(
      "the cutover was canceled: the source is still being written, or the cluster has not caught "
      "up. Replication continues. Stop the application's writes or use --set-read-only, or raise "
      "--timeout");
}

}  // namespace sixfold::migrate
