#include "core/control/monitoring/events/event_history.h"

#include <algorithm>

#include "core/base/log.h"

namespace sixfold::control {

namespace {

constexpr size_t kMaxHistoryBytes = 64 << 20;
constexpr size_t kMaxEventMessageBytes = 1'000;
constexpr uint64_t kEventFlushDelayUs = 250'000;

std::string KeyOfEvent(const Event& event) { return fmt::format("{:020}", event.time_us); }

/// These keys sort before those of the events.
constexpr std::string_view kDiscardedPrefix = "-discarded/";

std::string KeyOfDiscarded(const Event& event) {
  return fmt::format("{}{}/{}/{}", kDiscardedPrefix, event.cluster, event.category,
                     event.host_only);
}

bool IsListed(const Event& event, const std::optional<std::string>& cluster, int64_t from_us) {
  return event.time_us >= from_us && (!cluster || event.cluster == *cluster);
}

}  // namespace

EventHistory::EventHistory(EventLoop& loop, const Clock& clock, const std::string& directory)
    : loop_(loop), clock_(clock) {
  if (const Status loaded = Load(directory); !loaded.ok())
    log::Warning("cannot read the event history; new events may be lost at the next restart: {}",
                 MessageOf(loaded));
}

EventHistory::~EventHistory() { Flush(); }

Status EventHistory::Load(const std::string& directory) {
  ASSIGN_OR_RETURN(store_, KeyStore::Open(directory, "event history", kMaxHistoryBytes));
  return store_->Scan(kDiscardedPrefix, [this](std::string_view key, std::string_view value) {
    auto event = ParseStruct<Event>(value, "its record");
    if (!event.ok()) {
      log::Warning("event {} is corrupt and is dropped: {}", key, MessageOf(event.status()));
      unwritten_.emplace_back(key, std::nullopt);
    } else if (key.starts_with(kDiscardedPrefix)) {
      discarded_.emplace(key, *std::move(event));
    } else {
      Append(*std::move(event));
    }
    return true;
  });
}

void EventHistory::Record(const std::string& cluster, EventSource source,
                          const std::string& source_id, EventCategory category,
                          const std::string& message, EventScope scope) {
  const int64_t now_us = clock_.WallMicros();
  Event event{.time_us = events_.empty() ? now_us : std::max(now_us, events_.back().time_us + 1),
              .cluster = cluster,
              .source_type = std::string(kEventSourceNames[static_cast<size_t>(source)]),
              .source_id = source_id,
              .category = std::string(kEventCategoryNames[static_cast<size_t>(category)]),
              .message = message.substr(0, kMaxEventMessageBytes),
              .host_only = scope == EventScope::kThisHost};
  unwritten_.emplace_back(KeyOfEvent(event), EncodeStruct(event));
  Append(std::move(event));
  if (!std::exchange(flush_scheduled_, true))
    flush_ = loop_.After(kEventFlushDelayUs, [this] { Flush(); });
}

void EventHistory::Append(Event event) {
  if (++counts_[event.cluster] > kMaxEventsPerCluster)
    Drop(std::ranges::find(events_, event.cluster, &Event::cluster));
  const int64_t oldest_us = event.time_us - kRetentionUs;
  events_.push_back(std::move(event));
  while (events_.size() > kMaxEvents || events_.front().time_us < oldest_us) Drop(events_.begin());
}

void EventHistory::Drop(const std::deque<Event>::iterator& event) {
  unwritten_.emplace_back(KeyOfEvent(*event), std::nullopt);
  if (--counts_[event->cluster] == 0) counts_.erase(event->cluster);
  RememberDiscarded(std::move(*event));
  events_.erase(event);
}

void EventHistory::RememberDiscarded(Event event) {
  event.message.clear();
  const std::string key = KeyOfDiscarded(event);
  unwritten_.emplace_back(key, EncodeStruct(event));
  discarded_.insert_or_assign(key, std::move(event));
  if (discarded_.size() <= kMaxEvents) return;
  const auto oldest = std::ranges::min_element(
      discarded_, {}, [](const auto& entry) { return entry.second.time_us; });
  unwritten_.emplace_back(oldest->first, std::nullopt);
  discarded_.erase(oldest);
}

void EventHistory::Flush() {
  flush_scheduled_ = false;
  const KeyStore::Changes changes = std::exchange(unwritten_, {});
  if (store_ != nullptr && !changes.empty()) store_->WriteLater(changes).IgnoreError();
}

std::vector<Event> EventHistory::List(const std::optional<std::string>& cluster,
                                      int64_t from_us) const {
  from_us = std::max(from_us, clock_.WallMicros() - kRetentionUs);
  std::vector<Event> found;
  for (const Event& event : events_)
    if (IsListed(event, cluster, from_us)) found.push_back(event);
  return found;
}

std::vector<Event> EventHistory::ListDiscarded(const std::optional<std::string>& cluster,
                                               int64_t from_us) const {
  std::vector<Event> found;
  for (const auto& [key, event] : discarded_)
    if (IsListed(event, cluster, from_us)) found.push_back(event);
  // Expired events stay in `events_` until the next event is recorded.
  const int64_t oldest_us = clock_.WallMicros() - kRetentionUs;
  for (const Event& event : events_) {
    if (event.time_us >= oldest_us) break;
    if (IsListed(event, cluster, from_us)) found.emplace_back(event).message.clear();
  }
  return found;
}

}  // namespace sixfold::control
