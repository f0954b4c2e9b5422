// Provides global transaction identifiers (GTIDs) and sets of them, in MySQL's two encodings.
//
//   text     "uuid:first-last:number,\nuuid:..."
//   binary   source count (8); for each source: UUID (16), interval count (8);
//            for each interval: first number (8), last number + 1 (8)
//
// MySQL 8.4 adds tags, each of which has numbers of its own: "uuid:1-5:tag:1-2". If a set has a
// tag, its binary form starts with the byte 1, the source count (6) and another byte 1, and each
// UUID is followed by the length of its tag (see prefix_varint.h) and the tag.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/uuid.h"

namespace sixfold::binlog {

/// The largest transaction number. Numbers start at 1.
inline constexpr uint64_t kMaxGtidNumber = INT64_MAX - 1;

inline constexpr size_t kMaxGtidTagBytes = 32;

/// Returns true if `tag` consists of lowercase letters, digits and underscores, does not start with
/// a digit, and is neither empty nor too long.
bool IsGtidTag(std::string_view tag);

/// Identifies a transaction by the server on which it originated and its number there.
struct Gtid {
  Uuid source;
  uint64_t number = 0;
  std::string tag = {};  // Empty for a GTID without a tag.

  /// Parses "uuid:number" or "uuid:tag:number". Returns nullopt if the text is malformed.
  static std::optional<Gtid> Parse(std::string_view text);
  std::string ToString() const;
  auto operator<=>(const Gtid&) const = default;
};

class GtidSet {
 public:
  /// A range of transaction numbers that includes both ends.
  struct Interval {
    uint64_t first = 0;
    uint64_t last = 0;
    bool operator==(const Interval&) const = default;
  };
  /// The intervals of one source. They ascend, are not empty, and neither overlap nor touch.
  using Intervals = std::vector<Interval>;

  /// Parses the text form, which may contain white space. Returns nullopt if it is malformed.
  static std::optional<GtidSet> Parse(std::string_view text);
  /// Decodes the binary form, which must fill `bytes`. Returns nullopt if it is malformed.
  static std::optional<GtidSet> Decode(std::string_view bytes);
  /// Returns the text form as MySQL prints it.
  std::string ToString() const;
  /// Returns the binary form.
  std::string Encode() const;

  bool empty() const { return sources_.empty(); }
  bool HasTags() const;
  bool Contains(const Gtid& gtid) const;
  /// Returns true if `other` is a subset of this set.
  bool Contains(const GtidSet& other) const;
  /// Returns the highest untagged number of `source`, or 0 if the set has none.
  uint64_t LastNumber(const Uuid& source) const;

  void Add(const Gtid& gtid) { Add(gtid.source, {gtid.number, gtid.number}, gtid.tag); }
  /// Adds an interval. It has no effect if `interval.last` is less than `interval.first`.
  void Add(const Uuid& source, Interval interval, const std::string& tag = {});
  void Add(const GtidSet& other);
  void Subtract(const GtidSet& other);

  bool operator==(const GtidSet&) const = default;

 private:
  /// The intervals by UUID and tag. Every entry has at least one.
  std::map<std::pair<Uuid, std::string>, Intervals> sources_;
};

}  // namespace sixfold::binlog
