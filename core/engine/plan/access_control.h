// Defines AccessControl, the part of a session that identifies its account and checks privileges.
// Only the session's own thread uses it.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sixfold::plan {

class AccessControl {
 public:
  virtual ~AccessControl() = default;

  virtual const std::string& user() const = 0;  // The user name that the client sent.
  virtual const std::string& host() const = 0;  // The client's host.
  /// Returns the account that the login matched, as user@host. This is CURRENT_USER().
  virtual const std::string& account() const = 0;
  /// Notifies the session that RENAME USER has given its own account this name.
  virtual void RenameAccount(std::string_view user, std::string_view host) {}
  /// Returns the user and host names of each active role.
  virtual std::vector<std::pair<std::string, std::string>> active_roles() const { return {}; }

  /// Checks that the account has `privilege`, such as "SELECT", on the object. `column` may be
  /// empty. Throws an access-denied error otherwise, such as ER_TABLEACCESS_DENIED_ERROR (1142),
  /// ER_COLUMNACCESS_DENIED_ERROR (1143) or ER_DBACCESS_DENIED_ERROR (1044).
  virtual void RequirePrivilege(std::string_view privilege, std::string_view schema,
                                std::string_view table, std::string_view column) = 0;
  /// Checks that the account has `privilege` on the table or on each of `columns`, and throws as
  /// RequirePrivilege() does otherwise. If `columns` is empty, a grant on any one column is enough.
  /// If `wildcard` is true, the statement does not name the columns, so the error is
  /// ER_TABLEACCESS_DENIED_ERROR (1142), which does not name them either.
  virtual void RequireColumns(std::string_view privilege, std::string_view schema,
                              std::string_view table,
                              const std::set<std::string, std::less<>>& /*columns*/,
                              bool /*wildcard*/) {
    RequirePrivilege(privilege, schema, table, "");
  }
  /// Throws ER_TABLEACCESS_DENIED_ERROR (1142) unless the account has some privilege on the table
  /// or on one of its columns. `command` is the operation that the message reports as denied.
  virtual void RequireTableVisible(std::string_view /*command*/, std::string_view /*schema*/,
                                   std::string_view /*table*/) {}
  /// Throws ER_TABLEACCESS_DENIED_ERROR (1142) unless the account has the UPDATE, DELETE or LOCK
  /// TABLES privilege for the table.
  virtual void RequireToLockRows(std::string_view /*schema*/, std::string_view /*table*/) {}
  /// Throws ER_DBACCESS_DENIED_ERROR (1044) unless the account has `privilege` on every schema that
  /// the GRANT pattern `pattern` matches.
  virtual void RequireOnSchemas(std::string_view privilege, std::string_view pattern) {
    RequirePrivilege(privilege, pattern, "", "");
  }
  /// Runs `work` with the privileges of `account`, which has the form user@host. Throws
  /// ER_NO_SUCH_USER (1449) if the account does not exist.
  virtual void RunAs(std::string_view /*account*/, const std::function<void()>& work) { work(); }
};

}  // namespace sixfold::plan
