// Syntax tree nodes for SET, SHOW, EXPLAIN, account management and other administrative statements.
#pragma once

#include <optional>

#include "core/engine/sql/ast/statement.h"

namespace sixfold::sql {

/// The kind of target that a SET item assigns. The comments list the SetItem members that apply.
enum class SetTarget : uint8_t {
  kSystemVariable,  // scope, base, name
  kUserVariable,    // name
  kNames,           // charset (empty for DEFAULT), collation
  kCharset,         // charset (empty for DEFAULT)
  kLocalVariable,   // slot (a stored program variable, or NEW.column in a trigger)
};

/// One assignment in a SET statement.
struct SetItem {
  SetTarget target = SetTarget::kSystemVariable;
  VariableScope scope = VariableScope::kDefault;  // kDefault means a session or local variable.
  bool is_atat = false;                           // True if the name was written with @@.
  /// The part of the name before a dot: a key cache or a component.
  std::string_view base;
  std::string_view name;
  std::string_view charset;
  std::string_view collation;
  /// The variable's position in Program::variables (see program.h).
  uint32_t slot = 0;
  /// The value to assign, or null for DEFAULT. An unquoted word such as OFF or utf8mb4 is parsed as
  /// a ColumnReference without a table. The keywords ON, ALL, BINARY, ROW and SYSTEM are parsed as
  /// string literals.
  Expression* value = nullptr;
};

/// A SET statement with one or more items, such as SET a = 1, @b = 2, NAMES utf8mb4.
struct SetVariablesStatement : Statement {
  static constexpr Kind kKind = Kind::kSetVariables;
  SetVariablesStatement() : Statement(kKind) {}

  /// The statement's original form. INSTALL COMPONENT and UNINSTALL COMPONENT are parsed as SET
  /// PERSIST of the variable that enables the component.
  enum class WrittenAs : uint8_t { kSet, kInstallComponent, kUninstallComponent };
  WrittenAs written_as = WrittenAs::kSet;
  List<SetItem> items;
};

struct SetPasswordStatement : Statement {
  static constexpr Kind kKind = Kind::kSetPassword;
  SetPasswordStatement() : Statement(kKind) {}

  bool has_account = false;
  AccountName account;
  std::string_view password;
  bool to_random = false;
  std::string_view current_password;  // The password given with REPLACE.
  bool has_current_password = false;
  bool retain_current = false;
};

enum class RoleChoice : uint8_t { kDefault, kNone, kAll, kAllExcept, kList };

struct SetRoleStatement : Statement {
  static constexpr Kind kKind = Kind::kSetRole;
  SetRoleStatement() : Statement(kKind) {}

  RoleChoice choice = RoleChoice::kDefault;
  List<AccountName> roles;
};

/// The statement SET DEFAULT ROLE ... TO ...
struct SetDefaultRoleStatement : Statement {
  static constexpr Kind kKind = Kind::kSetDefaultRole;
  SetDefaultRoleStatement() : Statement(kKind) {}

  RoleChoice choice = RoleChoice::kNone;
  List<AccountName> roles;
  List<AccountName> accounts;
};

/// The form of a SHOW statement.
enum class ShowKind : uint8_t {
  kBinaryLogs,
  kBinlogEvents,
  kCharset,
  kCollation,
  kColumns,
  kCountErrors,
  kCountWarnings,
  kCreateDatabase,  // Uses name.table for the database, and if_not_exists.
  kCreateEvent,
  kCreateFunction,
  kCreateProcedure,
  kCreateTable,
  kCreateTrigger,
  kCreateUser,
  kCreateView,
  kDatabases,
  kEngine,  // Uses name.table for the engine, and argument (STATUS, MUTEX or LOGS).
  kEngines,
  kErrors,
  kEvents,
  kFunctionCode,
  kFunctionStatus,
  kGrants,
  kIndex,
  kMasterStatus,
  kOpenTables,
  kPlugins,
  kPrivileges,
  kProcedureCode,
  kProcedureStatus,
  kProcesslist,
  kProfile,
  kProfiles,
  kRelaylogEvents,
  kReplicas,
  kReplicaStatus,  // Uses name.table for the channel.
  kStatus,
  kTableStatus,
  kTables,
  kTriggers,
  kVariables,
  kWarnings,
  kVolumeStatus,
};

/// A SHOW statement. Only the members that apply to its ShowKind are set.
struct ShowStatement : Statement {
  static constexpr Kind kKind = Kind::kShow;
  ShowStatement() : Statement(kKind) {}

