// Turns a build of sixfold-postgres with canaries into one whose readers switch to each new
// snapshot at once, without waiting for the replay or comparing blocks. postgresql_readers.py must
// detect that.
#include "core/base/sim_hooks.h"

namespace {

[[maybe_unused]] const auto kCanary = sixfold::sim::canary =
    sixfold::sim::Canary::kRebaseKeepsNoBlocks;

}  // namespace
