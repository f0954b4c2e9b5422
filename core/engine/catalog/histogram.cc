#include "core/engine/catalog/histogram.h"

#include <algorithm>
#include <ctime>

#include "core/base/bytes.h"

namespace sixfold::catalog {

namespace {

constexpr uint8_t kHistogramVersion = 1;

void PutDouble(std::string* out, double value) {
  out->append(reinterpret_cast<const char*>(&value), sizeof value);
}

const char* DataTypeLabel(types::TypeId type) {
  using types::TypeId;
  switch (type) {
    case TypeId::kTinyInt:
    case TypeId::kSmallInt:
    case TypeId::kMediumInt:
    case TypeId::kInt:
    case TypeId::kBigInt:
    case TypeId::kYear:
    case TypeId::kBit:
      return "int";
    case TypeId::kFloat:
    case TypeId::kDouble:
      return "double";
    case TypeId::kDecimal:
      return "decimal";
    case TypeId::kDate:
      return "date";
    case TypeId::kTime:
      return "time";
    case TypeId::kDatetime:
    case TypeId::kTimestamp:
      return "datetime";
    case TypeId::kEnum:
      return "enum";
    case TypeId::kSet:
      return "set";
    default:
      return "string";
  }
}

std::string TimeText(int64_t micros) {
  const auto seconds = static_cast<time_t>(micros / 1'000'000);
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  char text[32];
  std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S", &parts);
  return fmt::format("{}.{:06}", text, micros % 1'000'000);
}

}  // namespace

double Histogram::Below(std::string_view key, bool inclusive) const {
  double before = 0;
  for (const HistogramBucket& bucket : buckets) {
    if (key < bucket.low) return before;
    if (key > bucket.high || (inclusive && key == bucket.high)) {
      before = bucket.cumulative_frequency;
      continue;
    }
    // The key is inside this bucket. Assume that all values are equally frequent, and that a key
    // other than the bounds lies in the middle.
    const double share = bucket.cumulative_frequency - before;
    const double one = share / static_cast<double>(std::max<uint64_t>(1, bucket.distinct));
    if (key == bucket.low) return before + (inclusive ? one : 0);
    if (key == bucket.high) return bucket.cumulative_frequency - one;
    return before + share / 2;
  }
  return before;
}

double Histogram::Equal(std::string_view key) const {
  double before = 0;
  for (const HistogramBucket& bucket : buckets) {
    if (key < bucket.low) return 0;
    if (key <= bucket.high)
      return (bucket.cumulative_frequency - before) /
             static_cast<double>(std::max<uint64_t>(1, bucket.distinct));
    before = bucket.cumulative_frequency;
  }
  return 0;
}

std::string Histogram::ToJson() const {
  std::string list;
  for (const HistogramBucket& bucket : buckets) {
    if (!list.empty()) list += ", ";
    list += singleton ? fmt::format("[{}, {}]", bucket.low_text, bucket.cumulative_frequency)
                      : fmt::format("[{}, {}, {}, {}]", bucket.low_text, bucket.high_text,
                                    bucket.cumulative_frequency, bucket.distinct);
  }
  return fmt::format(
      "{{\"buckets\": [{}], \"data-type\": \"{}\", \"null-values\": {}, \"collation-id\": {}, "
      "\"last-updated\": \"{}\", \"sampling-rate\": 1.0, \"histogram-type\": \"{}\", "
      "\"number-of-buckets-specified\": {}}}",
      list, DataTypeLabel(type), nulls, collation, TimeText(updated_us),
      singleton ? "singleton" : "equi-height", requested_buckets);
}

std::string EncodeHistogram(const Histogram& histogram) {
  std::string out(1, static_cast<char>(kHistogramVersion));
  PutVarint(&out, static_cast<uint64_t>(histogram.type));
  PutVarint(&out, histogram.collation);
  PutVarint(&out, histogram.singleton ? 1 : 0);
  PutVarint(&out, histogram.requested_buckets);
  PutDouble(&out, histogram.nulls);
  PutVarint(&out, static_cast<uint64_t>(histogram.updated_us));
  PutVarint(&out, histogram.buckets.size());
  for (const HistogramBucket& bucket : histogram.buckets) {
    for (const std::string* text : {&bucket.low, &bucket.high, &bucket.low_text, &bucket.high_text})
      PutLengthPrefixed(&out, *text);
    PutDouble(&out, bucket.cumulative_frequency);
    PutVarint(&out, bucket.distinct);
  }
  return out;
}

std::optional<Histogram> DecodeHistogram(std::string_view bytes) {
  ByteReader in(bytes);
  if (in.Fixed<uint8_t>() != kHistogramVersion) return std::nullopt;
  Histogram histogram;
  histogram.type = static_cast<types::TypeId>(in.Varint());
  histogram.collation = static_cast<uint16_t>(in.Varint());
  histogram.singleton = in.Varint() != 0;
  histogram.requested_buckets = static_cast<uint32_t>(in.Varint());
  histogram.nulls = in.Fixed<double>();
  histogram.updated_us = static_cast<int64_t>(in.Varint());
  for (uint64_t left = in.Varint(); left > 0 && in.ok(); left--) {
    HistogramBucket& bucket = histogram.buckets.emplace_back();
    for (std::string* text : {&bucket.low, &bucket.high, &bucket.low_text, &bucket.high_text})
      *text = in.LengthPrefixed();
    bucket.cumulative_frequency = in.Fixed<double>();
    bucket.distinct = in.Varint();
  }
  if (!in.ok()) return std::nullopt;
  return histogram;
}

}  // namespace sixfold::catalog
