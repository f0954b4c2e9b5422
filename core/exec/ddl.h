// DDL and account statements. Each commits implicitly before and after itself; the dispatcher does
// that around the call, so that definition rows and the statement's other changes are one commit.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/exec/plan_names.h"
#include "core/exec/result_sink.h"

namespace sixfold::catalog {
struct TableDef;
struct ViewDef;
struct SchemaDef;
struct EventDef;
struct TriggerDef;
}  // namespace sixfold::catalog
namespace sixfold::sql {
struct Statement;
}
namespace sixfold::txn {
class CatalogView;
}

namespace sixfold::exec {

/// True for the statements ExecuteDdl takes.
bool IsDdl(const sql::Statement& tree);
/// CREATE and DROP TEMPORARY TABLE, which do not commit.
bool IsTemporaryDdl(const sql::Statement& tree);
/// `parameters`: what `?` and a program's variables stand for in CREATE TABLE … SELECT.
StatementResult ExecuteDdl(SessionContext& session, const sql::Statement& tree,
                           std::string_view text, ResultSink& sink,
                           std::span<const Parameter> parameters = {});

/// CREATE USER … REVOKE, SET PASSWORD, SET DEFAULT ROLE.
bool IsAccountStatement(const sql::Statement& tree);
/// SET PASSWORD and ALTER USER … IDENTIFIED of the session's own account: what everybody may, and
/// all that one may whose password has expired.
bool ChangesOwnPasswordOnly(SessionContext& session, const sql::Statement& tree);
/// Rows come of IDENTIFIED BY RANDOM PASSWORD only.
StatementResult ExecuteAccountStatement(SessionContext& session, const sql::Statement& tree,
                                        ResultSink& sink);

/// The global variable mandatory_roles, taken apart: "`r1`@`%`, r2".
std::vector<std::pair<std::string, std::string>> ParseRoleNames(std::string_view text);

/// What of a session decides how SHOW CREATE … prints.
struct ShowStyle {
  uint64_t sql_mode = 0;
  bool always_quoted = true;  // else names that can stand bare do
};

/// Text as SHOW CREATE … prints it.
std::string ShowCreateTable(const catalog::TableDef& table, uint64_t next_auto_increment,
                            ShowStyle style);
/// As MySQL shows it to a session whose current database is `current_schema`: without the names of
/// that database where the view and all it reads are in it.
std::string ShowCreateView(const catalog::ViewDef& view, std::string_view current_schema,
                           ShowStyle style);
std::string ShowCreateTrigger(const catalog::TableDef& table, const catalog::TriggerDef& trigger);
std::string ShowCreateEvent(const catalog::EventDef& event);
/// As information_schema.VIEWS says it.
bool IsUpdatableView(const catalog::ViewDef& view, txn::CatalogView& catalog);
std::string ShowCreateSchema(const catalog::SchemaDef& schema, bool if_not_exists, ShowStyle style);

}  // namespace sixfold::exec
