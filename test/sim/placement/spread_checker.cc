#include "test/sim/placement/spread_checker.h"

#include "storage/copy/group/held_ranges.h"
#include "storage/log/system_keys.h"

namespace sixfold::sim {
namespace {

constexpr uint64_t kSpreadPollNs = 80 * kMs;
constexpr size_t kSpreadSnapshotsMax = 2;

const storage::KeySpan& ModelKeys() {
  static const storage::KeySpan keys{std::string(storage::kSystemKeysEnd), ""};
  return keys;
}

}  // namespace

SpreadChecker::SpreadChecker(Harness& harness, NodeFleet& fleet)
    : harness_(harness), fleet_(fleet) {
  harness_.cluster().read_spread_volume = [this](Lsn at, size_t host) {
    return ReadAt(at, host, kHosts);
  };
  Poll();
}

SpreadChecker::~SpreadChecker() {
  *alive_ = false;
  harness_.cluster().read_spread_volume = nullptr;
}

std::vector<std::string> SpreadChecker::AllNames() const {
  std::vector<std::string> names = fleet_.names();
  for (size_t az = 0; az < kHosts; ++az) names.push_back(harness_.cluster().host(az).machine.name);
  return names;
}

StatusOr<storage::Placement> SpreadChecker::PlacementOn(const std::string& name, Lsn at) {
  storage::MappedVolumeReader* const reader = fleet_.Reader(name);
  if (reader == nullptr) return Unavailable("{} cannot be read", name);
  ASSIGN_OR_RETURN(const auto view, reader->OpenView(at));
  storage::RowView row;
  ASSIGN_OR_RETURN(const bool found, view->Get(storage::kPlacementKey, &row));
  return found ? storage::Placement::Decode(row.value) : storage::Placement();
}

StatusOr<storage::Placement> SpreadChecker::PlacementAt(Lsn at) {
  StatusOr<storage::Placement> placement;
  for (const std::string& name : AllNames()) {
    if (placement = PlacementOn(name, at); placement.ok()) break;
  }
  return placement;
}

Status SpreadChecker::ReadFrom(const std::string& name, Lsn at, const storage::KeySpan& keys,
                               ViewRows* rows, bool in_window) {
  storage::MappedVolumeReader* const reader = fleet_.Reader(name);
  if (reader == nullptr) return Unavailable("{} cannot be read", name);
  ASSIGN_OR_RETURN(const auto view,
                   in_window ? reader->history()->OpenPastView(at) : reader->OpenView(at));
  const auto cursor = view->NewCursor(keys.begin, keys.end);
  RETURN_IF_ERROR(cursor->SeekForward(""));
  while (cursor->Valid()) {
    rows->Add(cursor->row().key, cursor->row().value, cursor->row().lsn);
    RETURN_IF_ERROR(cursor->Next());
  }
  return view->Verify();
}

StatusOr<ViewRows> SpreadChecker::ReadAt(Lsn at, uint32_t az, uint32_t azs) {
  ASSIGN_OR_RETURN(const storage::Placement placement, PlacementAt(at));
  ViewRows rows;
  size_t parts = 0;
  for (storage::KeySpan rest = ModelKeys(); !rest.begin.empty(); ++parts) {
    Status status = Unavailable("no AZ was read");
    for (uint32_t i = 0; i < azs && !status.ok(); ++i) {
      const uint32_t source = (az + i) % kHosts;
      const storage::PlacedRange range =
          placement.version != 0
              ? placement.RangeOf(source, rest.begin)
              : storage::PlacedRange{.owner = harness_.cluster().host(source).machine.name};
      status =
          WithContext(ReadFrom(range.owner, at, rest.Intersect(range.keys), &rows), range.owner);
      if (status.ok()) rest.begin = range.keys.end;
    }
    RETURN_IF_ERROR(status);
  }
  spread_views_ += parts > 1;
  return rows;
}

void SpreadChecker::Poll() {
  const std::vector<std::string> names = AllNames();
  for (const std::string& name : names) {
    if (storage::MappedVolumeReader* const reader = fleet_.Reader(name)) reader->Progress();
  }
  CheckNode(names[harness_.world().random().Uniform(names.size())]);
  CheckSnapshots();
  if (harness_.cluster().options().window_ns > 0) CheckWindow();
  harness_.RunAfter(kSpreadPollNs, [this, alive = alive_] {
    if (*alive) Poll();
  });
}

void SpreadChecker::CheckNode(const std::string& name) {
  storage::MappedVolumeReader* const reader = fleet_.Reader(name);
  if (reader == nullptr) return;
  Oracle& oracle = harness_.cluster().oracle();
  const Lsn at = reader->Progress().applied;
  const auto placement = at != Lsn() ? PlacementOn(name, at) : Unavailable("it is empty");
  if (!placement.ok()) return;
  if (ViewRows rows; ReadFrom(name, at, ModelKeys(), &rows).ok())
    oracle.CheckView("the only node " + name, at, rows);
  const storage::KeySet owned = placement->OwnedBy(name);
  for (const storage::KeySpan& keys : owned.spans()) {
    ViewRows rows;
    const Status read = ReadFrom(name, at, keys, &rows);
    if (storage::IsNotHeld(read) && !may_lack_ranges_.contains(name))
      oracle.Fail(fmt::format("{} lacks a range that it owns: {}", name, ToString(read)));
  }
}

/// A new snapshot is at the lowest LSN that the owners have applied.
void SpreadChecker::CheckSnapshots() {
  SimWorld& world = harness_.world();
  Oracle& oracle = harness_.cluster().oracle();
  Lsn lowest = kMaxLsn;
  for (const std::string& name : AllNames()) {
    storage::MappedVolumeReader* const reader = fleet_.Reader(name);
    if (reader != nullptr && fleet_.Daemon(name) != nullptr)
      lowest = std::min(lowest, reader->Progress().applied);
  }
  const auto is_readable = [&](uint32_t az) { return ReadAt(lowest, az, 1).ok(); };
  if (held_until_ns_.size() < kSpreadSnapshotsMax && !held_until_ns_.contains(lowest) &&
      lowest != Lsn() && world.Chance(3) &&
      std::ranges::all_of(std::array{0u, 1u, 2u}, is_readable)) {
    const bool registered = fleet_.Hold(lowest);
    held_until_ns_[lowest] = registered ? world.now_ns() + world.Between(0, 2 * kSecond) : 0;
  }
  for (const auto& [lsn, until_ns] : std::map(held_until_ns_)) {
    if (world.now_ns() >= until_ns) {
      fleet_.Release(lsn);
      held_until_ns_.erase(lsn);
    } else if (auto rows = ReadAt(lsn, world.random().Uniform(kHosts), 1); rows.ok()) {
      oracle.CheckView("a snapshot of several nodes", lsn, *rows);
    } else if (!expects_faults_) {
      oracle.Fail(fmt::format("the snapshot at LSN {} is lost: {}", lsn, ToString(rows.status())));
    }
  }
}

/// The harness checks at the end that no move has shortened the window.
void SpreadChecker::CheckWindow() {
  Random& random = harness_.world().random();
  const std::vector<storage::PlacedRange> ranges =
      fleet_.placement().ranges[random.Uniform(kHosts)];
  storage::MappedVolumeReader* const first =
      ranges.size() > 1 ? fleet_.Reader(ranges[0].owner) : nullptr;
  if (first == nullptr) return;
  const Lsn now = first->Progress().applied;
  const auto earliest = first->history()->Earliest(now);
  if (!earliest.ok() || earliest->lsn > now) return;
  const Lsn at = earliest->lsn + random.Uniform(now - earliest->lsn + 1);
  ViewRows rows;
  for (const storage::PlacedRange& range : ranges) {
    const Status read =
        ReadFrom(range.owner, at, range.keys.Intersect(ModelKeys()), &rows, /*in_window=*/true);
    if (absl::IsDataLoss(read) && !harness_.cluster().corruption_injected())
      harness_.cluster().oracle().Fail("in the window of " + range.owner + ": " + ToString(read));
    if (!read.ok()) return;
  }
  ++past_views_;
  harness_.cluster().oracle().CheckView("the window of several nodes", at, rows);
}

}  // namespace sixfold::sim
