#include "core/control/api/api_clients.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/listener.h>
#include <sys/socket.h>

#include <algorithm>

#include "core/config/cluster_config.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxClients = 256;
constexpr uint64_t kLookAfterClientsUs = 100'000;
constexpr uint64_t kNextRequestMs = 30'000;  // The idle timeout after a response.
constexpr uint64_t kReadAnswerMs = 600'000;
constexpr uint64_t kNoLimit = UINT64_MAX;

/// Returns true if evhttp has released the connection, which clears its callbacks.
bool IsGone(bufferevent* client) {
  bufferevent_event_cb on_event = nullptr;
  bufferevent_getcb(client, nullptr, nullptr, &on_event, nullptr);
  return on_event == nullptr;
}

/// Stops reading from a released connection, which our reference would otherwise keep active.
void OnInput(evbuffer*, const evbuffer_cb_info*, void* argument) {
  auto* const client = static_cast<bufferevent*>(argument);
  if (IsGone(client)) bufferevent_disable(client, EV_READ);
}

/// Shuts down the socket. evhttp sees the end of the stream in the loop's next iteration.
void Close(std::pair<bufferevent* const, uint64_t>& client) {
  ::shutdown(bufferevent_getfd(client.first), SHUT_RDWR);
  client.second = kNoLimit;
}

}  // namespace

ApiClients::ApiClients(EventLoop& loop, evconnlistener* listener, const ClusterSettings& settings)
    : loop_(loop), listener_(listener), settings_(settings) {
  look_ = loop_.Every(kLookAfterClientsUs, [this] {
    LetIn();
    CloseLate();
  });
}

ApiClients::~ApiClients() {
  for (const auto& [client, until_ms] : until_ms_) bufferevent_decref(client);
}

void ApiClients::Add(bufferevent* client) {
  ForgetGone();
  if (until_ms_.size() >= kMaxClients)
    if (const auto next = Next(); next != until_ms_.end()) Close(*next);
  bufferevent_incref(client);
  evbuffer_add_cb(bufferevent_get_input(client), OnInput, client);
  until_ms_[client] = clock_.MonotonicMillis() + settings_.http_request_timeout_ms;
  if (until_ms_.size() < kMaxClients) return;
  // At the limit, accept one connection per loop iteration, so that the evicted client's descriptor
  // is closed before the next one is needed.
  evconnlistener_disable(listener_);
  next_turn_ = loop_.After(0, [this] { LetIn(); });
}

void ApiClients::OnRequest(bufferevent* client) { SetLimit(client, kNoLimit); }
void ApiClients::OnAnswer(bufferevent* client) { SetLimit(client, kReadAnswerMs); }
void ApiClients::OnAnswered(bufferevent* client) { SetLimit(client, kNextRequestMs); }

void ApiClients::SetLimit(bufferevent* client, uint64_t limit_ms) {
  const auto found = until_ms_.find(client);
  if (found == until_ms_.end()) return;
  found->second = limit_ms == kNoLimit ? kNoLimit : clock_.MonotonicMillis() + limit_ms;
}

void ApiClients::ForgetGone() {
  std::erase_if(until_ms_, [](const auto& entry) {
    if (!IsGone(entry.first)) return false;
    bufferevent_decref(entry.first);
    return true;
  });
}

ApiClients::Limits::iterator ApiClients::Next() {
  const auto next =
      std::min_element(until_ms_.begin(), until_ms_.end(),
                       [](const auto& a, const auto& b) { return a.second < b.second; });
  return next == until_ms_.end() || next->second == kNoLimit ? until_ms_.end() : next;
}

void ApiClients::LetIn() {
  ForgetGone();
  if (until_ms_.size() < kMaxClients || Next() != until_ms_.end()) evconnlistener_enable(listener_);
}

void ApiClients::CloseLate() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (auto& client : until_ms_)
    if (client.second < now_ms) Close(client);
}

}  // namespace sixfold::control
