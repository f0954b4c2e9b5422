// StatementProfiles records the time and resources used by each stage of a session's recent
// statements while `profiling` is on. It serves SHOW PROFILES, SHOW PROFILE and
// information_schema.PROFILING, and is not thread-safe. The stages are:
//
//   starting                     Begins when the statement has been parsed.
//   preparing                    Names are resolved, and a plan is built or found in the cache.
//   executing                    Rows are read, changed and sent.
//   waiting for handler commit   The volume makes the commit durable.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold {
class Clock;
}

namespace sixfold::server {

class StatementProfiles {
 public:
  /// The resource usage of a thread, as reported by getrusage(2).
  struct Usage {
    int64_t user_us = 0, system_us = 0;
    /// The counters in the order of the PROFILING columns, from CONTEXT_VOLUNTARY to SWAPS.
    std::array<int64_t, 9> counts{};
  };
  struct Stage {
    std::string_view state;
    uint64_t duration_ns = 0;
    Usage usage;  // Zero if the stage ended on a different thread than it began on.
  };
  struct Profile {
    uint64_t id = 0;
    std::string text;  // The first 300 bytes of the statement.
    std::vector<Stage> stages;
  };

  explicit StatementProfiles(const Clock& clock) : clock_(clock) {}

  bool on() const { return on_; }
  /// Turns profiling on or off. The statement that changes the setting gets no profile.
  void set_on(bool on);

  /// Starts a new profile in the stage "starting".
  void Begin();
  /// Returns true while a statement is being profiled, between Begin() and Finish().
  bool in_progress() const { return !stages_.empty(); }
  /// Ends the current stage and begins the stage `state`, unless that is the current one. Requires
  /// in_progress(). `state` must be a string literal.
  void Enter(std::string_view state);
  /// Stores the current statement's profile, and retains only the last `max_profiles` profiles.
  void Finish(std::string_view text, size_t max_profiles);
  /// Discards the current statement's profile.
  void Cancel() { stages_.clear(); }
  /// Returns the stored profiles, oldest first.
  const std::vector<Profile>& all() const { return profiles_; }
  void Clear() { profiles_.clear(); }

 private:
  /// Ends the current stage, if any, and starts measuring the next one.
  void Lap();

  const Clock& clock_;
  bool on_ = false;
  std::vector<Profile> profiles_;
  uint64_t last_id_ = 0;
  std::vector<Stage> stages_;  // The stages of the running statement.
  /// The monotonic time, the thread and its resource usage at the start of the current stage.
  uint64_t lap_ns_ = 0;
  int lap_thread_ = 0;
  Usage lap_usage_;
};

}  // namespace sixfold::server
