#include "core/control/host/enrollment/key_exchange.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/cluster/messages/peer_commands.h"
#include "core/control/host/peers/etcd_client.h"
#include "core/control/store/spec/host_record.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kKeyExchangeTimeoutMs = 2'000;

}  // namespace

bool KeyExchange::TrustsDepartedHost() const {
  auto records = ReadHostRecords(store_.replica());
  return std::ranges::any_of(config_.hosts,
                             [&](const HostConfig& host) { return records[host.name].departed; });
}

void KeyExchange::Receive(const std::string& keys) {
  if (const Status stored = store_.keys().Merge(keys); !stored.ok())
    log::Warning("cannot store the deployment keys: {}", MessageOf(stored));
}

void KeyExchange::Exchange(const std::function<void()>& done) {
  auto records = ReadHostRecords(store_.replica());
  if (store_.replica().is_locked_out()) {  // The records are older than the last removal.
    for (const auto& [host, notice] : store_.replica().List(kRemovalNoticePrefix))
      records[host].departed |= notice == "1";
  }
  std::vector<std::string> hosts = peers_.Names();
  std::erase_if(hosts, [&](const std::string& host) { return records[host].departed; });
  if (hosts.empty()) return done();
  const std::string request = EncodeCommand(messages::ExchangeKeysCommand{store_.keys().Encode()});
  const auto answered = Countdown(hosts.size(), done);
  for (const std::string& host : hosts) {
    peers_.CallHost(host, request, kKeyExchangeTimeoutMs,
                    [=, this](const StatusOr<std::string>& reply) {
                      Receive(DecodeBase64(reply.value_or("")).value_or(""));
                      answered();
                    });
  }
}

void KeyExchange::Answer(const std::string& keys, const Call::Done& answer) {
  if (store_.replica().is_locked_out() || TrustsDepartedHost())
    return answer(Unavailable("a host is being removed"));
  Receive(keys);
  answer(EncodeBase64(store_.keys().Encode()));
}

void KeyExchange::Poll(bool is_leader) {
  uint64_t round = 0;
  for (const auto& [name, record] : ReadHostRecords(store_.replica())) round += record.removals;
  if (polling_ || TrustsDepartedHost()) return;
  if (round <= store_.keys().latest_round()) {
    if (is_leader) RetireOldKeys();
    return;
  }
  if (is_leader && !store_.keys().BeginRound(round).ok()) return;
  polling_ = true;
  Exchange([this] { polling_ = false; });
}

void KeyExchange::RetireOldKeys() {
  StoreReplica& store = store_.replica();
  if (store.oldest_key_round() == store_.keys().latest_round()) return;
  polling_ = true;
  store.Update(std::bind_front(&StoreReplica::RetireOldKeys, &store),
               [this](const Status&) { polling_ = false; });
}

}  // namespace sixfold::control
