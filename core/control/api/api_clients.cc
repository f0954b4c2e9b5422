#include "core/control/api/api_clients.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/listener.h>
#include <sys/socket.h>

#include <algorithm>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxClients = 256;
constexpr uint64_t kClientCheckIntervalUs = 100'000;
constexpr uint64_t kKeepAliveTimeoutMs = 30'000;  // The idle timeout after a response.
constexpr uint64_t kResponseTimeoutMs = 600'000;
constexpr uint64_t kNoDeadline = UINT64_MAX;

/// Returns true if evhttp has released the connection, which clears its callbacks.
bool IsReleased(bufferevent* client) {
  bufferevent_event_cb on_event = nullptr;
  bufferevent_getcb(client, nullptr, nullptr, &on_event, nullptr);
  return on_event == nullptr;
}

/// Stops reading from a released connection, which our reference would otherwise keep active.
void OnInput(evbuffer*, const evbuffer_cb_info*, void* argument) {
  auto* const client = static_cast<bufferevent*>(argument);
  if (IsReleased(client)) bufferevent_disable(client, EV_READ);
}

/// Shuts down the socket. evhttp sees the end of the stream in the loop's next iteration.
void Close(std::pair<bufferevent* const, uint64_t>& client) {
  ::shutdown(bufferevent_getfd(client.first), SHUT_RDWR);
  client.second = kNoDeadline;
}

}  // namespace

ApiClients::ApiClients(EventLoop& loop, evconnlistener* listener, const ClusterSettings& settings)
    : loop_(loop), listener_(listener), settings_(settings) {}

ApiClients::~ApiClients() {
  for (const auto& [client, until_ms] : deadlines_ms_) bufferevent_decref(client);
}

void ApiClients::Check() {
  ResumeAccepting();
  CloseExpired();
  if (deadlines_ms_.empty()) check_timer_.Cancel();
}

void ApiClients::Add(bufferevent* client) {
  if (!check_timer_.active())
    check_timer_ = loop_.Every(kClientCheckIntervalUs, [this] { Check(); });
  RemoveClosed();
  if (deadlines_ms_.size() >= kMaxClients)
    if (const auto next = EarliestDeadline(); next != deadlines_ms_.end()) Close(*next);
  bufferevent_incref(client);
  evbuffer_add_cb(bufferevent_get_input(client), OnInput, client);
  deadlines_ms_[client] = clock_.MonotonicMillis() + settings_.http_request_timeout_ms;
  if (deadlines_ms_.size() < kMaxClients) return;
  // At the limit, accept one connection per loop iteration, so that the evicted client's descriptor
  // is closed before the next one is needed.
  evconnlistener_disable(listener_);
  resume_timer_ = loop_.After(0, [this] { ResumeAccepting(); });
}

void ApiClients::OnRequest(bufferevent* client) { SetDeadline(client, kNoDeadline); }
void ApiClients::OnResponseStarted(bufferevent* client) { SetDeadline(client, kResponseTimeoutMs); }
void ApiClients::OnResponseSent(bufferevent* client) { SetDeadline(client, kKeepAliveTimeoutMs); }

void ApiClients::SetDeadline(bufferevent* client, uint64_t timeout_ms) {
  const auto found = deadlines_ms_.find(client);
  if (found == deadlines_ms_.end()) return;
  found->second = timeout_ms == kNoDeadline ? kNoDeadline : clock_.MonotonicMillis() + timeout_ms;
}

void ApiClients::RemoveClosed() {
  std::erase_if(deadlines_ms_, [](const auto& entry) {
    if (!IsReleased(entry.first)) return false;
    bufferevent_decref(entry.first);
    return true;
  });
}

ApiClients::Deadlines::iterator ApiClients::EarliestDeadline() {
  const auto next =
      std::min_element(deadlines_ms_.begin(), deadlines_ms_.end(),
                       [](const auto& a, const auto& b) { return a.second < b.second; });
  return next == deadlines_ms_.end() || next->second == kNoDeadline ? deadlines_ms_.end() : next;
}

void ApiClients::ResumeAccepting() {
  RemoveClosed();
  if (deadlines_ms_.size() < kMaxClients || EarliestDeadline() != deadlines_ms_.end())
    evconnlistener_enable(listener_);
}

void ApiClients::CloseExpired() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (auto& client : deadlines_ms_)
    if (client.second < now_ms) Close(client);
}

}  // namespace sixfold::control
