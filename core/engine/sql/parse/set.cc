// Parses all forms of SET.
#include "core/engine/sql/parse/grammar.h"
#include "core/engine/sql/program_scope.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::sql {

bool Parser::ParseScope(VariableScope* scope) {
  switch (token_.keyword) {
    case K::kGlobal:
      *scope = VariableScope::kGlobal;
      break;
    case K::kSession:
    case K::kLocal:
      *scope = VariableScope::kSession;
      break;
    case K::kPersist:
      *scope = VariableScope::kPersist;
      break;
    case K::kPersistOnly:
      *scope = VariableScope::kPersistOnly;
      break;
    default:
      return false;
  }
  if (PeekIs(1, T::kEqual) || PeekIs(1, T::kAssign) || PeekIs(1, T::kDot)) return false;
  Advance();
  return true;
}

Statement* Parser::ParseSet() {
  const uint32_t begin = token_.begin;
  Expect(K::kSet);
  Statement* statement = nullptr;
  // After SET, these words start special statements. A local variable with such a name must be
  // quoted with backticks.
  if (program_ != nullptr && (Is(K::kPassword) || Is(K::kNames)) &&
      (PeekIs(1, T::kEqual) || PeekIs(1, T::kAssign)) &&
      program_->FindVariable(lexer_.TextOf(token_))) {
    throw MakeError(ErrorCode::kSpBadVarShadow, lexer_.TextOf(token_));
  }
  if (Is(K::kPassword) && !PeekIs(1, T::kDot)) {
    statement = ParseSetPassword();
  } else if (Is(K::kRole) && !PeekIs(1, T::kEqual) && !PeekIs(1, T::kAssign)) {
    statement = ParseSetRole();
  } else if (Is(K::kDefault)) {
    SetDefaultRoleStatement* set = New<SetDefaultRoleStatement>();
    Advance();
    Expect(K::kRole);
    if (Accept(K::kNone)) {
      set->choice = RoleChoice::kNone;
    } else if (Accept(K::kAll)) {
      set->choice = RoleChoice::kAll;
    } else {
      set->choice = RoleChoice::kList;
      set->roles = AccountList();
    }
    Expect(K::kTo);
    set->accounts = AccountList();
    statement = Finish(set);
  } else if (Is(K::kResource) && PeekIs(1, K::kGroup)) {
    statement = Unsupported("SET RESOURCE GROUP");
  } else if (Is(K::kTransaction) && !PeekIs(1, T::kEqual)) {
    statement = ParseSetTransaction(VariableScope::kDefault);
  } else {
    SetVariablesStatement* set = New<SetVariablesStatement>();
    VariableScope scope = VariableScope::kDefault;
    if ((Is(K::kGlobal) || Is(K::kSession) || Is(K::kLocal)) && PeekIs(1, K::kTransaction) &&
        (PeekIs(2, K::kIsolation) || PeekIs(2, K::kRead))) {
      ParseScope(&scope);
      statement = ParseSetTransaction(scope);
    } else {
      do {
        ParseSetItem(set, &scope);
      } while (Accept(T::kComma));
      statement = Finish(set);
    }
  }
  statement->span.begin = begin;
  return statement;
}

// Parses INSTALL and UNINSTALL. Sixfold loads no plugins or components. The only supported
// component, validate_password, is built in and is enabled by a system variable.
Statement* Parser::ParseInstall() {
  const bool installs = Is(K::kInstall);
  const bool is_known = PeekIs(1, K::kComponent) && PeekIs(2, T::kString) &&
                        lexer_.Value(Peek(2), arena_) == "file://component_validate_password";
  if (!is_known) return Unsupported(installs ? "INSTALL PLUGIN" : "UNINSTALL PLUGIN");
  SetVariablesStatement* set = New<SetVariablesStatement>();
  set->written_as = installs ? SetVariablesStatement::WrittenAs::kInstallComponent
                             : SetVariablesStatement::WrittenAs::kUninstallComponent;
  Literal* value = New<Literal>();
  value->type = LiteralType::kString;
  value->text = installs ? "ON" : "OFF";
  for (int words = 0; words < 3; ++words) Advance();
  Add(&set->items, SetItem{.scope = VariableScope::kPersist,
                           .name = "sixfold_validate_password",
                           .value = Finish(value)});
  return Finish(set);
}

// Parses the target of a SET item: [base.]name or, in a stored program, a local variable or
// NEW.column.
void Parser::ParseSetVariableName(SetItem* item) {
  ColumnReference name;
  name.column = AnyWord();
  if (Accept(T::kDot)) {
    name.table = name.column;
    name.column = AnyWord();
  }
  item->base = name.table;
  item->name = name.column;
  if (program_ == nullptr || item->is_atat || item->scope != VariableScope::kDefault) return;
  const Parameter* variable = name.table.empty() ? ResolveLocalVariable(name.column, token_.begin)
                                                 : ResolveTriggerColumn(name);
  if (variable == nullptr) return;
  if (program_->program()->variables[variable->ordinal].kind == VariableKind::kOldColumn) {
    throw MakeError(ErrorCode::kTrgCantChangeRow, "OLD", "");
  }
  program_->program()->variables[variable->ordinal].assigned = true;
  item->target = SetTarget::kLocalVariable;
  item->slot = variable->ordinal;
}

