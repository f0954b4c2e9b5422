#include "storage/quorum/messages.h"

#include "core/base/bytes.h"

namespace sixfold::storage {

namespace {

constexpr size_t kMaxCopiesInMessage = 64;

void PutUuid(std::string* out, const Uuid& uuid) { out->append(uuid.view()); }

Uuid TakeUuid(ByteReader& in) {
  Uuid uuid;
  const std::string_view bytes = in.Bytes(uuid.bytes.size());
  if (in.ok()) std::memcpy(uuid.bytes.data(), bytes.data(), bytes.size());
  return uuid;
}

template <typename Strong>
void Put(std::string* out, Strong value) {
  PutFixed(out, value.value());
}
template <typename Strong>
Strong Take(ByteReader& in) {
  return Strong(in.Fixed<uint64_t>());
}

template <typename T>
StatusOr<T> Finished(const ByteReader& in, T&& message) {
  if (!in.ok()) return Corrupt("malformed storage protocol message");
  return std::forward<T>(message);
}

void PutCopyIds(std::string* out, const std::vector<CopyId>& copies) {
  PutFixed(out, static_cast<uint8_t>(copies.size()));
  for (const CopyId copy : copies) Put(out, copy);
}

std::vector<CopyId> TakeCopyIds(ByteReader& in) {
  std::vector<CopyId> copies(in.Fixed<uint8_t>());
  for (CopyId& copy : copies) copy = Take<CopyId>(in);
  return copies;
}

void PutProbePadding(std::string* out, bool padded) {
  PutLengthPrefixed(out, std::string(padded ? Probe::kPaddingBytes : 0, '\0'));
}

void PutReport(std::string* out, const CopyReport& r) {
  Put(out, r.copy);
  PutFixed(out, r.place);
  PutFixed(out, static_cast<uint8_t>(r.membership_state));
  PutFixed(out, static_cast<uint8_t>(r.accepted));
  PutFixed(out, static_cast<uint8_t>(r.uncertain));
  Put(out, r.promised);
  Put(out, r.tail.end);
  Put(out, r.tail.epoch);
  Put(out, r.tail.last_lsn);
  PutFixed(out, r.tail.last_checksum);
  Put(out, r.log_start);
  Put(out, r.vdl);
  Put(out, r.applied);
  PutLengthPrefixed(out, r.membership.Encode());
}

StatusOr<CopyReport> TakeReport(ByteReader& in) {
  CopyReport r;
  r.copy = Take<CopyId>(in);
  r.place = in.Fixed<uint8_t>();
  r.membership_state = static_cast<MembershipState>(in.Fixed<uint8_t>());
  r.accepted = in.Fixed<uint8_t>() != 0;
  r.uncertain = in.Fixed<uint8_t>() != 0;
  r.promised = Take<Epoch>(in);
  r.tail.end = Take<Lsn>(in);
  r.tail.epoch = Take<Epoch>(in);
  r.tail.last_lsn = Take<Lsn>(in);
  r.tail.last_checksum = in.Fixed<uint64_t>();
  r.log_start = Take<Lsn>(in);
  r.vdl = Take<Lsn>(in);
  r.applied = Take<Lsn>(in);
  ASSIGN_OR_RETURN(r.membership, Membership::Decode(in.LengthPrefixed()));
  return r;
}

void PutReports(std::string* out, const std::vector<CopyReport>& reports) {
  PutVarint(out, reports.size());
  for (const CopyReport& report : reports) PutReport(out, report);
}

Status TakeReports(ByteReader& in, std::vector<CopyReport>* reports) {
  const uint64_t count = in.Varint();
  if (count > kMaxCopiesInMessage)
    return Corrupt("malformed storage protocol message: it lists {} copies", count);
  for (uint64_t i = 0; i < count; ++i) {
    ASSIGN_OR_RETURN(CopyReport report, TakeReport(in));
    reports->push_back(std::move(report));
  }
  return OkStatus();
}

}  // namespace

std::string Hello::Encode() const {
  std::string out;
  PutFixed(&out, kStorageProtocolVersion);
  PutLengthPrefixed(&out, cluster_id);
  PutLengthPrefixed(&out, sender);
  return out;
}
StatusOr<Hello> Hello::Decode(std::string_view body) {
  ByteReader in(body);
  const auto version = in.Fixed<uint16_t>();
  if (in.ok() && version != kStorageProtocolVersion) {
    return FailedPrecondition(
        "the peer uses storage protocol version {}, but this program uses version {}", version,
        kStorageProtocolVersion);
  }
  Hello m;
  m.cluster_id = in.LengthPrefixed();
  m.sender = in.LengthPrefixed();
  return Finished(in, std::move(m));
}

std::string HelloReply::Encode() const {
  std::string out;
  PutFixed(&out, kStorageProtocolVersion);
  PutLengthPrefixed(&out, error);
  PutUuid(&out, volume);
  PutLengthPrefixed(&out, az);
  PutReports(&out, copies);
  PutFixed(&out, uint16_t{3});  // Reserved.
  lineage.EncodeTo(&out);
  Put(&out, trimmed);
  PutFixed(&out, clock_us);
  return out;
}
StatusOr<HelloReply> HelloReply::Decode(std::string_view body) {
  ByteReader in(body);
  const auto version = in.Fixed<uint16_t>();
  if (in.ok() && version != kStorageProtocolVersion) {
    return FailedPrecondition(
        "the peer uses storage protocol version {}, but this program uses version {}", version,
        kStorageProtocolVersion);
  }
  HelloReply m;
  m.error = in.LengthPrefixed();
  m.volume = TakeUuid(in);
  m.az = in.LengthPrefixed();
  RETURN_IF_ERROR(TakeReports(in, &m.copies));
  in.Fixed<uint16_t>();  // Reserved.
  m.lineage = Lineage::Decode(in);
  m.trimmed = Take<Lsn>(in);
  m.clock_us = in.Fixed<int64_t>();
  return Finished(in, std::move(m));
}

std::string Promise::Encode() const {
  std::string out;
  Put(&out, epoch);
  PutUuid(&out, writer);
  return out;
}
StatusOr<Promise> Promise::Decode(std::string_view body) {
  ByteReader in(body);
  Promise m;
  m.epoch = Take<Epoch>(in);
  m.writer = TakeUuid(in);
  return Finished(in, std::move(m));
}

std::string PromiseReply::Encode() const {
  std::string out;
  Put(&out, epoch);
  PutReports(&out, copies);
  for (const CopyReport& report : copies) {
    PutFixed(&out, report.tail_stamp.time_us);
    PutFixed(&out, report.tail_stamp.number);
  }
  if (is_partial) PutFixed(&out, uint8_t{1});
  return out;
}
StatusOr<PromiseReply> PromiseReply::Decode(std::string_view body) {
  ByteReader in(body);
  PromiseReply m;
  m.epoch = Take<Epoch>(in);
  RETURN_IF_ERROR(TakeReports(in, &m.copies));
  for (CopyReport& report : m.copies)
    report.tail_stamp = {in.Fixed<int64_t>(), in.Fixed<uint64_t>()};
  m.is_partial = !in.empty() && in.Fixed<uint8_t>() != 0;
  return Finished(in, std::move(m));
}

std::string AppendView::EncodeHead(Epoch epoch) {
  std::string out;
  Put(&out, epoch);
  return out;
}
StatusOr<AppendView> AppendView::Decode(std::string_view body) {
  ByteReader in(body);
  AppendView m;
  m.epoch = Take<Epoch>(in);
  m.batch = in.rest();
  return Finished(in, std::move(m));
}

std::string Ack::Encode() const {
  std::string out;
  out.reserve(16 + copies.size() * 25);
  Put(&out, epoch);
  PutVarint(&out, copies.size());
  for (const CopyAck& ack : copies) {
    Put(&out, ack.copy);
    PutFixed(&out, static_cast<uint8_t>(ack.state));
    Put(&out, ack.promised);
    Put(&out, ack.end);
  }
  return out;
}
StatusOr<Ack> Ack::Decode(std::string_view body) {
  ByteReader in(body);
  Ack m;
  m.epoch = Take<Epoch>(in);
  const uint64_t count = in.Varint();
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    CopyAck ack;
    ack.copy = Take<CopyId>(in);
    ack.state = static_cast<AckState>(in.Fixed<uint8_t>());
    ack.promised = Take<Epoch>(in);
    ack.end = Take<Lsn>(in);
    m.copies.push_back(ack);
  }
  return Finished(in, std::move(m));
}

