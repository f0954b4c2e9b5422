#include "storage/routing/routed_view.h"

#include <unistd.h>

#include <algorithm>

#include "core/base/blocking.h"
#include "storage/copy/group/held_ranges.h"
#include "storage/routing/routed_cursor.h"

namespace sixfold::storage {
namespace {

constexpr useconds_t kRouteRetryUs = 1'000;
constexpr uint64_t kRouteTimeoutMs = 30'000;

}  // namespace

/// Collects the errors of one attempt to read from all sources.
class RoutedView::Failures {
 public:
  void Add(const Status& status) {
    if (IsNotHeld(status)) return;
    const bool passes = absl::IsUnavailable(status) || absl::IsFailedPrecondition(status);
    (passes ? passing_ : lasting_).Update(status);
  }
  /// Returns true if a node that holds the keys has failed, and no other node may yet serve them.
  bool final() const { return passing_.ok() && !lasting_.ok(); }
  Status Summary(Lsn lsn) const {
    if (!lasting_.ok()) return lasting_;
    return Unavailable(
        "no storage node can provide the rows at LSN {}{}{}; see `sixfoldctl node list`", lsn,
        passing_.ok() ? "" : ": ", MessageOf(passing_));
  }

 private:
  Status passing_;
  Status lasting_;
};

void RoutedView::UseCurrentTable() {
  const uint64_t generation = routes_.generation();
  if (generation == generation_) [[likely]]
    return;
  generation_ = generation;
  table_ = routes_.table();
  undivided_ = table_->spread ? nullptr : &first_view_;
}

Status RoutedView::Renew(Lsn lsn) {
  for (NodeView& node : node_views_)
    if (std::exchange(node.open, false)) node.view->Release();
  UseCurrentTable();
  return first_view_.Renew(lsn);
}

void RoutedView::Release() {
  first_view_.Release();
  for (const NodeView& node : node_views_)
    if (node.open) node.view->Release();
}

Status RoutedView::Verify() const {
  for (const NodeView& node : node_views_)
    if (node.open) RETURN_IF_ERROR(node.view->Verify());
  return first_view_.Verify();
}

StatusOr<bool> RoutedView::Get(std::string_view key, RowView* row) {
  if (undivided_ != nullptr) [[likely]] {
    StatusOr<bool> found = first_view_.Get(key, row);
    if (found.ok() || !IsNotHeld(found.status())) return found;
  }
  bool found = false;
  RETURN_IF_ERROR(Route({key}, [&](ReadView& view, const KeyRange&) -> Status {
    ASSIGN_OR_RETURN(found, view.Get(key, row));
    return OkStatus();
  }));
  return found;
}

ReadView* RoutedView::RemoteView() const {
  for (const NodeView& node : node_views_)
    if (node.open && node.source->remote) return node.view.get();
  return nullptr;
}

bool RoutedView::WantsPrefetch() const {
  const ReadView* const remote = RemoteView();
  return remote != nullptr && remote->WantsPrefetch();
}

void RoutedView::Prefetch(std::span<const std::string> keys) {
  ReadView* const remote = RemoteView();
  if (remote == nullptr) return;
  std::vector<std::string> remote_keys;
  for (const std::string& key : keys) {
    const ReadSource* const owner = table_->RouteOf({key}).source;
    if (owner != nullptr && owner->remote) remote_keys.push_back(key);
  }
  remote->Prefetch(remote_keys);
}

std::unique_ptr<RowCursor> RoutedView::NewCursor(std::string_view begin, std::string_view end) {
  return std::make_unique<RoutedCursor>(static_cast<RangeRouter&>(*this), begin, end);
}

Status RoutedView::Sample(std::string_view begin, std::string_view end, size_t keys,
                          KeySample* sample) {
  for (KeyRange rest{std::string(begin), std::string(end)}; !rest.empty();) {
    const size_t sampled = sample->size();
    KeyRange part;
    RETURN_IF_ERROR(Route({rest.begin}, [&](ReadView& view, const KeyRange& held) {
      sample->resize(sampled);  // An earlier attempt may have failed halfway.
      part = rest.Intersect(held);
      return view.Sample(part.begin, part.end, keys, sample);
    }));
    rest.begin = part.end;
  }
  return OkStatus();
}

Status RoutedView::Route(const KeyPosition& position, Read read) {
  if (ReadFromOwner(position, read).ok()) return OkStatus();
  const uint64_t deadline_ms = clock_.MonotonicMillis() + kRouteTimeoutMs;
  std::optional<BlockingScope> blocking;
  while (true) {
    routes_.Follow(firsts_.Progress());
    const uint64_t generation = generation_;
    UseCurrentTable();
    if (generation != generation_ && ReadFromOwner(position, read).ok()) return OkStatus();
    Failures failures;
    if (ReadFromAnyNode(position, read, &failures)) return OkStatus();
    if (failures.final() || clock_.MonotonicMillis() >= deadline_ms) return failures.Summary(lsn());
    if (!blocking) blocking.emplace();
    ::usleep(kRouteRetryUs);
    if (ReadFromOwner(position, read).ok()) return OkStatus();
  }
}

Status RoutedView::RouteToHistory(std::string_view key, ReadHistory read) {
  return Route({key}, [&](ReadView& view, const KeyRange& keys) {
    for (const NodeView& node : node_views_)
      if (node.view.get() == &view) return read(*node.source->reader->history(), keys);
    return read(*firsts_.history(), keys);
  });
}

Status RoutedView::ReadFromOwner(const KeyPosition& position, Read read) {
  if (table_ == nullptr) return read(first_view_, KeyRange());
  const RouteTable::Route& route = table_->RouteOf(position);
  if (route.source == nullptr) return read(first_view_, route.keys);
  // The keys may have been on this host at an earlier LSN, and their new owner lacks that snapshot.
  if (route.source->remote && lsn() < table_->lsn && !first_view_.reads_window())
    return NotHeld({}, lsn());
  ASSIGN_OR_RETURN(ReadView* const view, Open(*route.source));
  return read(*view, route.keys);
}

bool RoutedView::ReadFromAnyNode(const KeyPosition& position, Read read, Failures* failures) {
  const auto try_view = [&](const StatusOr<ReadView*>& view, bool remote) {
    std::optional<KeyRange> held = view.ok() ? HeldRangeAround(**view, position) : std::nullopt;
    if (view.ok() && !held) return false;
    // The read servers have all keys, but the next range may be on this host.
    if (remote) held = table_->RouteOf(position).keys;
    const Status status = view.ok() ? read(**view, *held) : view.status();
    if (!status.ok()) failures->Add(status);
    return status.ok();
  };
  if (try_view(&first_view_, /*remote=*/false)) return true;
  return table_ != nullptr && std::ranges::any_of(table_->sources, [&](const auto& source) {
           return try_view(Open(*source), source->remote);
         });
}

StatusOr<ReadView*> RoutedView::Open(const ReadSource& wanted) {
  const auto is_wanted = [&](const auto& source) { return source.get() == &wanted; };
  auto node = std::ranges::find_if(node_views_, is_wanted, &NodeView::source);
  if (node == node_views_.end())
    node = node_views_.insert(node, {*std::ranges::find_if(table_->sources, is_wanted)});
  // An open view must not be renewed, because its rows may still be in use.
  if (node->open) return node->view.get();
  RETURN_IF_ERROR(node->source->AwaitApplied(lsn(), clock_));
  if (node->view == nullptr) {
    VolumeReader& reader = *node->source->reader;
    ASSIGN_OR_RETURN(node->view, first_view_.reads_window() ? reader.history()->OpenPastView(lsn())
                                                            : reader.OpenView(lsn()));
  } else if (Status renewed = node->view->Renew(lsn()); !renewed.ok()) {
    node->view->Release();
    return renewed;
  }
  node->open = true;
  return node->view.get();
}

}  // namespace sixfold::storage
