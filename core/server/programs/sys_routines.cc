// The functions and procedures of the `sys` schema, written from their descriptions in the MySQL
// manual (sections 28.4.4 and 28.4.5). The routines for instruments, thread stacks and thread
// traces are omitted, because Sixfold does not have those features.
#include "core/server/programs/builtin_routines.h"

namespace sixfold::server {
namespace {

constexpr std::string_view kSysFormatTime = R"(BEGIN
  DECLARE ps DOUBLE DEFAULT picoseconds;
  DECLARE unit INT DEFAULT INTERVAL(ps, 1e3, 1e6, 1e9, 1e12, 60e12, 3600e12, 86400e12, 604800e12);
  IF unit <= 0 THEN
    RETURN CONCAT(picoseconds, ' ps');
  END IF;
  RETURN CONCAT(ROUND(ps / ELT(unit, 1e3, 1e6, 1e9, 1e12, 60e12, 3600e12, 86400e12, 604800e12), 2),
                ' ', ELT(unit, 'ns', 'us', 'ms', 's', 'm', 'h', 'd', 'w'));
END)";

constexpr std::string_view kSysFormatStatement = R"(BEGIN
  DECLARE max_len INT DEFAULT
      IFNULL(@sys.statement_truncate_len, sys_get_config('statement_truncate_len', 64));
  DECLARE side INT DEFAULT max_len / 2 - 2;
  DECLARE line LONGTEXT DEFAULT REPLACE(statement, '\n', ' ');
  RETURN IF(CHAR_LENGTH(line) <= max_len, line,
            CONCAT(LEFT(line, side), ' ... ', RIGHT(line, side)));
END)";

constexpr std::string_view kSysFormatPath = R"(RETURN IFNULL((
  SELECT CONCAT('@@', name, '/', SUBSTRING(in_path, CHAR_LENGTH(directory) + 2))
  FROM (SELECT VARIABLE_NAME AS name, TRIM(TRAILING '/' FROM VARIABLE_VALUE) AS directory
        FROM performance_schema.global_variables
        WHERE VARIABLE_NAME IN ('datadir', 'tmpdir', 'basedir')) AS directories
  WHERE directory <> '' AND LOCATE(CONCAT(directory, '/'), in_path) = 1
  ORDER BY CHAR_LENGTH(directory) DESC LIMIT 1), in_path))";

constexpr std::string_view kSysListAdd = R"(BEGIN
  IF in_add_value IS NULL THEN
    SIGNAL SQLSTATE '02200' SET MYSQL_ERRNO = 1138,
        MESSAGE_TEXT = 'Function sys.list_add: in_add_value input variable should not be NULL';
  END IF;
  RETURN CONCAT_WS(',', NULLIF(TRIM(BOTH ',' FROM TRIM(in_list)), ''), in_add_value);
END)";

constexpr std::string_view kSysListDrop = R"(BEGIN
  DECLARE rest TEXT DEFAULT NULLIF(in_list, '');
  DECLARE item, remaining TEXT;
  IF in_drop_value IS NULL THEN
    SIGNAL SQLSTATE '02200' SET MYSQL_ERRNO = 1138,
        MESSAGE_TEXT = 'Function sys.list_drop: in_drop_value input variable should not be NULL';
  END IF;
  WHILE rest <> '' DO
    SET item = SUBSTRING_INDEX(rest, ',', 1);
    SET rest = SUBSTRING(rest, CHAR_LENGTH(item) + 2);
    IF CAST(LTRIM(item) AS BINARY) <> CAST(in_drop_value AS BINARY) THEN
      SET remaining = CONCAT_WS(',', remaining, item);
    END IF;
  END WHILE;
  RETURN IF(in_list IS NULL, NULL, IFNULL(remaining, ''));
END)";

constexpr std::string_view kSysConsumerEnabled = R"(BEGIN
  DECLARE message TEXT DEFAULT
      CONCAT('Invalid argument error: ', in_consumer, ' in function sys.ps_is_consumer_enabled.');
  DECLARE answer VARCHAR(3) DEFAULT
      (SELECT ENABLED FROM performance_schema.setup_consumers WHERE NAME = in_consumer);
  IF answer IS NULL AND in_consumer IS NOT NULL THEN
    SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 3047, MESSAGE_TEXT = message;
  END IF;
  RETURN answer;
END)";

