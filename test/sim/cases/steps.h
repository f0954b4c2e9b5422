// Steps and settings that several scripted cases (cases.h) share.
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

inline constexpr uint64_t kWaitTimeoutNs = 30 * kSecond;

/// Waits until a writer is open and its clients have committed some transactions.
void AwaitCommits(Harness& harness);

void RunFor(Harness& harness, uint64_t ns);

void CheckpointRarely(ClusterOptions& options);

/// Long enough that a host stays down until the case brings it back.
inline constexpr uint64_t kLongOutageNs = 1000 * kSecond;

struct Azs {
  SimInstance* first = nullptr;  // The first writer, or null if the history has already failed.
  size_t a = 0, b = 0, c = 0;
};

/// Waits until every copy holds all commits and no transaction is in flight. Also disables
/// automatic promotion, so that only the case starts writers.
Azs Quiesce(Harness& harness);

void Cut(Harness& harness, size_t from, size_t to);

void StopNode(Harness& harness, size_t host);

void AllowRestart(Harness& harness, size_t host);

bool AwaitOpen(Harness& harness, const SimInstance& candidate);

void UseLongTimeouts(ClusterOptions& options);

void CheckpointRarelyWithLongTimeouts(ClusterOptions& options);

}  // namespace sixfold::sim
