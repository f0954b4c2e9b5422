#include "cmd/sixfold-read-server/read_server_process.h"

#include <csignal>

#include "core/base/log.h"
#include "core/engine/exec/pushdown/scan_evaluator.h"
#include "storage/remote/server/recent_changes.h"
#include "storage/routing/key_locator.h"

namespace sixfold::storage::remote {
namespace {

constexpr uint64_t kOpenRetryUs = 10'000;
constexpr uint64_t kRefreshMapsUs = 1'000'000;

}  // namespace

Status ReadServerProcess::Run() {
  ASSIGN_OR_RETURN(tls_, LoadTlsIdentity(cluster_));
  const auto on_term = loop_.OnSignal(SIGTERM, [this] { loop_.Stop(); });
  const auto on_int = loop_.OnSignal(SIGINT, [this] { loop_.Stop(); });
  timer_ = loop_.After(0, [this] { TryToStart(); });
  loop_.Run();
  return result_;
}

void ReadServerProcess::TryToStart() {
  auto reader =
      MappedVolumeReader::OpenAzs({{cluster_.storage_id(), cluster_.data_dir, node_.name}}, clock_,
                                  cluster_.settings.open_groups_max);
  if (!reader.ok()) {
    if (!std::exchange(has_waited_, true))
      log::Info("waiting for the storage daemon: {}", MessageOf(reader.status()));
    timer_ = loop_.After(kOpenRetryUs, [this] { TryToStart(); });
    return;
  }
  reader_ = *std::move(reader);
  service_ = std::make_unique<ReadService>(*reader_, clock_, ServiceOptions());
  result_ = Listen();
  if (!result_.ok()) return loop_.Stop();
  // Even without clients, the reader must release the files that the daemon has replaced.
  timer_ = loop_.Every(kRefreshMapsUs, [this] { reader_->Progress(); });
}

Status ReadServerProcess::Listen() {
  for (const std::string& address :
       {cluster_.ReadServerTlsAddress(node_), cluster_.ReadServerAddress(node_)}) {
    if (address.empty()) continue;
    ASSIGN_OR_RETURN(auto listener, ReadListener::Start(*service_, address, tls_.get()));
    listeners_.push_back(std::move(listener));
    log::Info("serving storage node {} on {}", node_.name, address);
  }
  return OkStatus();
}

ReadServiceOptions ReadServerProcess::ServiceOptions() {
  return {
      .cluster_id = cluster_.storage_id(),
      .volume = reader_->volume(),
      .read_changes = [this](Lsn from, Lsn to) { return ReadRecentChanges(*reader_, from, to); },
      .evaluate = [this](const EvaluateRequest& request) { return Evaluate(request); },
      .locate = std::bind_front(LocateKey, node_.name, reader_.get())};
}

StatusOr<std::string> ReadServerProcess::Evaluate(const EvaluateRequest& request) {
  ASSIGN_OR_RETURN(const auto view, reader_->OpenView(request.lsn));
  return exec::pushdown::EvaluateScan(*view, request.range.begin, request.range.end,
                                      request.payload, clock_);
}

}  // namespace sixfold::storage::remote