std::string SpaceReport::Encode() const {
  std::string out;
  PutVarint(&out, copies.size());
  for (const Copy& each : copies) {
    Put(&out, each.copy);
    PutFixed(&out, each.room_bytes);
    PutLengthPrefixed(&out, each.directory);
  }
  return out;
}
StatusOr<SpaceReport> SpaceReport::Decode(std::string_view body) {
  ByteReader in(body);
  SpaceReport m;
  const uint64_t count = in.Varint();
  if (count > kMaxCopiesInMessage)
    return Corrupt("malformed space report: it lists {} copies", count);
  for (uint64_t i = 0; i < count; ++i)
    m.copies.push_back({Take<CopyId>(in), in.Fixed<uint64_t>(), std::string(in.LengthPrefixed())});
  return Finished(in, std::move(m));
}

std::string GroupChangeRequest::Encode() const {
  std::string out;
  Put(&out, known);
  PutVarint(&out, changes.size());
  for (const Change& change : changes) {
    PutFixed(&out, change.group.value());
    PutLengthPrefixed(&out, change.key);
  }
  return out;
}
StatusOr<GroupChangeRequest> GroupChangeRequest::Decode(std::string_view body) {
  ByteReader in(body);
  GroupChangeRequest m;
  m.known = Take<Lsn>(in);
  const uint64_t count = in.Varint();
  if (count > kMaxChanges)
    return Corrupt("malformed group change request: it lists {} changes", count);
  for (uint64_t i = 0; i < count; ++i) {
    Change change{GroupId(in.Fixed<uint64_t>()), std::string(in.LengthPrefixed())};
    if (change.key.size() > kMaxSplitKeyBytes)
      return Corrupt("malformed group change request: a split key is too long");
    m.changes.push_back(std::move(change));
  }
  return Finished(in, std::move(m));
}

