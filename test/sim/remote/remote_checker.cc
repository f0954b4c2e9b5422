#include "test/sim/remote/remote_checker.h"

#include "storage/log/system_keys.h"
#include "test/sim/backtrack/backtrack_model.h"

namespace sixfold::sim {
namespace {

constexpr size_t kRemoteSnapshots = 6;
constexpr size_t kLookupsPerView = 8;

}  // namespace

Lsn RemoteChecker::ChooseLsn() {
  const Lsn applied = reader_.Progress().applied;
  oracle_.CheckMonotonic("the applied LSN of the remote instance", seen_applied_, applied);
  seen_applied_ = applied;
  if (!snapshots_.empty() && world_.Chance(3))
    return snapshots_[world_.random().Uniform(snapshots_.size())]->lsn();
  if (snapshots_.size() == kRemoteSnapshots && world_.Chance(2)) {
    // The oldest snapshot usually stays, so that checkpoints pass it.
    snapshots_.erase(snapshots_.begin() + (world_.Chance(30) ? 0 : 1));
  }
  if (snapshots_.size() < kRemoteSnapshots)
    snapshots_.push_back(*reader_.Hold(applied, ConnectionId(1)));
  return applied;
}

Status RemoteChecker::CheckOneView() {
  const Lsn lsn = ChooseLsn();
  ASSIGN_OR_RETURN(const auto view, reader_.OpenView(lsn));
  ASSIGN_OR_RETURN(const Lookups lookups, LookUpKeys(*view));
  ASSIGN_OR_RETURN(const ViewRows seen, ScanRows(*view));
  const Rows& rows = seen.rows;
  const auto heads = oracle_.CheckView("the remote instance", lsn, seen);
  if (!heads.empty()) CompareLookups(lookups, rows, heads, lsn);
  keys_.resize(1);
  for (const auto& [key, value] : rows) keys_.push_back(key);
  ++checked_views_;
  return OkStatus();
}

StatusOr<RemoteChecker::Lookups> RemoteChecker::LookUpKeys(storage::ReadView& view) {
  std::vector<std::string> keys;
  while (keys.size() < kLookupsPerView) keys.push_back(RandomKey() + (world_.Chance(4) ? "+" : ""));
  if (world_.Chance(3)) view.Prefetch(keys);
  Lookups lookups;
  for (const std::string& key : keys) {
    storage::RowView row;
    ASSIGN_OR_RETURN(const bool found, view.Get(key, &row));
    lookups[key] = found ? std::optional<std::string>(row.value) : std::nullopt;
  }
  return lookups;
}

StatusOr<ViewRows> RemoteChecker::ScanRows(storage::ReadView& view) {
  const std::string middle = RandomKey();
  ViewRows rows;
  RETURN_IF_ERROR(ScanRange(view, storage::kLocalKeysEnd, middle, &rows));
  if (world_.Chance(2)) RETURN_IF_ERROR(view.Renew(view.lsn()));
  RETURN_IF_ERROR(ScanRange(view, middle, kBacktrackModelKeys, &rows));
  return rows;
}

Status RemoteChecker::ScanRange(storage::ReadView& view, std::string_view begin,
                                std::string_view end, ViewRows* rows) {
  const bool backward = world_.Chance(3);
  const auto cursor = view.NewCursor(begin, end);
  RETURN_IF_ERROR(backward ? cursor->SeekBackward("") : cursor->SeekForward(""));
  while (cursor->Valid()) {
    const storage::RowView& row = cursor->row();
    if (!rows->Add(row.key, row.value, row.lsn)) oracle_.Fail("a remote scan repeats a row");
    RETURN_IF_ERROR(backward ? cursor->Prev() : cursor->Next());
  }
  storage::KeySample sample;
  if (backward && begin < end) RETURN_IF_ERROR(view.Sample(begin, end, 4, &sample));
  for (const storage::SampledKey& sampled : sample) {
    if (sampled.key < begin || sampled.key >= end)
      oracle_.Fail("a sampled key is outside its range");
  }
  return OkStatus();
}

void RemoteChecker::CompareLookups(const Lookups& lookups, const Rows& rows,
                                   const std::vector<const LaneStep*>& heads, Lsn lsn) {
  for (const auto& [key, value] : lookups) {
    const auto row = rows.find(key);
    const bool agrees = row == rows.end() ? !value.has_value() : value == row->second;
    if (!agrees && !Oracle::IsInDroppedTable(key, heads))
      oracle_.Fail(fmt::format("at LSN {}, a remote lookup of {} differs from a scan", lsn, key));
  }
}

}  // namespace sixfold::sim
