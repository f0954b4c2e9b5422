#include "test/sim/oracle.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/checksum.h"

namespace sixfold::sim {

namespace {

constexpr std::string_view kLastName = "last";

/// Returns `step` or its ancestor at position `number` of the lane.
const LaneStep* Ancestor(const LaneStep* step, uint64_t number) {
  while (step != nullptr && step->number > number) step = step->before;
  return step;
}

/// Returns the first key after a lane. '0' sorts right after the '/' that ends the lane's prefix.
std::string EndOfLane(size_t lane) { return fmt::format("L{}0", lane); }

/// Returns a hash of a view whose lanes equal the steps `heads`. The id of a step's transaction
/// determines the rows of its lane, so only the rows outside the lanes are read.
uint64_t HashOf(const Rows& rows, const std::vector<const LaneStep*>& heads) {
  uint64_t hash = 0;
  auto row = rows.begin();
  const auto add_rows_before = [&](Rows::const_iterator end) {
    for (; row != end; ++row) hash = Checksum64(row->second, Checksum64(row->first, hash));
  };
  for (const LaneStep* head : heads) {
    add_rows_before(rows.lower_bound(Oracle::Prefix(head->lane)));
    hash = Checksum64(std::to_string(head->txn->id), hash);
    row = rows.lower_bound(EndOfLane(head->lane));
  }
  add_rows_before(rows.end());
  return hash;
}

std::string FirstDifference(const Rows& seen, const Rows& expected) {
  for (const auto& [key, value] : expected) {
    const auto found = seen.find(key);
    if (found == seen.end()) return fmt::format("{} is missing", key.substr(0, 40));
    if (found->second != value) {
      return fmt::format("{} is {} instead of {}", key.substr(0, 40), found->second.substr(0, 40),
                         value.substr(0, 40));
    }
  }
  for (const auto& [key, value] : seen) {
    if (!expected.contains(key)) return fmt::format("{} should not exist", key.substr(0, 40));
  }
  return "no difference";
}

}  // namespace

bool ViewRows::Add(std::string_view key, std::string_view value, Lsn lsn) {
  if (key.ends_with(kLastName)) lsns.emplace(key, lsn);
  const size_t before = rows.size();
  rows.emplace_hint(rows.end(), key, value);
  return rows.size() > before;
}

Oracle::Oracle(size_t lanes) : acked_(lanes) {
  CHECK_LE(lanes, 10u);  // The prefixes of the lanes must sort in the order of their numbers.
  origins_.steps.resize(lanes);
  for (size_t lane = 0; lane < lanes; ++lane) {
    origins_.steps[lane].lane = lane;
    origins_.steps[lane].txn = &origins_;
  }
}

std::string Oracle::Prefix(size_t lane) { return fmt::format("L{}/", lane); }
std::string Oracle::TablePrefix(size_t lane, uint64_t number) {
  return fmt::format("{}t/{:08}/", Prefix(lane), number);
}

bool Oracle::IsInDroppedTable(const std::string& key, const std::vector<const LaneStep*>& heads) {
  return std::ranges::any_of(heads, [&](const LaneStep* head) {
    return key >= TablePrefix(head->lane, 0) && key < head->table;
  });
}

void Oracle::Inherit(const Oracle& parent, Lsn fork_lsn, Epoch fork_epoch) {
  CHECK(txns_.empty());
  txns_ = parent.txns_;
  for (SimTxn& txn : txns_) {
    const bool durable = txn.state == SimTxn::State::kDurable;
    if (durable && txn.lsn > fork_lsn) txn.state = SimTxn::State::kRefused;
    for (LaneStep& step : txn.steps) {
      const uint64_t before = step.before->txn->id;
      const auto& candidates = before == 0 ? origins_.steps : txns_[before - 1].steps;
      step.txn = &txn;
      step.before = &*std::ranges::find(candidates, step.lane, &LaneStep::lane);
      if (durable && txn.lsn <= fork_lsn) acked_[step.lane].emplace(txn.lsn, &step);
    }
  }
  epochs_[fork_epoch] = {.writer = "the parent", .acked = fork_lsn, .used = fork_lsn};
}

SimTxn& Oracle::NewTxn() {
  txns_.emplace_back();
  txns_.back().id = txns_.size();
  return txns_.back();
}

void Oracle::Fail(const std::string& description) {
  if (failure_.empty()) failure_ = description;
}

void Oracle::OnOpened(Epoch epoch, const std::string& writer, Lsn durable) {
  OpenEpoch& own = epochs_[epoch];
  if (!own.writer.empty())
    Fail(fmt::format("epoch {} has two writers: {} and {}", epoch, own.writer, writer));
  own.writer = writer;
  own.opened = durable;
  CheckEpochs();
}

/// Checks that each epoch opens above all LSNs that earlier epochs acknowledged or used, regardless
/// of the order in which those were reported.
void Oracle::CheckEpochs() {
  Lsn acked, used;
  for (const auto& [epoch, open] : epochs_) {
    if (open.opened != Lsn() && open.opened < acked)
      Fail(fmt::format("epoch {} continues from LSN {}, but LSN {} was acknowledged", epoch,
                       open.opened, acked));
    if (open.opened != Lsn() && open.opened <= used)
      Fail(fmt::format("epoch {} begins at LSN {}, but LSN {} was already used", epoch, open.opened,
                       used));
    acked = std::max(acked, open.acked);
    used = std::max(used, open.used);
  }
}

void Oracle::OnOutcome(SimTxn& txn, Epoch epoch, storage::CommitOutcome outcome, Lsn lsn) {
  using State = SimTxn::State;
  if (outcome == storage::CommitOutcome::kRefused) {
    txn.state = State::kRefused;
    return;
  }
  epochs_[epoch].used = std::max(epochs_[epoch].used, lsn);
  if (outcome == storage::CommitOutcome::kUnknown) {
    CheckEpochs();
    txn.state = State::kUnknown;
    return;
  }
  txn.state = State::kDurable;
  txn.lsn = lsn;
  ++durable_count_;
  highest_acked_ = std::max(highest_acked_, lsn);
  epochs_[epoch].acked = std::max(epochs_[epoch].acked, lsn);
  CheckEpochs();
  if (!by_lsn_.emplace(lsn, &txn).second)
    Fail(fmt::format("two transactions were committed at LSN {}", lsn));
  for (const LaneStep& step : txn.steps) {
    if (step.before->txn->state == State::kRefused)
      Fail(fmt::format("transaction {} is durable, but it depends on the refused transaction {}",
                       txn.id, step.before->txn->id));
    // A fenced writer may learn late of a commit that became durable before it was fenced.
    auto& acked = acked_[step.lane];
    const auto own = acked.emplace(lsn, &step).first;
    if (own != acked.begin()) CheckFollows(step, *std::prev(own)->second);
    if (std::next(own) != acked.end()) CheckFollows(*std::next(own)->second, step);
  }
}

void Oracle::CheckFollows(const LaneStep& step, const LaneStep& acked) {
  if (Ancestor(step.before, acked.number) == &acked) return;
  Fail(fmt::format(
      "transaction {} of lane {}, acknowledged at LSN {}, is not an ancestor of transaction {}",
      acked.txn->id, step.lane, acked.txn->lsn, step.txn->id));
}

const LaneStep* Oracle::StepOf(const std::string& reader, size_t lane, const ViewRows& view) {
  const std::string key = Prefix(lane).append(kLastName);
  const auto row = view.rows.find(key);
  if (row == view.rows.end()) return origin(lane);
  uint64_t id = 0;
  std::from_chars(row->second.data(), row->second.data() + row->second.size(), id);
  if (id == 0 || id > txns_.size()) {
    Fail(fmt::format("{}: lane {} names the unknown transaction {}", reader, lane, row->second));
    return nullptr;
  }
  const SimTxn& txn = txns_[id - 1];
  const Lsn lsn = view.lsns.at(key);
  if (txn.state == SimTxn::State::kRefused)
    Fail(fmt::format("{}: transaction {} was refused but is visible", reader, id));
  if (txn.state == SimTxn::State::kDurable && txn.lsn != lsn)
    Fail(fmt::format("{}: transaction {} was committed at LSN {}, but its row has LSN {}", reader,
                     id, txn.lsn, lsn));
  for (const LaneStep& step : txn.steps) {
    if (step.lane == lane) return &step;
  }
  Fail(fmt::format("{}: transaction {} made no step in lane {}", reader, id, lane));
  return nullptr;
}

void Oracle::CheckHoldsAcked(const std::string& reader, const LaneStep& seen, Lsn at) {
  const auto& acked = acked_[seen.lane];
  auto last = acked.upper_bound(at);
  if (last == acked.begin()) return;
  --last;
  const LaneStep* const held = Ancestor(&seen, last->second->number);
  if (held == last->second) return;
  Fail(fmt::format(
      "{}: at LSN {}, lane {} is at step {} of transaction {} and lacks transaction {}, "
      "step {}, which was acknowledged at LSN {}",
      reader, at, seen.lane, seen.number, seen.txn->id, last->second->txn->id, last->second->number,
      last->first));
}

/// Checks that the step's lane has exactly the step's rows, apart from those of dropped tables.
void Oracle::CheckRowsOfLane(const std::string& reader, Lsn at, const ViewRows& view,
                             const LaneStep& step) {
  const std::string first_table = TablePrefix(step.lane, 0);
  const auto begin = view.rows.lower_bound(Prefix(step.lane));
  const auto dropped_begin = view.rows.lower_bound(first_table);
  const auto dropped_end = view.rows.lower_bound(std::max(step.table, first_table));
  const auto end = view.rows.lower_bound(EndOfLane(step.lane));
  const auto rest = step.rows.lower_bound(first_table);
  if (std::equal(begin, dropped_begin, step.rows.begin(), rest) &&
      std::equal(dropped_end, end, rest, step.rows.end()))
    return;
  Rows seen(begin, dropped_begin);
  seen.insert(dropped_end, end);
  Fail(fmt::format("{}: at LSN {}, lane {} differs from the result of transaction {}: {}", reader,
                   at, step.lane, step.txn->id, FirstDifference(seen, step.rows)));
}

std::vector<const LaneStep*> Oracle::CheckView(const std::string& reader, Lsn at,
                                               const ViewRows& view) {
  ++views_;
  std::vector<const LaneStep*> heads;
  uint64_t highest = 0;
  for (size_t lane = 0; lane < lanes(); ++lane) {
    const LaneStep* step = StepOf(reader, lane, view);
    if (step == nullptr) return {};
    CheckRowsOfLane(reader, at, view, *step);
    CheckHoldsAcked(reader, *step, at);
    highest = std::max(highest, step->txn->highest_id);
    heads.push_back(step);
  }
  for (const LaneStep* head : heads) {
    for (const LaneStep& step : head->txn->steps) {
      if (head->number == 0 || Ancestor(heads[step.lane], step.number) == &step) continue;
      Fail(fmt::format("{}: at LSN {}, lane {} contains transaction {} but lane {} does not",
                       reader, at, head->lane, head->txn->id, step.lane));
    }
  }
  const auto stored = view.rows.find(std::string(kHighestKey));
  const uint64_t seen = stored == view.rows.end() || stored->second.size() != 8
                            ? 0
                            : LoadBigEndian64(stored->second.data());
  if (seen != highest)
    Fail(fmt::format("{}: at LSN {}, the highest transaction id is {} instead of {}", reader, at,
                     seen, highest));
  const uint64_t hash = HashOf(view.rows, heads);
  if (views_at_.emplace(at, hash).first->second != hash)
    Fail(
        fmt::format("{}: the view at LSN {} differs from an earlier view at that LSN", reader, at));
  if (failed()) return {};
  return heads;
}

void Oracle::CheckMonotonic(const std::string& description, Lsn before, Lsn after) {
  if (after < before) Fail(fmt::format("{} decreased from {} to {}", description, before, after));
}

}  // namespace sixfold::sim
