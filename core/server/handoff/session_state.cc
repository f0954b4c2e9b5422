#include "core/server/handoff/session_state.h"

#include "core/base/bytes.h"
#include "core/engine/types/text/collation.h"
#include "core/protocol/constants.h"

namespace sixfold::server {
namespace {

constexpr uint32_t kSessionMagic = 0x36534553;  // "SES6"
constexpr uint64_t kMaxEntries = 100'000;       // The maximum length of any list.
constexpr uint8_t kLastTypeId = static_cast<uint8_t>(types::TypeId::kGeometry);
constexpr uint8_t kLastValueKind = static_cast<uint8_t>(types::ValueKind::kJson);

template <typename List, typename Put>
void PutList(std::string* out, const List& list, const Put& put) {
  PutVarint(out, list.size());
  for (const auto& entry : list) put(entry);
}

void PutPair(std::string* out, const std::pair<std::string, std::string>& pair) {
  PutLengthPrefixed(out, pair.first);
  PutLengthPrefixed(out, pair.second);
}

void PutUserVariable(std::string* out, const SessionState::UserVariable& variable) {
  const types::DataType& type = variable.type;
  PutLengthPrefixed(out, variable.name);
  PutFixed(out, static_cast<uint8_t>(type.id));
  PutFixed(out, static_cast<uint8_t>(type.is_unsigned | type.is_boolean << 1));
  PutFixed(out, type.precision);
  PutFixed(out, type.scale);
  PutFixed(out, type.length);
  PutFixed(out, type.collation == nullptr ? uint16_t{0} : type.collation->id);
  PutFixed(out, static_cast<uint8_t>(variable.kind));
  PutFixed(out, variable.bits);
  PutLengthPrefixed(out, variable.bytes);
}

void PutStatement(std::string* out, const SessionState::Statement& statement) {
  PutFixed(out, statement.id);
  for (const std::string* text : {&statement.name, &statement.text, &statement.schema})
    PutLengthPrefixed(out, *text);
  PutFixed(out, statement.sql_mode);
  PutFixed(out, statement.parameter_count);
  PutList(out, statement.parameter_types, [out](const protocol::ParameterType& type) {
    PutFixed(out, static_cast<uint8_t>(type.type));
    PutFixed(out, static_cast<uint8_t>(type.is_unsigned));
  });
}

/// Decodes the parts of a SessionState. `invalid_field` names the first field that was out of
/// range.
struct StateReader {
  ByteReader in;
  std::string_view invalid_field = {};

  std::string Text() { return std::string(in.LengthPrefixed()); }
  bool Flag() { return in.Fixed<uint8_t>() != 0; }
  std::pair<std::string, std::string> Pair() {
    std::string first = Text();
    return {std::move(first), Text()};
  }
  void Require(bool valid, std::string_view what) {
    if (!valid && invalid_field.empty()) invalid_field = what;
  }

  template <typename Entry, typename Read>
  void List(std::vector<Entry>* list, const Read& read) {
    const uint64_t count = in.Varint();
    Require(count <= kMaxEntries, "a list");
    for (uint64_t i = 0; i < count && in.ok() && invalid_field.empty(); ++i)
      list->push_back(read());
  }

  SessionState::UserVariable UserVariable() {
    SessionState::UserVariable variable;
    types::DataType& type = variable.type;
    variable.name = Text();
    const auto id = in.Fixed<uint8_t>();
    Require(id <= kLastTypeId, "the type of a user variable");
    type.id = static_cast<types::TypeId>(std::min(id, kLastTypeId));
    const auto flags = in.Fixed<uint8_t>();
    type.is_unsigned = (flags & 1) != 0;
    type.is_boolean = (flags & 2) != 0;
    type.precision = in.Fixed<uint8_t>();
    type.scale = in.Fixed<uint8_t>();
    type.length = in.Fixed<uint32_t>();
    const auto collation = in.Fixed<uint16_t>();
    if (collation != 0) {
      type.collation = types::FindCollation(collation);
      Require(type.collation != nullptr, "the collation of a user variable");
    }
    const auto kind = in.Fixed<uint8_t>();
    Require(kind <= kLastValueKind, "the value of a user variable");
    variable.kind = static_cast<types::ValueKind>(std::min(kind, kLastValueKind));
    variable.bits = in.Fixed<uint64_t>();
    variable.bytes = Text();
    return variable;
  }

  SessionState::Statement Statement() {
    SessionState::Statement statement;
    statement.id = in.Fixed<uint32_t>();
    statement.name = Text();
    statement.text = Text();
    statement.schema = Text();
    statement.sql_mode = in.Fixed<uint64_t>();
    statement.parameter_count = in.Fixed<uint32_t>();
    Require(statement.parameter_count <= UINT16_MAX, "the parameters of a prepared statement");
    List(&statement.parameter_types, [this] {
      const auto type = static_cast<protocol::FieldType>(in.Fixed<uint8_t>());
      return protocol::ParameterType{type, Flag()};
    });
    return statement;
  }