// No system table lists temporary tables, so this detects one by trying to create a temporary table
// with the same name.
constexpr std::string_view kSysTableExists = R"(BEGIN
  DECLARE name TEXT DEFAULT CONCAT(quote_identifier(in_db), '.', quote_identifier(in_table));
  DECLARE is_temporary BOOL DEFAULT FALSE;
  BEGIN
    DECLARE EXIT HANDLER FOR 1050 SET is_temporary = TRUE;
    CALL execute_prepared_stmt(CONCAT('CREATE TEMPORARY TABLE ', name, ' (id INT PRIMARY KEY)'));
    CALL execute_prepared_stmt(CONCAT('DROP TEMPORARY TABLE ', name));
  END;
  SET out_exists = IF(is_temporary, 'TEMPORARY', IFNULL(
      (SELECT IF(TABLE_TYPE = 'BASE TABLE', 'BASE TABLE', 'VIEW') FROM information_schema.TABLES
       WHERE TABLE_SCHEMA = in_db AND TABLE_NAME = in_table), ''));
END)";

constexpr std::string_view kSysExecute = R"(BEGIN
  IF IFNULL(CHAR_LENGTH(in_query), 0) < 4 THEN
    SIGNAL SQLSTATE '45000'
        SET MESSAGE_TEXT = 'The @sys.execute_prepared_stmt.sql must contain a query';
  END IF;
  SET @sys.execute_prepared_stmt.sql = in_query;
  PREPARE sys_execute_prepared_stmt FROM @sys.execute_prepared_stmt.sql;
  SET @sys.execute_prepared_stmt.sql = NULL;
  BEGIN
    DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN
      DEALLOCATE PREPARE sys_execute_prepared_stmt;
      RESIGNAL;
    END;
    EXECUTE sys_execute_prepared_stmt;
  END;
  DEALLOCATE PREPARE sys_execute_prepared_stmt;
END)";

constexpr std::string_view kSysCreateSynonym = R"(BEGIN
  DECLARE name, error_message TEXT;
  DECLARE views INT DEFAULT 0;
  DECLARE source_tables CURSOR FOR
      SELECT quote_identifier(TABLE_NAME) FROM information_schema.TABLES
      WHERE TABLE_SCHEMA = in_db_name;
  IF in_db_name NOT IN (SELECT SCHEMA_NAME FROM information_schema.SCHEMATA) THEN
    SET error_message = CONCAT('Unknown database ', in_db_name);
  ELSEIF in_synonym IN (SELECT SCHEMA_NAME FROM information_schema.SCHEMATA) THEN
    SET error_message = CONCAT('Can''t create database ', in_synonym, '; database exists');
  END IF;
  IF error_message IS NOT NULL THEN
    SIGNAL SQLSTATE 'HY000' SET MESSAGE_TEXT = error_message;
  END IF;
  CALL execute_prepared_stmt(CONCAT('CREATE DATABASE ', quote_identifier(in_synonym)));
  OPEN source_tables;
  BEGIN
    DECLARE EXIT HANDLER FOR NOT FOUND CLOSE source_tables;
    LOOP
      FETCH source_tables INTO name;
      CALL execute_prepared_stmt(CONCAT(
          'CREATE SQL SECURITY INVOKER VIEW ', quote_identifier(in_synonym), '.', name,
          ' AS SELECT * FROM ', quote_identifier(in_db_name), '.', name));
      SET views = views + 1;
    END LOOP;
  END;
  SELECT CONCAT('Created ', views, IF(views = 1, ' view', ' views'), ' in the ',
                quote_identifier(in_synonym), ' database') AS summary;
END)";

constexpr std::string_view kSysSchemaOfFile =
    R"(RETURN LEFT(SUBSTRING_INDEX(SUBSTRING_INDEX(REPLACE(path, '\\', '/'), '/', -2), '/', 1),
            64))";

constexpr std::string_view kSysTableOfFile =
    R"(RETURN LEFT(REPLACE(SUBSTRING_INDEX(REGEXP_SUBSTR(path, '[^/\\\\]*$'), '.', 1),
                    '@0024', '$'), 64))";

#define SWITCH_CONSUMERS(value, done)                                        \
  "BEGIN\n  UPDATE performance_schema.setup_consumers SET ENABLED = '" value \
  "' WHERE NAME LIKE CONCAT('%', consumer, '%');\n  SELECT CONCAT('" done    \
  " ', ROW_COUNT(), IF(ROW_COUNT() = 1, ' consumer', ' consumers')) AS summary;\nEND"
