#include "storage/routing/routed_history.h"

#include <unistd.h>

#include <algorithm>

#include "storage/routing/routed_view.h"

namespace sixfold::storage {
namespace {

constexpr size_t kRoutedKeysPerSlice = 16'384;

}  // namespace

bool RoutedHistory::IsSpread() {
  routes_.Follow(firsts_.Progress());
  return routes_.generation() != 0 && routes_.table()->spread;
}

StatusOr<CommitPoint> RoutedHistory::EarliestOfCopy(const ReadSources& copy, CommitPoint bound,
                                                    Lsn now) {
  for (const auto& source : copy) {
    RETURN_IF_ERROR(source->AwaitApplied(now, clock_));
    ASSIGN_OR_RETURN(const CommitPoint of_node, source->reader->history()->Earliest(now));
    if (of_node.lsn > bound.lsn) bound = of_node;
  }
  return bound;
}

StatusOr<CommitPoint> RoutedHistory::Earliest(Lsn now) {
  ASSIGN_OR_RETURN(const CommitPoint of_firsts, firsts_.history()->Earliest(now));
  if (!IsSpread()) return of_firsts;
  StatusOr<CommitPoint> earliest = Unavailable("some nodes have not started");
  RETURN_IF_ERROR(wait_.Run(
      clock_, [](uint64_t us) { ::usleep(static_cast<useconds_t>(us)); },
      [&] {
        const std::shared_ptr<const RouteTable> table = routes_.table();
        for (const ReadSources& copy : table->whole_copies) {
          const StatusOr<CommitPoint> of_copy = EarliestOfCopy(copy, of_firsts, now);
          if (!earliest.ok() || (of_copy.ok() && of_copy->lsn < earliest->lsn)) earliest = of_copy;
          if (earliest.ok() && earliest->lsn == of_firsts.lsn) break;
        }
        return earliest.ok() ? OkStatus() : Unavailable("{}", MessageOf(earliest.status()));
      }));
  return earliest;
}

StatusOr<Lsn> RoutedHistory::LsnAt(int64_t time_us, Lsn now) {
  return firsts_.history()->LsnAt(time_us, now);
}

StatusOr<std::unique_ptr<ReadView>> RoutedHistory::OpenPastView(Lsn lsn) {
  auto view = std::make_unique<RoutedView>(firsts_, routes_, clock_, MappedReadView::Mode::kWindow);
  RETURN_IF_ERROR(view->Renew(lsn));
  return view;
}

/// The keys are collected first, so that the visitor sees none twice if a node fails.
StatusOr<ChangedKeySlice> RoutedHistory::ReadChangedSlice(Lsn since, Lsn now,
                                                          const KeyRange& range) {
  RoutedView view(firsts_, routes_, clock_, MappedReadView::Mode::kWindow);
  RETURN_IF_ERROR(view.Renew(now));
  ChangedKeySlice slice;
  const auto collect = [&slice](std::string_view key) {
    const bool fits = slice.keys.size() < kRoutedKeysPerSlice;
    if (fits) {
      slice.keys.emplace_back(key);
    } else {
      slice.resume = key;
    }
    return fits;
  };
  RETURN_IF_ERROR(
      view.RouteToHistory(range.begin, [&](VolumeHistory& history, const KeyRange& held) {
        const KeyRange part = range.Intersect(held);
        slice = {};
        if (part.end != range.end) slice.resume = part.end;
        return history.VisitChangedKeys(since, now, part.begin, part.end, collect);
      }));
  return slice;
}

Status RoutedHistory::VisitChangedKeys(Lsn since, Lsn now, std::string_view begin,
                                       std::string_view end, const KeyVisitor& visit) {
  if (!IsSpread()) return firsts_.history()->VisitChangedKeys(since, now, begin, end, visit);
  for (KeyRange rest{std::string(begin), std::string(end)}; !rest.empty();) {
    ASSIGN_OR_RETURN(ChangedKeySlice slice, ReadChangedSlice(since, now, rest));
    for (const std::string& key : slice.keys) {
      ASSIGN_OR_RETURN(const bool more, visit(key));
      if (!more) return OkStatus();
    }
    if (!slice.resume.has_value()) break;
    rest.begin = *std::move(slice.resume);
  }
  return OkStatus();
}

StatusOr<uint64_t> RoutedHistory::Bytes() {
  ASSIGN_OR_RETURN(uint64_t bytes, firsts_.history()->Bytes());
  if (!IsSpread()) return bytes;
  const Lsn now = firsts_.Progress().applied;
  const std::shared_ptr<const RouteTable> table = routes_.table();
  for (const ReadSources& copy : table->whole_copies) {
    uint64_t sum = 0;
    Status complete;
    for (const auto& source : copy) {
      const Status applied = source->AwaitApplied(now, clock_);
      const StatusOr<uint64_t> more = applied.ok() ? source->reader->history()->Bytes() : applied;
      sum += more.value_or(0);
      complete.Update(more.status());
    }
    if (complete.ok()) return sum;
    bytes = std::max(bytes, sum);
  }
  return bytes;
}

}  // namespace sixfold::storage
