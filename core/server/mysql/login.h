// Login conducts the connection phase of the MySQL protocol for one client: the greeting, the
// request for TLS and the authentication, which COM_CHANGE_USER repeats. It also holds the client's
// place under max_connections, and records its logins in the audit log and the general query log.
//
// The methods append their packets to the channel's output, and the caller sends them. Only the
// thread that is using the session may call them.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace sixfold {
class SqlError;
}

namespace sixfold::protocol {
class ServerAuth;
}

namespace sixfold::server {

class Channel;
class CommandRunner;
class Server;
class Session;
struct ClientOrigin;

class Login {
 public:
  enum class Outcome {
    kStartedTls,   // The client repeats its handshake response over TLS.
    kWrotePacket,  // The client's answer must be passed to Continue().
    kAccepted,     // The session has its account and database. The caller writes the OK packet.
    kRefused,      // An error has been written. The caller closes the connection.
  };

  /// All arguments must outlive this object.
  Login(Server& server, Session& session, Channel& channel, CommandRunner& commands,
        const ClientOrigin& origin);
  ~Login();

  void WriteGreeting();
  /// Processes the client's answer to the greeting.
  Outcome HandleHandshakeResponse(std::string_view payload);
  /// Resets the session and authenticates it again. `body` excludes the command byte.
  Outcome ChangeUser(std::string_view body);
  /// Processes the packet that the client sends after kWrotePacket.
  Outcome Continue(std::string_view payload);

  /// Counts this connection against max_connections. Returns false if there is no room.
  bool TryAdmit();
  /// Reverses a successful TryAdmit(), if there was one.
  void ReleaseAdmission();

  /// Writes a login attempt to the audit log and the general query log. `refusal` is the error
  /// message, or empty if the login succeeded.
  void LogConnect(std::string_view refusal = "", uint16_t error = 0);
  /// Writes the end of a connection that has logged in to the audit log.
  void LogDisconnect();

  /// Returns the random scramble that was sent in the greeting. It moves with a migrated session,
  /// because COM_CHANGE_USER uses it again.
  const std::string& challenge() const { return challenge_; }
  void set_challenge(std::string challenge) { challenge_ = std::move(challenge); }

 private:
  Outcome BeginAuthentication(std::string_view plugin, std::string_view response,
                              std::string_view user, std::string_view database, uint16_t collation);
  Outcome FinishAuthentication(bool allowed);
  Outcome Refuse(const SqlError& error);
  /// Returns true if the client may send a password in clear text.
  bool IsSecure() const;

  Server& server_;
  Session& session_;
  Channel& channel_;
  CommandRunner& commands_;
  const ClientOrigin& origin_;
  std::string challenge_;
  std::unique_ptr<protocol::ServerAuth> auth_;  // Set during an authentication.
  /// The database to select once authentication has succeeded.
  std::string pending_database_;
  bool admitted_ = false;  // True if the connection counts against max_connections.
};

}  // namespace sixfold::server
