#include "core/server/mysql/login.h"

#include "core/base/check.h"
#include "core/base/versions/version_differences.h"
#include "core/engine/exec/ddl/version_rules.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/protocol/handshake.h"
#include "core/protocol/key_pair.h"
#include "core/protocol/server_auth.h"
#include "core/server/admin/connection_limit.h"
#include "core/server/auth/accounts.h"
#include "core/server/auth/iam_authentication.h"
#include "core/server/connection_registry.h"
#include "core/server/dispatch/writer_lease.h"
#include "core/server/instance.h"
#include "core/server/logs/audit_log.h"
#include "core/server/logs/query_log.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/mysql/channel.h"
#include "core/server/mysql/client_origin.h"
#include "core/server/mysql/command_runner.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/variables/server_variables.h"

namespace sixfold::server {
namespace {

namespace capability = protocol::capability;

std::string PluginOfGreeting(const SessionSettings& settings) {
  static const VariableIndex policy = FindVariable("authentication_policy");
  static const VariableIndex plugin = FindVariable("default_authentication_plugin");
  return exec::DefaultAuthenticationPlugin(
      settings.engine_version(), settings.Variable(policy).text,
      VariableText(AllVariables()[plugin], settings.Variable(plugin)));
}

}  // namespace

Login::Login(Server& server, Session& session, Channel& channel, CommandRunner& commands,
             const ClientOrigin& origin)
    : server_(server), session_(session), channel_(channel), commands_(commands), origin_(origin) {}

Login::~Login() = default;

void Login::WriteGreeting() {
  challenge_ = protocol::NewChallenge(&server_.random());
  const std::string version = ServerVersionText(session_.settings().engine_version());
  const std::string plugin = PluginOfGreeting(session_.settings());
  protocol::Greeting greeting;
  greeting.server_version = version;
  greeting.connection_id = static_cast<uint32_t>(session_.connection_id().value());
  greeting.scramble = challenge_;
  greeting.capabilities =
      protocol::kServerCapabilities | (server_.keys() != nullptr ? capability::kSsl : 0);
  greeting.collation = protocol::kCollationUtf8mb4;
  greeting.status = protocol::server_status::kAutocommit;
  greeting.auth_plugin = plugin;
  channel_.out().set_sequence(0);
  protocol::WriteGreeting(&channel_.out(), greeting);
}

Login::Outcome Login::HandleHandshakeResponse(std::string_view payload) {
  const auto response = protocol::ParseHandshakeResponse(payload);
  if (!response.ok()) return Refuse(MakeError(ErrorCode::kHandshakeError));
  if (response->ssl_request) {
    if (channel_.tls() != nullptr || server_.keys() == nullptr)
      return Refuse(MakeError(ErrorCode::kHandshakeError));
    channel_.StartTls(server_.keys()->tls_context());
    session_.security().set_tls(channel_.tls());
    return Outcome::kStartedTls;
  }
  session_.settings().set_capabilities(response->capabilities &
                                       (protocol::kServerCapabilities | capability::kSsl));
  session_.activity().set_connect_attributes(response->attributes);
  return BeginAuthentication(
      (response->capabilities & capability::kPluginAuth) ? response->auth_plugin : std::string(),
      response->auth_response, response->user, response->database, response->collation);
}

Login::Outcome Login::ChangeUser(std::string_view body) {
  const auto request = protocol::ParseChangeUser(body, session_.settings().capabilities());
  if (!request.ok()) return Refuse(MakeError(ErrorCode::kMalformedPacket));
  session_.Reset();
  session_.SetSchema("", nullptr);
  commands_.Reset();
  session_.activity().set_connect_attributes(request->attributes);
  return BeginAuthentication(request->auth_plugin, request->auth_response, request->user,
                             request->database, request->collation);
}

Login::Outcome Login::BeginAuthentication(std::string_view plugin, std::string_view response,
                                          std::string_view user, std::string_view database,
                                          uint16_t collation) {
  session_.security().set_user(std::string(user));
  pending_database_ = database;
  protocol::AuthAccount account;
  try {
    session_.settings().SetClientCollation(collation);
    AwaitWriterLease(session_);  // A newer writer may have dropped the account.
    account = server_.accounts().Login(session_);
  } catch (const SqlError& error) {
    // Any error refuses the login and is sent to the client.
    return Refuse(error);
  }
  if (account.plugin == protocol::kIamPlugin)
    account.check_token =
        MakeIamTokenCheck(server_.instance().cluster(), server_.clock(), session_);
  auth_ = std::make_unique<protocol::ServerAuth>(std::move(account), challenge_, IsSecure(),
                                                 server_.keys(), &server_.sha2_cache());
  const protocol::ServerAuth::Step step = auth_->Start(plugin, response, &channel_.out());
  if (step == protocol::ServerAuth::Step::kWrotePacket) return Outcome::kWrotePacket;
  return FinishAuthentication(step == protocol::ServerAuth::Step::kAllowed);
}

Login::Outcome Login::Continue(std::string_view payload) {
  CHECK(auth_ != nullptr);
  const protocol::ServerAuth::Step step = auth_->Continue(payload, &channel_.out());
  if (step == protocol::ServerAuth::Step::kWrotePacket) return Outcome::kWrotePacket;
  return FinishAuthentication(step == protocol::ServerAuth::Step::kAllowed);
}

Login::Outcome Login::FinishAuthentication(bool allowed) {
  const bool used_password = auth_->used_password();
  auth_.reset();
  try {
    if (!allowed) {
      server_.accounts().RecordFailedLogin(session_);
      throw MakeError(ErrorCode::kAccessDeniedError, session_.user(), session_.host(),
                      used_password ? "YES" : "NO");
    }
    server_.accounts().Admit(session_);
    if (!admitted_ && !TryAdmit()) throw MakeError(ErrorCode::kConCountError);
    if (!pending_database_.empty()) commands_.UseSchema(pending_database_);
  } catch (const SqlError& error) {
    // Any error refuses the login and is sent to the client.
    if (error.code() == ErrorCode::kConCountError)
      StatusCounters::Add(server_.monitoring().counters().max_connections_errors);
    StatusCounters::Add(server_.monitoring().counters().aborted_connects);
    LogConnect(error.message(), error.number());
    return Refuse(error);
  }
  LogConnect();
  return Outcome::kAccepted;
}

Login::Outcome Login::Refuse(const SqlError& error) {
  channel_.WriteError(error);
  return Outcome::kRefused;
}

bool Login::IsSecure() const {
  return channel_.tls() != nullptr || (origin_.local_socket && origin_.address == "localhost");
}

bool Login::TryAdmit() {
  admitted_ = server_.connections().limit().TryAdmit(server_.accounts().IsAdministrator(session_));
  return admitted_;
}

void Login::ReleaseAdmission() {
  if (std::exchange(admitted_, false)) server_.connections().limit().Release();
}

void Login::LogConnect(std::string_view refusal, uint16_t error) {
  if (server_.monitoring().audit_log().wants(AuditLog::kConnect))
    server_.monitoring().audit_log().RecordConnection(
        session_, error == 0 ? "CONNECT" : "FAILED_CONNECT", error);
  if (!server_.monitoring().query_log().wants_commands()) return;
  std::string text(refusal);
  if (text.empty()) {
    const char* transport = session_.security().tls() != nullptr      ? "SSL/TLS"
                            : session_.security().client().ip.empty() ? "Socket"
                                                                      : "TCP/IP";
    text = fmt::format("{}@{} on {} using {}", session_.user(), session_.host(),
                       session_.current_schema(), transport);
  }
  server_.monitoring().query_log().RecordCommand(session_, "Connect", text);
}

void Login::LogDisconnect() {
  if (server_.monitoring().audit_log().wants(AuditLog::kConnect))
    server_.monitoring().audit_log().RecordConnection(session_, "DISCONNECT", 0);
}

}  // namespace sixfold::server
