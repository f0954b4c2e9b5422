#include "core/control/fleet/gateway/region_link.h"

#include "core/control/fleet/gateway/tunnel.h"

namespace sixfold::control {
namespace {

/// Regions exchange their status every second, so a working connection is never silent this long.
constexpr uint64_t kRegionSilenceUs = 5'000'000;
constexpr auto kRegionRequestType = static_cast<uint16_t>(GatewayMessage::kRequest);

StatusOr<std::string> OutcomeOfRegionReply(nlohmann::json& json) {
  if (json["reply"].is_string()) return json["reply"].get<std::string>();
  if (!json["error"].is_string() || !json["code"].is_number_unsigned() || json["code"] == 0 ||
      json["code"] > static_cast<int>(StatusCode::kUnauthenticated))
    return Unavailable("the reply is malformed");
  return Status(json["code"].get<StatusCode>(), json["error"].get<std::string>());
}

}  // namespace

std::string EncodeRegionReply(uint64_t tag, const StatusOr<std::string>& reply) {
  if (reply.ok()) return FormatJsonLossy(nlohmann::json{{"tag", tag}, {"reply", *reply}});
  return FormatJsonLossy(nlohmann::json{{"tag", tag},
                                        {"code", static_cast<int>(reply.status().code())},
                                        {"error", MessageOf(reply.status())}});
}

RegionLink::~RegionLink() {
  for (const auto& [tag, call] : pending_)
    if (const auto state = call.lock(); state != nullptr && state->done)
      state->limit = loop_.After(0, [call = call] {
        Call::Finish(call, Unavailable("the settings of the region have changed"));
      });
}

Call RegionLink::Send(std::string_view request, uint64_t timeout_ms, Call::Done done) {
  Call call = Call::Expiring(
      loop_, timeout_ms, DeadlineExceeded("no reply within {} ms", timeout_ms), std::move(done));
  std::erase_if(pending_, [](const auto& entry) { return entry.second.expired(); });
  const uint64_t tag = next_tag_++;
  pending_[tag] = call.state();
  unsent_[tag] = EncodeStruct(RegionRequest{tag, std::string(request)});
  connection_ != nullptr ? SendUnsent() : Connect();
  return call;
}

void RegionLink::Connect() {
  if (std::exchange(connecting_, true)) return;
  network_.Connect(addresses_[turn_ % addresses_.size()], [this](auto connection) {
    connecting_ = false;
    if (!connection.ok()) return Drop(connection.status());
    connection_ = *std::move(connection);
    connection_->Start([this](uint16_t, std::string_view message) { OnReply(message); },
                       [this](const Status& why) { Drop(why); });
    SendUnsent();
  });
}

void RegionLink::SendUnsent() {
  for (const auto& [tag, message] : std::exchange(unsent_, {})) {
    const auto call = pending_.find(tag);
    const auto state = call == pending_.end() ? nullptr : call->second.lock();
    // A request whose sender has given up must not take effect later.
    if (state != nullptr && state->done) connection_->Send(kRegionRequestType, message);
  }
  if (!silence_.active())
    silence_ = loop_.After(kRegionSilenceUs, [this] { Drop(Unavailable("it does not reply")); });
}

void RegionLink::OnReply(std::string_view message) {
  silence_.Cancel();
  auto json = TryParseJsonText(message);
  if (!json.is_object() || !json["tag"].is_number_unsigned()) return;
  if (const auto call = pending_.extract(json["tag"].get<uint64_t>()))
    Call::Finish(call.mapped(), OutcomeOfRegionReply(json));
}

void RegionLink::Drop(const Status& why) {
  const Status failure = Unavailable("{}", MessageOf(why));
  connection_.reset();
  silence_.Cancel();
  unsent_.clear();
  ++turn_;
  for (const auto& [tag, call] : std::exchange(pending_, {})) Call::Finish(call, failure);
}

}  // namespace sixfold::control
