// The virtual tables of information_schema, performance_schema and mysql, by name.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/plan/virtual_table.h"

namespace sixfold::server {

inline constexpr std::string_view kInformationSchema = "information_schema";

class Session;

/// One column of a virtual table.
struct VirtualColumn {
  enum class Type : uint8_t {
    kText,
    kLongText,
    kInt,  // BIGINT, as kUint; MySQL's smaller ones decide which type an expression gets
    kUint,
    kInt32,
    kUint32,
    kDouble,
    kSeconds,  // a DOUBLE with six decimals
    kDatetime,
    kDatetime2,
    kDatetime6,
  };
  std::string_view name;
  Type type = Type::kText;
  uint32_t length = 64;  // kText: characters
  bool nullable = true;
};

/// Cells of one row, filled in definition order. Texts are copied by the receiver; what is made up
/// for a cell is kept until the row is sent.
class VirtualRow {
 public:
  VirtualRow(size_t columns, const plan::RowReceiver& receive) : receive_(receive) {
    values_.reserve(columns);
    columns_ = columns;
  }
  VirtualRow& Text(std::string_view text) { return Put(types::Value::String(Keep(text))); }
  /// NULL when empty.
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
  /// Sends the row, which must be full, and begins the next.
  void Send();

 private:
  VirtualRow& Put(types::Value value) {
    values_.push_back(value);
    return *this;
  }
  std::string_view Keep(std::string_view text) {
    return *kept_.emplace_back(std::make_unique<std::string>(text));
  }

  const plan::RowReceiver& receive_;
  size_t columns_;
  std::vector<types::Value> values_;
  std::vector<std::unique_ptr<std::string>> kept_;
};

/// What a WHERE clause fixes, by column name; "" where nothing is.
class VirtualHints {
 public:
  VirtualHints(std::span<const VirtualColumn> columns, std::span<const plan::VirtualScanHint> hints,
               std::span<const uint32_t> read)
      : columns_(columns), hints_(hints), read_(read) {}
  std::string_view Get(std::string_view column) const;
  /// Whether the statement looks at the column: what is dear to find out need not be else.
  bool Reads(std::string_view column) const;

 private:
  std::span<const VirtualColumn> columns_;
  std::span<const plan::VirtualScanHint> hints_;
  std::span<const uint32_t> read_;
};

using VirtualFill = void (*)(Session& session, const VirtualHints& hints, VirtualRow& row);
using VirtualForget = void (*)(Session& session);

struct VirtualTableSpec {
  std::string_view schema;
  std::string_view name;
  std::span<const VirtualColumn> columns;
  VirtualFill fill;                // null: always empty
  VirtualForget forget = nullptr;  // TRUNCATE; null: it is refused
};

/// A point in time (Unix seconds) as a DATETIME of the session's time zone, packed.
int64_t LocalDatetime(Session& session, int64_t seconds);
int64_t LocalDatetimeOfMicros(Session& session, int64_t us);

/// Whether ROUTINES and SHOW CREATE show the routine's text to the session.
bool MaySeeBody(Session& session, const catalog::RoutineDef& routine);

/// information_schema, performance_schema.
bool IsVirtualSchema(std::string_view schema);

std::unique_ptr<plan::VirtualTables> MakeVirtualTables();
/// Sums that TRUNCATE TABLE begins anew?
bool CanForget(Session& session, std::string_view schema, std::string_view table);
/// Begins them anew. Throws 1227 without the privilege DROP.
void ForgetSums(Session& session, std::string_view schema, std::string_view table);

/// A view of `sys`, as a query over the tables here.
struct VirtualViewSpec {
  std::string_view name;
  std::string_view query;
};
std::span<const VirtualViewSpec> SysViews();
std::span<const VirtualViewSpec> SysSummaries();  // by user, host and class of wait

// The families, each in its file.
std::span<const VirtualTableSpec> SchemaInformation();     // schemata, tables, views
std::span<const VirtualTableSpec> ColumnInformation();     // columns, their histograms
std::span<const VirtualTableSpec> KeyInformation();        // indexes, constraints
std::span<const VirtualTableSpec> PartitionInformation();  // partitions
std::span<const VirtualTableSpec>
ServerInformation();  // engines, charsets, processlist, variables …
std::span<const VirtualTableSpec> AccountInformation();      // privileges
std::span<const VirtualTableSpec> RoleInformation();         // roles and what they may do
std::span<const VirtualTableSpec> GrantTables();             // mysql.user, mysql.db …
std::span<const VirtualTableSpec> SpatialInformation();      // reference systems, units …
std::span<const VirtualTableSpec> ProgramInformation();      // triggers, events
std::span<const VirtualTableSpec> RoutineInformation();      // routines, parameters
std::span<const VirtualTableSpec> LockInformation();         // data_locks, data_lock_waits
std::span<const VirtualTableSpec> PerformanceInformation();  // sums that monitors read, empty
std::span<const VirtualTableSpec> DictionaryInformation();   // keywords, extensions, InnoDB's own
std::span<const VirtualTableSpec> StatementInformation();    // what statements took together
std::span<const VirtualTableSpec> LogTables();               // mysql's query logs
std::span<const VirtualTableSpec> SystemTables();            // mysql's and sys's other tables
std::span<const VirtualTableSpec> TableStatistics();         // mysql.innodb_table_stats …
std::span<const VirtualTableSpec> StatusInformation();       // SHOW STATUS
std::span<const VirtualTableSpec> SessionInformation();      // threads, accounts, INNODB_TRX
std::span<const VirtualTableSpec> InstrumentInformation();   // what nothing is measured for
std::span<const VirtualTableSpec> AbsentInstruments();       // what monitors ask for in vain
std::span<const VirtualTableSpec> TablespaceInformation();   // their files, too
std::span<const VirtualTableSpec> EmptyInformation();        // compression, metrics …
std::span<const VirtualTableSpec> WaitInformation();         // what sessions waited for
std::span<const VirtualTableSpec> StatementEvents();         // single statements, transactions
std::span<const VirtualTableSpec> StatementSummaries();      // sums by kind, prepared statements
std::span<const VirtualTableSpec> VariableInformation();     // variables of all sessions
std::span<const VirtualTableSpec> ProfileInformation();      // PROFILING, OPTIMIZER_TRACE
std::span<const VirtualTableSpec> TimeZoneTables();          // mysql.time_zone …
void FillCurrentWaits(Session& session, const VirtualHints& hints, VirtualRow& row);

}  // namespace sixfold::server
