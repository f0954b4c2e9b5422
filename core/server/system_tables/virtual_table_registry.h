// The registry of virtual tables in information_schema, performance_schema, mysql and sys.
//
// A virtual table stores no rows. It is described by a VirtualTableSpec, whose fill function
// produces the rows each time the table is read. Related tables are defined together in one source
// file, which exports them through one of the functions at the end of this header.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/plan/virtual_table.h"

namespace sixfold::server {

inline constexpr std::string_view kInformationSchema = "information_schema";

class Session;
class TableNameCase;

/// One column of a virtual table.
struct VirtualColumn {
  enum class Type : uint8_t {
    kText,
    kLongText,
    /// BIGINT. The width of an integer column matters because it determines the type of expressions
    /// over the column.
    kInt,
    kUint,
    kInt32,
    kUint32,
    kDouble,
    kSeconds,  // A DOUBLE with six decimals.
    kDatetime,
    kDatetime2,
    kDatetime6,
  };
  std::string_view name;
  Type type = Type::kText;
  uint32_t length = 64;  // The length in characters, for kText.
  bool nullable = true;
};

/// Builds the rows of a virtual table. Append one value for each column, in definition order, and
/// then call Send(). Strings are copied and held until the row is sent, so temporaries may be
/// passed.
class VirtualRow {
 public:
  VirtualRow(size_t columns, const plan::RowReceiver& receive) : receive_(receive) {
    values_.reserve(columns);
    columns_ = columns;
  }
  VirtualRow& Text(std::string_view text) { return Put(types::Value::String(CopyString(text))); }
  /// Appends `text`, or NULL if it is empty.
  VirtualRow& TextOrNull(std::string_view text) { return text.empty() ? Null() : Text(text); }
  VirtualRow& Int(int64_t number) { return Put(types::Value::Int(number)); }
  VirtualRow& Uint(uint64_t number) { return Put(types::Value::Uint(number)); }
  VirtualRow& Double(double number) { return Put(types::Value::Double(number)); }
  VirtualRow& Datetime(int64_t packed) { return Put(types::Value::Datetime(packed)); }
  VirtualRow& Null() { return Put(types::Value::Null()); }
  VirtualRow& Nulls(size_t count) {
    for (; count > 0; --count) Null();
    return *this;
  }
  /// Sends the row, which must have a value for every column, and begins the next row.
  void Send();

 private:
  VirtualRow& Put(types::Value value) {
    values_.push_back(value);
    return *this;
  }
  std::string_view CopyString(std::string_view text) {
    return *strings_.emplace_back(std::make_unique<std::string>(text));
  }

  const plan::RowReceiver& receive_;
  size_t columns_;
  std::vector<types::Value> values_;
  std::vector<std::unique_ptr<std::string>> strings_;
};

/// The names of schemas or tables that a statement can use. By default, it can use all.
struct NameFilter {
  std::string_view only;  // If not empty, no other name is needed.
  std::vector<const plan::VirtualScanHint*> conditions;

  /// Returns false if a condition other than `only` rejects `name`. The conditions are written by
  /// the user and can reveal `name`, so it must be one that the user may see.
  bool Accepts(std::string_view name) const;
};

/// Tells a fill function which rows and columns the statement needs, so that it can skip work.
class VirtualHints {
 public:
  VirtualHints(std::span<const VirtualColumn> columns, std::span<const plan::VirtualScanHint> hints,
               std::span<const uint32_t> read)
      : columns_(columns), hints_(hints), read_(read) {}
  /// Returns the value that the WHERE clause requires `column` to equal, or an empty string if
  /// there is none.
  std::string_view Get(std::string_view column) const;
  /// Returns the conditions on `column`, and on `same`, a column with the same values.
  NameFilter Names(std::string_view column, std::string_view same = {}) const;
  /// Returns true if the statement reads `column`. Expensive values need not be computed otherwise.
  bool Reads(std::string_view column) const;