std::string VdlNotice::Encode() const {
  std::string out;
  Put(&out, epoch);
  Put(&out, vdl);
  PutFixed(&out, sent_ns);
  return out;
}
StatusOr<VdlNotice> VdlNotice::Decode(std::string_view body) {
  ByteReader in(body);
  VdlNotice m;
  m.epoch = Take<Epoch>(in);
  m.vdl = Take<Lsn>(in);
  m.sent_ns = in.Fixed<uint64_t>();
  return Finished(in, std::move(m));
}

std::string Probe::Encode() const {
  std::string out;
  Put(&out, epoch);
  PutFixed(&out, lease_ms);
  PutFixed(&out, stalled_ms);
  PutProbePadding(&out, padded);
  return out;
}
StatusOr<Probe> Probe::Decode(std::string_view body) {
  ByteReader in(body);
  Probe m;
  m.epoch = Take<Epoch>(in);
  m.lease_ms = in.Fixed<uint32_t>();
  m.stalled_ms = in.Fixed<uint64_t>();
  m.padded = !in.LengthPrefixed().empty();
  return Finished(in, std::move(m));
}

std::string ProbeReply::Encode() const {
  std::string out;
  Put(&out, epoch);
  PutFixed(&out, silent_ms);
  PutFixed(&out, stalled_ms);
  PutFixed(&out, read_stall_ms);
  PutCopyIds(&out, granting);
  PutCopyIds(&out, writable);
  PutProbePadding(&out, padded);
  return out;
}
StatusOr<ProbeReply> ProbeReply::Decode(std::string_view body) {
  ByteReader in(body);
  ProbeReply m;
  m.epoch = Take<Epoch>(in);
  m.silent_ms = in.Fixed<uint64_t>();
  m.stalled_ms = in.Fixed<uint64_t>();
  m.read_stall_ms = in.Fixed<uint64_t>();
  m.granting = TakeCopyIds(in);
  m.writable = TakeCopyIds(in);
  m.padded = !in.LengthPrefixed().empty();
  return Finished(in, std::move(m));
}

