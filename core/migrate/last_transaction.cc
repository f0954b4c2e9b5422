#include "core/migrate/last_transaction.h"

#include <absl/time/clock.h>
#include <fmt/format.h>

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

void WarnOfWritableSource(Report& report) {
  report.Warning(
      "the source is not read-only. Whatever is written to it from now on will not reach the "
      "cluster");
}

}  // namespace

void RequireReadOnlyPrivilege(Connection& source) {
  if (const auto error = source.TryExecute("SET GLOBAL read_only = @@GLOBAL.read_only"))
    throw MigrationError(fmt::format("cannot use --set-read-only: {}", error->what()));
}

void RequireIdleSource(Connection& source, const BinlogPosition& position, Report& report) {
  if (HasUncommittedChanges(source) ||
      (!position.file.empty() && BinlogPosition::Current(source) != position))
    throw MigrationError(
        "the cutover was canceled: the source has newer or uncommitted changes, and the cluster "
        "does not replicate from it. Stop the application's writes, and use --resync");
  if (!IsReadOnly(source)) WarnOfWritableSource(report);
}

void MakeSourceReadOnly(Connection& source, const SourceServer& server, Report& report) {
  const char* const variable = server.is_mariadb ? "read_only" : "super_read_only";
  source.Execute("SET lock_wait_timeout = 30");
  if (const auto error = source.TryExecute(fmt::format("SET GLOBAL {} = ON", variable)))
    throw MigrationError(fmt::format("cannot set {}: {}", variable, error->what()));
  report.Step("The source is now read-only. To undo that, run SET GLOBAL read_only = OFF on it.");
}

BinlogPosition WaitForLastTransaction(Connection& source, Replication& replication,
                                      double timeout_s, Report& report) {
  report.Step("Waiting for the source's last transaction.");
  const double deadline_s = MonotonicSeconds() + timeout_s;
  BinlogPosition last;
  for (double changed_s = MonotonicSeconds(); MonotonicSeconds() < deadline_s;
       absl::SleepFor(absl::Milliseconds(150))) {
    const bool applied = replication.WaitFor(last, deadline_s - MonotonicSeconds());
    const bool read_only = IsReadOnly(source);
    const bool busy = HasUncommittedChanges(source);
    if (const BinlogPosition current = BinlogPosition::Current(source); busy || current != last) {
      last = current;
      changed_s = MonotonicSeconds();
    }
    if (!applied ||
        MonotonicSeconds() - changed_s < (read_only ? kIdleIfReadOnlyS : kIdleIfWritableS))
      continue;
    if (!read_only) WarnOfWritableSource(report);
    return last;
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
