// How long a rebuild leaves the disk to commits after each piece of its work: so long that they
// keep most of their pace, and no longer.
//
// What the pieces cost is seen by the log. What of it becomes durable beside them, and right after,
// when the disk still has them to do, is held against what does while they rest. Where the copy has
// a disk of its own it costs little, and the rebuild rests less. It always goes on: if commits
// stood still beside a piece, the rest would be kRestsMost times as long as that took.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/base/ids.h"

namespace sixfold::storage {

class GiveWay {
 public:
  static constexpr double kLossMost = 0.08;  // of the commits' pace
  static constexpr double kHeldUp = 2;  // so many times as long as a piece takes commits meet it
  static constexpr double kRestsLeast = 5;  // a lone commit should seldom do so
  static constexpr double kRestsMost = 12;

  /// A piece begins, and all up to `durable` is.
  void OnBegin(uint64_t now_us, Lsn durable) { last_ = {now_us, durable}; }
  /// It was done, and kHeldUp times as long as it took are over.
  void OnWorked(uint64_t now_us, Lsn durable) { Count(&beside_, now_us, durable); }
  /// The rest after it ends.
  void OnRested(uint64_t now_us, Lsn durable) {
    Count(&resting_, now_us, durable);
    if (resting_.us < kRememberedUs) return;
    for (Seen* seen : {&beside_, &resting_}) *seen = {seen->us / 2, seen->bytes / 2};
  }
  /// After a piece that took so long.
  uint64_t RestUs(uint64_t took_us) const {
    return static_cast<uint64_t>(Rests() * static_cast<double>(took_us));
  }

 private:
  static constexpr uint64_t kRememberedUs = 4'000'000;

  struct Seen {
    uint64_t us = 0;
    uint64_t bytes = 0;
    double pace() const { return static_cast<double>(bytes) / static_cast<double>(us); }
  };
  struct Moment {
    uint64_t us = 0;
    Lsn durable;
  };

  void Count(Seen* seen, uint64_t now_us, Lsn durable) {
    seen->us += now_us - last_.us;
    seen->bytes += durable - last_.durable;
    last_ = {now_us, durable};
  }
  double Rests() const {
    if (beside_.us == 0 || resting_.bytes == 0) return kRestsMost;
    const double lost = 1 - beside_.pace() / resting_.pace();
    return std::clamp(kHeldUp * lost / kLossMost - 1, kRestsLeast, kRestsMost);
  }

  Moment last_;
  Seen beside_;
  Seen resting_;
};

}  // namespace sixfold::storage
