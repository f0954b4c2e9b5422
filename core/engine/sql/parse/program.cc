// Parses the parameters, characteristics and bodies of stored routines, and checks which statements
// a body may contain.
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/sql/parse/grammar.h"
#include "core/engine/sql/program_scope.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::sql {
namespace {

using Kind = Statement::Kind;

std::string_view RoutineKeyword(RoutineKind kind) {
  switch (kind) {
    case RoutineKind::kProcedure:
      return "PROCEDURE";
    case RoutineKind::kTrigger:
      return "TRIGGER";
    case RoutineKind::kEvent:
      return "EVENT";
    default:
      return "FUNCTION";
  }
}

/// Returns the name that ER_SP_BADSTATEMENT (1314) reports for a statement that is not allowed in
/// stored programs, or an empty string if the statement is allowed.
std::string_view ForbiddenStatementName(const Statement& statement) {
  switch (statement.kind) {
    case Kind::kUse:
      return "USE";
    case Kind::kLockTables:
      return "LOCK";
    case Kind::kUnlockTables:
      return "UNLOCK";
    case Kind::kLoadData:
      return As<LoadDataStatement>(statement).xml ? "LOAD XML" : "LOAD DATA";
    case Kind::kHandler:
      return "HANDLER";
    case Kind::kCreateView:
      return As<CreateViewStatement>(statement).alter ? "ALTER VIEW" : "";
    case Kind::kHelp:
      return "HELP";
    case Kind::kMaintainTable:
      return As<MaintainTableStatement>(statement).maintain == MaintainKind::kCheck ? "CHECK" : "";
    default:
      return "";
  }
}

bool SetsAutocommit(const SetVariablesStatement& set) {
  for (const SetItem& item : set.items) {
    if (item.target == SetTarget::kSystemVariable && EqualNames(item.name, "autocommit")) {
      return true;
    }
  }
  return false;
}

/// Updates the flags of `program` that say which kinds of statement it contains.
void RecordStatementFlags(const Statement& statement, Program* program) {
  program->returns_rows |= HasTrait(statement, Trait::kReturnsRows);
  program->ends_transaction |= HasTrait(statement, Trait::kEndsTransaction);
  program->has_flush |= statement.kind == Kind::kFlush;
  const auto* unsupported = TryAs<UnsupportedStatement>(&statement);
  program->has_reset |= statement.kind == Kind::kResetPersist ||
                        (unsupported != nullptr && unsupported->what == "RESET");
  program->has_dynamic_sql |= HasTrait(statement, Trait::kDynamicSql);
  if (const auto* set = TryAs<SetVariablesStatement>(&statement)) {
    program->sets_autocommit |= SetsAutocommit(*set);
  }
}

}  // namespace

void RequireAllowedInFunction(const Program& program, std::string_view where) {
  if (program.has_dynamic_sql) {
    throw MakeError(ErrorCode::kStmtNotAllowedInSfOrTrg, "Dynamic SQL");
  }
  if (program.returns_rows) throw MakeError(ErrorCode::kSpNoRetset, where);
  if (program.sets_autocommit) throw MakeError(ErrorCode::kSpCantSetAutocommit);
  if (program.ends_transaction) throw MakeError(ErrorCode::kCommitNotAllowedInSfOrTrg);
  if (program.has_reset) throw MakeError(ErrorCode::kStmtNotAllowedInSfOrTrg, "RESET");
  if (program.has_flush) throw MakeError(ErrorCode::kStmtNotAllowedInSfOrTrg, "FLUSH");
}

// Parses the rest of CREATE PROCEDURE or CREATE FUNCTION, starting at the parameter list. `routine`
// holds the parts that have already been parsed.
Statement* Parser::ParseStoredRoutine(CreateRoutineStatement* routine) {
  if (program_ != nullptr) {
    throw MakeError(ErrorCode::kSpNoRecursiveCreate, RoutineKeyword(routine->routine));
  }
  Program* program = arena_->New<Program>();
  program->kind = routine->routine;
  ProgramScope scope(program, arena_);
  program_ = &scope;
  struct ScopeReset {
    Parser& parser;
    ~ScopeReset() { parser.program_ = nullptr; }
  } scope_reset{*this};
  ParseRoutineParameters(program);
  if (program->kind == RoutineKind::kFunction) {
    Expect(K::kReturns);
    program->returns = ParseVariableType();
  }
  ParseCharacteristics(&program->characteristics);
  ParseProgramBody(program);
  if (program->kind == RoutineKind::kFunction) {
    RequireAllowedInFunction(*program, "function");
  }
  routine->program = program;
  return Finish(routine);
}

