// Parses CREATE, ALTER and DROP of [UNDO] TABLESPACE and LOGFILE GROUP.
#include <charconv>

#include "core/engine/sql/parse/grammar.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::sql {

/// Parses a size with an optional K, M or G suffix, such as 16M, and returns it in bytes.
uint64_t Parser::ParseByteSize() {
  if (!Is(T::kInteger) && !IsIdentifier()) SyntaxError();
  const std::string_view text = lexer_.TextOf(token_);
  uint64_t size = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), size);
  const std::string_view unit = Upper(text.substr(static_cast<size_t>(read.ptr - text.data())));
  const size_t scale = std::string_view("KMG").find(unit);
  // Bounds a number with a suffix, so that the shift below cannot overflow.
  constexpr uint64_t kSizeMax = uint64_t{1} << 33;
  const bool is_scaled = unit.size() == 1 && scale != std::string_view::npos && size <= kSizeMax;
  if (read.ec != std::errc() || !(unit.empty() || is_scaled))
    throw MakeError(ErrorCode::kWrongSizeNumber);
  Advance();
  return unit.empty() ? size : size << 10 * (scale + 1);
}

Statement* Parser::ParseTablespace(TablespaceAction action) {
  TablespaceStatement* statement = New<TablespaceStatement>();
  statement->action = action;
  if (Accept(K::kLogfile)) {
    Expect(K::kGroup);
    statement->object_kind = TablespaceKind::kLogfileGroup;
  } else {
    if (Accept(K::kUndo)) statement->object_kind = TablespaceKind::kUndoTablespace;
    Expect(K::kTablespace);
  }
  statement->name = Identifier();
  if (action == TablespaceAction::kSetOptions) ParseTablespaceChange(statement);
  const bool needs_file = action == TablespaceAction::kCreate &&
                          (statement->object_kind != TablespaceKind::kTablespace || Is(K::kAdd));
  if (needs_file) {
    Expect(K::kAdd);
    ParseTablespaceFile(statement);
  }
  if (Accept(K::kUse)) {
    Expect(K::kLogfile, K::kGroup);
    Identifier();
  }
  ParseTablespaceOptions(&statement->options);
  return Finish(statement);
}

void Parser::ParseTablespaceFile(TablespaceStatement* statement) {
  Expect(statement->object_kind == TablespaceKind::kLogfileGroup ? K::kUndofile : K::kDatafile);
  statement->file = String();
}

/// Parses the action of an ALTER statement, if it does more than set options.
void Parser::ParseTablespaceChange(TablespaceStatement* statement) {
  using A = TablespaceAction;
  if (statement->object_kind == TablespaceKind::kUndoTablespace) {
    Expect(K::kSet);
    statement->action = Accept(K::kActive) ? A::kActivate : A::kDeactivate;
    if (statement->action == A::kDeactivate) Expect(K::kInactive);
  } else if (Accept(K::kAdd)) {
    statement->action = A::kAddFile;
    ParseTablespaceFile(statement);
  } else if (statement->object_kind == TablespaceKind::kLogfileGroup) {
    SyntaxError();
  } else if (Accept(K::kDrop)) {
    statement->action = A::kDropFile;
    ParseTablespaceFile(statement);
  } else if (Accept(K::kRename)) {
    Expect(K::kTo);
    statement->action = A::kRename;
    statement->new_name = Identifier();
  } else if (AtEnd()) {
    SyntaxError();
  }
}

void Parser::ParseTablespaceOptions(TablespaceOptions* options) {
  while (ParseTablespaceOption(options)) Accept(T::kComma);
}

bool Parser::ParseTablespaceOption(TablespaceOptions* options) {
  const K keyword = token_.keyword;
  const auto value = [this] {
    Advance();
    SkipEqual();
  };
  switch (keyword) {
    case K::kWait:
    case K::kNoWait:
      Advance();
      return true;
    case K::kStorage:
      Advance();
      if (!Is(K::kEngine)) SyntaxError();
      [[fallthrough]];
    case K::kEngine:
      value();
      options->engine = IdentifierOrString();
      return true;
    case K::kEngineAttribute:
      value();
      options->engine_attribute = String();
      return true;
    case K::kEncryption:
      value();
      options->encryption = String();
      return true;
    case K::kComment:
      value();
      String();
      return true;
    case K::kAutoextendSize:
      value();
      options->autoextend_size = ParseByteSize();
      return true;
    case K::kFileBlockSize:
      value();
      options->file_block_size = ParseByteSize();
      return true;
    case K::kInitialSize:
    case K::kMaxSize:
    case K::kExtentSize:
    case K::kNodegroup:
    case K::kUndoBufferSize:
    case K::kRedoBufferSize:
      value();
      ParseByteSize();
      return true;
    default:
      return false;
  }
}

}  // namespace sixfold::sql
