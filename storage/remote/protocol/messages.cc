#include "storage/remote/protocol/messages.h"

#include <tuple>
#include <type_traits>

#include "core/base/bytes.h"

namespace sixfold::storage::remote {
namespace {

// Each overload returns the fields of a message in the order of their encoding.
#define SIXFOLD_MESSAGE_FIELDS(Type, ...)                     \
  template <typename Message>                                 \
  requires std::is_same_v<std::remove_const_t<Message>, Type> \
  auto FieldsOf(Message& m) { return std::tie(__VA_ARGS__); }
SIXFOLD_MESSAGE_FIELDS(RequestHeader, m.version, m.volume)
SIXFOLD_MESSAGE_FIELDS(ErrorReply, m.code, m.message)
SIXFOLD_MESSAGE_FIELDS(KeyRange, m.begin, m.end)
SIXFOLD_MESSAGE_FIELDS(KeyLocation, m.range, m.node)
SIXFOLD_MESSAGE_FIELDS(ServerProgress, m.epoch, m.durable, m.applied, m.catalog, m.heartbeat_age_us,
                       m.lag_us, m.fault_remaining_us, m.fault_percent_millis, m.fault_reader)
SIXFOLD_MESSAGE_FIELDS(LeasedSnapshot, m.lsn, m.owner)
SIXFOLD_MESSAGE_FIELDS(LeaseRequest, m.cluster_id, m.client, m.sequence, m.position, m.snapshots)
SIXFOLD_MESSAGE_FIELDS(LeaseReply, m.volume, m.progress)
SIXFOLD_MESSAGE_FIELDS(ChangesRequest, m.from, m.wait_us)
SIXFOLD_MESSAGE_FIELDS(ChangeSet, m.versions, m.unlisted)
SIXFOLD_MESSAGE_FIELDS(ChangesReply, m.progress, m.waited_us, m.changes)
SIXFOLD_MESSAGE_FIELDS(ReadPoint, m.lsn, m.in_window)
SIXFOLD_MESSAGE_FIELDS(GetRequest, m.point, m.keys)
SIXFOLD_MESSAGE_FIELDS(ScanRequest, m.point, m.range, m.backward, m.max_bytes)
SIXFOLD_MESSAGE_FIELDS(RowsReply, m.covered, m.rows)
SIXFOLD_MESSAGE_FIELDS(DescribeRequest, m.subject, m.now, m.time_us)
SIXFOLD_MESSAGE_FIELDS(DescribeReply, m.lsn, m.time_us, m.groups, m.bytes)
SIXFOLD_MESSAGE_FIELDS(ChangedKeysRequest, m.since, m.now, m.range)
SIXFOLD_MESSAGE_FIELDS(EvaluateRequest, m.lsn, m.range, m.payload)
SIXFOLD_MESSAGE_FIELDS(EvaluateReply, m.covered, m.payload)
SIXFOLD_MESSAGE_FIELDS(SampleRequest, m.point, m.range, m.keys)
SIXFOLD_MESSAGE_FIELDS(SampledKey, m.key, m.rows, m.bytes)
SIXFOLD_MESSAGE_FIELDS(SampleReply, m.covered, m.sample)
#undef SIXFOLD_MESSAGE_FIELDS

constexpr uint64_t kMaxListElements = 1 << 20;

template <typename T>
concept EncodedAsVarint = std::is_integral_v<T> || std::is_enum_v<T>;
template <typename T>
concept EncodedAsFields = requires(T message) {
  FieldsOf(message);
};

struct FieldWriter {
  template <EncodedAsVarint T>
  void Write(T number) {
    PutVarint(out, static_cast<uint64_t>(number));
  }
  template <typename Tag>
  void Write(StrongInt<Tag> number) {
    Write(number.value());
  }
  void Write(std::string_view bytes) { PutLengthPrefixed(out, bytes); }
  void Write(const Uuid& id) { out->append(id.view()); }
  template <typename T>
  void Write(const std::vector<T>& list) {
    Write(list.size());
    for (const T& element : list) Write(element);
  }
  template <EncodedAsFields T>
  void Write(const T& message) {
    std::apply([this](const auto&... fields) { (this->Write(fields), ...); }, FieldsOf(message));
  }

  std::string* out;
};

struct FieldReader {
  template <EncodedAsVarint T>
  void Read(T& number) {
    const uint64_t value = in.Varint();
    number = static_cast<T>(value);
    valid &= static_cast<uint64_t>(number) == value;
  }
  template <typename Tag>
  void Read(StrongInt<Tag>& number) {
    number = StrongInt<Tag>(in.Varint());
  }
  void Read(std::string_view& bytes) { bytes = in.LengthPrefixed(); }
  void Read(std::string& bytes) { bytes = in.LengthPrefixed(); }
  void Read(Uuid& id) { id = in.Fixed<Uuid>(); }
  template <typename T>
  void Read(std::vector<T>& list) {
    const uint64_t count = in.Varint();
    valid &= count <= kMaxListElements;
    while (ok() && list.size() < count) Read(list.emplace_back());
  }
  template <EncodedAsFields T>
  void Read(T& message) {
    std::apply([this](auto&... fields) { (this->Read(fields), ...); }, FieldsOf(message));
  }
  bool ok() const { return valid && in.ok(); }

  ByteReader in;
  bool valid = true;
};

}  // namespace

template <typename Message>
void EncodeMessage(const Message& message, std::string* out) {
  FieldWriter{out}.Write(message);
}

template <typename Message>
StatusOr<Message> TakeMessage(std::string_view* input) {
  FieldReader reader{ByteReader(*input)};
  Message message;
  reader.Read(message);
  if (!reader.ok()) return Corrupt("a message of the read protocol is malformed");
  *input = reader.in.rest();
  return message;
}

#define SIXFOLD_MESSAGE(Type)                             \
  template void EncodeMessage(const Type&, std::string*); \
  template StatusOr<Type> TakeMessage(std::string_view*)
SIXFOLD_MESSAGE(RequestHeader);
SIXFOLD_MESSAGE(ErrorReply);
SIXFOLD_MESSAGE(KeyLocation);
SIXFOLD_MESSAGE(LeaseRequest);
SIXFOLD_MESSAGE(LeaseReply);
SIXFOLD_MESSAGE(ChangesRequest);
SIXFOLD_MESSAGE(ChangesReply);
SIXFOLD_MESSAGE(GetRequest);
SIXFOLD_MESSAGE(ScanRequest);
SIXFOLD_MESSAGE(RowsReply);
SIXFOLD_MESSAGE(DescribeRequest);
SIXFOLD_MESSAGE(DescribeReply);
SIXFOLD_MESSAGE(ChangedKeysRequest);
SIXFOLD_MESSAGE(EvaluateRequest);
SIXFOLD_MESSAGE(EvaluateReply);
SIXFOLD_MESSAGE(SampleRequest);
SIXFOLD_MESSAGE(SampleReply);
#undef SIXFOLD_MESSAGE

}  // namespace sixfold::storage::remote
