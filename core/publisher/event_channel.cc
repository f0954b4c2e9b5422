#include "core/publisher/event_channel.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/aws/cloud/lambda_client.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"

namespace sixfold::publisher {
namespace {

using control::Event;

// Each round reads the whole backlog from sixfoldd, so it delivers events for this long.
constexpr uint64_t kEventRoundMs = 500;

// Each of these keys holds the time of an event.
constexpr char kSharedEventKey[] = "shared_us";   // The last shared event that was handled.
constexpr char kHostEventKey[] = "host_only_us";  // The last other event that was handled.
constexpr char kOwnEventsKey[] = "own_until_us";  // The last event seen as the leader.
constexpr char kUnsentEventKey[] = "unsent_us";   // The next event to deliver, or 0.

int64_t HandledUntil(const Cursor& cursor, bool host_only) {
  return cursor.Get(host_only ? kHostEventKey : kSharedEventKey, cursor.since_us() - 1);
}

/// Returns true if this host delivers the event whether or not it is the leader now.
bool IsOwnEvent(const Event& event, const Cursor& cursor) {
  return event.host_only || event.time_us <= cursor.Get(kOwnEventsKey);
}

std::vector<Event> EventsOf(const nlohmann::json& list) {
  std::vector<Event> events;
  for (const nlohmann::json& json : list) {
    const auto text = [&json](const char* key) { return json.at(key).get<std::string>(); };
    events.push_back({json.at("time_us").get<int64_t>(), text("cluster"), text("source_type"),
                      text("source_id"), text("category"), text("message"),
                      json.at("host_only").get<bool>()});
  }
  return events;
}

std::string EventId(const ClusterConfig& config, const Event& event) {
  const std::string host = config.is_multi_host() ? config.this_host + "-" : "";
  return fmt::format("{}-{}{}", config.id, host, event.time_us);
}

/// Moves the position for events of this host past all of `events`, which have been handled.
/// Otherwise each round would read everything since the last such event again.
void SkipHandledEvents(const std::vector<Event>& events, Cursor& cursor) {
  if (!events.empty() && events.back().time_us > HandledUntil(cursor, /*host_only=*/true))
    cursor.Set(kHostEventKey, events.back().time_us);
}

/// Returns the event in the shape in which Amazon EventBridge delivers the events of RDS.
std::string EventPayload(const Event& event, const std::string& id,
                         const std::string& subscription) {
  const bool of_instance = event.source_type == "db-instance";
  const bool of_snapshot = event.source_type == "db-cluster-snapshot";
  const nlohmann::json detail{{"EventCategories", nlohmann::json::array({event.category})},
                              {"SourceType", of_instance   ? "DB_INSTANCE"
                                             : of_snapshot ? "CLUSTER_SNAPSHOT"
                                                           : "CLUSTER"},
                              {"SourceIdentifier", event.source_id},
                              {"DBClusterIdentifier", event.cluster},
                              {"Date", FormatUtcTime(event.time_us)},
                              {"Message", event.message}};
  return FormatJson(
      nlohmann::json{{"version", "0"},
                     {"id", id},
                     {"detail-type", of_instance   ? "RDS DB Instance Event"
                                     : of_snapshot ? "RDS DB Cluster Snapshot Event"
                                                   : "RDS DB Cluster Event"},
                     {"source", "sixfold"},
                     {"subscription", subscription},
                     {"time", FormatUtcTime(event.time_us - event.time_us % 1'000'000)},
                     {"detail", detail}});
}

class FunctionOrWebhook final : public EventSubscriber {
 public:
  explicit FunctionOrWebhook(EventSubscriptionConfig subscription)
      : subscription_(std::move(subscription)) {}

  bool follows_all_clusters() const override { return false; }
  bool Selects(const Event& event) const override {
    return subscription_.categories.empty() ||
           std::ranges::contains(subscription_.categories, event.category);
  }
  Status Deliver(const ChannelContext& context, const Event& event,
                 const std::string& id) const override {
    const std::string payload = EventPayload(event, id, subscription_.name);
    const std::string& url = subscription_.url;
    if (!url.empty())
      return context.aws.PostJson(url, payload, {{"idempotency-key", id}}, context.limits).status();
    ASSIGN_OR_RETURN(const auto function, cloud::LambdaFunction::Parse(subscription_.function));
    return cloud::InvokeFunction(context.aws, function,
                                 {cloud::InvocationType::kEvent, payload, id, context.limits})
        .status();
  }

