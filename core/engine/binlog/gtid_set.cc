#include "core/engine/binlog/gtid_set.h"

#include <absl/strings/ascii.h>
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstring>

#include "core/base/bytes.h"
#include "core/engine/binlog/prefix_varint.h"
#include "core/engine/types/text/trim_whitespace.h"

namespace sixfold::binlog {
namespace {

/// The bytes around the source count in the binary form of a set with tags.
constexpr uint64_t kTaggedSetMarkers = 0x0100'0000'0000'0001,
                   kSetMarkerMask = 0xff00'0000'0000'00ff;

/// Removes the text up to and including the next `separator`, and returns the text before it.
std::string_view TakeGtidField(char separator, std::string_view* text) {
  const size_t at = std::min(text->find(separator), text->size());
  const std::string_view taken = types::TrimWhitespace(text->substr(0, at));
  text->remove_prefix(std::min(at + 1, text->size()));
  return taken;
}

bool ParseGtidNumber(std::string_view text, uint64_t* number) {
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, *number);
  return read.ec == std::errc() && read.ptr == end && *number > 0 && *number <= kMaxGtidNumber;
}

/// Sets `*tag` and returns true if `text` is a tag, in any letter case.
bool ParseGtidTag(std::string_view text, std::string* tag) {
  std::string lower = absl::AsciiStrToLower(std::string(text));
  if (!IsGtidTag(lower)) return false;
  *tag = std::move(lower);
  return true;
}

bool ParseGtidInterval(std::string_view text, GtidSet::Interval* interval) {
  if (!ParseGtidNumber(TakeGtidField('-', &text), &interval->first)) return false;
  interval->last = interval->first;
  return text.empty() || ParseGtidNumber(types::TrimWhitespace(text), &interval->last);
}

/// Returns the first interval that ends at or after `number`.
template <typename Intervals>
auto FirstIntervalReaching(Intervals& intervals, uint64_t number) {
  return std::ranges::lower_bound(intervals, number, {}, &GtidSet::Interval::last);
}

GtidSet::Intervals SubtractGtidIntervals(const GtidSet::Intervals& from,
                                         const GtidSet::Intervals& removed) {
  GtidSet::Intervals left;
  for (GtidSet::Interval rest : from) {
    for (auto it = FirstIntervalReaching(removed, rest.first);
         it != removed.end() && it->first <= rest.last; ++it) {
      if (it->first > rest.first) left.push_back({rest.first, it->first - 1});
      rest.first = it->last + 1;
    }
    if (rest.first <= rest.last) left.push_back(rest);
  }
  return left;
}

}  // namespace

bool IsGtidTag(std::string_view tag) {
  return !tag.empty() && tag.size() <= kMaxGtidTagBytes && !absl::ascii_isdigit(tag[0]) &&
         tag.find_first_not_of("abcdefghijklmnopqrstuvwxyz_0123456789") == tag.npos;
}

std::optional<Gtid> Gtid::Parse(std::string_view text) {
  const std::optional<Uuid> source = Uuid::Parse(TakeGtidField(':', &text));
  std::string tag;
  if (text.find(':') != text.npos && !ParseGtidTag(TakeGtidField(':', &text), &tag))
    return std::nullopt;
  uint64_t number = 0;
  if (!source || !ParseGtidNumber(types::TrimWhitespace(text), &number)) return std::nullopt;
  return Gtid{*source, number, tag};
}

std::string Gtid::ToString() const {
  return fmt::format("{}:{}{}{}", source.ToString(), tag, tag.empty() ? "" : ":", number);
}

std::optional<GtidSet> GtidSet::Parse(std::string_view text) {
  GtidSet set;
  while (!text.empty()) {
    std::string_view member = TakeGtidField(',', &text);
    if (member.empty()) continue;
    const std::optional<Uuid> source = Uuid::Parse(TakeGtidField(':', &member));
    if (!source || member.empty()) return std::nullopt;
    for (std::string tag; !member.empty();) {
      const std::string_view field = TakeGtidField(':', &member);
      if (!member.empty() && ParseGtidTag(field, &tag)) continue;
      Interval interval;
      if (!ParseGtidInterval(field, &interval)) return std::nullopt;
      set.Add(*source, interval, tag);
    }
  }
  return set;
}