// Parses one SET item. A scope keyword also applies to the items that follow it, as in SET GLOBAL a
// = 1, b = 2; `scope` carries it from one item to the next.
void Parser::ParseSetItem(SetVariablesStatement* set, VariableScope* scope) {
  SetItem item;
  if (Is(T::kUserVariable)) {
    item.target = SetTarget::kUserVariable;
    item.name = UserVariableName();
    if (!Accept(T::kEqual)) Expect(T::kAssign);
    RequireAssignable(item.name);
    item.value = ParseExpr();
    Add(&set->items, item);
    return;
  }
  if (Is(K::kNames) && !PeekIs(1, T::kDot)) {
    Advance();
    if (Is(T::kEqual)) SyntaxError();
    item.target = SetTarget::kNames;
    if (!Accept(K::kDefault)) item.charset = WarnIfDeprecatedCharset(CharsetName());
    if (Accept(K::kCollate)) item.collation = WarnIfDeprecatedCollation(CollationName());
    Add(&set->items, item);
    return;
  }
  if (Is(K::kCharset) || ((Is(K::kCharacter) || Is(K::kChar)) && PeekIs(1, K::kSet))) {
    if (!Accept(K::kCharset)) {
      Advance();
      Advance();
    }
    item.target = SetTarget::kCharset;
    if (!Accept(K::kDefault)) item.charset = CharsetName();
    Add(&set->items, item);
    return;
  }
  if (Accept(T::kAtAt)) {
    item.is_atat = true;
    const Keyword scope = LookUpKeyword(lexer_.TextOf(token_));
    const bool is_scope = scope == K::kGlobal || scope == K::kSession || scope == K::kLocal ||
                          scope == K::kPersist || scope == K::kPersistOnly;
    if (is_scope && PeekIs(1, T::kDot)) {
      token_.keyword = scope;
      item.scope = scope == K::kGlobal        ? VariableScope::kGlobal
                   : scope == K::kPersist     ? VariableScope::kPersist
                   : scope == K::kPersistOnly ? VariableScope::kPersistOnly
                                              : VariableScope::kSession;
      Advance();
      Advance();
    }
  } else {
    if (ParseScope(&item.scope)) {
      *scope = item.scope;
    } else {
      item.scope = *scope;
    }
    if (Accept(T::kAtAt)) item.is_atat = true;
    const bool default_cache = Is(K::kDefault) && PeekIs(1, T::kDot);
    if (!IsIdentifier() && !default_cache) SyntaxError();
  }
  ParseSetVariableName(&item);
  if (item.target == SetTarget::kSystemVariable) WarnIfDeprecatedVariable(item.name);
  if (!Accept(T::kEqual)) Expect(T::kAssign);
  if (item.target == SetTarget::kLocalVariable && Is(K::kDefault) && !PeekIs(1, T::kLeftParen)) {
    SyntaxError();
  }
  item.value = ParseSetValue();
  Add(&set->items, item);
}

// Parses the value of a SET item. Returns null for DEFAULT.
Expression* Parser::ParseSetValue() {
  const bool alone = PeekIs(1, T::kComma) || PeekIs(1, T::kEnd) || PeekIs(1, T::kSemicolon);
  switch (token_.keyword) {
    case K::kDefault:
      if (!alone) break;
      Advance();
      return nullptr;
    case K::kOn:
    case K::kAll:
    case K::kBinary:
    case K::kRow:
    case K::kSystem: {
      if (!alone) break;
      Literal* literal = New<Literal>();
      literal->type = LiteralType::kString;
      literal->text = InfoOf(token_.keyword).text;
      Advance();
      return Finish(literal);
    }
    default:
      break;
  }
  return ParseExpr();
}

// Parses SET PASSWORD, starting at the keyword PASSWORD.
Statement* Parser::ParseSetPassword() {
  SetPasswordStatement* set = New<SetPasswordStatement>();
  Expect(K::kPassword);
  if (Accept(K::kFor)) {
    set->has_account = true;
    set->account = Account();
  }
  if (Accept(K::kTo)) {
    Expect(K::kRandom);
    set->to_random = true;
  } else {
    if (!Accept(T::kEqual)) Expect(T::kAssign);
    set->password = String();
  }
  if (Accept(K::kReplace)) {
    set->has_current_password = true;
    set->current_password = String();
  }
  if (Accept(K::kRetain)) {
    Expect(K::kCurrent, K::kPassword);
    set->retain_current = true;
  }
  return Finish(set);
}

// Parses SET ROLE, starting at the keyword ROLE.
Statement* Parser::ParseSetRole() {
  SetRoleStatement* set = New<SetRoleStatement>();
  Expect(K::kRole);
  set->choice = ParseRoleChoice(&set->roles);
  return Finish(set);
}

// Parses DEFAULT, NONE, ALL [EXCEPT roles] or a list of roles.
RoleChoice Parser::ParseRoleChoice(List<AccountName>* roles) {
  if (Accept(K::kDefault)) return RoleChoice::kDefault;
  if (Accept(K::kNone)) return RoleChoice::kNone;
  const bool all = Accept(K::kAll);
  if (all && !Accept(K::kExcept)) return RoleChoice::kAll;
  *roles = AccountList();
  return all ? RoleChoice::kAllExcept : RoleChoice::kList;
}

}  // namespace sixfold::sql
