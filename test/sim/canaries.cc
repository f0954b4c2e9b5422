#include "test/sim/canaries.h"

#include <algorithm>
#include <array>
#include <map>

// The linker defines these symbols at the start and the end of the section that SIM_MARK fills.
extern "C" sixfold::sim::Mark __start_sim_marks[];
extern "C" sixfold::sim::Mark __stop_sim_marks[];

namespace sixfold::sim {

namespace {

constexpr std::array<std::string_view, static_cast<size_t>(Canary::kCount)> kNames = {
    "none",
    "small-write-quorum",
    "fencing-skipped",
    "ack-before-disk",
    "epoch-promised-twice",
    "shortest-tail-kept",
    "opened-early",
    "positions-used-twice",
    "backup-log-released",
    "time-claimed-early",
    "replay-starts-late",
    "snapshot-expires",
    "ownership-ignored",
    "damage-advertised",
    "old-point-released",
    "clock-step-ignored",
    "repeated-time-accepted",
    "expiry-follows-clock",
    "annulment-lost",
    "applied-ahead",
    "history-lost",
    "row-lost",
    "trimmed-early",
    "announced-early",
    "non-durable-served",
    "parent-not-frozen",
    "frozen-pages-reused",
    "old-membership",
    "corruption-as-torn-write",
    "vacancies-count",
    "move-misses-checkpoint",
    "deleted-row-forgotten",
    "changes-not-copied",
    "window-loss-hidden",
    "purged-early",
    "drop-not-undone",
    "partly-rewound-served",
    "late-reply-not-replayed",
    "stream-gap-ignored",
    "handover-not-awaited",
    "seeding-ends-early",
    "dropped-rows-revived",
    "missing-range-is-empty",
    "range-released-early",
    "range-copied-unaligned",
    "locks-released-early",
    "lost-owner-commits",
    "commit-outcome-guessed",
    "weak-locks-kept",
    "log-only-recycles-early",
    "same-image-source",
    "filter-hides-key",
    "run-tombstone-lost",
    "run-deleted-early",
    "torn-page-committed",
    "sync-returns-early",
    "unapplied-rows-evicted",
    "rebase-keeps-no-blocks",
    "announced-changes-missed",
};

}  // namespace

std::vector<Canary> AllCanaries() {
  std::vector<Canary> all;
  for (size_t i = 1; i < kNames.size(); ++i) all.push_back(static_cast<Canary>(i));
  return all;
}

std::string_view NameOf(Canary canary) { return kNames[static_cast<size_t>(canary)]; }

std::optional<Canary> FindCanary(std::string_view name) {
  for (size_t i = 0; i < kNames.size(); ++i) {
    if (kNames[i] == name) return static_cast<Canary>(i);
  }
  return std::nullopt;
}

static std::vector<std::string> Marks(bool wanted) {
  std::map<std::string, bool> reached;
  for (const Mark* mark = __start_sim_marks; mark != __stop_sim_marks; ++mark)
    reached[mark->name] |= mark->reached > 0;
  std::vector<std::string> names;
  for (const auto& [name, was_reached] : reached) {
    if (was_reached == wanted) names.push_back(name);
  }
  return names;
}

std::vector<std::string> MarksReached() { return Marks(true); }
std::vector<std::string> MarksNotReached() { return Marks(false); }

}  // namespace sixfold::sim
