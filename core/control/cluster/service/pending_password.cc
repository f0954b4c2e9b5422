#include "core/control/cluster/service/pending_password.h"

#include "core/base/log.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/control/cluster/failover/election.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kPasswordRetryMs = 2'000;
constexpr uint64_t kPasswordResetTimeoutMs = 60'000;  // Allows for a lock wait and a commit.

}  // namespace

void PendingPassword::Set(const std::string& password, const ResultCallback<bool>& done) {
  if (election_.read_only())
    return done(FailedPrecondition(
        "a secondary has the accounts of its primary cluster; change the password there"));
  Status stored = CheckMasterPassword(password);
  if (stored.ok()) stored = file_.Write(password);
  if (!stored.ok()) return done(stored);
  password_ = password;
  Deliver(done);
}

void PendingPassword::Poll() {
  if (pending() && clock_.MonotonicMillis() >= next_attempt_ms_) Deliver([](const auto&) {});
}

void PendingPassword::Deliver(const ResultCallback<bool>& done) {
  if (delivering_ || !election_.steady()) return done(false);
  delivering_ = true;
  const auto answered = [this, done, sent = *password_](const StatusOr<std::string>& reply) {
    delivering_ = false;
    if (password_ != sent) return done(false);
    if (const Status applied = reply.ok() ? file_.Remove() : reply.status(); !applied.ok()) {
      log::Warning("the new master password remains pending: {}", MessageOf(applied));
      next_attempt_ms_ = clock_.MonotonicMillis() + kPasswordRetryMs;
      return done(false);
    }
    password_.reset();
    done(true);
  };
  SendMasterPassword(instances_, election_.topology().writer, *password_, answered);
}

void SendMasterPassword(const InstanceList& instances, const std::string& writer,
                        const std::string& password, const Call::Done& answer) {
  const std::string command = EncodeCommand(messages::ResetPasswordCommand{password});
  instances.SendCommand(writer, command, kPasswordResetTimeoutMs, [answer](const auto& reply) {
    if (reply.ok()) log::Warning("the master password was reset at an administrator's request");
    answer(reply);
  });
}

}  // namespace sixfold::control