void Parser::ParseProgramBody(Program* program) {
  const uint32_t begin = token_.begin;
  program->body = ParseModelAlias(program) ? New<BlockStatement>() : ParseProgramStatement();
  program->body_span = {begin, previous_end_};
  // The stored text includes any comments that follow the body.
  uint32_t end = previous_end_;
  if (AtEnd()) end = Is(T::kEnd) ? static_cast<uint32_t>(lexer_.text().size()) : token_.begin;
  const std::string_view text = TextWithoutVersionMarkers(begin, end);
  program->body_text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

/// Returns the text in [begin, end) without the opening and closing markers of version comments.
std::string_view Parser::TextWithoutVersionMarkers(uint32_t begin, uint32_t end) const {
  std::string text;
  uint32_t from = begin;
  for (const SourceSpan& comment : lexer_.comments()) {
    if (comment.begin < from || comment.end > end) continue;
    const std::string_view written = TextBetween(comment.begin, comment.end);
    const bool opens = written.substr(0, 3) == "/*!";
    if (!opens && written != "*/") continue;
    text.append(TextBetween(from, comment.begin));
    from = comment.end;
  }
  if (from == begin) return TextBetween(begin, end);
  text.append(TextBetween(from, end));
  return arena_->Copy(text);
}

void Parser::ParseRoutineParameters(Program* program) {
  Expect(T::kLeftParen);
  const uint32_t begin = previous_end_;  // The stored text includes the surrounding whitespace.
  if (!Is(T::kRightParen)) {
    do {
      ProgramVariable parameter;
      parameter.kind = VariableKind::kParameter;
      if (program->kind == RoutineKind::kProcedure) {
        if (Accept(K::kOut)) {
          parameter.mode = ParameterMode::kOut;
        } else if (Accept(K::kInout)) {
          parameter.mode = ParameterMode::kInOut;
        } else {
          Accept(K::kIn);
        }
      }
      parameter.name = Identifier();
      parameter.type = ParseVariableType();
      program_->Declare(parameter);
    } while (Accept(T::kComma));
  }
  program->parameter_count = static_cast<uint32_t>(program->variables.size());
  program->parameters_text = TextWithoutVersionMarkers(begin, token_.begin);
  Expect(T::kRightParen);
}

TypeSyntax Parser::ParseVariableType() {
  TypeSyntax type = ParseType();
  if (Accept(K::kCollate)) type.collation = WarnIfDeprecatedCollation(CollationName());
  return type;
}

void Parser::ParseCharacteristics(RoutineCharacteristics* out) {
  for (;;) {
    if (Accept(K::kComment)) {
      out->comment = String();
      out->has_comment = true;
    } else if (Accept(K::kLanguage)) {
      Expect(K::kSql);
    } else if (Is(K::kDeterministic) || (Is(K::kNot) && PeekIs(1, K::kDeterministic))) {
      out->deterministic = !Accept(K::kNot);
      Expect(K::kDeterministic);
      out->has_deterministic = true;
    } else if (Is(K::kSql) && PeekIs(1, K::kSecurity)) {
      Expect(K::kSql, K::kSecurity);
      const bool invoker = Accept(K::kInvoker);
      if (!invoker) Expect(K::kDefiner);
      out->security = invoker ? SqlSecurity::kInvoker : SqlSecurity::kDefiner;
    } else if (!ParseDataAccess(out)) {
      return;
    }
  }
}

bool Parser::ParseDataAccess(RoutineCharacteristics* out) {
  if (Accept(K::kContains)) {
    Expect(K::kSql);
    out->access = DataAccess::kContainsSql;
  } else if (Is(K::kNo) && PeekIs(1, K::kSql)) {
    Expect(K::kNo, K::kSql);
    out->access = DataAccess::kNoSql;
  } else if (Accept(K::kReads)) {
    Expect(K::kSql, K::kData);
    out->access = DataAccess::kReadsSqlData;
  } else if (Accept(K::kModifies)) {
    Expect(K::kSql, K::kData);
    out->access = DataAccess::kModifiesSqlData;
  } else {
    return false;
  }
  out->has_access = true;
  return true;
}

// Parses an ordinary SQL statement in the body of a stored program.
Statement* Parser::ParsePlainStatement() {
  if (Is(K::kCreate) || Is(K::kAlter) || Is(K::kDrop)) RequireNoRoutineDefinition();
  Statement* statement = ParseStatement();
  if (const std::string_view word = ForbiddenStatementName(*statement); !word.empty()) {
    throw MakeError(ErrorCode::kSpBadstatement, word);
  }
  RecordStatementFlags(*statement, program_->program());
  return statement;
}

void Parser::RequireNoRoutineDefinition() {
  const bool creates = Is(K::kCreate);
  for (const auto& [keyword, kind] : {std::pair{K::kProcedure, RoutineKind::kProcedure},
                                      std::pair{K::kFunction, RoutineKind::kFunction},
                                      std::pair{K::kTrigger, RoutineKind::kTrigger}}) {
    if (!PeekIs(1, keyword)) continue;
    if (kind == RoutineKind::kTrigger && !creates) continue;
    throw MakeError(creates ? ErrorCode::kSpNoRecursiveCreate : ErrorCode::kSpNoDropSp,
                    RoutineKeyword(kind));
  }
}

}  // namespace sixfold::sql
