// Classifies statements by their syntax. statement_traits.cc has one row for each kind of
// statement, so the author of a new kind decides in one place how the server treats it.
#pragma once

#include <cstdint>

namespace sixfold::sql {

struct Statement;

/// A property of a statement, or a set of properties that are combined with `|`.
enum class Trait : uint32_t {
  kNone = 0,

  // Categories.

  /// Defines or changes a schema object or a histogram. exec::ExecuteDdl() runs it.
  kDdl = 1 << 0,
  /// Is CREATE TEMPORARY TABLE or DROP TEMPORARY TABLE, which do not commit implicitly.
  kTemporaryDdl = 1 << 1,
  /// Creates, alters or drops a database.
  kDatabaseDdl = 1 << 2,
  /// Changes accounts, roles or grants. exec::ExecuteAccountStatement() runs it.
  kAccountManagement = 1 << 3,
  /// Is a data manipulation statement, as the audit log defines them. This includes queries.
  kDml = 1 << 4,
  /// Is subject to log_slow_admin_statements.
  kAdministrative = 1 << 5,
  /// Is PREPARE, EXECUTE or DEALLOCATE PREPARE.
  kDynamicSql = 1 << 6,
  /// Sets, releases or rolls back to a savepoint.
  kUsesSavepoint = 1 << 7,

  // Effects.

  /// Inserts, updates or deletes rows of the tables that it names.
  kChangesRows = 1 << 8,
  /// Can run triggers, stored functions or foreign key actions when a replica applies it.
  kMayChangeUnnamedTables = 1 << 9,
  /// May build an index or rebuild a table.
  kMayCopyRows = 1 << 10,
  /// Sends a result set, so a stored function or trigger may not contain it.
  kReturnsRows = 1 << 11,
  /// Inspects the diagnostics area and therefore must not clear it.
  kKeepsDiagnostics = 1 << 12,
  /// May have a password in its text.
  kMayHavePasswords = 1 << 13,
  /// Frees memory, so it runs even if the session has exceeded its memory limit.
  kReleasesMemory = 1 << 14,
  /// Holds little memory after it ends, so it may run slightly above the memory limit.
  kRetainsLittleMemory = 1 << 15,

  // Transactions.

  /// Commits or rolls back, explicitly or implicitly, so a stored function or trigger may not
  /// contain it.
  kEndsTransaction = 1 << 16,
  /// Is known not to commit a transaction that was open before it.
  kCommitsNoOpenTransaction = 1 << 17,
  /// Is known to commit nothing, even in autocommit mode.
  kCommitsNothing = 1 << 18,
  /// Can be executed again, because a rollback undoes all of its effects and it reads no input from
  /// the client.
  kRetryable = 1 << 19,
  /// May start before the undecided commits that its transaction has read are decided.
  kMayReadUndecidedCommits = 1 << 20,
  /// Runs without the writer's lease, because it only inspects or ends work on this instance. This
  /// includes COMMIT, which the copies themselves refuse.
  kNeedsNoWriterLease = 1 << 21,

  // Restrictions.

  /// Would end the transaction of an XA branch outside the XA protocol.
  kForbiddenInXa = 1 << 22,
  /// Fails with ER_LOCK_OR_ACTIVE_TRANSACTION (1192) under LOCK TABLES.
  kForbiddenUnderLockTables = 1 << 23,
  /// Fails with ER_UNSUPPORTED_PS (1295) if it is prepared.
  kNotPreparable = 1 << 24,
  /// Gets a plan from the executor when it is prepared.
  kPlannedWhenPrepared = 1 << 25,
  /// Can be the subject of EXPLAIN FOR CONNECTION.
  kExplainable = 1 << 26,

  /// Counts toward MAX_UPDATES_PER_HOUR.
  kCountsAsUpdate = kChangesRows | kDdl | kAccountManagement,
};

constexpr Trait operator|(Trait a, Trait b) {
  return static_cast<Trait>(static_cast<uint32_t>(a) | static_cast<uint32_t>(b));
}

/// Returns true if `statement` has at least one of `traits`.
bool HasTrait(const Statement& statement, Trait traits);

}  // namespace sixfold::sql