std::string FaultRequest::Encode() const {
  std::string out;
  Put(&out, epoch);
  PutFixed(&out, static_cast<uint8_t>(kind));
  PutFixed(&out, copies);
  PutFixed(&out, min_us);
  PutFixed(&out, max_us);
  PutFixed(&out, for_us);
  PutFixed(&out, percent_millis);
  PutFixed(&out, reader);
  return out;
}
StatusOr<FaultRequest> FaultRequest::Decode(std::string_view body) {
  ByteReader in(body);
  FaultRequest m;
  m.epoch = Take<Epoch>(in);
  m.kind = static_cast<Kind>(in.Fixed<uint8_t>());
  m.copies = in.Fixed<uint8_t>();
  m.min_us = in.Fixed<uint64_t>();
  m.max_us = in.Fixed<uint64_t>();
  m.for_us = in.Fixed<uint64_t>();
  m.percent_millis = in.Fixed<uint64_t>();
  m.reader = in.Fixed<uint64_t>();
  const bool known = m.kind >= Kind::kDiskFailure && m.kind <= Kind::kReplicaFailure;
  if (!known || m.min_us > m.max_us || m.percent_millis > 100'000)
    return Corrupt("malformed fault simulation request");
  return Finished(in, std::move(m));
}

std::string Fetch::Encode() const {
  std::string out;
  PutFixed(&out, tag);
  Put(&out, epoch);
  Put(&out, copy);
  Put(&out, from);
  PutFixed(&out, max_bytes);
  return out;
}
StatusOr<Fetch> Fetch::Decode(std::string_view body) {
  ByteReader in(body);
  Fetch m;
  m.tag = in.Fixed<uint64_t>();
  m.epoch = Take<Epoch>(in);
  m.copy = Take<CopyId>(in);
  m.from = Take<Lsn>(in);
  m.max_bytes = in.Fixed<uint64_t>();
  return Finished(in, std::move(m));
}

std::string FetchReply::Encode() const {
  std::string out;
  out.reserve(40 + batches.size());
  PutFixed(&out, tag);
  PutFixed(&out, static_cast<uint8_t>(result));
  Put(&out, vdl);
  Put(&out, log_start);
  out.append(batches);
  return out;
}
StatusOr<FetchReply> FetchReply::Decode(std::string_view body) {
  ByteReader in(body);
  FetchReply m;
  m.tag = in.Fixed<uint64_t>();
  m.result = static_cast<FetchResult>(in.Fixed<uint8_t>());
  m.vdl = Take<Lsn>(in);
  m.log_start = Take<Lsn>(in);
  m.batches = in.rest();
  return Finished(in, std::move(m));
}

std::string PinLog::Encode() const {
  std::string out;
  Put(&out, from);
  return out;
}
StatusOr<PinLog> PinLog::Decode(std::string_view body) {
  ByteReader in(body);
  PinLog m{Take<Lsn>(in)};
  return Finished(in, std::move(m));
}

std::string PinSecondaries::Encode() const {
  std::string out;
  PutVarint(&out, positions.size());
  for (const auto& [name, from] : positions) {
    PutLengthPrefixed(&out, name);
    Put(&out, from);
  }
  return out;
}
StatusOr<PinSecondaries> PinSecondaries::Decode(std::string_view body) {
  ByteReader in(body);
  PinSecondaries m;
  for (uint64_t left = in.Varint(); left > 0 && in.ok(); --left) {
    std::string name(in.LengthPrefixed());
    m.positions.emplace_back(std::move(name), Take<Lsn>(in));
  }
  return Finished(in, std::move(m));
}

std::string FetchBase::Encode() const {
  std::string out;
  PutFixed(&out, tag);
  PutFixed(&out, session);
  PutFixed(&out, max_bytes);
  return out;
}
StatusOr<FetchBase> FetchBase::Decode(std::string_view body) {
  ByteReader in(body);
  FetchBase m;
  m.tag = in.Fixed<uint64_t>();
  m.session = in.Fixed<uint64_t>();
  m.max_bytes = in.Fixed<uint64_t>();
  return Finished(in, std::move(m));
}

std::string FetchBaseReply::EncodeHead() const {
  std::string out;
  PutFixed(&out, tag);
  PutFixed(&out, static_cast<uint8_t>(result));
  PutFixed(&out, session);
  PutFixed(&out, static_cast<uint8_t>(last));
  Put(&out, applied);
  return out;
}
StatusOr<FetchBaseReply> FetchBaseReply::Decode(std::string_view body) {
  ByteReader in(body);
  FetchBaseReply m;
  m.tag = in.Fixed<uint64_t>();
  m.result = static_cast<FetchResult>(in.Fixed<uint8_t>());
  m.session = in.Fixed<uint64_t>();
  m.last = in.Fixed<uint8_t>() != 0;
  m.applied = Take<Lsn>(in);
  m.part = in.rest();
  return Finished(in, std::move(m));
}

std::string Compare::Encode() const {
  std::string out;
  PutFixed(&out, tag);
  PutFixed(&out, session);
  Put(&out, copy);
  PutFixed(&out, max_bytes);
  PutLengthPrefixed(&out, begin);
  PutLengthPrefixed(&out, end);
  PutFixed<uint8_t>(&out, with_history);
  PutFixed<uint8_t>(&out, urgent);
  return out;
}
StatusOr<Compare> Compare::Decode(std::string_view body) {
  ByteReader in(body);
  Compare m;
  m.tag = in.Fixed<uint64_t>();
  m.session = in.Fixed<uint64_t>();
  m.copy = Take<CopyId>(in);
  m.max_bytes = in.Fixed<uint64_t>();
  m.begin = in.LengthPrefixed();
  m.end = in.LengthPrefixed();
  m.with_history = !in.empty() && in.Fixed<uint8_t>() != 0;
  m.urgent = !in.empty() && in.Fixed<uint8_t>() != 0;
  return Finished(in, std::move(m));
}

std::string CompareReply::Encode() const {
  std::string out;
  PutFixed(&out, tag);
  PutFixed(&out, static_cast<uint8_t>(result));
  PutFixed(&out, session);
  Put(&out, at);
  PutLengthPrefixed(&out, end);
  PutVarint(&out, copies.size());
  for (const ComparedCopy& each : copies) {
    Put(&out, each.copy);
    PutFixed(&out, static_cast<uint8_t>(each.readable));
    PutFixed(&out, each.hash);
  }
  out.append(rows);
  return out;
}
StatusOr<CompareReply> CompareReply::Decode(std::string_view body) {
  ByteReader in(body);
  CompareReply m;
  m.tag = in.Fixed<uint64_t>();
  m.result = static_cast<FetchResult>(in.Fixed<uint8_t>());
  m.session = in.Fixed<uint64_t>();
  m.at = Take<Lsn>(in);
  m.end = in.LengthPrefixed();
  const uint64_t count = in.Varint();
  if (count > kMaxCopiesInMessage)
    return Corrupt("malformed storage protocol message: it lists {} copies", count);
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    ComparedCopy each;
    each.copy = Take<CopyId>(in);
    each.readable = in.Fixed<uint8_t>() != 0;
    each.hash = in.Fixed<uint64_t>();
    m.copies.push_back(each);
  }
  m.rows = in.rest();
  return Finished(in, std::move(m));
}

}  // namespace sixfold::storage