  ShowKind show = ShowKind::kTables;
  VariableScope scope = VariableScope::kSession;  // The scope of SHOW STATUS and SHOW VARIABLES.
  bool full = false;
  bool extended = false;
  bool if_not_exists = false;
  bool former_names = false;  // True for SHOW SLAVE STATUS, whose columns have their former names.
  std::string_view schema;    // The database given with FROM or IN.
  TableName name;  // The object of SHOW COLUMNS, SHOW INDEX, SHOW CREATE and similar forms.
  Expression* like = nullptr;  // The LIKE pattern as a string Literal, or null.
  Expression* where = nullptr;
  bool has_limit = false;
  Limit limit;
  bool has_account = false;  // True for SHOW GRANTS FOR and SHOW CREATE USER.
  AccountName account;
  List<AccountName> using_roles;
  std::string_view argument;
  List<std::string_view> profile_types;  // The types of SHOW PROFILE, such as "block io".
  uint64_t query_id = 0;  // The query in SHOW PROFILE FOR QUERY, or 0 for the most recent one.
  uint64_t position = 0;  // The position in SHOW BINLOG EVENTS FROM, or 0.
};

/// The statement DESCRIBE table [column | pattern].
struct DescribeStatement : Statement {
  static constexpr Kind kKind = Kind::kDescribe;
  DescribeStatement() : Statement(kKind) {}

  TableName table;
  std::string_view column;  // A column name or a LIKE pattern.
};

enum class ExplainFormat : uint8_t { kDefault, kTraditional, kJson, kTree };

struct ExplainStatement : Statement {
  static constexpr Kind kKind = Kind::kExplain;
  ExplainStatement() : Statement(kKind) {}

  bool analyze = false;
  ExplainFormat format = ExplainFormat::kDefault;
  std::optional<std::string_view> into;    // The user variable that receives the result.
  std::optional<std::string_view> schema;  // The current database for `statement`.
  Statement* statement = nullptr;          // Null for EXPLAIN FOR CONNECTION.
  Expression* connection = nullptr;
};

struct UseStatement : Statement {
  static constexpr Kind kKind = Kind::kUse;
  UseStatement() : Statement(kKind) {}

  std::string_view schema;
};

struct KillStatement : Statement {
  static constexpr Kind kKind = Kind::kKill;
  KillStatement() : Statement(kKind) {}

  bool query_only = false;
  Expression* id = nullptr;
};

enum class FlushKind : uint8_t {
  kTables,  // Uses tables, with_read_lock and for_export.
  kPrivileges,
  kStatus,
  kHosts,
  kLogs,
  kUserResources,
  kOptimizerCosts,
  kBinaryLogs,
  kOtherLogs,  // FLUSH ERROR, SLOW, GENERAL, ENGINE or RELAY LOGS.
};

struct FlushStatement : Statement {
  static constexpr Kind kKind = Kind::kFlush;
  FlushStatement() : Statement(kKind) {}

  bool no_binlog = false;
  List<FlushKind> kinds;
  List<TableName> tables;
  bool with_read_lock = false;
  bool for_export = false;
};

/// The statement PURGE BINARY LOGS TO 'file' or PURGE BINARY LOGS BEFORE time.
struct PurgeBinaryLogsStatement : Statement {
  static constexpr Kind kKind = Kind::kPurgeBinaryLogs;
  PurgeBinaryLogsStatement() : Statement(kKind) {}

  std::string_view to;
  Expression* before = nullptr;  // Null if `to` applies.
};

enum class MaintainKind : uint8_t { kAnalyze, kCheck, kChecksum, kOptimize, kRepair };

/// The statement ANALYZE, CHECK, CHECKSUM, OPTIMIZE or REPAIR TABLE.
struct MaintainTableStatement : Statement {
  static constexpr Kind kKind = Kind::kMaintainTable;
  MaintainTableStatement() : Statement(kKind) {}

