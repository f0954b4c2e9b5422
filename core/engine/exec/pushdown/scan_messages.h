// Defines the request and the reply of a pushed-down scan (docs/internals/formats/pushdown.md).
//
// A request consists of ScanLimits and a program. The program says what to compute, and is the same
// for all key ranges of a scan.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/status.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/physical/scans.h"

namespace sixfold::exec::pushdown {

inline constexpr size_t kMaxProgramBytes = 4 << 20;
inline constexpr uint64_t kMaxScanTimeUs = 10'000;
inline constexpr uint64_t kMaxSplitKeys = 15;

struct ScanLimits {
  uint64_t time_us = kMaxScanTimeUs;  // The server stops scanning after this time.
  uint64_t split_keys = 0;            // The number of keys with which it then divides the rest.
};

/// Returns the program that reads the rows of `scan` and, unless `grouping` is null, aggregates
/// them as that block does. Returns nullopt if a read server cannot evaluate it.
std::optional<std::string> EncodeProgram(const plan::TableScan& scan, const QueryBlock* grouping,
                                         Execution& execution);
std::string EncodeRequest(const ScanLimits& limits, std::string_view program);
/// Reads the part of a request that precedes its program. Throws Refusal if it is malformed or
/// comes from another version of Sixfold.
ScanLimits TakeRequestHeader(ByteReader& in);

struct ScanReply {
  uint64_t rows_examined = 0;
  /// Empty if the range is finished. Otherwise, the first key that has not been read, followed by
  /// the keys that divide the rest of the range, in ascending order.
  std::vector<std::string> resume_keys;
  uint64_t row_count = 0;
  std::string rows;  // The values of one row after another, as types::PutValue() encodes them.
};

std::string EncodeReply(const ScanReply& reply);
/// Returns DataLoss if the reply is malformed. It does not examine the rows.
StatusOr<ScanReply> DecodeReply(std::string_view bytes);

}  // namespace sixfold::exec::pushdown
