// StatementProfiles: what the stages of a session's last statements took, while `profiling` is on:
// for SHOW PROFILES, SHOW PROFILE and information_schema.PROFILING. One thread at a time.
//
//   starting                     from when it is parsed
//   preparing                    names are resolved, a plan is made or found
//   executing                    rows are read, changed and sent
//   waiting for handler commit   the volume makes it durable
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
  /// Of a thread, as getrusage(2) counts.
  struct Usage {
    int64_t user_us = 0, system_us = 0;
    /// In the order of PROFILING's columns, from CONTEXT_VOLUNTARY to SWAPS.
    std::array<int64_t, 9> counts{};
  };
  struct Stage {
    std::string_view state;
    uint64_t took_ns = 0;
    Usage usage;  // nothing where another thread ended it
  };
  struct Profile {
    uint64_t id = 0;
    std::string text;  // its beginning
    std::vector<Stage> stages;
  };

  explicit StatementProfiles(const Clock& clock) : clock_(clock) {}

  bool on() const { return on_; }
  /// The statement that turns it on or off has no profile.
  void set_on(bool on);

  void Begin();
  /// Between Begin() and Finish().
  bool measures() const { return !stages_.empty(); }
  /// While it measures. `state` is a literal.
  void Enter(std::string_view state);
  /// Keeps the last `most` profiles.
  void Finish(std::string_view text, size_t most);
  /// The statement gets no profile.
  void Cancel() { stages_.clear(); }
  /// The oldest first.
  const std::vector<Profile>& all() const { return profiles_; }
  void Clear() { profiles_.clear(); }

 private:
  /// Ends the stage there is; what follows is measured from now.
  void Lap();

  const Clock& clock_;
  bool on_ = false;
  std::vector<Profile> profiles_;
  uint64_t last_id_ = 0;
  std::vector<Stage> stages_;  // of the statement that runs
  uint64_t lap_ns_ = 0;
  int lap_thread_ = 0;
  Usage lap_usage_;
};

}  // namespace sixfold::server
