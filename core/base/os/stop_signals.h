// Controls whether the calling thread receives SIGTERM and SIGINT. Worker threads block them, so
// that the main thread can defer them for the whole process.
#pragma once

namespace sixfold {

/// Defers the two signals. The setting outlasts exec().
void BlockStopSignals();
/// Delivers the signals that BlockStopSignals() has deferred, in this program or the previous one.
void UnblockStopSignals();

}  // namespace sixfold
