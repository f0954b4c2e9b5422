#include "core/control/fleet/gateway/region_link.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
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

void FinishRegionCall(const std::weak_ptr<Call::State>& call, StatusOr<std::string> outcome) {
  if (const auto state = call.lock()) state->Finish(std::move(outcome));
}

}  // namespace

StatusOr<std::pair<uint64_t, std::string>> ParseRegionRequest(std::string_view message) {
  auto json = TryParseJsonText(message);
  if (!json.is_object() || !json["tag"].is_number_unsigned() || !json["request"].is_string())
    return InvalidArgument("the request is malformed");
  return std::pair(json["tag"].get<uint64_t>(), json["request"].get<std::string>());
}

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
        FinishRegionCall(call, Unavailable("the settings of the region have changed"));
      });
}

Call RegionLink::Send(std::string_view request, uint64_t timeout_ms, Call::Done done) {
  auto state = std::make_shared<Call::State>();
  state->done = std::move(done);
  state->limit = loop_.After(timeout_ms * 1000, [call = std::weak_ptr(state), timeout_ms] {
    FinishRegionCall(call, DeadlineExceeded("no reply within {} ms", timeout_ms));
  });
  std::erase_if(pending_, [](const auto& entry) { return entry.second.expired(); });
  const uint64_t tag = next_tag_++;
  pending_[tag] = state;
  unsent_[tag] = FormatJsonLossy(nlohmann::json{{"tag", tag}, {"request", request}});
  connection_ != nullptr ? SendUnsent() : Connect();
  return Call(std::move(state));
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
    FinishRegionCall(call.mapped(), OutcomeOfRegionReply(json));
}

void RegionLink::Drop(const Status& why) {
  const Status failure = Unavailable("{}", MessageOf(why));
  connection_.reset();
  silence_.Cancel();
  unsent_.clear();
  ++turn_;
  for (const auto& [tag, call] : std::exchange(pending_, {})) FinishRegionCall(call, failure);
}

}  // namespace sixfold::control
