// SecurityContext records who the client of a session is, and whose privileges apply to the
// statement that is running. The two differ while a view or stored program runs with the privileges
// of its definer. The privilege checks themselves are in core/server/auth/accounts.h.
//
// The class is not thread-safe. Other threads read the user and host from SessionActivity.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "core/server/session/client_address.h"

namespace sixfold::protocol {
class TlsSession;
}

namespace sixfold::server {

struct BoundAccount;

class SecurityContext {
 public:
  explicit SecurityContext(ClientAddress client);
  ~SecurityContext();

  /// Returns the user name that the client sent when it logged in.
  const std::string& user() const { return user_; }
  void set_user(std::string user) { user_ = std::move(user); }

  /// Returns the address from which the client connected.
  const ClientAddress& client() const { return client_; }
  void set_client(ClientAddress client) { client_ = std::move(client); }

  /// Returns the TLS state of the connection, which owns it, or null if TLS is not in use.
  const protocol::TlsSession* tls() const { return tls_; }
  void set_tls(const protocol::TlsSession* tls) { tls_ = tls; }

  /// Returns the value of CURRENT_USER(), in the form user@host.
  const std::string& account_name() const { return account_name_; }
  /// Changes the name only. Use Session::SetAccount() to log in, which also updates monitoring.
  void set_account_name(std::string name) { account_name_ = std::move(name); }

  /// Returns the account whose privileges apply, or null before authentication has begun.
  BoundAccount* bound_account() const { return bound_account_.get(); }
  void set_bound_account(std::unique_ptr<BoundAccount> account);

  /// Exchanges the current account and its name with the arguments. Call it once to assume the
  /// privileges of a definer, and again with the same arguments to give them up.
  void SwapAccount(std::unique_ptr<BoundAccount>* account, std::string* name);

  /// Returns true if the client logged in with an expired password. Until it changes the password,
  /// other statements fail with ER_MUST_CHANGE_PASSWORD (1820).
  bool must_change_password() const { return must_change_password_; }
  void set_must_change_password(bool must_change) { must_change_password_ = must_change; }

 private:
  std::string user_;
  ClientAddress client_;
  const protocol::TlsSession* tls_ = nullptr;
  std::string account_name_;
  std::unique_ptr<BoundAccount> bound_account_;
  bool must_change_password_ = false;
};

}  // namespace sixfold::server
