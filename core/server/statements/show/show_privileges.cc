// SHOW PRIVILEGES. Tools that edit accounts offer each privilege where its `Context` says.
#include <iterator>
#include <string>
#include <string_view>

#include "core/catalog/accounts.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/statements/show/show_statements.h"

namespace sixfold::server {
namespace {

struct ShownPrivilege {
  std::string_view name, context, comment;
};

constexpr std::string_view kOfServer = "Server Admin";
constexpr ShownPrivilege kShownPrivileges[] = {
    {"Alter", "Tables", "To change tables"},
    {"Alter routine", "Functions,Procedures", "To change and drop routines"},
    {"Create", "Databases,Tables,Indexes", "To make databases and tables"},
    {"Create routine", "Databases", "To make routines"},
    {"Create role", kOfServer, "To make roles"},
    {"Create temporary tables", "Databases", "To make temporary tables"},
    {"Create view", "Tables", "To make views"},
    {"Create user", kOfServer, "To make, change and drop accounts"},
    {"Delete", "Tables", "To delete rows"},
    {"Drop", "Databases,Tables", "To drop databases, tables and views"},
    {"Drop role", kOfServer, "To drop roles"},
    {"Event", kOfServer, "To make, change and drop events"},
    {"Execute", "Functions,Procedures", "To run routines"},
    {"File", "File access on server", "To read and write the server's files"},
    {"Grant option", "Databases,Tables,Functions,Procedures", "To pass on one's privileges"},
    {"Index", "Tables", "To make and drop indexes"},
    {"Insert", "Tables", "To add rows"},
    {"Lock tables", "Databases", "To lock tables that one may read"},
    {"Process", kOfServer, "To see the statements of others"},
    {"References", "Databases,Tables", "To refer to tables by foreign keys"},
    {"Reload", kOfServer, "To use FLUSH"},
    {"Replication client", kOfServer, "To ask how replication stands"},
    {"Replication slave", kOfServer, "To ask for replicas"},
    {"Select", "Tables", "To read rows"},
    {"Show databases", kOfServer, "To see all databases"},
    {"Show view", "Tables", "To see how views are defined"},
    {"Shutdown", kOfServer, "To stop the server"},
    {"Super", kOfServer, "To end connections, set global variables and the like"},
    {"Trigger", "Tables", "To make, drop and run triggers"},
    {"Create tablespace", kOfServer, "To make, change and drop tablespaces"},
    {"Update", "Tables", "To change rows"},
    {"Usage", kOfServer, "To log in, and nothing else"},
};
static_assert(std::size(kShownPrivileges) == catalog::kPrivilegeCount + 1, "all, and Usage");

}  // namespace

exec::StatementResult ShowPrivileges(StatementContext& context) {
  ResultRows rows(context.sink, {{"Privilege", 10}, {"Context", 15}, {"Comment", 64}});
  for (const auto& [name, where, comment] : kShownPrivileges) rows.Add({name, where, comment});
  for (const std::string& name : catalog::DynamicPrivileges()) rows.Add({name, kOfServer, ""});
  return rows.Finish();
}

}  // namespace sixfold::server
