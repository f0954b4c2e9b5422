// Dispatches on the first keyword of a statement. Also parses DESCRIBE, EXPLAIN, USE, KILL, FLUSH
// and the table maintenance statements.
#include <utility>

#include "core/engine/sql/hint_placer.h"
#include "core/engine/sql/parse/grammar.h"

namespace sixfold::sql {

Statement* Parser::ParseStatement() {
  return may_have_hints_ ? ParseHintedStatement() : ParseStatementByKeyword();
}

Statement* Parser::ParseHintedStatement() {
  HintPlacer hints(lexer_.text(), options_, arena_, &warnings_);
  HintPlacer* const outer = std::exchange(hints_, &hints);
  Statement* statement = ParseStatementByKeyword();
  hints_ = outer;
  const bool stored = program_ != nullptr || statement->kind == Statement::Kind::kCreateView;
  hints.Place(statement, stored ? HintPlacer::Use::kStored : HintPlacer::Use::kImmediate);
  return statement;
}

Statement* Parser::ParseStatementByKeyword() {
  if (Is(T::kLeftParen)) return ParseSelectStatement();
  if (!Is(T::kIdentifier)) SyntaxError();
  switch (token_.keyword) {
    case K::kSelect:
    case K::kValues:
    case K::kTable:
      return ParseSelectStatement();
    case K::kWith: {
      Statement* statement = nullptr;
      ParseWithStatement(&statement);
      return statement;
    }
    case K::kInsert:
      return ParseInsert(false);
    case K::kReplace:
      return ParseInsert(true);
    case K::kUpdate:
      return ParseUpdate();
    case K::kDelete:
      return ParseDelete();
    case K::kLoad:
      if (PeekIs(1, K::kIndex)) return Unsupported("LOAD INDEX INTO CACHE");
      return ParseLoadData();
    case K::kCall:
      return ParseCall();
    case K::kDo:
      return ParseDo();
    case K::kHandler:
      return ParseHandler();
    case K::kStart:
      if (PeekIs(1, K::kTransaction)) return ParseStartTransaction();
      if (PeekIs(1, K::kReplica) || PeekIs(1, K::kSlave)) return ParseReplicaControl();
      if (PeekIs(1, K::kGroupReplication)) return Unsupported("START GROUP_REPLICATION");
      Advance();
      SyntaxError();
    case K::kStop:
      if (PeekIs(1, K::kReplica) || PeekIs(1, K::kSlave)) return ParseReplicaControl();
      if (PeekIs(1, K::kGroupReplication)) return Unsupported("STOP GROUP_REPLICATION");
      Advance();
      SyntaxError();
    case K::kBegin:
      return ParseBegin();
    case K::kCommit:
      return ParseCommit();
    case K::kRollback:
      return ParseRollback();
    case K::kSavepoint: {
      SavepointStatement* savepoint = New<SavepointStatement>();
      Advance();
      savepoint->name = Identifier();
      return Finish(savepoint);
    }
    case K::kRelease:
      return ParseRelease();
    case K::kLock:
      return ParseLock();
    case K::kUnlock:
      return ParseUnlock();
    case K::kXa:
      return ParseXa();
    case K::kSet:
      return ParseSet();
    case K::kShow:
      return ParseShow();
    case K::kDescribe:
    case K::kDesc:
    case K::kExplain:
      return ParseDescribe();
    case K::kUse:
      return ParseUse();
    case K::kKill:
      return ParseKill();
    case K::kFlush:
      return ParseFlush();
    case K::kAnalyze:
      return ParseMaintain(MaintainKind::kAnalyze);
    case K::kCheck:
      return ParseMaintain(MaintainKind::kCheck);
    case K::kChecksum:
      return ParseMaintain(MaintainKind::kChecksum);
    case K::kOptimize:
      return ParseMaintain(MaintainKind::kOptimize);
    case K::kRepair:
      return ParseMaintain(MaintainKind::kRepair);
    case K::kCreate:
      return ParseCreate();
    case K::kDrop:
      return ParseDrop();
    case K::kAlter:
      return ParseAlter();
    case K::kTruncate:
      return ParseTruncate();
    case K::kRename:
      return ParseRename();
    case K::kPrepare:
      return ParsePrepare();
    case K::kExecute:
      return ParseExecute();
    case K::kDeallocate:
      return ParseDeallocate();
    case K::kSignal:
      return ParseSignal(false);
    case K::kResignal:
      return ParseSignal(true);
    case K::kGet:
      return ParseGetDiagnostics();
    case K::kGrant:
      return ParseGrant();
    case K::kRevoke:
      return ParseRevoke();
    case K::kHelp:
      return ParseHelp();
    case K::kShutdown: {
      ShutdownStatement* shutdown = New<ShutdownStatement>();
      Advance();
      return Finish(shutdown);
    }
    case K::kRestart: {
      RestartStatement* restart = New<RestartStatement>();
      Advance();
      return Finish(restart);
    }
    case K::kBinlog:
      return Unsupported("BINLOG");
    case K::kCache:
      return Unsupported("CACHE INDEX");
    case K::kChange:
      return ParseChangeReplication();
    case K::kClone:
      return Unsupported("CLONE");
    case K::kImport:
      return Unsupported("IMPORT TABLE");
    case K::kInstall:
    case K::kUninstall:
      return ParseInstall();
    case K::kPurge:
      return ParsePurge();
    case K::kReset:
      if (PeekIs(1, K::kReplica) || PeekIs(1, K::kSlave) || PeekIs(1, K::kMaster) ||
          PeekIs(1, K::kBinary))
        return ParseReplicaControl();
      return ParseReset();
    default:
      // The word could be a label, so report the error at the token after it.
      if (program_ != nullptr && IsIdentifier()) Advance();
      SyntaxError();
  }
}

Statement* Parser::ParsePurge() {
  PurgeBinaryLogsStatement* purge = New<PurgeBinaryLogsStatement>();
  Expect(K::kPurge);
  if (Is(K::kMaster)) RequireSyntax("PURGE MASTER LOGS");
  if (!Accept(K::kMaster)) Expect(K::kBinary);
  Expect(K::kLogs);
  if (Accept(K::kTo)) {
    purge->to = String();
  } else {
    Expect(K::kBefore);
    purge->before = ParseExpr();
  }
  return Finish(purge);
}

Statement* Parser::ParseReset() {
  if (!PeekIs(1, K::kPersist)) return Unsupported("RESET");
  ResetPersistStatement* reset = New<ResetPersistStatement>();
  Advance();
  Advance();
  reset->if_exists = AcceptIfExists();
  if (reset->if_exists || IsIdentifier()) reset->name = AnyWord();
  if (Accept(T::kDot)) reset->name = AnyWord();
  return Finish(reset);
}

// Parses a statement that starts with DESCRIBE, DESC or EXPLAIN.
Statement* Parser::ParseDescribe() {
  const uint32_t begin = token_.begin;
  Advance();
  ExplainStatement* explain = New<ExplainStatement>();
  explain->span.begin = begin;
  explain->analyze = Accept(K::kAnalyze);
  if (Is(K::kFormat) && PeekIs(1, T::kEqual)) {
    Advance();
    Advance();
    const std::string_view format = Upper(IdentifierOrString());
    if (format == "JSON") {
      explain->format = ExplainFormat::kJson;
    } else if (format == "TREE") {
      explain->format = ExplainFormat::kTree;
    } else if (format == "TRADITIONAL") {
      explain->format = ExplainFormat::kTraditional;
    } else {
      SyntaxError();
    }
    return ParseExplainTail(explain);
  }
  if ((Is(K::kExtended) || Is(K::kPartitions)) && !PeekIs(1, T::kEnd) && !PeekIs(1, T::kDot)) {
    Advance();
    return ParseExplainTail(explain);
  }
  switch (token_.keyword) {
    case K::kSelect:
    case K::kInsert:
    case K::kReplace:
    case K::kUpdate:
    case K::kDelete:
    case K::kWith:
    case K::kTable:
    case K::kValues:
    case K::kFor:
    case K::kInto:
      return ParseExplainTail(explain);
    default:
      break;
  }
  if (Is(T::kLeftParen) || explain->analyze) return ParseExplainTail(explain);
  DescribeStatement* describe = arena_->New<DescribeStatement>();
  describe->span.begin = begin;
  describe->table = QualifiedName();
  if (!AtEnd()) describe->column = IdentifierOrString();
  return Finish(describe);
}

void Parser::ParseExplainInto(ExplainStatement* explain) {
  RequireSyntax("EXPLAIN INTO");
  Expect(K::kInto);
  if (!Is(T::kUserVariable)) SyntaxError();
  explain->into = UserVariableName();
  if (explain->format == ExplainFormat::kDefault)
    throw MakeError(ErrorCode::kExplainIntoImplicitFormatNotSupported);
  if (explain->format != ExplainFormat::kJson)
    throw MakeError(ErrorCode::kExplainIntoFormatNotSupported,
                    explain->format == ExplainFormat::kTree ? "TREE" : "TRADITIONAL");
}

Statement* Parser::ParseExplainTail(ExplainStatement* explain) {
  if (Is(K::kInto) && !explain->analyze) ParseExplainInto(explain);
  if (Accept(K::kFor)) {
    if (Accept(K::kConnection)) {
      if (explain->into) throw MakeError(ErrorCode::kExplainIntoForConnectionNotSupported);
      explain->connection = ParseUnary();
      return Finish(explain);
    }
    RequireSyntax("EXPLAIN FOR SCHEMA");
    if (!Accept(K::kSchema)) Expect(K::kDatabase);
    explain->schema = TableIdentifier();
  }
  switch (token_.keyword) {
    case K::kSelect:
    case K::kInsert:
    case K::kReplace:
    case K::kUpdate:
    case K::kDelete:
    case K::kWith:
    case K::kTable:
    case K::kValues:
      break;
    default:
      if (!Is(T::kLeftParen)) SyntaxError();
  }
  const uint32_t begin = token_.begin;
  explain->statement = ParseStatement();
  explain->statement->span.begin = begin;
  return Finish(explain);
}

Statement* Parser::ParseUse() {
  UseStatement* use = New<UseStatement>();
  Expect(K::kUse);
  use->schema = TableIdentifier();
  return Finish(use);
}

Statement* Parser::ParseKill() {
  KillStatement* kill = New<KillStatement>();
  Expect(K::kKill);
  if (!Accept(K::kConnection)) kill->query_only = Accept(K::kQuery);
  kill->id = ParseExpr();
  return Finish(kill);
}

// Parses the table list and options that follow FLUSH TABLES.
void Parser::ParseFlushTables(FlushStatement* flush) {
  Add(&flush->kinds, FlushKind::kTables);
  if (IsIdentifier()) {
    do {
      Add(&flush->tables, QualifiedName());
    } while (Accept(T::kComma));
  }
  if (Accept(K::kWith)) {
    Expect(K::kRead);
    Expect(K::kLock);
    flush->with_read_lock = true;
  } else if (Is(K::kFor)) {
    if (flush->tables.empty()) SyntaxError("No tables used");
    Advance();
    Expect(K::kExport);
    flush->for_export = true;
  }
}

Statement* Parser::ParseFlush() {
  FlushStatement* flush = New<FlushStatement>();
  Expect(K::kFlush);
  if (Is(K::kNoWriteToBinlog) || Is(K::kLocal)) {
    flush->no_binlog = true;
    Advance();
  }
  if (Accept(K::kTables) || Accept(K::kTable)) {
    ParseFlushTables(flush);
    return Finish(flush);
  }
  do {
    if (Is(K::kError) || Is(K::kEngine) || Is(K::kGeneral) || Is(K::kSlow) || Is(K::kBinary) ||
        Is(K::kRelay)) {
      Add(&flush->kinds, Is(K::kBinary) ? FlushKind::kBinaryLogs : FlushKind::kOtherLogs);
      Advance();
      Expect(K::kLogs);
      if (Accept(K::kFor)) {
        Expect(K::kChannel);
        IdentifierOrString();
      }
    } else if (Accept(K::kLogs)) {
      Add(&flush->kinds, FlushKind::kLogs);
    } else if (Accept(K::kPrivileges)) {
      Add(&flush->kinds, FlushKind::kPrivileges);
    } else if (Accept(K::kStatus)) {
      Add(&flush->kinds, FlushKind::kStatus);
    } else if (Is(K::kHosts)) {
      RequireSyntax("FLUSH HOSTS");
      Advance();
      Add(&flush->kinds, FlushKind::kHosts);
      WarnReplaced("FLUSH HOSTS", "TRUNCATE TABLE performance_schema.host_cache");
    } else if (Accept(K::kUserResources)) {
      Add(&flush->kinds, FlushKind::kUserResources);
    } else {
      Expect(K::kOptimizerCosts);
      Add(&flush->kinds, FlushKind::kOptimizerCosts);
    }
  } while (Accept(T::kComma));
  return Finish(flush);
}

// Parses {MANUAL | AUTO} UPDATE. As in Aurora, histograms are updated only by ANALYZE TABLE.
void Parser::ParseHistogramUpdateMode() {
  RequireSyntax("histogram update mode");
  if (Upper(lexer_.TextOf(token_)) == "AUTO") {
    Warn(ErrorCode::kNotSupportedYet,
         "AUTO UPDATE has no effect: run ANALYZE TABLE again to update the histogram");
  } else if (!Is(K::kManual)) {
    SyntaxError();
  }
  Advance();
  Expect(K::kUpdate);
}

Statement* Parser::ParseMaintain(MaintainKind kind) {
  MaintainTableStatement* maintain = New<MaintainTableStatement>();
  maintain->maintain = kind;
  Advance();
  if (kind != MaintainKind::kCheck && kind != MaintainKind::kChecksum &&
      (Is(K::kNoWriteToBinlog) || Is(K::kLocal))) {
    maintain->no_binlog = true;
    Advance();
  }
  if (!Accept(K::kTable)) Expect(K::kTables);
  do {
    Add(&maintain->tables, QualifiedName());
  } while (Accept(T::kComma));
  if (kind == MaintainKind::kAnalyze && (Is(K::kUpdate) || Is(K::kDrop))) {
    maintain->update_histogram = Is(K::kUpdate);
    maintain->drop_histogram = Is(K::kDrop);
    Advance();
    Expect(K::kHistogram);
    Expect(K::kOn);
    maintain->histogram_columns = NameList();
    if (maintain->update_histogram && Accept(K::kWith)) {
      maintain->histogram_buckets = UnsignedInteger();
      Expect(K::kBuckets);
    } else if (maintain->update_histogram && Accept(K::kUsing)) {
      Expect(K::kData);
      maintain->histogram_data = String();
      return Finish(maintain);
    }
    if (maintain->update_histogram && PeekIs(1, K::kUpdate)) ParseHistogramUpdateMode();
    return Finish(maintain);
  }
  const bool takes_options = kind == MaintainKind::kCheck || kind == MaintainKind::kChecksum ||
                             kind == MaintainKind::kRepair;
  while (takes_options && !AtEnd()) {
    if (Accept(K::kFor)) {
      Expect(K::kUpgrade);
      maintain->for_upgrade = true;
    } else if (Accept(K::kQuick)) {
      maintain->quick = true;
    } else if (Accept(K::kFast)) {
      maintain->fast = true;
    } else if (Accept(K::kMedium)) {
      maintain->medium = true;
    } else if (Accept(K::kExtended)) {
      maintain->extended = true;
    } else if (Accept(K::kChanged)) {
      maintain->changed = true;
    } else {
      Expect(K::kUseFrm);
      maintain->use_frm = true;
    }
  }
  return Finish(maintain);
}

Statement* Parser::ParseHelp() {
  HelpStatement* help = New<HelpStatement>();
  Expect(K::kHelp);
  help->topic = Is(T::kString) ? String() : AnyWord();
  return Finish(help);
}

}  // namespace sixfold::sql