 private:
  const EventSubscriptionConfig subscription_;
};

}  // namespace

std::unique_ptr<EventSubscriber> ConfiguredSubscriber(EventSubscriptionConfig subscription) {
  return std::make_unique<FunctionOrWebhook>(std::move(subscription));
}

void MarkEventHandled(const Event& event, Cursor& cursor) {
  cursor.Set(event.host_only ? kHostEventKey : kSharedEventKey, event.time_us);
}

void SkipPostdatedEvents(const std::vector<Event>& events, int64_t now_us, Cursor& cursor) {
  if (cursor.Get(kUnsentEventKey, -1) != -1) return;  // Every round sets this key.
  cursor.Set(kUnsentEventKey, 0);
  if (events.empty() || events.back().time_us <= now_us) return;
  cursor.Set(kSharedEventKey, events.back().time_us);
  cursor.Set(kHostEventKey, events.back().time_us);
}

Leader TakeoverWindow::ActingLeader(Leader found, uint64_t now_ms) {
  if (found != Leader::kUnknown) {
    leaderless_since_ms_.reset();
    return found;
  }
  if (!leaderless_since_ms_) leaderless_since_ms_ = now_ms;
  return now_ms >= *leaderless_since_ms_ + window_ms_ ? Leader::kThisHost : found;
}

int64_t TakeoverWindow::Advance(const std::vector<Event>& events, Leader leader, uint64_t now_ms) {
  if (leader != Leader::kOtherHost) {
    sightings_.clear();
  } else if (!events.empty()) {
    sightings_.push_back({events.back().time_us, now_ms});
  }
  while (!sightings_.empty() && now_ms >= sightings_.front().seen_ms + window_ms_) {
    left_until_us_ = sightings_.front().newest_event_us;
    sightings_.pop_front();
  }
  return left_until_us_;
}

std::vector<Event> SelectPendingEvents(const std::vector<Event>& events, Leader leader,
                                       int64_t left_until_us, Cursor& cursor) {
  if (leader == Leader::kThisHost && !events.empty())
    cursor.Set(kOwnEventsKey, events.back().time_us);
  std::vector<Event> pending;
  bool owes_shared_event = false;
  for (const Event& event : events) {
    if (event.time_us <= HandledUntil(cursor, event.host_only)) continue;
    if (IsOwnEvent(event, cursor)) {
      pending.push_back(event);
      owes_shared_event |= !event.host_only;
    } else if (!owes_shared_event && event.time_us <= left_until_us) {
      MarkEventHandled(event, cursor);
    }
  }
  return pending;
}

StatusOr<EventChannel::History> EventChannel::ReadHistory(const Cursor& cursor) const {
  const int64_t from_us = std::min(HandledUntil(cursor, false), HandledUntil(cursor, true)) + 1;
  std::map<std::string, std::string> query{{"from_us", std::to_string(from_us)},
                                           {"target_host", context_.config.this_host}};
  if (!subscriber_->follows_all_clusters()) query["cluster_id"] = context_.config.id;
  ASSIGN_OR_RETURN(const nlohmann::json response,
                   QueryDaemon(context_.config, "/v1/event_history", std::move(query)));
  return History{EventsOf(response.at("events")),
                 EventsOf(response.value("discarded", nlohmann::json::array()))};
}

void EventChannel::SkipLostEvents(const History& history, Leader leader, Cursor& cursor,
                                  Round* round) const {
  int64_t lost_us =
      cursor.Get(kUnsentEventKey);  // A crash of sixfoldd loses events without a trace.
  if (std::ranges::contains(history.events, lost_us, &Event::time_us)) lost_us = 0;
  cursor.Set(kUnsentEventKey, 0);
  std::vector<Event> discarded = history.discarded;
  std::ranges::sort(discarded, {}, &Event::time_us);
  for (const Event& event : discarded) {
    if (event.time_us <= HandledUntil(cursor, event.host_only)) continue;
    if (Selects(event) && (leader == Leader::kThisHost || IsOwnEvent(event, cursor)))
      lost_us = std::max(lost_us, event.time_us);
    MarkEventHandled(event, cursor);
  }
  if (lost_us == 0) return;
  round->gaps.push_back(fmt::format("events up to {} are missing: sixfoldd no longer has them",
                                    FormatUtcTime(lost_us)));
}

Status EventChannel::Publish(Cursor& cursor, Round* round) {
  ASSIGN_OR_RETURN(const History history, ReadHistory(cursor));
  const std::vector<Event>& events = history.events;
  ASSIGN_OR_RETURN(const Leader found, FindLeader(context_.config));
  const uint64_t now_ms = context_.clock.MonotonicMillis();
  const Leader leader = takeover_.ActingLeader(found, now_ms);
  SkipPostdatedEvents(events, context_.clock.WallMicros(), cursor);
  SkipLostEvents(history, leader, cursor, round);
  const int64_t left_until_us = takeover_.Advance(events, leader, now_ms);
  const std::vector<Event> pending = SelectPendingEvents(events, leader, left_until_us, cursor);
  round->backlog = static_cast<uint64_t>(
      std::ranges::count_if(pending, [this](const Event& event) { return Selects(event); }));
  const uint64_t deadline_ms = context_.clock.MonotonicMillis() + kEventRoundMs;
  for (const Event& event : pending) {
    if (Selects(event)) {
      cursor.Set(kUnsentEventKey, event.time_us);
      if (round->published != 0) {
        if (context_.clock.MonotonicMillis() >= deadline_ms) break;
        RETURN_IF_ERROR(cursor.Save());  // A crash then repeats at most one event.
      }
      RETURN_IF_ERROR(subscriber_->Deliver(context_, event, EventId(context_.config, event)));
      cursor.Set(kUnsentEventKey, 0);
      ++round->published;
      --round->backlog;
    }
    MarkEventHandled(event, cursor);
  }
  round->more = round->backlog != 0;
  if (!round->more) SkipHandledEvents(events, cursor);
  return OkStatus();
}

}  // namespace sixfold::publisher