 private:
  std::span<const VirtualColumn> columns_;
  std::span<const plan::VirtualScanHint> hints_;
  std::span<const uint32_t> read_;
};

/// A function that produces the rows of a virtual table.
using VirtualFill = void (*)(Session& session, const VirtualHints& hints, VirtualRow& row);
/// A function that implements TRUNCATE TABLE for a virtual table.
using VirtualTruncate = void (*)(Session& session);

/// The definition of a virtual table.
struct VirtualTableSpec {
  std::string_view schema;
  std::string_view name;
  std::span<const VirtualColumn> columns;
  VirtualFill fill;                       // Null if the table is always empty.
  VirtualTruncate on_truncate = nullptr;  // Null if the table cannot be truncated.
};

/// Converts seconds since the Unix epoch to a packed DATETIME in the session's time zone.
int64_t LocalDatetime(Session& session, int64_t seconds);
/// Converts microseconds since the Unix epoch to a packed DATETIME in the session's time zone.
int64_t LocalDatetimeOfMicros(Session& session, int64_t us);

/// Returns true if ROUTINES and SHOW CREATE may show the routine's body to the session. That
/// requires being the definer or having the global SELECT or SHOW_ROUTINE privilege.
bool CanSeeRoutineBody(Session& session, const catalog::RoutineDef& routine);

/// Returns true if `schema` is information_schema or performance_schema, ignoring case.
bool IsVirtualSchema(std::string_view schema);

/// Creates the registry of all virtual tables and `sys` views. `names` must outlive it.
std::unique_ptr<plan::VirtualTables> MakeVirtualTables(const TableNameCase& names);
/// Returns true if the table is a virtual table that TRUNCATE TABLE can reset.
bool CanTruncateVirtualTable(Session& session, std::string_view schema, std::string_view table);
/// Resets the statistics or log entries of a virtual table. Requires CanTruncateVirtualTable().
/// Throws ER_SPECIFIC_ACCESS_DENIED_ERROR (1227) unless the session has the global DROP privilege.
void TruncateVirtualTable(Session& session, std::string_view schema, std::string_view table);

/// A view of the `sys` schema, defined as a query over virtual tables.
struct VirtualViewSpec {
  std::string_view name;
  std::string_view query;
};
/// Returns the `sys` views other than those of SysSummaries().
std::span<const VirtualViewSpec> SysViews();
/// Returns the `sys` views that summarize by user, host and wait class.
std::span<const VirtualViewSpec> SysSummaries();

// Each of these functions returns a group of related tables that is defined in one source file.
std::span<const VirtualTableSpec> SchemaInformation();       // SCHEMATA, TABLES, VIEWS.
std::span<const VirtualTableSpec> ColumnInformation();       // COLUMNS, COLUMN_STATISTICS.
std::span<const VirtualTableSpec> KeyInformation();          // Indexes and constraints.
std::span<const VirtualTableSpec> PartitionInformation();    // PARTITIONS.
std::span<const VirtualTableSpec> ServerInformation();       // Engines, variables, processlist.
std::span<const VirtualTableSpec> AccountInformation();      // Privileges, USER_ATTRIBUTES.
std::span<const VirtualTableSpec> RoleInformation();         // Roles and their privileges.
std::span<const VirtualTableSpec> GrantTables();             // mysql.user, mysql.db, etc.
std::span<const VirtualTableSpec> SpatialInformation();      // The ST_* tables.
std::span<const VirtualTableSpec> ProgramInformation();      // TRIGGERS, EVENTS.
std::span<const VirtualTableSpec> RoutineInformation();      // ROUTINES, PARAMETERS.
std::span<const VirtualTableSpec> LockInformation();         // Locks and INNODB_TRX.
std::span<const VirtualTableSpec> PerformanceInformation();  // Table and file I/O summaries.
std::span<const VirtualTableSpec> DictionaryInformation();   // Keywords, extensions, INNODB_*.
std::span<const VirtualTableSpec> StatementInformation();    // Statement digests.
std::span<const VirtualTableSpec> LogTables();               // general_log, slow_log.
std::span<const VirtualTableSpec> LambdaCallTables();        // sixfold_lambda_calls.
std::span<const VirtualTableSpec> SystemTables();            // Other mysql and sys tables.
std::span<const VirtualTableSpec> TableStatistics();         // InnoDB table and index stats.
std::span<const VirtualTableSpec> StatusInformation();       // Status variables.
std::span<const VirtualTableSpec> SessionInformation();      // threads, accounts, users, hosts.
std::span<const VirtualTableSpec> ReplicationInformation();  // The replication_* status tables.
std::span<const VirtualTableSpec> InstrumentInformation();   // setup_* and mostly empty tables.
std::span<const VirtualTableSpec> AbsentInstruments();       // Empty tables for monitoring tools.
std::span<const VirtualTableSpec> TablespaceInformation();   // Tablespaces and their files.
std::span<const VirtualTableSpec> EmptyInformation();        // InnoDB compression and metrics.
std::span<const VirtualTableSpec> WaitInformation();         // Wait summaries.
std::span<const VirtualTableSpec> StatementEvents();         // Statement and transaction events.
std::span<const VirtualTableSpec> StatementSummaries();      // Statement summaries by event type.
std::span<const VirtualTableSpec> VariableInformation();     // Variables of all sessions.
std::span<const VirtualTableSpec> ProfileInformation();      // PROFILING, OPTIMIZER_TRACE.
std::span<const VirtualTableSpec> TimeZoneTables();          // mysql.time_zone*.
std::span<const VirtualTableSpec> LoadHistoryTables();       // mysql.aurora_s3_load_history.
/// Returns the tables that describe a global database.
std::span<const VirtualTableSpec> GlobalDatabaseInformation();

/// Produces the rows of performance_schema.events_waits_current: for each visible session, the wait
/// in progress or else the most recent one.
void FillCurrentWaits(Session& session, const VirtualHints& hints, VirtualRow& row);

}  // namespace sixfold::server
