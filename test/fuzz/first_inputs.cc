// Generates the seed inputs of the fuzzers with the real encoders. `fuzz_first_inputs DIRECTORY`
// creates one subdirectory for each fuzzer. `run_fuzzers.py --first-inputs` runs it on corpus/.
#include <filesystem>
#include <fstream>

#include "core/cluster/topology/topology.h"
#include "core/engine/txn/multi_writer/commit_encoding.h"
#include "core/engine/txn/multi_writer/lock_listing.h"
#include "core/engine/txn/multi_writer/messages.h"
#include "core/engine/types/json/json.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/protocol/output_buffer.h"
#include "core/server/replication/forwarding/messages.h"
#include "core/server/replication/forwarding/value_encoding.h"
#include "storage/copy/format/row_value.h"
#include "storage/copy/group/group_map.h"
#include "storage/copy/manifest/manifest.h"
#include "storage/copy/split/group_changes.h"
#include "storage/global/stream_messages.h"
#include "storage/lmdb/version_key.h"
#include "storage/log/batch.h"
#include "storage/log/superblock.h"
#include "storage/log/system_keys.h"
#include "storage/quorum/messages.h"
#include "storage/remote/protocol/row_list.h"
#include "test/fuzz/input.h"
#include "test/fuzz/protocols/pushdown_database.h"
#include "test/fuzz/protocols/read_servers.h"
#include "test/lib/sql_corpus.h"

namespace sixfold::storage {
namespace {

class Inputs {
 public:
  explicit Inputs(std::string directory) : directory_(std::move(directory)) {}

  void Add(const std::string& fuzzer, const std::string& name, std::string_view bytes) {
    std::filesystem::create_directories(directory_ + "/" + fuzzer);
    std::ofstream(directory_ + "/" + fuzzer + "/" + name, std::ios::binary) << bytes;
  }

