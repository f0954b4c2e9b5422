// Entry points for DDL statements, account management statements and SHOW CREATE.
//
// DDL and account statements commit implicitly before and after they run. The dispatcher performs
// both commits around the call, so the catalog changes of a statement and its other changes are
// committed together.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/versions/engine_version.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/exec/result_sink.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::catalog {
struct TableDef;
struct ViewDef;
struct SchemaDef;
struct EventDef;
struct TriggerDef;
}  // namespace sixfold::catalog
namespace sixfold::sql {
struct Statement;
struct TableName;
}  // namespace sixfold::sql
namespace sixfold::txn {
class CatalogView;
}

namespace sixfold::exec {

/// Executes a DDL statement whose source is `text`. `parameters` holds the values of the `?`
/// placeholders and stored program variables in CREATE TABLE ... SELECT. Throws SqlError on
/// failure.
StatementResult ExecuteDdl(SessionContext& session, const sql::Statement& tree,
                           std::string_view text, ResultSink& sink,
                           std::span<const Parameter> parameters = {});

/// Rebuilds a table as ALTER TABLE ... FORCE does, for OPTIMIZE TABLE. The caller checks the
/// privileges.
StatementResult RebuildTable(SessionContext& session, const sql::TableName& table);

/// Returns true if `tree` is a SET PASSWORD or ALTER USER ... IDENTIFIED statement that changes
/// only the session's own account. Every account may run such a statement, even if its password has
/// expired.
bool ChangesOwnPasswordOnly(SessionContext& session, const sql::Statement& tree);
/// Executes an account management statement. Sends rows to `sink` only for IDENTIFIED BY RANDOM
/// PASSWORD. Throws SqlError on failure.
StatementResult ExecuteAccountStatement(SessionContext& session, const sql::Statement& tree,
                                        ResultSink& sink);

/// Parses a value of the mandatory_roles variable, such as "`r1`@`%`, r2", into (user, host) pairs.
/// The host defaults to "%".
std::vector<std::pair<std::string, std::string>> ParseRoleNames(std::string_view text);

/// The session settings that affect the output of SHOW CREATE.
struct ShowStyle {
  uint64_t sql_mode = 0;
  bool always_quoted = true;  // If false, identifiers are quoted only where necessary.
  const types::TimeZone* time_zone = nullptr;  // For TIMESTAMP defaults. Null means SYSTEM.
  bool shows_generated_key = true;             // False omits a generated invisible primary key.
};

/// Returns the CREATE TABLE statement that SHOW CREATE TABLE displays.
std::string ShowCreateTable(const catalog::TableDef& table, uint64_t next_auto_increment,
                            ShowStyle style);
/// Returns the CREATE VIEW statement that SHOW CREATE VIEW displays. As in MySQL, database
/// qualifiers are omitted if the view and all the tables it reads are in `current_schema`.
std::string ShowCreateView(const catalog::ViewDef& view, std::string_view current_schema,
                           ShowStyle style);
/// Returns the CREATE TRIGGER statement that SHOW CREATE TRIGGER displays.
std::string ShowCreateTrigger(const catalog::TableDef& table, const catalog::TriggerDef& trigger);
/// Returns the CREATE EVENT statement that SHOW CREATE EVENT displays.
std::string ShowCreateEvent(const catalog::EventDef& event,
                            EngineVersion version = kOriginalEngineVersion);
/// Returns true if the view is updatable, as reported by information_schema.VIEWS.IS_UPDATABLE.
bool IsUpdatableView(const catalog::ViewDef& view, txn::CatalogView& catalog);
/// Returns the CREATE DATABASE statement that SHOW CREATE DATABASE displays.
std::string ShowCreateSchema(const catalog::SchemaDef& schema, bool if_not_exists, ShowStyle style);

}  // namespace sixfold::exec