  MaintainKind maintain = MaintainKind::kAnalyze;
  bool no_binlog = false;
  List<TableName> tables;
  bool for_upgrade = false;
  bool quick = false;
  bool fast = false;
  bool medium = false;
  bool extended = false;
  bool changed = false;
  bool use_frm = false;
  bool update_histogram = false;
  bool drop_histogram = false;
  List<std::string_view> histogram_columns;
  uint64_t histogram_buckets = 0;
  std::string_view histogram_data;
};

/// The IDENTIFIED or DISCARD OLD PASSWORD clause of an account.
struct AuthOption {
  std::string_view plugin;    // The plugin given with IDENTIFIED WITH.
  std::string_view password;  // The password given with BY.
  std::string_view hash;      // The authentication string given with AS.
  bool has_password = false;
  bool has_hash = false;
  bool random_password = false;
  std::string_view current_password;  // The password given with REPLACE.
  bool has_current_password = false;
  bool retain_current = false;
  bool discard_old = false;
};

/// An account and its authentication clause in CREATE USER or ALTER USER.
struct UserSpecification {
  AccountName account;
  bool has_auth = false;
  AuthOption auth;
};

enum class TlsRequirement : uint8_t { kNotWritten, kNone, kSsl, kX509, kSpecified };
enum class PasswordExpiry : uint8_t { kNotWritten, kNow, kDefault, kNever, kInterval };

/// The options that follow the accounts in CREATE USER and ALTER USER. A number is -1 if its option
/// was not specified.
struct UserOptions {
  TlsRequirement tls = TlsRequirement::kNotWritten;
  std::string_view tls_cipher;
  std::string_view tls_issuer;
  std::string_view tls_subject;
  int64_t max_queries_per_hour = -1;
  int64_t max_updates_per_hour = -1;
  int64_t max_connections_per_hour = -1;
  int64_t max_user_connections = -1;
  PasswordExpiry expiry = PasswordExpiry::kNotWritten;
  int64_t expiry_days = -1;
  bool password_history_written = false;
  int64_t password_history = -1;  // -1 for DEFAULT.
  bool password_reuse_written = false;
  int64_t password_reuse_days = -1;  // -1 for DEFAULT.
  bool require_current_written = false;
  /// The word after PASSWORD REQUIRE CURRENT: "DEFAULT", "OPTIONAL" or empty.
  std::string_view require_current;
  int64_t failed_login_attempts = -1;
  bool lock_time_written = false;
  int64_t lock_time_days = -1;        // -1 for UNBOUNDED.
  YesNo locked = YesNo::kNotWritten;  // kYes for ACCOUNT LOCK, kNo for ACCOUNT UNLOCK.
  bool has_comment = false;
  bool has_attribute = false;
  std::string_view comment_or_attribute;
};

struct CreateUserStatement : Statement {
  static constexpr Kind kKind = Kind::kCreateUser;
  CreateUserStatement() : Statement(kKind) {}

  bool if_not_exists = false;
  List<UserSpecification> users;
  List<AccountName> default_roles;
  UserOptions options;
};

struct AlterUserStatement : Statement {
  static constexpr Kind kKind = Kind::kAlterUser;
  AlterUserStatement() : Statement(kKind) {}

  bool if_exists = false;
  bool current_user_function = false;  // True for ALTER USER USER().
  List<UserSpecification> users;
  bool has_default_role = false;
  RoleChoice default_role = RoleChoice::kNone;
  List<AccountName> default_roles;
  UserOptions options;
};

struct DropUserStatement : Statement {
  static constexpr Kind kKind = Kind::kDropUser;
  DropUserStatement() : Statement(kKind) {}

  bool if_exists = false;
  List<AccountName> accounts;
};

struct RenameUserItem {
  AccountName from;
  AccountName to;
};

struct RenameUserStatement : Statement {
  static constexpr Kind kKind = Kind::kRenameUser;
  RenameUserStatement() : Statement(kKind) {}

  List<RenameUserItem> items;
};

struct CreateRoleStatement : Statement {
  static constexpr Kind kKind = Kind::kCreateRole;
  CreateRoleStatement() : Statement(kKind) {}

  bool if_not_exists = false;
  List<AccountName> roles;
};

struct DropRoleStatement : Statement {
  static constexpr Kind kKind = Kind::kDropRole;
  DropRoleStatement() : Statement(kKind) {}

  bool if_exists = false;
  List<AccountName> roles;
};

/// A privilege or role in GRANT or REVOKE. `name` is in uppercase for a static privilege ("CREATE
/// TEMPORARY TABLES") and as written for a dynamic one. In a statement without ON, the items are
/// roles, which are given by `role`.
struct PrivilegeItem {
  std::string_view name;
  bool is_dynamic = false;
  List<std::string_view> columns;
  AccountName role;
};

enum class GrantObject : uint8_t { kTable, kFunction, kProcedure };
enum class GrantLevel : uint8_t {
  kGlobal,    // *.*
  kDatabase,  // db.*, or * for the current database (the schema is then empty)
  kTable,     // [db.]name, for a table or a routine
};

struct GrantStatement : Statement {
  static constexpr Kind kKind = Kind::kGrant;
  GrantStatement() : Statement(kKind) {}

