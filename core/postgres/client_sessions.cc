#include "core/postgres/client_sessions.h"

#include <unistd.h>

#include "core/base/log.h"
#include "core/base/net/tcp_options.h"

namespace sixfold::postgres {
namespace {

constexpr size_t kMaxOfferedClients = 64;  // The channel has room for these and a few more.
constexpr size_t kMaxQueuedClients = 4'096;

}  // namespace

ClientSessions::ClientSessions(EventLoop& loop, const Clock& clock,
                               topology::InstanceStatusWriter& status, const ClientChannel& channel)
    : loop_(loop), clock_(clock), status_(status), channel_(channel) {
  slow_reader_check_ = loop_.Every(kSlowReaderCheckUs, [this] {
    for (const Session& session : running_)
      if (session.client.is_relayed) TolerateSlowReader(session.client.socket.get());
  });
}

bool ClientSessions::has_room() const { return queued_.size() < kMaxQueuedClients; }

void ClientSessions::Add(NewClient client) {
  if (offered_.empty()) ResetStall();
  queued_.push_back({std::move(client)});
  OfferQueued();
}

uint64_t ClientSessions::StalledMs() const {
  return offered_.empty() ? 0 : clock_.MonotonicMillis() - progress_ms_;
}

void ClientSessions::OfferQueued() {
  while (!queued_.empty() && offered_.size() < kMaxOfferedClients) {
    const Position session = queued_.begin();
    auto pipe = channel_.PassClient(session->client.socket.get(), session->client.origin);
    if (!pipe.ok()) {
      log::Warning("closing a new connection: {}", MessageOf(pipe.status()));
      Remove(queued_, session);
      continue;
    }
    if (!session->client.is_relayed) session->client.socket.Reset();
    session->pipe = *std::move(pipe);
    session->readable = loop_.WatchFd(session->pipe.get(), EventLoop::kRead,
                                      [this, session](unsigned) { ReadPipe(session); });
    offered_.splice(offered_.end(), queued_, session);
  }
}

void ClientSessions::ReadPipe(Position session) {
  char byte = 0;
  const ssize_t count = ::read(session->pipe.get(), &byte, 1);
  if (count < 0) return;
  if (!session->is_running) {
    session->is_running = true;
    running_.splice(running_.end(), offered_, session);
    ResetStall();
  }
  if (count == 0) Remove(running_, session);
  OfferQueued();
}

void ClientSessions::Remove(std::list<Session>& list, Position session) {
  if (const auto index = session->client.endpoint_index) status_.EndSession(*index);
  list.erase(session);
}

}  // namespace sixfold::postgres