#define VERSION_PART(n) "RETURN REGEXP_SUBSTR(VERSION(), '[0-9]+', 1, " n ")"

constexpr RoutineSource kSysRoutines[] = {
    {"extract_schema_from_file_name", "path VARCHAR(512)", "varchar(64)", kSysSchemaOfFile},
    {"extract_table_from_file_name", "path VARCHAR(512)", "varchar(64)", kSysTableOfFile},
    {"format_bytes", "bytes TEXT", "text", "RETURN FORMAT_BYTES(bytes)"},
    {"format_path", "in_path VARCHAR(512)", "varchar(512)", kSysFormatPath},
    {"format_statement", "statement LONGTEXT", "longtext", kSysFormatStatement},
    {"format_time", "picoseconds TEXT", "text", kSysFormatTime},
    {"list_add", "in_list TEXT, in_add_value TEXT", "text", kSysListAdd},
    {"list_drop", "in_list TEXT, in_drop_value TEXT", "text", kSysListDrop},
    {"ps_is_account_enabled", "in_host VARCHAR(255), in_user VARCHAR(32)", "enum('YES','NO')",
     "RETURN 'YES'"},  // Every session is instrumented.
    {"ps_is_consumer_enabled", "in_consumer VARCHAR(64)", "enum('YES','NO')", kSysConsumerEnabled},
    {"ps_is_thread_instrumented", "in_connection_id BIGINT UNSIGNED", "enum('YES','NO','UNKNOWN')",
     "RETURN IF(in_connection_id IS NULL, NULL, IFNULL((SELECT INSTRUMENTED FROM "
     "performance_schema.threads WHERE PROCESSLIST_ID = in_connection_id), 'UNKNOWN'))"},
    {"ps_thread_account", "in_thread_id BIGINT UNSIGNED", "text",
     "RETURN (SELECT CONCAT(PROCESSLIST_USER, '@', PROCESSLIST_HOST) FROM "
     "performance_schema.threads WHERE THREAD_ID = in_thread_id)"},
    {"ps_thread_id", "in_connection_id BIGINT UNSIGNED", "bigint unsigned",
     "RETURN PS_THREAD_ID(IFNULL(in_connection_id, CONNECTION_ID()))"},
    {"quote_identifier", "in_identifier TEXT", "text",
     "RETURN CONCAT('`', REPLACE(in_identifier, '`', '``'), '`')"},
    {"sys_get_config", "in_variable_name VARCHAR(128), in_default_value VARCHAR(128)",
     "varchar(128)",
     "RETURN IFNULL((SELECT value FROM sys_config WHERE variable = in_variable_name), "
     "in_default_value)"},
    {"version_major", "", "tinyint unsigned", VERSION_PART("1")},
    {"version_minor", "", "tinyint unsigned", VERSION_PART("2")},
    {"version_patch", "", "tinyint unsigned", VERSION_PART("3")},

    {"create_synonym_db", "IN in_db_name VARCHAR(64), IN in_synonym VARCHAR(64)", "",
     kSysCreateSynonym},
    {"execute_prepared_stmt", "IN in_query LONGTEXT", "", kSysExecute},
    {"ps_setup_disable_consumer", "IN consumer VARCHAR(128)", "",
     SWITCH_CONSUMERS("NO", "Disabled")},
    {"ps_setup_enable_consumer", "IN consumer VARCHAR(128)", "",
     SWITCH_CONSUMERS("YES", "Enabled")},
    {"ps_setup_show_disabled_consumers", "", "",
     "SELECT NAME AS disabled_consumers FROM performance_schema.setup_consumers WHERE ENABLED = "
     "'NO' ORDER BY NAME"},
    {"ps_setup_show_enabled_consumers", "", "",
     "SELECT NAME AS enabled_consumers FROM performance_schema.setup_consumers WHERE ENABLED = "
     "'YES' ORDER BY NAME"},
    {"table_exists",
     "IN in_db VARCHAR(64), IN in_table VARCHAR(64), OUT out_exists ENUM('', 'BASE TABLE', 'VIEW', "
     "'TEMPORARY')",
     "", kSysTableExists},
};
#undef SWITCH_CONSUMERS
#undef VERSION_PART

}  // namespace

std::span<const RoutineSource> SysRoutines() { return kSysRoutines; }

}  // namespace sixfold::server
