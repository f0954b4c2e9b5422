#include "test/sim/backtrack/backtrack_model.h"

#include <algorithm>

namespace sixfold::sim {
namespace {

constexpr std::string_view kModelCatalog = "~c/";
constexpr std::string_view kModelSequence = "~s";
constexpr std::string_view kModelTables = "~t/";
constexpr size_t kModelIdDigits = 6;
constexpr size_t kModelPrefixBytes = kModelTables.size() + kModelIdDigits + 1;
constexpr uint64_t kModelTableNames = 4;
constexpr uint64_t kModelRowsPerTable = 60;

std::string ModelId(uint64_t id) { return fmt::format("{:0{}}", id, kModelIdDigits); }
std::string ModelPrefix(std::string_view id) { return fmt::format("{}{}/", kModelTables, id); }

StatusOr<Rows> ReadModelRows(storage::ReadView& view) {
  Rows rows;
  const auto cursor = view.NewCursor(kBacktrackModelKeys, "");
  RETURN_IF_ERROR(cursor->SeekForward(kBacktrackModelKeys));
  while (cursor->Valid()) {
    rows.emplace_hint(rows.end(), cursor->row().key, cursor->row().value);
    RETURN_IF_ERROR(cursor->Next());
  }
  RETURN_IF_ERROR(view.Verify());
  return rows;
}

std::set<std::string> ModelTablesOf(const Rows& rows) {
  std::set<std::string> prefixes;
  for (const auto& [key, value] : rows)
    if (key.starts_with(kModelCatalog)) prefixes.insert(ModelPrefix(value));
  return prefixes;
}

/// Returns the catalog and the rows of its tables.
Rows ModelStateOf(Rows rows) {
  const std::set<std::string> tables = ModelTablesOf(rows);
  std::erase_if(rows, [&](const auto& row) {
    return !row.first.starts_with(kModelCatalog) &&
           !tables.contains(row.first.substr(0, kModelPrefixBytes));
  });
  return rows;
}

void ChangeModelRows(const std::string& prefix, Random& random, Rows& state,
                     storage::SystemCommit& commit) {
  std::set<std::string> keys;
  for (uint64_t left = 1 + random.Uniform(12); left > 0; --left)
    keys.insert(prefix + ModelId(random.Uniform(kModelRowsPerTable)));
  for (const std::string& key : keys) {
    if (random.Uniform(4) == 0) {
      state.erase(key);
      commit.Delete(key);
    } else {
      state[key] = fmt::format("{:0{}}", random.Next64(), random.Uniform(400));
      commit.Put(key, state[key]);
    }
  }
}

}  // namespace

StatusOr<std::vector<std::string>> ModelRewindRules::Load(storage::ReadView& destination) {
  storage::RowView row;
  ASSIGN_OR_RETURN(const bool found, destination.Get(kModelSequence, &row));
  highest_id_ = found ? std::stoull(std::string(row.value)) : 0;
  return std::vector<std::string>();
}

bool ModelRewindRules::IsPreserved(std::string_view key) const { return key == kModelSequence; }

std::string_view ModelRewindRules::PrefixCreatedLater(std::string_view key) const {
  const bool later = key.starts_with(kModelTables) &&
                     key.substr(kModelTables.size(), kModelIdDigits) > ModelId(highest_id_);
  return later ? key.substr(0, kModelPrefixBytes) : std::string_view();
}

storage::SystemCommit BacktrackModel::NextTransaction(Random& random) {
  storage::SystemCommit commit;
  Rows& state = undecided_.emplace(state_);
  undecided_sequence_ = sequence_;
  const std::string name = fmt::format("{}{}", kModelCatalog, random.Uniform(kModelTableNames));
  const bool drops = state.contains(name) && random.Uniform(12) == 0;
  if (drops) {
    commit.DropPrefix(ModelPrefix(state[name]));
    state.erase(name);
    state = ModelStateOf(std::move(state));
  }
  if (drops && random.Uniform(2) == 0) {
    commit.Delete(name);
    return commit;
  }
  if (!state.contains(name)) {
    state[name] = ModelId(++undecided_sequence_);
    commit.Put(name, state[name]);
    commit.Put(kModelSequence, state[name]);
  }
  ChangeModelRows(ModelPrefix(state[name]), random, state, commit);
  return commit;
}

void BacktrackModel::OnCommitted(int64_t now_us) {
  state_ = *std::exchange(undecided_, std::nullopt);
  sequence_ = undecided_sequence_;
  possible_states_.insert(state_);
  points_.push_back({now_us, state_});
}

void BacktrackModel::OnBacktrackRequested(std::string id, size_t point) {
  requested_ = {std::move(id), point};
}

void BacktrackModel::OnPurge(const std::vector<std::string>& prefixes) {
  for (const std::string& prefix : prefixes)
    if (prefix.starts_with(kModelTables)) purged_.insert(prefix);
}

Status BacktrackModel::CheckServedView(const std::string& reader, storage::ReadView& view) {
  ASSIGN_OR_RETURN(Rows rows, ReadModelRows(view));
  const Rows state = ModelStateOf(std::move(rows));
  if (state != undecided_ && !possible_states_.contains(state))
    oracle_.Fail(
        fmt::format("{} serves a state at LSN {} that no commit made", reader, view.lsn()));
  return OkStatus();
}

Status BacktrackModel::Recover(storage::ReadView& view) {
  ASSIGN_OR_RETURN(const Rows all, ReadModelRows(view));
  ASSIGN_OR_RETURN(const auto drops, storage::ReadDeferredDrops(view));
  ASSIGN_OR_RETURN(const auto history, storage::ReadBacktrackHistory(view));
  const Rows state = ModelStateOf(all);
  ApplyBacktrack(history);
  if (state != state_ && state != undecided_) {
    std::string matches;
    for (size_t i = 0; i < points_.size(); ++i) {
      const auto& [time_us, rows] = points_[i];
      if (rows == state) matches += fmt::format("; it is that of point {} at {}", i, time_us);
    }
    oracle_.Fail(
        fmt::format("a new writer finds the wrong state at LSN {}{}", view.lsn(), matches));
  }
  const auto sequence = all.find(std::string(kModelSequence));
  const uint64_t stored = sequence == all.end() ? 0 : std::stoull(sequence->second);
  if (stored < sequence_) oracle_.Fail("the sequence of table ids has gone back");
  CheckDroppedTables(all, drops);
  sequence_ = stored;
  state_ = state;
  possible_states_.insert(state_);
  undecided_.reset();
  return OkStatus();
}

void BacktrackModel::ApplyBacktrack(const storage::BacktrackHistory& history) {
  const std::optional<Requested> requested = std::exchange(requested_, std::nullopt);
  const storage::BacktrackRecord* const record = requested ? history.Find(requested->id) : nullptr;
  if (record == nullptr) return;
  ++(record->canceled ? canceled_ : completed_);
  const Rows target = record->canceled ? state_ : points_[requested->point].state;
  if (!std::ranges::includes(ModelTablesOf(state_), ModelTablesOf(target))) ++undone_drops_;
  // A backtrack to any time during this one returns to the state before it.
  points_.push_back({record->started_us, state_});
  points_.push_back({(record->started_us + record->finished_us) / 2, state_});
  state_ = target;
}

void BacktrackModel::CheckDroppedTables(const Rows& all,
                                        const std::vector<storage::DeferredDrop>& drops) {
  const std::set<std::string> tables = ModelTablesOf(all);
  std::set<std::string> dropped = purged_;
  for (const storage::DeferredDrop& drop : drops) {
    if (tables.contains(drop.prefix))
      oracle_.Fail("a table in the catalog has a deferred drop: " + drop.prefix);
    dropped.insert(drop.prefix);
  }
  for (const auto& [key, value] : all) {
    const std::string prefix = key.substr(0, kModelPrefixBytes);
    if (key.starts_with(kModelTables) && !tables.contains(prefix) && !dropped.contains(prefix))
      oracle_.Fail("nothing will purge the rows of " + prefix);
  }
}

}  // namespace sixfold::sim
