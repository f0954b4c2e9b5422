// Executes SHOW PRIVILEGES. Account management tools use the `Context` column to decide at which
// levels to offer a privilege.
#include <iterator>
#include <string>
#include <string_view>

#include "core/engine/catalog/accounts.h"
#include "core/engine/catalog/versioned_privileges.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/session/session.h"
#include "core/server/statements/show/show_statements.h"

namespace sixfold::server {
namespace {

struct ShownPrivilege {
  std::string_view name, context, comment;
};

constexpr std::string_view kServerAdminContext = "Server Admin";
constexpr ShownPrivilege kShownPrivileges[] = {
    {"Alter", "Tables", "To alter tables"},
    {"Alter routine", "Functions,Procedures", "To alter and drop stored routines"},
    {"Create", "Databases,Tables,Indexes", "To create databases and tables"},
    {"Create routine", "Databases", "To create stored routines"},
    {"Create role", kServerAdminContext, "To create roles"},
    {"Create temporary tables", "Databases", "To create temporary tables"},
    {"Create view", "Tables", "To create views"},
    {"Create user", kServerAdminContext, "To create, alter and drop accounts"},
    {"Delete", "Tables", "To delete rows"},
    {"Drop", "Databases,Tables", "To drop databases, tables and views"},
    {"Drop role", kServerAdminContext, "To drop roles"},
    {"Event", kServerAdminContext, "To create, alter and drop events"},
    {"Execute", "Functions,Procedures", "To execute stored routines"},
    {"File", "File access on server", "To read and write the server's files"},
    {"Grant option", "Databases,Tables,Functions,Procedures",
     "To grant one's own privileges to other accounts"},
    {"Index", "Tables", "To create and drop indexes"},
    {"Insert", "Tables", "To insert rows"},
    {"Lock tables", "Databases", "To lock tables (also requires SELECT)"},
    {"Process", kServerAdminContext, "To see the statements of other users"},
    {"References", "Databases,Tables", "To reference tables in foreign keys"},
    {"Reload", kServerAdminContext, "To use FLUSH"},
    {"Replication client", kServerAdminContext, "To see the replication status"},
    {"Replication slave", kServerAdminContext, "To list replicas and binary log events"},
    {"Select", "Tables", "To read rows"},
    {"Show databases", kServerAdminContext, "To see all databases"},
    {"Show view", "Tables", "To see view definitions"},
    {"Shutdown", kServerAdminContext, "To stop the server"},
    {"Super", kServerAdminContext,
     "To administer the server, for example with KILL and SET GLOBAL"},
    {"Trigger", "Tables", "To create, drop and execute triggers"},
    {"Create tablespace", kServerAdminContext, "To create, alter and drop tablespaces"},
    {"Update", "Tables", "To update rows"},
    {"Usage", kServerAdminContext, "To connect only; grants no privileges"},
};
static_assert(std::size(kShownPrivileges) == catalog::kPrivilegeCount + 1,
              "every privilege must be listed, plus Usage");

}  // namespace

exec::StatementResult ShowPrivileges(StatementContext& context) {
  ResultRows rows(context.sink, {{"Privilege", 10}, {"Context", 15}, {"Comment", 64}});
  for (const auto& [name, where, comment] : kShownPrivileges) rows.Add({name, where, comment});
  for (const std::string& name :
       catalog::DynamicPrivilegesIn(context.session.settings().engine_version()))
    rows.Add({name, kServerAdminContext, ""});
  return rows.Finish();
}

}  // namespace sixfold::server