  bool roles = false;  // True for GRANT role TO user.
  bool proxy = false;  // True for GRANT PROXY ON account TO user.
  bool all = false;    // True for GRANT ALL [PRIVILEGES].
  List<PrivilegeItem> privileges;
  GrantObject object = GrantObject::kTable;
  GrantLevel level = GrantLevel::kGlobal;
  TableName name;
  AccountName proxied;
  List<AccountName> grantees;
  /// The authentication clause of each grantee, or null for one that has none.
  List<AuthOption*> grantee_auths;
  bool with_grant_option = false;
  bool with_admin_option = false;
  bool has_as = false;
  AccountName as_user;
  RoleChoice as_choice = RoleChoice::kNone;  // The WITH ROLE clause.
  List<AccountName> as_roles;
};

struct RevokeStatement : Statement {
  static constexpr Kind kKind = Kind::kRevoke;
  RevokeStatement() : Statement(kKind) {}

  bool if_exists = false;
  bool ignore_unknown_user = false;
  bool roles = false;
  bool proxy = false;
  bool all = false;                   // True for REVOKE ALL [PRIVILEGES] ON.
  bool all_and_grant_option = false;  // True for REVOKE ALL [PRIVILEGES], GRANT OPTION.
  List<PrivilegeItem> privileges;
  GrantObject object = GrantObject::kTable;
  GrantLevel level = GrantLevel::kGlobal;
  TableName name;
  AccountName proxied;
  List<AccountName> grantees;
};

/// An assignment in the SET clause of SIGNAL or RESIGNAL.
struct SignalItem {
  std::string_view name;  // The condition item, such as MESSAGE_TEXT or MYSQL_ERRNO.
  Expression* value = nullptr;
};

struct SignalStatement : Statement {
  static constexpr Kind kKind = Kind::kSignal;
  SignalStatement() : Statement(kKind) {}

  bool resignal = false;
  bool has_sqlstate = false;
  std::string_view sqlstate;
  std::string_view condition;  // The name of a declared condition, if one was given.
  List<SignalItem> items;
};

/// An assignment in GET DIAGNOSTICS.
struct DiagnosticsItem {
  Expression* target = nullptr;  // A UserVariable, or a Parameter for a stored program variable.
  std::string_view name;         // The item to read, such as NUMBER, ROW_COUNT or MESSAGE_TEXT.
};

struct GetDiagnosticsStatement : Statement {
  static constexpr Kind kKind = Kind::kGetDiagnostics;
  GetDiagnosticsStatement() : Statement(kKind) {}

  bool stacked = false;
  Expression* condition = nullptr;  // The condition number, or null for statement information.
  List<DiagnosticsItem> items;
};

struct HelpStatement : Statement {
  static constexpr Kind kKind = Kind::kHelp;
  HelpStatement() : Statement(kKind) {}

  std::string_view topic;
};

/// The fault to inject. The comments list the AlterSystemStatement members that apply.
enum class SystemFault : uint8_t {
  kCrash,           // target (INSTANCE, DISPATCHER or NODE)
  kReplicaFailure,  // percent, target (empty for ALL)
  kDiskFailure,     // percent, place, index
  kDiskCongestion,  // percent, place, index, minimum_ms, maximum_ms
};

/// The ALTER SYSTEM statement, which implements Aurora's fault injection queries.
struct AlterSystemStatement : Statement {
  static constexpr Kind kKind = Kind::kAlterSystem;
  AlterSystemStatement() : Statement(kKind) {}

  SystemFault fault = SystemFault::kCrash;
  std::string_view target;
  double percent = 0;
  std::string_view place;  // "DISK", "NODE" or empty.
  uint64_t index = 0;
  double minimum_ms = 0;
  double maximum_ms = 0;
  /// The duration of the fault, measured in `unit`.
  uint64_t quantity = 0;
  IntervalUnit unit = IntervalUnit::kSecond;
};

struct ShutdownStatement : Statement {
  static constexpr Kind kKind = Kind::kShutdown;
  ShutdownStatement() : Statement(kKind) {}
};

/// The statement RESET PERSIST [[IF EXISTS] name].
struct ResetPersistStatement : Statement {
  static constexpr Kind kKind = Kind::kResetPersist;
  ResetPersistStatement() : Statement(kKind) {}

  bool if_exists = false;
  std::string_view name;  // The variable to reset, or empty for all variables.
};

struct RestartStatement : Statement {
  static constexpr Kind kKind = Kind::kRestart;
  RestartStatement() : Statement(kKind) {}
};

}  // namespace sixfold::sql