  void Identity(SessionState* state) {
    state->connection_id = in.Fixed<uint64_t>();
    state->seen_lsn = in.Fixed<uint64_t>();
    state->challenge = Text();
    Require(state->challenge.size() == protocol::kScrambleBytes, "the challenge");
    state->user = Text();
    state->account = Pair();
    List(&state->roles, [this] { return Pair(); });
    state->must_change_password = Flag();
    state->capabilities = in.Fixed<uint32_t>();
    List(&state->attributes, [this] { return Pair(); });
  }

  void Settings(SessionState* state) {
    state->schema = Text();
    state->client_collation = in.Fixed<uint16_t>();
    state->connection_collation = in.Fixed<uint16_t>();
    state->results_collation = in.Fixed<uint16_t>();
    List(&state->variables, [this] {
      SessionState::Variable variable;
      variable.name = Text();
      variable.text = Text();
      variable.null = Flag();
      return variable;
    });
    state->fixed_time_us = in.Fixed<int64_t>();
    state->next_isolation = in.Fixed<int8_t>();
    state->next_read_only = in.Fixed<int8_t>();
    Require(state->next_isolation >= -1 && state->next_isolation <= 3 &&
                state->next_read_only >= -1 && state->next_read_only <= 1,
            "the next transaction");
    state->next_starts_read_only = Flag();
  }

  void ResultsAndStatements(SessionState* state) {
    state->last_insert_id = in.Fixed<uint64_t>();
    state->found_rows = in.Fixed<uint64_t>();
    state->row_count = in.Fixed<int64_t>();
    state->null_is_last_id = Flag();
    List(&state->user_variables, [this] { return UserVariable(); });
    state->next_statement_id = in.Fixed<uint32_t>();
    List(&state->statements, [this] { return Statement(); });
  }
};

}  // namespace

std::string EncodeSessionState(const SessionState& state) {
  std::string out;
  const auto put_pair = [&out](const auto& pair) { PutPair(&out, pair); };
  PutFixed(&out, kSessionMagic);
  PutFixed(&out, kSessionStateVersion);
  PutFixed(&out, state.connection_id);
  PutFixed(&out, state.seen_lsn);
  PutLengthPrefixed(&out, state.challenge);
  PutLengthPrefixed(&out, state.user);
  PutPair(&out, state.account);
  PutList(&out, state.roles, put_pair);
  PutFixed(&out, static_cast<uint8_t>(state.must_change_password));
  PutFixed(&out, state.capabilities);
  PutList(&out, state.attributes, put_pair);

  PutLengthPrefixed(&out, state.schema);
  PutFixed(&out, state.client_collation);
  PutFixed(&out, state.connection_collation);
  PutFixed(&out, state.results_collation);
  PutList(&out, state.variables, [&out](const SessionState::Variable& variable) {
    PutLengthPrefixed(&out, variable.name);
    PutLengthPrefixed(&out, variable.text);
    PutFixed(&out, static_cast<uint8_t>(variable.null));
  });
  PutFixed(&out, state.fixed_time_us);
  PutFixed(&out, state.next_isolation);
  PutFixed(&out, state.next_read_only);
  PutFixed(&out, static_cast<uint8_t>(state.next_starts_read_only));

  PutFixed(&out, state.last_insert_id);
  PutFixed(&out, state.found_rows);
  PutFixed(&out, state.row_count);
  PutFixed(&out, static_cast<uint8_t>(state.null_is_last_id));
  PutList(&out, state.user_variables,
          [&out](const SessionState::UserVariable& variable) { PutUserVariable(&out, variable); });
  PutFixed(&out, state.next_statement_id);
  PutList(&out, state.statements,
          [&out](const SessionState::Statement& statement) { PutStatement(&out, statement); });
  return out;
}

StatusOr<SessionState> DecodeSessionState(std::string_view bytes) {
  StateReader reader{ByteReader(bytes)};
  if (reader.in.Fixed<uint32_t>() != kSessionMagic)
    return InvalidArgument("invalid session state: wrong magic number");
  if (const auto version = reader.in.Fixed<uint16_t>(); version != kSessionStateVersion)
    return InvalidArgument("unsupported session state: version {} instead of {}", version,
                           kSessionStateVersion);
  SessionState state;
  reader.Identity(&state);
  reader.Settings(&state);
  reader.ResultsAndStatements(&state);
  if (!reader.invalid_field.empty())
    return InvalidArgument("invalid session state: {} is out of range", reader.invalid_field);
  if (!reader.in.ok()) return InvalidArgument("invalid session state: the data is truncated");
  if (!reader.in.empty())
    return InvalidArgument("invalid session state: {} unexpected bytes at the end",
                           reader.in.remaining());
  return state;
}

}  // namespace sixfold::server