std::optional<GtidSet> GtidSet::Decode(std::string_view bytes) {
  GtidSet set;
  ByteReader in(bytes);
  uint64_t sources = in.Fixed<uint64_t>();
  const bool has_tags = (sources & kSetMarkerMask) == kTaggedSetMarkers;
  if (has_tags) sources = (sources & ~kSetMarkerMask) >> 8;
  for (; sources > 0 && in.ok(); --sources) {
    const Uuid source = in.Fixed<Uuid>();
    const std::string tag(has_tags ? in.Bytes(ReadPrefixVarint(in)) : "");
    if (!tag.empty() && !IsGtidTag(tag)) return std::nullopt;
    uint64_t previous_end = 1;
    for (uint64_t intervals = in.Fixed<uint64_t>(); intervals > 0; --intervals) {
      const uint64_t first = in.Fixed<uint64_t>();
      const uint64_t end = in.Fixed<uint64_t>();
      if (first < previous_end || end <= first || end - 1 > kMaxGtidNumber) return std::nullopt;
      set.Add(source, {first, end - 1}, tag);
      previous_end = end;
    }
  }
  if (!in.ok() || !in.empty()) return std::nullopt;
  return set;
}

std::string GtidSet::ToString() const {
  std::string text;
  std::optional<Uuid> previous;
  for (const auto& [source, intervals] : sources_) {
    const auto& [uuid, tag] = source;
    if (uuid != previous) text += (previous ? ",\n" : "") + uuid.ToString();
    previous = uuid;
    if (!tag.empty()) text += ":" + tag;
    for (const auto& [first, last] : intervals)
      text += first == last ? fmt::format(":{}", first) : fmt::format(":{}-{}", first, last);
  }
  return text;
}

std::string GtidSet::Encode() const {
  std::string bytes;
  const bool has_tags = HasTags();
  PutFixed<uint64_t>(&bytes, has_tags ? sources_.size() << 8 | kTaggedSetMarkers : sources_.size());
  for (const auto& [source, intervals] : sources_) {
    const auto& [uuid, tag] = source;
    bytes += uuid.view();
    if (has_tags) PutPrefixVarint(&bytes, tag.size());
    bytes += tag;
    PutFixed<uint64_t>(&bytes, intervals.size());
    for (const auto& [first, last] : intervals) {
      PutFixed<uint64_t>(&bytes, first);
      PutFixed<uint64_t>(&bytes, last + 1);
    }
  }
  return bytes;
}

bool GtidSet::HasTags() const {
  return std::ranges::any_of(sources_,
                             [](const auto& entry) { return !entry.first.second.empty(); });
}

bool GtidSet::Contains(const Gtid& gtid) const {
  const auto source = sources_.find({gtid.source, gtid.tag});
  if (source == sources_.end()) return false;
  const auto interval = FirstIntervalReaching(source->second, gtid.number);
  return interval != source->second.end() && interval->first <= gtid.number;
}

bool GtidSet::Contains(const GtidSet& other) const {
  GtidSet missing = other;
  missing.Subtract(*this);
  return missing.empty();
}

uint64_t GtidSet::LastNumber(const Uuid& source) const {
  const auto found = sources_.find({source, {}});
  return found == sources_.end() ? 0 : found->second.back().last;
}

void GtidSet::Add(const Uuid& source, Interval interval, const std::string& tag) {
  if (interval.first == 0 || interval.last < interval.first) return;
  Intervals& intervals = sources_[{source, tag}];
  const auto begin = FirstIntervalReaching(intervals, interval.first - 1);
  auto end = begin;
  for (; end != intervals.end() && end->first <= interval.last + 1; ++end)
    interval = {std::min(interval.first, end->first), std::max(interval.last, end->last)};
  intervals.insert(intervals.erase(begin, end), interval);
}

void GtidSet::Add(const GtidSet& other) {
  if (&other == this) return;
  for (const auto& [source, intervals] : other.sources_) {
    for (const Interval& interval : intervals) Add(source.first, interval, source.second);
  }
}

void GtidSet::Subtract(const GtidSet& other) {
  for (auto& [source, intervals] : sources_) {
    const auto removed = other.sources_.find(source);
    if (removed != other.sources_.end())
      intervals = SubtractGtidIntervals(intervals, removed->second);
  }
  std::erase_if(sources_, [](const auto& source) { return source.second.empty(); });
}

}  // namespace sixfold::binlog
