// A mutation is one change to one key. Transactions write mutations to the log, and copies apply
// them.
#pragma once

#include <cstdint>
#include <string_view>

namespace sixfold::storage {

/// The operation of a mutation. kMax stores the larger of the existing and the given value, and is
/// used for sequences. It compares bytewise, so numbers must be big-endian.
enum class MutationKind : uint8_t { kPut = 1, kDelete = 2, kMax = 3 };

/// A change to one key. It does not own its bytes. A record has at most one mutation per key.
struct Mutation {
  MutationKind kind;
  std::string_view key;
  std::string_view value;
};

}  // namespace sixfold::storage
