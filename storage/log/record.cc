#include "storage/log/record.h"

#include "core/base/check.h"

namespace sixfold::storage {

namespace {

constexpr size_t kRecordTimeOffset = 24;

void PutRecordHeader(const RecordHeader& header, uint32_t mutation_count, uint32_t dropped_count,
                     uint32_t section_count, std::string* out) {
  PutFixed<uint32_t>(out, 0);  // The length is filled in at the end.
  PutFixed(out, static_cast<uint8_t>(header.kind));
  PutFixed(out, kRecordVersion);
  PutFixed(out, header.flags);
  PutFixed(out, header.txn.value());
  PutFixed(out, header.epoch.value());
  PutFixed(out, header.wall_us);
  PutFixed(out, header.part);
  PutFixed(out, mutation_count);
  PutFixed(out, dropped_count);
  PutFixed(out, section_count);
}

void StoreRecordLength(std::string* out, size_t start) {
  const size_t length = out->size() - start;
  CHECK_LE(length, size_t{UINT32_MAX});
  StoreFixed(out->data() + start, static_cast<uint32_t>(length));
}

Status CheckRecordIsSupported(uint8_t kind, uint8_t version, Lsn start) {
  if (version > kCompressedRecordVersion) {
    return FailedPrecondition(
        "the log record that starts at LSN {} has format version {}, but this program supports "
        "only up to {}; use a newer release",
        start, version, kCompressedRecordVersion);
  }
  if (kind == 0 || kind > static_cast<uint8_t>(kLastRecordKind)) {
    return FailedPrecondition(
        "the log record that starts at LSN {} has the unknown kind {}; use a newer release", start,
        kind);
  }
  return OkStatus();
}

}  // namespace

void EncodeRecord(const RecordHeader& header, std::span<const Mutation> mutations,
                  std::span<const std::string> dropped_prefixes, std::string* out,
                  std::span<const RecordSection> sections) {
  CHECK(header.kind == RecordKind::kCommit);
  const size_t start = out->size();
  size_t bytes = kRecordHeaderBytes;
  for (const Mutation& m : mutations) bytes += 11 + m.key.size() + m.value.size();
  out->reserve(start + bytes);
  PutRecordHeader(header, static_cast<uint32_t>(mutations.size()),
                  static_cast<uint32_t>(dropped_prefixes.size()),
                  static_cast<uint32_t>(sections.size()), out);
  for (size_t i = 0; i < mutations.size(); ++i) {
    const Mutation& m = mutations[i];
    DCHECK(i == 0 || mutations[i - 1].key < m.key,
           "mutations of a record must be sorted and distinct");
    PutFixed(out, static_cast<uint8_t>(m.kind));
    PutVarint(out, m.key.size());
    PutVarint(out, m.value.size());
    out->append(m.key);
    out->append(m.value);
  }
  for (const std::string& prefix : dropped_prefixes) PutLengthPrefixed(out, prefix);
  for (const RecordSection& section : sections) {
    PutVarint(out, section.type);
    PutLengthPrefixed(out, section.contents);
  }
  StoreRecordLength(out, start);
}

void EncodeControlRecord(const RecordHeader& header, std::string_view payload, std::string* out) {
  CHECK(header.kind != RecordKind::kCommit);
  const size_t start = out->size();
  PutRecordHeader(header, 0, 0, 0, out);
  out->append(payload);
  StoreRecordLength(out, start);
}

void SetRecordTimes(std::span<char> records, int64_t wall_us) {
  while (!records.empty()) {
    const auto length = LoadFixed<uint32_t>(records.data());
    CHECK(length >= kRecordHeaderBytes && length <= records.size());
    StoreFixed(records.data() + kRecordTimeOffset, wall_us);
    records = records.subspan(length);
  }
}

std::string EpochOpening::Encode() const {
  CHECK_EQ(writer.size(), 16u);
  std::string out;
  PutFixed(&out, recovered_end.value());
  PutFixed(&out, new_start.value());
  out.append(writer);
  return out;
}

StatusOr<EpochOpening> EpochOpening::Decode(std::string_view payload) {
  ByteReader in(payload);
  EpochOpening opening;
  opening.recovered_end = Lsn(in.Fixed<uint64_t>());
  opening.new_start = Lsn(in.Fixed<uint64_t>());
  opening.writer = in.Bytes(16);
  if (!in.ok() || opening.new_start < opening.recovered_end)
    return Corrupt("the epoch-opening record is corrupt");
  return opening;
}

std::string GroupSplitRecord::Encode() const {
  std::string out;
  PutFixed(&out, group.value());
  PutLengthPrefixed(&out, key);
  return out;
}

StatusOr<GroupSplitRecord> GroupSplitRecord::Decode(std::string_view payload) {
  ByteReader in(payload);
  GroupSplitRecord split;
  split.group = GroupId(in.Fixed<uint64_t>());
  split.key = in.LengthPrefixed();
  if (!in.ok() || split.key.empty() || split.key.size() > kMaxSplitKeyBytes)
    return Corrupt("the group split record is corrupt");
  return split;
}

std::string GroupMergeRecord::Encode() const {
  std::string out;
  PutFixed(&out, group.value());
  return out;
}

StatusOr<GroupMergeRecord> GroupMergeRecord::Decode(std::string_view payload) {
  ByteReader in(payload);
  const GroupMergeRecord merge{GroupId(in.Fixed<uint64_t>())};
  if (!in.ok()) return Corrupt("the group merge record is corrupt");
  return merge;
}

bool MutationCursor::Next(Mutation* mutation) {
  if (left_ == 0) return false;
  --left_;
  const auto kind = rest_.Fixed<uint8_t>();
  const uint64_t key_bytes = rest_.Varint();
  const uint64_t value_bytes = rest_.Varint();
  mutation->kind = static_cast<MutationKind>(kind);
  mutation->key = rest_.Bytes(key_bytes);
  mutation->value = rest_.Bytes(value_bytes);
  if (rest_.ok() && kind >= 1 && kind <= 3) return true;
  ok_ = false;
  left_ = 0;
  return false;
}

StatusOr<RecordView> RecordView::Parse(std::string_view* input, Lsn start) {
  ByteReader in(*input);
  const auto length = in.Fixed<uint32_t>();
  if (length < kRecordHeaderBytes || length > input->size()) {
    return Corrupt("the log record that starts at LSN {} has the invalid length {}", start, length);
  }
  RecordView view;
  const auto kind = in.Fixed<uint8_t>();
  const auto version = in.Fixed<uint8_t>();
  RETURN_IF_ERROR(CheckRecordIsSupported(kind, version, start));
  view.header_.kind = static_cast<RecordKind>(kind);
  view.header_.flags = in.Fixed<uint16_t>();
  view.header_.txn = TxnId(in.Fixed<uint64_t>());
  view.header_.epoch = Epoch(in.Fixed<uint64_t>());
  view.header_.wall_us = in.Fixed<int64_t>();
  view.header_.part = in.Fixed<uint32_t>();
  view.mutation_count_ = in.Fixed<uint32_t>();
  view.dropped_count_ = in.Fixed<uint32_t>();
  view.section_count_ = in.Fixed<uint32_t>();
  view.lsn_ = start + length;
  view.bytes_ = input->substr(0, length);
  view.compressed_ = version == kCompressedRecordVersion;
  if (view.compressed_ && (view.kind() != RecordKind::kCommit || !view.is_part()))
    return Corrupt("the log record that starts at LSN {} is compressed, but is not a part", start);
  if (!view.compressed_) view.body_ = view.bytes_.substr(kRecordHeaderBytes);
  input->remove_prefix(length);
  return view;
}

StatusOr<std::vector<std::string_view>> RecordView::DroppedPrefixes() const {
  MutationCursor cursor = mutations();
  Mutation mutation;
  while (cursor.Next(&mutation)) {
  }
  ByteReader in(cursor.rest());
  std::vector<std::string_view> prefixes;
  for (uint32_t i = 0; i < dropped_count_ && in.ok(); ++i) prefixes.push_back(in.LengthPrefixed());
  if (!cursor.ok() || !in.ok())
    return Corrupt("the log record that ends at LSN {} is corrupt", lsn_);
  return prefixes;
}

StatusOr<std::vector<RecordSection>> RecordView::Sections() const {
  std::vector<RecordSection> sections;
  if (section_count_ == 0) return sections;
  MutationCursor cursor = mutations();
  Mutation mutation;
  while (cursor.Next(&mutation)) {
  }
  ByteReader in(cursor.rest());
  for (uint32_t i = 0; i < dropped_count_ && in.ok(); ++i) in.LengthPrefixed();
  for (uint32_t i = 0; i < section_count_ && in.ok(); ++i)
    sections.push_back({in.Varint(), in.LengthPrefixed()});
  if (!cursor.ok() || !in.ok())
    return Corrupt("the log record that ends at LSN {} is corrupt", lsn_);
  return sections;
}

}  // namespace sixfold::storage
