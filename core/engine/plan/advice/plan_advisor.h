// PlanAdvisor holds what an instance knows about statements beyond their text: the hints that an
// operator has pinned, and corrections to estimates that have proved wrong.
//
// The executions of a statement can differ widely, so a correction may be wrong itself. Two
// rules limit the harm:
//
// 1. If the corrected plan examines twice as many rows as the original did, the corrections
// are withdrawn. They are tried again only after a much worse execution.
// 2. Corrections expire once their plans have examined a multiple of the original's rows in total.
// A good correction therefore lasts long, and a useless one does not.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>

#include "core/base/mutex.h"
#include "core/engine/plan/advice/pinned_hints.h"

namespace sixfold::plan {

/// The factors by which estimates are multiplied, by the names of the estimates.
using Corrections = std::map<std::string, double>;

/// The advice for one statement. Both members may be null.
struct PlanAdvice {
  std::shared_ptr<const PinnedHints> pinned;
  std::shared_ptr<const Corrections> corrections;

  bool operator==(const PlanAdvice&) const = default;
};

/// Identifies the statements that share corrections.
struct StatementIdentity {
  std::string digest;
  std::string schema;

  auto operator<=>(const StatementIdentity&) const = default;
};

class PlanAdvisor {
 public:
  /// Returns a number that changes with any advice. It is 0 until there is some.
  uint64_t version() const { return version_.load(std::memory_order_acquire); }
  PlanAdvice Find(const StatementIdentity& statement) const;

  /// Replaces the pinned hints. Throws the errors of ParsePinnedHints().
  void SetPinnedHints(const std::string& text);
  /// Discards all corrections, because the statistics that they correct have been renewed.
  void DiscardCorrections();
  /// Records an execution that was planned with `used` and has examined `rows` rows. `errors` holds
  /// the factors by which its estimates were too low, if any were far off.
  void RecordExecution(const StatementIdentity& statement, const PlanAdvice& used, uint64_t rows,
                       const Corrections& errors);

 private:
  struct History {
    std::shared_ptr<const Corrections> corrections;  // Null if they were withdrawn.
    uint64_t original_rows = 0;   // The rows of the execution that led to the first correction.
    uint64_t corrected_rows = 0;  // The rows of all executions since then.
    int rounds = 0;               // The number of times that corrections were added.
  };

  void Correct(History* history, const Corrections& errors) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  std::atomic<uint64_t> version_ = 0;
  mutable Mutex mutex_;
  std::string pinned_text_ ABSL_GUARDED_BY(mutex_);
  HintsByDigest pinned_ ABSL_GUARDED_BY(mutex_);
  std::map<StatementIdentity, History> histories_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::plan