 private:
  std::string directory_;
};

const Uuid kSomeUuid = *Uuid::Parse("0b8a7a51-8d0e-4a3c-9a51-1d2c3b4a5f60");

Membership SomeMembership() {
  std::vector<CopyId> six;
  for (uint64_t id = 1; id <= kCopies; ++id) six.emplace_back(id);
  return *Membership::Initial(six).Replacing(CopyId(2), CopyId(1007));
}

CopyReport SomeReport() {
  CopyReport report;
  report.copy = CopyId(3);
  report.accepted = true;
  report.promised = Epoch(5);
  report.tail = {Lsn(8192), Epoch(4), Lsn(4096), 77};
  report.membership = SomeMembership();
  return report;
}

std::string BatchOf(const std::string& record, uint16_t flags) {
  BatchBuilder builder(Lsn(8192));
  builder.Append(record);
  BatchHeader header;
  header.flags = flags;
  header.volume = kSomeUuid;
  header.epoch = Epoch(3);
  header.prev_lsn = header.prev_end = Lsn(flags & kBatchOpensEpoch ? 4096 : 8192);
  const AlignedBuffer padded = builder.Finish(&header);
  return std::string(padded.view().substr(0, header.unpadded_bytes()));
}

void AddBatches(Inputs& inputs) {
  std::string record;
  const Mutation mutations[] = {{MutationKind::kPut, "a", "value"},
                                {MutationKind::kDelete, "b", ""},
                                {MutationKind::kMax, "c", "00000007"}};
  EncodeRecord({.txn = TxnId(9), .epoch = Epoch(3)}, mutations, {{"dropped"}}, &record);
  inputs.Add("batch_fuzz", "commit", BatchOf(record, kBatchDrops));
  record.clear();
  EncodeControlRecord({.kind = RecordKind::kMembership}, SomeMembership().Encode(), &record);
  inputs.Add("batch_fuzz", "membership", BatchOf(record, kBatchMembership));
  record.clear();
  const EpochOpening opening{Lsn(4096), Lsn(8192), std::string(kSomeUuid.view())};
  EncodeControlRecord({.kind = RecordKind::kEpochOpening}, opening.Encode(), &record);
  inputs.Add("batch_fuzz", "opening", BatchOf(record, kBatchOpensEpoch));
}

void AddMessages(Inputs& inputs) {
  const auto add = [&](char type, const char* name, const std::string& body) {
    inputs.Add("messages_fuzz", name, std::string(1, type) + body);
  };
  add(0, "membership", SomeMembership().Encode());
  add(1, "hello", Hello{"cluster", "writer db-1"}.Encode());
  add(2, "hello_reply", HelloReply{"", kSomeUuid, "az-a", {SomeReport(), SomeReport()}}.Encode());
  add(3, "promise", Promise{Epoch(5), kSomeUuid}.Encode());
  add(4, "promise_reply", PromiseReply{Epoch(5), {SomeReport()}}.Encode());
  add(5, "append", AppendView::EncodeHead(Epoch(5)));
  add(6, "ack", Ack{Epoch(5), {{CopyId(1), AckState::kGap, Epoch(5), Lsn(4096)}}}.Encode());
  add(7, "vdl", VdlNotice{Epoch(5), Lsn(8192), 7}.Encode());
  add(8, "fetch", Fetch{1, Epoch(5), CopyId(2), Lsn(4096)}.Encode());
  add(9, "fetch_reply", FetchReply{1, FetchResult::kOk, Lsn(1), Lsn(2), "batches"}.Encode());
  add(10, "fetch_base", FetchBase{1, 2}.Encode());
  add(11, "fetch_base_reply",
      FetchBaseReply{1, FetchResult::kOk, 2, true, Lsn(3), "part"}.Encode());
}

void AddFiles(Inputs& inputs) {
  Superblock superblock;
  superblock.sequence = 4;
  superblock.volume = kSomeUuid;
  superblock.copy = CopyId(3);
  superblock.promised = Epoch(5);
  superblock.cluster_id = "cluster";
  superblock.az = "az-a";
  superblock.membership = SomeMembership().Encode();
  inputs.Add("superblock_fuzz", "member", superblock.Encode().substr(0, 256));

  const std::string key = "key";
  const auto value = EncodeRowValue(key, {.value = "value", .lsn = Lsn(9), .previous = Lsn(4)});
  inputs.Add("row_value_fuzz", "row", char(key.size()) + key + value);
  std::string bucket;
  AppendBucketEntry(&bucket, "suffix", EncodeRowValue("suffix", {.value = "v", .lsn = Lsn(7)}));
  AppendBucketEntry(&bucket, "suffix2", value);
  inputs.Add("row_value_fuzz", "bucket", char(0) + bucket);

  // The first byte selects the LSN from which the log is needed. Each edit after it consists of
  // {file, action, block, offset (2 bytes), length, bytes}.
  using namespace std::string_literals;
  inputs.Add("segment_log_fuzz", "cut", "\0\1\0\3\0\0\0"s);
  inputs.Add("segment_log_fuzz", "misdirected", "\0\1\1\0\0\0\1x"s);
  inputs.Add("segment_log_fuzz", "flipped", "\0\2\2\2\5\0\1\1"s);
  // The steps are a promise of epoch 1, its opening and two batches, a flush, a restart and a batch
  // from a peer. A batch is {action, sender, variant, annulled blocks, epoch, VDL}.
  inputs.Add("copy_host_fuzz", "writer", "\0\1\2\0\6\1\1\2\1\1\6\1\1\0\1\2\6\1\1\0\1\3\2\0"s);
  inputs.Add("copy_host_fuzz", "restart", "\0\1\2\0\6\1\1\2\1\1\2\0\3\0\4\1\1\0\1\4\2\0"s);
  inputs.Add("segment_log_fuzz", "other_header", "\4\1\3\0\40\0\1\1\2\3\2\60\0\1\1"s);
}

void AddSmallFiles(Inputs& inputs) {
  const auto add = [&](const char* name, std::string_view bytes) {
    inputs.Add("small_files_fuzz", name, bytes.substr(0, bytes.size() - sizeof(uint64_t)));
  };
  add("groups", GroupMap::FromSplitKeys({"m"}).Encode());
  add("manifest", Manifest{.map = GroupMap::FromSplitKeys({"m"}),
                           .groups = {{}, {.mount = 7}},
                           .mounts = {{7, "/disk"}}}
                      .Encode());
  add("splits", EncodeGroupChanges({{Lsn(9), GroupId(1), "c"}, {Lsn(10), GroupId(2), ""}}));
}

void AddTextInputs(Inputs& inputs) {
  topology::Topology topology;
  topology.cluster = "cluster";
  topology.epoch = Epoch(3);
  topology.revision = 2;
  topology.writer = "db-1";
  topology.members = {{.id = "db-1", .az = "az-a", .state = topology::MemberState::kUp},
                      {.id = "db-2", .az = "az-b", .mysql_address = "unix:/run/db-2"}};
  inputs.Add("topology_fuzz", "two", topology::EncodeTopology(topology));

  size_t number = 0;
  for (std::string_view statement : sql::kTestCorpus)
    inputs.Add("sql_fuzz", fmt::format("statement-{:03}", number++),
               std::string(1, '\0') + std::string(statement));
}

void AddPackets(Inputs& inputs) {
  using namespace protocol;
  constexpr Capabilities kClient = capability::kProtocol41 | capability::kSecureConnection |
                                   capability::kPluginAuth | capability::kConnectWithDb |
                                   capability::kConnectAttrs | capability::kPluginAuthLenencData;
  const auto add = [&](char which, const char* name, Capabilities capabilities, char count,
                       std::string_view body) {
    std::string input(1, which);
    PutFixed(&input, static_cast<uint32_t>(capabilities));
    input += count;
    inputs.Add("packets_fuzz", name, input.append(body));
  };
  OutputBuffer handshake;
  handshake.PutU32(kClient);
  handshake.PutU32(1 << 24);
  handshake.PutU8(255);
  handshake.PutZeros(23);
  handshake.PutNulString("admin");
  handshake.PutLenencString("secret");
  handshake.PutNulString("sakila");
  handshake.PutNulString("caching_sha2_password");
  OutputBuffer attributes;
  attributes.PutLenencString("program_name");
  attributes.PutLenencString("mysql");
  handshake.PutLenencString(attributes.view());
  add(0, "handshake", kClient, 0, handshake.view());
  OutputBuffer change;
  change.PutNulString("admin");
  change.PutU8(0);
  change.PutNulString("test");
  change.PutU16(255);
  change.PutNulString("mysql_native_password");
  add(1, "change_user", kClient, 0, change.view());
  add(2, "query", kClient | capability::kQueryAttributes, 0, std::string("\0\1select 1", 10));
  add(3, "proxy_1", kClient, 0, "PROXY TCP4 10.0.0.1 10.0.0.2 4711 3306\r\n");
  add(3, "proxy_2", kClient, 0,
      std::string("\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c\1\2\3\4\5\6\7\10\0\1\0\2", 28));
  add(4, "execute", kClient, 2, std::string("\1\0\0\0\0\1\0\0\0\0\1\3\0\xfd\0\7\0\0\0\3abc", 24));
}

std::string StepOf(int action, auto type, std::string body) {
  return fuzz::Step{static_cast<uint8_t>(action), static_cast<uint8_t>(type), std::move(body)}
      .Encode();
}

/// Returns one step of lock_fuzz for each message.
std::string LockSteps(int action, const auto&... messages) {
  const auto step = [action](const auto& message) {
    std::string frame;
    txn::AppendMessage(&frame, message);
    return StepOf(action, message.kType, frame.substr(sizeof(uint64_t) + 1));
  };
  return (step(messages) + ...);
}

std::string LockCommitStep(uint64_t owner, std::string_view key) {
  txn::TransactionCore core(TxnId(1), std::shared_ptr<txn::TableLocks>());
  core.slots = {1, 2};
  core.row_deltas = {{TableId(0x70), 1}};
  const CommitRequest request{.mutations = {{MutationKind::kPut, key, "value"}}};
  const std::string fields = LockSteps(0, txn::CommitMessage{.call = 99, .owner = owner}).substr(4);
  return StepOf(0, txn::MessageType::kCommit, fields + txn::EncodeCommit(request, 1, core));
}

void AddLockConversations(Inputs& inputs) {
  using namespace txn;
  using enum LockRequest::Kind;
  const std::string_view index = "\x70\x01", a = "\x70\x01m", b = "\x70\x01n",
                         table("\0\1table", 7);
  const auto acquire = [](uint64_t owner, const LockRequest& lock) {
    return AcquireMessage{.call = owner, .owner = owner, .lock = lock};
  };
  const auto exclusive = [&](uint64_t owner, std::string_view key) {
    return acquire(owner, *RecordLockRequest(key, LockMode::kExclusive));
  };
  const auto open =
      LockSteps(0, OpenOwnerMessage{1}, OpenOwnerMessage{2, 1}) + LockSteps(1, OpenOwnerMessage{1});
  const auto add = [&](const char* name, const std::string& steps) {
    inputs.Add("lock_fuzz", name, open + steps);
  };
  add("commit", LockSteps(0, exclusive(2, a)) + LockSteps(1, exclusive(1, a)) +
                    LockCommitStep(2, a) +
                    LockSteps(1, LowerMessage{1, a, true}, ReleaseMessage{7, 1}));
  add("deadlock", LockSteps(0, exclusive(2, a)) + LockSteps(1, exclusive(1, b), exclusive(1, a)) +
                      LockSteps(0, exclusive(2, b), QueryMessage{5, QueryMessage::Kind::kLocks}));
  add("ranges", LockSteps(0, acquire(1, {kNextKey, index, a, b, LockMode::kShared}),
                          acquire(2, {kGap, index, b, ""})) +
                    LockSteps(1, acquire(1, {kInsert, index, "", b, LockMode::kExclusive}),
                              CancelMessage{1}));
  add("strong", LockSteps(0, TransferMessage{1, table, LockMode::kIntendExclusive}) +
                    LockSteps(1, exclusive(1, table), AcknowledgeMessage{1}) +
                    LockSteps(0, AcknowledgeMessage{1}) + StepOf(4, 0, ""));
  add("sequence",
      LockSteps(0,
                SequenceMessage{6, {SequenceRequest::Operation::kTake, SequenceKind::kDocumentId}},
                QueryMessage{7, QueryMessage::Kind::kIds}));
  const std::string listing = EncodeLockListing({LockInfo()}, {});
  add("replies", LockSteps(6, Reply{ReplyCode::kWelcome, 0, 1, 1}, Reply{ReplyCode::kWaiting, 1},
                           Reply{ReplyCode::kAnnouncement, 0, 1}, Reply{ReplyCode::kOk, 1},
                           Reply{ReplyCode::kOk, 2, 0, 0, listing}, Reply{ReplyCode::kOk, 3}));
}

std::vector<plan::Parameter> ValuesOfAllKinds(Arena* arena) {
  using types::Value;
  using enum types::TypeId;
  auto* decimal = arena->New<types::Decimal>();
  size_t consumed = 0;
  types::Decimal::FromString("12.50", decimal, &consumed);
  const int64_t date = types::PackDate(2024, 2, 29);
  return {{Value::Null(), {}},
          {Value::Int(-5), {.id = kBigInt, .length = 20}},
          {Value::Uint(5), {.id = kInt, .is_unsigned = true, .zerofill = true, .length = 8}},
          {Value::Uint(5), {.id = kBit, .is_unsigned = true, .length = 8}},
          {Value::Double(1.5), {.id = kDouble, .scale = types::kNotFixedScale}},
          {Value::DecimalRef(decimal), {.id = kDecimal, .precision = 4, .scale = 2}},
          {Value::String("text"),
           {.id = kVarchar, .length = 4, .collation = &types::kUtf8mb4Collation}},
          {Value::Date(date), {.id = kDate}},
          {Value::Time(1'500'000), {.id = kTime, .scale = 1}},
          {Value::Datetime(types::PackDatetime(types::UnpackDate(date))), {.id = kTimestamp}},
          {types::JsonValue(types::Json::Array(), arena), {.id = kJson}}};
}

void AddForwardedMessages(Inputs& inputs) {
  using namespace server::forwarding;
  using Type = server::forwarding::MessageType;
  const auto add = [&](const std::string& name, const std::string& steps) {
    inputs.Add("forwarding_fuzz", name, steps);
  };
  const server::SessionState state{.challenge = std::string(protocol::kScrambleBytes, '\0'),
                                   .variables = {{"sql_mode", "ANSI"}},
                                   .user_variables = {{"a"}}};
  const SqlError error(ErrorCode::kDupEntry, "23000", "duplicate");
  add("open",
      StepOf(0, Type::kOpen, Encode(OpenRequest{{"region", "cluster", "db-2"}, {}, state})) +
          StepOf(0, Type::kOpened, Encode(SessionHandle())));
  add("completion",
      StepOf(0, Type::kCompletion,
             Encode(Completion{.state = state,
                               .error = error,
                               .conditions = {{types::Severity::kNote, ErrorCode::kUnknownError,
                                               "HY000", "note"}}})));
  add("small", StepOf(0, Type::kPosition, Encode(Position())) +
                   StepOf(0, Type::kInterrupt, Encode(InterruptRequest())) +
                   StepOf(0, Type::kUserLock, Encode(plan::UserLockRequest{.name = "lock"})) +
                   StepOf(0, Type::kRefusal, EncodeRefusal(error)));
  Arena arena;
  int number = 0;
  for (const plan::Parameter& each : ValuesOfAllKinds(&arena)) {
    const ForwardedStatement statement{.state = {.challenge = state.challenge},
                                       .text = "DO ?",
                                       .is_prepared = true,
                                       .parameters = {each}};
    add(fmt::format("statement-{:02}", number), StepOf(0, Type::kStatement, Encode(statement)));
    std::string columns(1, 1), rows;
    PutColumn(&columns, {.name = "a", .type = each.type});
    PutFixed<uint32_t>(&rows, 1);
    PutValue(&rows, each.value);
    const int action = number % 2;
    add(fmt::format("rows-{:02}", number++),
        StepOf(action, Type::kBeginRows, columns) + StepOf(action, Type::kAddRows, rows) +
            StepOf(action, Type::kEndRows, "") + StepOf(1, Type::kOutParameters, columns + rows));
  }
}

void AddRemoteReads(Inputs& inputs) {
  using namespace remote;
  TestServers& servers = fuzz::FilledReadServers();
  const Lsn lsn = servers.volume().durable();
  const auto add = [&](const char* name, const auto& request) {
    std::string body;
    EncodeMessage(request, &body);
    inputs.Add("remote_read_fuzz", name, StepOf(0, request.kType, body));
  };
  add("lease", LeaseRequest{"test", kSomeUuid, 1, lsn, {{lsn, ConnectionId(1)}}});
  add("changes", ChangesRequest{lsn - 1});
  add("get", GetRequest{{lsn}, {"base00001", "row00002"}});
  add("scan", ScanRequest{{lsn}, {"base", "s"}, true, 100});
  add("describe", DescribeRequest{DescribeRequest::Subject::kLsnAtTime, lsn, 1});
  add("changed_keys", ChangedKeysRequest{kFirstLogLsn, lsn, {"base", "s"}});
  add("evaluate", EvaluateRequest{lsn, {"a", "b"}, "payload"});
  for (int operation = 0; operation < fuzz::kRemoteReaderOperations; ++operation) {
    const auto reader = servers.Open().value();
    servers.server("a").on_reply = [&](RequestType, std::string* reply) {
      inputs.Add("remote_read_fuzz", fmt::format("reply-{}", operation),
                 StepOf(1, operation, *reply));
    };
    fuzz::UseRemoteReader(*reader, static_cast<uint8_t>(operation));
    servers.server("a").on_reply = nullptr;
  }
  ChangesReply changes{{Epoch(1), lsn + 10, lsn + 10}, 0, {"", {{"x", "y"}}}};
  EncodeRow({"row00002", "changed", lsn + 10}, &changes.changes.versions);
  std::string body;
  EncodeMessage(changes, &body);
  inputs.Add("remote_read_fuzz", "reply-changes",
             StepOf(1, 1, "") + StepOf(1, 4, body) + StepOf(1, 2, ""));
}

void AddPushedScans(Inputs& inputs) {
  fuzz::PushdownDatabase database;
  for (size_t query = 0; query < std::size(fuzz::kPushdownQueries); ++query) {
    database.on_request = [&](std::string_view begin, std::string_view end,
                              std::string_view request) {
      const std::string reply = database.Serve(begin, end, request).value();
      ByteReader in(request);
      in.LengthPrefixed();  // The version.
      inputs.Add("pushdown_fuzz", fmt::format("request-{}", query),
                 StepOf(0, query, std::string(in.rest())));
      inputs.Add("pushdown_fuzz", fmt::format("reply-{}", query), StepOf(1, query, reply));
      return reply;
    };
    database.Run(fuzz::kPushdownQueries[query]);
  }
}

void AddGlobalStreams(Inputs& inputs) {
  using namespace global;
  using enum StreamMessage;
  const auto add = [&](const char* name, const std::string& steps) {
    inputs.Add("global_stream_fuzz", name, steps);
  };
  const Position start{1, kSomeUuid, Lsn(8192), Lsn(8192), {Lsn(8192)}, 0, /*seeding=*/true};
  add("seeding",
      StepOf(0, kSubscription, Subscription{"global", "peer", 1, {}, "base"}.Encode()) +
          StepOf(8, kAcknowledgement, Acknowledgement{100, Lsn(1), Lsn(1), true, 5, 1}.Encode()) +
          StepOf(8, kKeepAlive, ""));
  const std::string long_key =
      Subscription{"global", "peer", 1, {}, std::string(20'000, 'k')}.Encode();
  add("long_key", StepOf(4, kSubscription, long_key.substr(0, long_key.size() - 20'000)));

  const auto reply = [&](SubscriptionReply::Result result) {
    return StepOf(9, kSubscriptionReply, SubscriptionReply{result, 1, start, "reason"}.Encode());
  };
  const auto chunk = [](std::string begin, std::string end) {
    ChunkMessage message{Lsn(8192), Epoch(3), 100, std::move(begin), std::move(end)};
    message.AddRow(message.begin + "a", "value");
    return StepOf(1, kChunk, message.Encode());
  };
  std::string records;
  const Mutation mutations[] = {{MutationKind::kPut, "a", "value"}, {MutationKind::kMax, "c", "7"}};
  EncodeRecord({.txn = TxnId(9), .epoch = Epoch(3)}, mutations, {{"dropped"}}, &records);
  const std::string log =
      StepOf(1, kLog, LogMessage{1, 1, Lsn(12288), "", BatchOf(records, kBatchDrops)}.Encode());
  const std::string accepted = reply(SubscriptionReply::Result::kAccepted);
  const std::string first_key(kLocalKeysEnd);
  add("stream",
      accepted + chunk(first_key, "m") + chunk("m", "") + log + StepOf(1, kKeepAlive, ""));
  add("log_while_seeding",
      accepted + log + chunk(first_key, "") + reply(SubscriptionReply::Result::kNeedsSeeding));
  add("diverged",
      accepted + chunk(first_key, "") + log + reply(SubscriptionReply::Result::kDiverged));
  records.clear();
  EncodeRecord({.flags = kPart, .txn = TxnId(9)}, mutations, {}, &records);
  add("part",
      accepted + StepOf(1, kLog, LogMessage{.batches = BatchOf(records, kBatchParts)}.Encode()));
}

}  // namespace
}  // namespace sixfold::storage

int main(int count, char** arguments) {
  if (count != 2) return 2;
  sixfold::storage::Inputs inputs(arguments[1]);
  AddBatches(inputs);
  AddMessages(inputs);
  AddFiles(inputs);
  AddSmallFiles(inputs);
  AddTextInputs(inputs);
  AddPackets(inputs);
  AddLockConversations(inputs);
  AddForwardedMessages(inputs);
  AddRemoteReads(inputs);
  AddPushedScans(inputs);
  AddGlobalStreams(inputs);
  return 0;
}
