#include "core/migrate/migration.h"

#include <fmt/ranges.h>

#include "core/migrate/checks.h"
#include "core/migrate/last_transaction.h"
#include "core/migrate/lossy_values.h"
#include "core/migrate/row_copier.h"
#include "core/migrate/snapshot.h"
#include "core/migrate/table_name_case.h"
#include "core/migrate/verify/verification.h"

namespace sixfold::migrate {
namespace {

constexpr char kCopying[] = "copying", kCopied[] = "copied", kFollowing[] = "following",
               kCutover[] = "cutover", kComplete[] = "complete";
constexpr int kCopyAttempts = 3;

/// Keeps the generated keys, which are always copied, from appearing as new columns to an
/// application that reads the definitions of its tables.
void HideGeneratedKeysLikeSource(const SourceServer& source, Connection& target, Report& report) {
  constexpr char kVariable[] = "show_gipk_in_create_table_and_information_schema";
  if (source.Variable(kVariable) != "OFF" ||
      SourceServer::Read(target).Variable(kVariable) == "OFF")
    return;
  target.Execute(fmt::format("SET PERSIST {} = OFF", kVariable));
  report.Step(fmt::format(
      "The source hides generated primary keys. SET PERSIST has turned {} off in the cluster too.",
      kVariable));
}

const char* RemedyForDifference(const std::string& phase) {
  if (phase == kComplete)
    return ". An earlier cutover has ended replication. To start again, drop the migrated "
           "databases in the cluster, which discards the changes that were made there";
  return phase.empty() ? "" : ". Use `migration start --resync` to copy the data again";
}

}  // namespace

Migration::Migration(Request request, Report& report)
    : request_(std::move(request)),
      report_(report),
      source_(request_.source, Side::kSource),
      target_(request_.target, Side::kTarget),
      server_(SourceServer::Read(source_)),
      state_(target_),
      schema_(request_.target, server_, state_),
      accounts_(source_, server_, target_, state_, report),
      replication_(target_, server_) {}

void Migration::Run() {
  if (RepeatsCompletedMigration()) {
    report_.set_phase(kComplete);
    return report_.Step(
        "The migration is already complete. To start another, name its databases with --database.");
  }
  // The data of a completed migration belongs to the application, like any other data.
  if (phase() == kComplete && request_.resync)
    throw MigrationError(
        "a cutover has completed the migration, so --resync is no longer possible");
  if (phase() == kComplete && !request_.verify && !request_.cutover) state_.StartOver();
  if (!phase().empty()) AdoptStoredOptions();
  RequireNoPartialRevokes(source_, request_, report_);
  if (request_.cutover) return Cutover();
  if (request_.verify) return void(Verify());
  if (request_.check) {
    Check(Definitions::Read(source_, request_.databases));
    return report_.Step("The source can be migrated.");
  }
  if (phase() == kCutover && !request_.resync)
    throw MigrationError("the cutover was interrupted. Finish it with `migration cutover`");
  if (phase().empty() || phase() == kCopying || request_.resync) Copy();
  if (phase() == kFollowing) return Follow();
  report_.Step(
      "The copy is finished, and the cluster does not replicate from the source. Use `migration "
      "start --resync` to update it, and `migration cutover` to enable its events and complete the "
      "migration.");
}

bool Migration::RepeatsCompletedMigration() {
  if (phase() != kComplete || request_.verify || request_.check || request_.resync ||
      request_.cutover || state_.Get("migration", "source") != server_.Identity() ||
      (!request_.databases.empty() && request_.databases != state_.Names("selection")))
    return false;
  std::set<std::string> dropped = state_.Names("database");
  for (const auto& row : target_.Query("SHOW DATABASES")) dropped.erase(row[0]);
  return dropped.empty();
}

void Migration::SetPhase(const std::string& phase) {
  state_.Set("migration", "phase", phase);
  report_.set_phase(phase);
}

void Migration::AdoptStoredOptions() {
  report_.set_phase(phase());
  if (const std::string source = state_.Get("migration", "source"); source != server_.Identity()) {
    throw MigrationError(
        fmt::format("the cluster has a migration from another source ({}). Use that source, or "
                    "abandon the migration by dropping the database sixfold_migration",
                    source));
  }
  const std::set<std::string> stored = state_.Names("selection");
  if (!request_.databases.empty() && request_.databases != stored)
    throw MigrationError(
        "the migration was started with other databases. Omit --database to continue it");
  request_.databases = stored;
  if (state_.Get("migration", "accounts") == "no") request_.accounts = false;
  request_.allow_outside_cascades |= state_.Has("migration", "outside_cascades");
}

void Migration::RequireFinishedCopy(const char* step) const {
  if (!phase().empty() && phase() != kCopying) return;
  throw MigrationError(fmt::format("{} needs a finished copy. Run `migration start` first", step));
}

std::set<ObjectName> Migration::Check(const Definitions& definitions) {
  uint64_t bytes = 0;
  for (const Table& table : definitions.tables) bytes += table.estimated_bytes;
  report_.Step(
      fmt::format("The source is {}. Databases: {}, tables: {}, views and programs: {}, data: {}.",
                  server_.Title(), definitions.collations.size(), definitions.tables.size(),
                  definitions.programs.size(),
                  bytes >> 20 == 0 ? "less than 1 MiB" : fmt::format("about {} MiB", bytes >> 20)));
  CheckSource(source_, server_, request_, report_);
  CheckTarget(target_, definitions, state_, report_);
  if (request_.follow && !state_.Has("migration", "replication") && replication_.IsConfigured())
    report_.Error("the cluster already has a replication source. Remove it with RESET REPLICA ALL");
  CheckSettings(server_, target_, report_);
  CheckTableNameCase(server_, target_, report_);
  CheckClocks(source_, target_, definitions, report_);
  CheckDefinitions(definitions, request_, report_);
  if (request_.accounts) accounts_.Read();
  if (!request_.accounts && !definitions.programs.empty())
    report_.Warning("without accounts, views and programs work only if you create their definers");
  std::set<ObjectName> skipped;
  ObjectProblems problems = schema_.FindUnsupported(definitions);
  problems.merge(FindHiddenCharacters(source_, definitions, report_));
  for (const auto& [object, reason] : problems)
    if (request_.skip_unsupported) skipped.insert(object);
  if (request_.follow) CheckCascades(definitions, skipped, request_, report_);
  Skip(problems, &skipped);
  return skipped;
}

void Migration::Skip(const ObjectProblems& problems, std::set<ObjectName>* skipped) {
  for (const auto& [object, reason] : problems) {
    skipped->insert(object);
    const std::string text = fmt::format("{} cannot be copied: {}", object.Title(), reason);
    request_.skip_unsupported ? report_.Warning(text) : report_.Error(text);
  }
  if (report_.error_count() == 0) return;
  throw MigrationError(fmt::format(
      "the errors above prevent the migration{}",
      problems.empty() || request_.skip_unsupported
          ? ""
          : ". Change those objects on the source, or leave them out with --skip-unsupported"));
}

void Migration::Copy() {
  for (int attempt = 1;; ++attempt) {
    try {
      return CopyOnce();
    } catch (const DefinitionChanged& change) {
      if (attempt == kCopyAttempts)
        throw MigrationError(fmt::format(
            "{}. Suspend schema changes on the source, and run the command again", change.what()));
      report_.Step(fmt::format("Continuing from a new snapshot, because of {}.", change.what()));
    }
  }
}

void Migration::CopyOnce() {
  Definitions definitions = Definitions::Read(source_, request_.databases);
  const uint64_t fingerprint = definitions.Fingerprint();
  std::set<ObjectName> skipped = Check(definitions);
  definitions.Remove(skipped);
  AdoptTableNameCase(server_, target_, report_);
  BeginCopy();
  CreateObjects(definitions, &skipped);
  const BinlogPosition position = CopyRows(definitions, fingerprint);
  schema_.RaiseCounters(definitions);
  Skip(schema_.CreatePrograms(definitions, {"TRIGGER", "EVENT"}), &skipped);
  if (request_.accounts) accounts_.GrantPrivileges(AccountCopier::Refusals::kReport);
  state_.SetSkippedObjects(skipped);
  state_.SetLastPosition(position);
  if (!request_.follow) return SetPhase(kCopied);
  if (position.file.empty())
    throw MigrationError("the source did not reveal the position of its binary log");
  state_.Set("migration", "replication");
  replication_.Configure(request_.source, source_.uses_tls(), position,
                         {request_.databases, RecordIgnoredDatabases(), skipped});
  SetPhase(kFollowing);
}

std::set<std::string> Migration::RecordIgnoredDatabases() {
  for (const std::string& schema : state_.Names("ignored")) state_.Erase("ignored", schema);
  for (const auto& row : target_.Query("SHOW DATABASES"))
    if (!state_.Has("database", row[0])) state_.Set("ignored", row[0]);
  return state_.Names("ignored");
}

void Migration::BeginCopy() {
  if (phase().empty()) {
    state_.StartOver();
    for (const std::string& schema : request_.databases) state_.Set("selection", schema);
    state_.Set("migration", "source", server_.Identity());
    state_.Set("migration", "accounts", request_.accounts ? "yes" : "no");
  } else {
    report_.Step(
        "Copying from a new snapshot. The migrated databases of the cluster will be changed to "
        "match the source.");
  }
  if (request_.allow_outside_cascades) state_.Set("migration", "outside_cascades");
  SetPhase(kCopying);
  if (state_.Has("migration", "replication")) replication_.Remove();
  state_.Erase("migration", "replication");
}

void Migration::CreateObjects(const Definitions& definitions, std::set<ObjectName>* skipped) {
  if (request_.accounts) accounts_.CreateAccounts();
  schema_.CreateTables(definitions);
  HideGeneratedKeysLikeSource(server_, target_, report_);
  Skip(schema_.CreatePrograms(definitions, {"FUNCTION", "PROCEDURE"}), skipped);
  // A view can be built on another view only once that view's definer has its privileges.
  const auto grant = [&] {
    if (request_.accounts) accounts_.GrantPrivileges(AccountCopier::Refusals::kIgnore);
  };
  Skip(schema_.CreatePrograms(definitions, {"VIEW"}, grant), skipped);
}

BinlogPosition Migration::CopyRows(const Definitions& definitions, uint64_t fingerprint) {
  const double started_s = MonotonicSeconds();
  Workers workers(request_);
  SourceSnapshot snapshot(request_, definitions, workers);
  // Definitions are not part of a snapshot, so they must be the same before and after it was taken.
  if (Definitions::Read(source_, request_.databases).Fingerprint() != fingerprint)
    throw DefinitionChanged("a schema change on the source");
  const BinlogPosition& position = snapshot.position();
  report_.Step(fmt::format(
      "Copying the rows{}.",
      position.file.empty() ? "" : " as of binary log position " + position.ToString()));
  RowCopier copier(workers, target_);
  snapshot.ReadTables([&](const TableList& tables) {
    copier.Copy(tables);
    WarnAboutTypedJson(workers, tables, report_);
  });
  report_.Count("rows_copied", copier.rows_copied());
  report_.Count("rows_kept", copier.rows_kept());
  report_.Step(fmt::format(
      "Copied {} in {}{}.", RowCountText(copier.rows_copied()),
      DurationText(MonotonicSeconds() - started_s),
      copier.rows_kept() == 0
          ? ""
          : fmt::format(", and kept {} of the earlier run", RowCountText(copier.rows_kept()))));
  return position;
}

void Migration::Follow() {
  if (!replication_.IsConfigured())
    throw MigrationError(
        "replication from the source was removed. Use `migration start --resync` to continue from "
        "a new snapshot");
  replication_.Start();
  const bool caught_up = replication_.WaitFor(BinlogPosition::Current(source_), request_.timeout_s);
  report_.Step(
      fmt::format("The cluster {} and continues to replicate. To compare the cluster with the "
                  "source, use `migration verify`. To finish the migration, use `migration cutover "
                  "--set-read-only` while the application is running.",
                  caught_up ? "has caught up" : "is still behind"));
}

Definitions Migration::MigratedDefinitions() {
  Definitions definitions = Definitions::Read(source_, request_.databases);
  const std::set<ObjectName> skipped = state_.SkippedObjects();
  for (const auto& [schema, collation] : definitions.collations) {
    if (phase() != kFollowing || !state_.Has("ignored", schema)) continue;
    report_.Error(
        fmt::format("database {} is new on the source, and is not replicated because the cluster "
                    "had its own. Drop one of the two",
                    QuoteName(schema)));
  }
  definitions.Remove(skipped);
  for (const ObjectName& object : skipped)
    report_.Warning(object.Title() + " was left out of the migration");
  return definitions;
}

BinlogPosition Migration::Verify(const std::optional<BinlogPosition>& since) {
  if (phase() == kCopying) RequireFinishedCopy("a verification");
  request_.follow = phase() == kFollowing;
  CheckSourcePrivileges(source_, request_, report_);
  if (report_.error_count() != 0)
    throw MigrationError("the source account lacks privileges for a comparison");
  const Definitions definitions = MigratedDefinitions();
  if (request_.databases.empty()) CheckExtraDatabases(target_, definitions, report_);
  const auto position = VerifyCluster(
      request_, definitions, phase() == kFollowing ? &replication_ : nullptr, report_, since);
  if (!position) {
    throw MigrationError(fmt::format("{}the cluster differs from the source{}",
                                     request_.cutover ? "the cutover was canceled: " : "",
                                     RemedyForDifference(phase())));
  }
  report_.Step(since ? "The rows that have changed since the last comparison are equal too."
                     : "The cluster has all objects of the source, with the same table definitions "
                       "and rows. The text of views and programs was not compared.");
  return *position;
}

BinlogPosition Migration::VerifyWhileWritable() {
  constexpr int kMaxPasses = 4;
  constexpr double kShortPassS = 3;
  std::optional<BinlogPosition> verified;
  for (int pass = 1;; ++pass) {
    const double started_s = MonotonicSeconds();
    verified = Verify(verified);
    if (pass == kMaxPasses || MonotonicSeconds() - started_s < kShortPassS ||
        BinlogPosition::Current(source_) == *verified)
      return *verified;
  }
}

void Migration::Cutover() try {
  RequireFinishedCopy("a cutover");
  if (request_.set_read_only) RequireEffectiveReadOnly(source_, server_);
  if (phase() == kComplete) return RepeatCutover();
  if (request_.no_verify)
    report_.Warning("the definitions and rows are not compared with the source");
  if (phase() == kCutover) {
    StopWrites();
  } else {
    state_.SetLastPosition(phase() == kFollowing ? CatchUpForCutover() : VerifyIdleSource());
    SetPhase(kCutover);
  }
  FinishCutover();
} catch (const MigrationError& error) {
  if (!made_read_only_) throw;
  throw MigrationError(
      fmt::format(
          "{}\nThe source remains read-only. To undo that, run SET GLOBAL read_only = OFF on it.",
          error.what()),
      error.number());
}

void Migration::RepeatCutover() {
  BinlogPosition last = state_.LastPosition();
  if (HasAdvancedSince(last)) last = Verify(last);
  StopWrites();
  RequireIdleSource(source_, server_, last, report_);
  report_.Step("The migration is already complete.");
}

void Migration::StopWrites() {
  if (request_.set_read_only) MakeSourceReadOnly(source_, server_, report_);
  made_read_only_ = request_.set_read_only;
}

BinlogPosition Migration::VerifyIdleSource() {
  StopWrites();
  const BinlogPosition last = request_.no_verify ? state_.LastPosition() : Verify();
  CopyCountersAndAccounts();
  RequireIdleSource(source_, server_, last, report_);
  return last;
}

BinlogPosition Migration::CatchUpForCutover() {
  replication_.Start();
  // The slow steps come first, so that they do not lengthen the pause in writes.
  if (!replication_.WaitFor(BinlogPosition::Current(source_), request_.timeout_s))
    throw MigrationError(
        "the cutover was canceled: the cluster has not caught up with the source. Check "
        "`sixfoldctl status`, and try again later");
  const auto verified = request_.no_verify ? std::nullopt : std::optional(VerifyWhileWritable());
  if (!request_.set_read_only) report_.Step("Stop the application's writes now.");
  StopWrites();
  return AwaitLastTransaction(verified);
}

BinlogPosition Migration::AwaitLastTransaction(std::optional<BinlogPosition> verified) {
  const double deadline_s = MonotonicSeconds() + request_.timeout_s;
  BinlogPosition last;
  do {
    last = WaitForLastTransaction(source_, server_, replication_, deadline_s - MonotonicSeconds(),
                                  report_);
    report_.Step(
        fmt::format("The cluster has applied the last transaction, at {}.", last.ToString()));
    if (verified) {
      verified = Verify(verified);
    } else {
      CompareObjectNames(MigratedDefinitions(), target_, report_);
    }
    if (report_.error_count() != 0)
      throw MigrationError(
          "the cutover was canceled: the cluster lacks objects of the source. Use `migration start "
          "--resync`");
    CopyCountersAndAccounts();
  } while (BinlogPosition::Current(source_) != last);
  return last;
}

void Migration::CopyCountersAndAccounts() {
  schema_.RaiseCounters(MigratedDefinitions());
  if (!request_.accounts) return;
  accounts_.Read();
  accounts_.CreateAccounts();
  accounts_.GrantPrivileges(AccountCopier::Refusals::kReport);
}

bool Migration::HasAdvancedSince(const BinlogPosition& last) {
  if (last.file.empty() || BinlogPosition::Current(source_) == last) return false;
  report_.Warning("the source has been written since the cluster stopped replicating from it");
  return true;
}

void Migration::RequireNoLateChanges() {
  const BinlogPosition last = state_.LastPosition();
  if (!HasAdvancedSince(last)) return;
  RequireIdleSource(source_, server_, request_.no_verify ? last : Verify(last), report_);
  CopyCountersAndAccounts();
}

void Migration::FinishCutover() {
  if (state_.Has("migration", "replication")) replication_.Remove();
  const Definitions definitions = MigratedDefinitions();
  CheckClocks(source_, target_, definitions, report_);
  RequireNoLateChanges();
  const int events = schema_.EnableEvents(source_, definitions);
  report_.Count("events_enabled", events);
  if (events != 0 && !request_.side_effects)
    report_.Warning(
        "the events will not run until you allow the cluster's side effects. See \"Allow side "
        "effects\" in docs/how-to/restore-and-clusters.md");
  SetPhase(kComplete);
  report_.Step("The migration is complete. Point the application to the cluster endpoint.");
}

}  // namespace sixfold::migrate
