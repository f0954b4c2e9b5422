// Accessors for the indexes of the system variables that the server reads itself. Each index is
// looked up by name once, on first use.
#pragma once

#include "core/base/check.h"
#include "core/server/variables/variable_def.h"

namespace sixfold::server::vars {

/// Returns the index of the variable `name`, which must exist.
inline VariableIndex Resolve(std::string_view name) {
  const VariableIndex index = FindVariable(name);
  CHECK(index != kNoVariable, "{}", name);
  return index;
}

#define SIXFOLD_VARIABLE(Function, name)              \
  inline VariableIndex Function() {                   \
    static const VariableIndex index = Resolve(name); \
    return index;                                     \
  }
SIXFOLD_VARIABLE(Autocommit, "autocommit")
SIXFOLD_VARIABLE(BinlogFormat, "binlog_format")
SIXFOLD_VARIABLE(CharacterSetClient, "character_set_client")
SIXFOLD_VARIABLE(CharacterSetConnection, "character_set_connection")
SIXFOLD_VARIABLE(CharacterSetDatabase, "character_set_database")
SIXFOLD_VARIABLE(CharacterSetFilesystem, "character_set_filesystem")
SIXFOLD_VARIABLE(CharacterSetResults, "character_set_results")
SIXFOLD_VARIABLE(CharacterSetServer, "character_set_server")
SIXFOLD_VARIABLE(CollationConnection, "collation_connection")
SIXFOLD_VARIABLE(CollationDatabase, "collation_database")
SIXFOLD_VARIABLE(CollationServer, "collation_server")
SIXFOLD_VARIABLE(CompletionType, "completion_type")
SIXFOLD_VARIABLE(ConnectTimeout, "connect_timeout")
SIXFOLD_VARIABLE(DivPrecisionIncrement, "div_precision_increment")
SIXFOLD_VARIABLE(ErrorCount, "error_count")
SIXFOLD_VARIABLE(EventScheduler, "event_scheduler")
SIXFOLD_VARIABLE(ForeignKeyChecks, "foreign_key_checks")
SIXFOLD_VARIABLE(ForwardingIdleTimeout, "aurora_fwd_writer_idle_timeout")
SIXFOLD_VARIABLE(ForwardingMaxConnectionsPct, "aurora_fwd_writer_max_connections_pct")
SIXFOLD_VARIABLE(GeneralLog, "general_log")
SIXFOLD_VARIABLE(GeneralLogFile, "general_log_file")
SIXFOLD_VARIABLE(GroupConcatMaxLen, "group_concat_max_len")
SIXFOLD_VARIABLE(Hostname, "hostname")
SIXFOLD_VARIABLE(Identity, "identity")
SIXFOLD_VARIABLE(InitConnect, "init_connect")
SIXFOLD_VARIABLE(InnodbLockWaitTimeout, "innodb_lock_wait_timeout")
SIXFOLD_VARIABLE(InnodbPrintAllDeadlocks, "innodb_print_all_deadlocks")
SIXFOLD_VARIABLE(InnodbReadOnly, "innodb_read_only")
SIXFOLD_VARIABLE(InsertId, "insert_id")
SIXFOLD_VARIABLE(InteractiveTimeout, "interactive_timeout")
SIXFOLD_VARIABLE(LastInsertId, "last_insert_id")
SIXFOLD_VARIABLE(LcTimeNames, "lc_time_names")
SIXFOLD_VARIABLE(LambdaAsyncMode, "sixfold_lambda_async_mode")
SIXFOLD_VARIABLE(LocalInfile, "local_infile")
SIXFOLD_VARIABLE(LockWaitTimeout, "lock_wait_timeout")
SIXFOLD_VARIABLE(LogOutput, "log_output")
SIXFOLD_VARIABLE(LogQueriesNotUsingIndexes, "log_queries_not_using_indexes")
SIXFOLD_VARIABLE(LogSlowAdminStatements, "log_slow_admin_statements")
SIXFOLD_VARIABLE(LogTimestamps, "log_timestamps")
SIXFOLD_VARIABLE(LongQueryTime, "long_query_time")
SIXFOLD_VARIABLE(MaxAllowedPacket, "max_allowed_packet")
SIXFOLD_VARIABLE(MaxConnections, "max_connections")
SIXFOLD_VARIABLE(MaxErrorCount, "max_error_count")
SIXFOLD_VARIABLE(MaxJoinSize, "max_join_size")
SIXFOLD_VARIABLE(MaxExecutionTime, "max_execution_time")
SIXFOLD_VARIABLE(MaxPreparedStmtCount, "max_prepared_stmt_count")
SIXFOLD_VARIABLE(MinExaminedRowLimit, "min_examined_row_limit")
SIXFOLD_VARIABLE(NetBufferLength, "net_buffer_length")
SIXFOLD_VARIABLE(NetReadTimeout, "net_read_timeout")
SIXFOLD_VARIABLE(NetWriteTimeout, "net_write_timeout")
SIXFOLD_VARIABLE(OptimizerTrace, "optimizer_trace")
SIXFOLD_VARIABLE(OptimizerTraceLimit, "optimizer_trace_limit")
SIXFOLD_VARIABLE(OptimizerTraceOffset, "optimizer_trace_offset")
SIXFOLD_VARIABLE(Profiling, "profiling")
SIXFOLD_VARIABLE(PseudoThreadId, "pseudo_thread_id")
SIXFOLD_VARIABLE(RandSeed1, "rand_seed1")
SIXFOLD_VARIABLE(RandSeed2, "rand_seed2")
SIXFOLD_VARIABLE(PseudoReplicaMode, "pseudo_replica_mode")
SIXFOLD_VARIABLE(ReadOnly, "read_only")
SIXFOLD_VARIABLE(ServerAuditEvents, "server_audit_events")
SIXFOLD_VARIABLE(ServerAuditExclUsers, "server_audit_excl_users")
SIXFOLD_VARIABLE(SixfoldEngineVersion, "sixfold_engine_version")
SIXFOLD_VARIABLE(SixfoldPinnedHints, "sixfold_pinned_hints")
SIXFOLD_VARIABLE(ServerAuditInclUsers, "server_audit_incl_users")
SIXFOLD_VARIABLE(ServerAuditLogging, "server_audit_logging")
SIXFOLD_VARIABLE(ServerAuditOutputType, "server_audit_output_type")
SIXFOLD_VARIABLE(SessionTrackSchema, "session_track_schema")
SIXFOLD_VARIABLE(SessionTrackSystemVariables, "session_track_system_variables")
SIXFOLD_VARIABLE(SlowQueryLog, "slow_query_log")
SIXFOLD_VARIABLE(SlowQueryLogFile, "slow_query_log_file")
SIXFOLD_VARIABLE(SqlBigSelects, "sql_big_selects")
SIXFOLD_VARIABLE(SqlLogBin, "sql_log_bin")
SIXFOLD_VARIABLE(SqlLogOff, "sql_log_off")
SIXFOLD_VARIABLE(ReplicaReadConsistency, "aurora_replica_read_consistency")
SIXFOLD_VARIABLE(SqlMode, "sql_mode")
SIXFOLD_VARIABLE(SqlAutoIsNull, "sql_auto_is_null")
SIXFOLD_VARIABLE(SqlNotes, "sql_notes")
SIXFOLD_VARIABLE(SuperReadOnly, "super_read_only")
SIXFOLD_VARIABLE(TimeZone, "time_zone")
SIXFOLD_VARIABLE(Timestamp, "timestamp")
SIXFOLD_VARIABLE(TransactionIsolation, "transaction_isolation")
SIXFOLD_VARIABLE(TransactionReadOnly, "transaction_read_only")
SIXFOLD_VARIABLE(TxIsolation, "tx_isolation")
SIXFOLD_VARIABLE(TxReadOnly, "tx_read_only")
SIXFOLD_VARIABLE(UniqueChecks, "unique_checks")
SIXFOLD_VARIABLE(WaitTimeout, "wait_timeout")
SIXFOLD_VARIABLE(WarningCount, "warning_count")
#undef SIXFOLD_VARIABLE

}  // namespace sixfold::server::vars
