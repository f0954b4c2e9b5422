#include "storage/copy/group/held_ranges.h"

#include <algorithm>

namespace sixfold::storage {
namespace {

constexpr std::string_view kNotHeldText = "this storage node does not hold the keys";

}  // namespace

Status NotHeld(const KeySpan& keys, Lsn lsn) {
  return Aborted("{} {} at LSN {}; another node has them", kNotHeldText, keys.ToString(), lsn);
}

bool IsNotHeld(const Status& status) {
  return absl::IsAborted(status) && MessageOf(status).contains(kNotHeldText);
}

HeldRanges::HeldRanges(KeySet keys, std::vector<Arrival> arrivals)
    : keys_(std::move(keys)), arrivals_(std::move(arrivals)) {
  for (Arrival& arrival : arrivals_) arrival.keys = arrival.keys.Intersect(keys_);
  std::erase_if(arrivals_, [](const Arrival& arrival) { return arrival.keys.empty(); });
  whole_ = arrivals_.empty() && keys_ == KeySet::All();
}

KeySet HeldRanges::At(Lsn lsn) const {
  KeySet readable = keys_;
  for (const Arrival& arrival : arrivals_) {
    if (arrival.lsn > lsn) readable = readable.Without(arrival.keys);
  }
  return readable;
}

bool HeldRanges::Contains(std::string_view key, Lsn lsn) const {
  return keys_.Contains(key) && std::ranges::none_of(arrivals_, [&](const Arrival& arrival) {
           return arrival.lsn > lsn && arrival.keys.Contains(key);
         });
}

bool HeldRanges::Covers(const KeySpan& span, Lsn lsn) const {
  return keys_.Covers(span) && std::ranges::none_of(arrivals_, [&](const Arrival& arrival) {
           return arrival.lsn > lsn && !arrival.keys.Intersect(KeySet(span)).empty();
         });
}

HeldRanges HeldRanges::With(const KeySpan& span, Lsn lsn) const {
  KeySet keys = keys_;
  keys.Add(span);
  std::vector<Arrival> arrivals = arrivals_;
  if (arrivals.empty() || arrivals.back().lsn != lsn) arrivals.push_back({lsn, {}});
  arrivals.back().keys.Add(span);
  return {std::move(keys), std::move(arrivals)};
}

HeldRanges HeldRanges::Without(const KeySet& keys) const {
  return {keys_.Without(keys), arrivals_};
}

HeldRanges HeldRanges::SettledAt(Lsn floor) const {
  std::vector<Arrival> arrivals = arrivals_;
  std::erase_if(arrivals, [floor](const Arrival& arrival) { return arrival.lsn <= floor; });
  return {keys_, std::move(arrivals)};
}

void HeldRanges::EncodeTo(std::string* out) const {
  keys_.EncodeTo(out);
  PutVarint(out, arrivals_.size());
  for (const Arrival& arrival : arrivals_) {
    PutFixed(out, arrival.lsn.value());
    arrival.keys.EncodeTo(out);
  }
}

HeldRanges HeldRanges::DecodeFrom(ByteReader& reader) {
  KeySet keys = KeySet::DecodeFrom(reader);
  std::vector<Arrival> arrivals;
  for (uint64_t left = reader.Varint(); left > 0 && reader.ok(); --left)
    arrivals.push_back({Lsn(reader.Fixed<uint64_t>()), KeySet::DecodeFrom(reader)});
  return {std::move(keys), std::move(arrivals)};
}

}  // namespace sixfold::storage
