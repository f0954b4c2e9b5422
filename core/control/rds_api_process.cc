#include "core/control/rds_api_process.h"

#include <sys/socket.h>

#include "core/base/log.h"
#include "core/cluster/topology/listeners.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/protocol/server_tls_context.h"

namespace sixfold::control {

Status RdsApiProcess::Listen(const std::optional<RdsApiConfig>& wanted) {
  const bool same_address = settings_ && wanted && settings_->listen == wanted->listen;
  UniqueFd socket = std::move(socket_);
  // This frees the address, although the previous process may still hold the socket.
  if (!same_address && socket.valid()) ::shutdown(socket.get(), SHUT_RDWR);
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

void RdsApiProcess::Start(ProcessTable& table) {
  const auto pass_socket = [this](const Supervised&, ProcessSpec* spec) {
    spec->inherited = {socket_.get()};
  };
  child_ = &table.Add(ProcessKind::kRdsApi, "", {pass_socket});
  child_->SetWanted(settings_.has_value());
}

void RdsApiProcess::Apply(const Config& file, ChangeSummary* summary) {
  // The process reads the keys for every request, so it keeps its transactions when they change.
  if (settings_ && file.rds_api) settings_->credentials = file.rds_api->credentials;
  if (file.rds_api == settings_) return;
  child_->SetWanted(false);
  child_->Kill();
  if (const Status listening = Listen(file.rds_api); !listening.ok()) {
    summary->warnings.push_back(
        fmt::format("the RDS API is not available: {}. Correct rds_api and apply the file again",
                    MessageOf(listening)));
    return log::Warning("{}", summary->warnings.back());
  }
  child_->SetWanted(settings_.has_value());
  summary->applied.push_back(settings_ ? "RDS API: serving at " + url_ : "RDS API: disabled");
  log::Info("applied: {}", summary->applied.back());
}

}  // namespace sixfold::control
