#include "core/control/rds_api_process.h"

#include "core/base/log.h"
#include "core/cluster/topology/listeners.h"
#include "core/control/reconfigure/reconfigurer.h"
#include "core/protocol/server_tls_context.h"

namespace sixfold::control {

RdsApiProcess::RdsApiProcess(EventLoop& loop, const Clock& clock, const ClusterConfig& owner,
                             ControlState& state, std::string program_dir)
    : loop_(loop),
      clock_(clock),
      owner_(owner),
      state_(state),
      program_dir_(std::move(program_dir)) {}

Status RdsApiProcess::Open(std::map<std::string, ProcessIdentity>* recorded) {
  if (const auto earlier = recorded->extract(kName)) {
    KillAndWait(earlier.mapped());
    RETURN_IF_ERROR(state_.ForgetProcess(kName));
  }
  ASSIGN_OR_RETURN(const Config applied,
                   LoadConfig(owner_.AppliedConfigFile(), MissingPassword::kIgnore));
  return Listen(applied.rds_api);
}

Status RdsApiProcess::Listen(const std::optional<RdsApiConfig>& wanted) {
  const bool same_address = settings_ && wanted && settings_->listen == wanted->listen;
  UniqueFd socket = std::move(socket_);
  if (!same_address) socket.Reset();
  settings_.reset();
  url_.clear();
  if (!wanted) return OkStatus();
  const bool tls = !wanted->tls_cert.empty();
  if (tls)
    RETURN_IF_ERROR(protocol::LoadServerTlsContext(wanted->tls_cert, wanted->tls_key).status());
  const EndpointConfig endpoint{.name = "rds_api", .listen = wanted->listen};
  if (!same_address) {
    ASSIGN_OR_RETURN(socket, topology::OpenListener(endpoint));
  }
  socket_ = std::move(socket);
  settings_ = wanted;
  url_ = fmt::format("{}://{}", tls ? "https" : "http",
                     topology::ListenerAddress(endpoint, socket_.get()));
  return OkStatus();
}

ProcessSpec RdsApiProcess::Spec() const {
  return {.name = kName,
          .arguments = {program_dir_ + "/" + kName, "--config", owner_.AppliedConfigFile()},
          .log_file = owner_.LogFile("rds-api", ""),
          .inherited = {socket_.get()}};
}

void RdsApiProcess::Start() {
  if (!settings_) return;
  child_ = std::make_unique<Supervised>(
      loop_, clock_, state_, owner_.settings, kName, [this] { return Spec(); },
      Supervised::Events{[](bool) {}, [](const ProcessEnd&) {}});
  child_->Start(std::nullopt);
}

void RdsApiProcess::Apply(const Config& file, ChangeSummary* summary) {
  // The process reads the keys for every request, so it keeps its transactions when they change.
  if (settings_ && file.rds_api) settings_->credentials = file.rds_api->credentials;
  if (file.rds_api == settings_) return;
  if (child_ != nullptr && child_->running()) KillAndWait(child_->identity());
  child_.reset();
  if (const Status listening = Listen(file.rds_api); !listening.ok()) {
    summary->warnings.push_back(
        fmt::format("the RDS API is not available: {}. Correct rds_api and apply the file again",
                    MessageOf(listening)));
    return log::Warning("{}", summary->warnings.back());
  }
  Start();
  summary->applied.push_back(settings_ ? "RDS API: serving at " + url_ : "RDS API: disabled");
  log::Info("applied: {}", summary->applied.back());
}

void RdsApiProcess::Stop(std::function<void()> done) {
  if (child_ == nullptr) return done();
  child_->Stop(std::move(done));
}

void RdsApiProcess::Kill() {
  if (child_ != nullptr) child_->Kill();
}

}  // namespace sixfold::control
