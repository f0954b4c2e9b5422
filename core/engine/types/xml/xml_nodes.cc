#include "core/engine/types/xml/xml_nodes.h"

#include <fmt/format.h>

namespace sixfold::types {
namespace {

using std::string_view;

constexpr string_view kCommentBegin = "<!--", kCommentEnd = "-->";
constexpr string_view kCdataBegin = "<![CDATA[", kCdataEnd = "]]>";
constexpr string_view kSpaces = " \t\r\n";

bool BeginsName(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c == ':' ||
         static_cast<unsigned char>(c) >= 0x80;
}

bool ContinuesName(char c) {
  return BeginsName(c) || (c >= '0' && c <= '9') || c == '-' || c == '.';
}

// A token inside a tag.
struct Token {
  enum class Kind : uint8_t { kEnd, kName, kString, kMark, kUnknown };
  Kind kind = Kind::kEnd;
  char mark = 0;  // For kMark, one of the characters <>/=?!.
  string_view text;

  bool Is(char c) const { return kind == Kind::kMark && mark == c; }
  std::string Describe() const {
    switch (kind) {
      case Kind::kEnd:
        return "END-OF-INPUT";
      case Kind::kName:
        return "IDENT";
      case Kind::kString:
        return "STRING";
      case Kind::kMark:
        return fmt::format("'{}'", mark);
      default:
        return "unknown token";
    }
  }
};

class XmlReader {
 public:
  XmlReader(string_view xml, std::vector<XmlNode>* nodes) : xml_(xml), nodes_(nodes) {}

  bool Read() {
    nodes_->clear();
    Open(XmlNode::Kind::kElement, xml_.substr(0, 0), 0);
    while (at_ < xml_.size()) {
      if (!ReadNext()) return false;
    }
    if (open_ != 0) return Fail("unexpected END-OF-INPUT");
    (*nodes_)[0].end = xml_.size();
    return true;
  }

  std::string Error() const {
    size_t line = 1, line_begin = 0;
    for (size_t i = 0; i < at_; ++i) {
      if (xml_[i] != '\n') continue;
      line++;
      line_begin = i;
    }
    return fmt::format("parse error at line {} pos {}: {}", line, at_ - line_begin + 1, error_);
  }

 private:
  bool Fail(std::string error) {
    error_ = std::move(error);
    return false;
  }

  bool ReadNext() {
    const string_view rest = xml_.substr(at_);
    if (rest.starts_with(kCommentBegin)) {
      at_ = EndOf(kCommentEnd, kCommentBegin.size());
      return true;
    }
    if (rest.starts_with(kCdataBegin)) {
      const size_t begin = at_ + kCdataBegin.size();
      at_ = EndOf(kCdataEnd, kCdataBegin.size());
      const size_t end = xml_.substr(0, at_).ends_with(kCdataEnd) ? at_ - kCdataEnd.size() : at_;
      AddText(begin, end);
      return true;
    }
    if (rest[0] == '<') return ReadTag();
    const size_t begin = at_;
    at_ = std::min(xml_.find('<', at_), xml_.size());
    AddText(begin, at_);
    return true;
  }

  // Returns the offset just past the next `mark`, searching from at_ + skipped. Returns the end of
  // the input if there is none.
  size_t EndOf(string_view mark, size_t skipped) const {
    const size_t found = xml_.find(mark, at_ + skipped);
    return found == string_view::npos ? xml_.size() : found + mark.size();
  }

  Token Next() {
    at_ = std::min(xml_.find_first_not_of(kSpaces, at_), xml_.size());
    if (at_ == xml_.size()) return {};
    const size_t begin = at_;
    const char c = xml_[at_];
    if (string_view("<>/=?!").find(c) != string_view::npos) {
      at_++;
      return {Token::Kind::kMark, c, xml_.substr(begin, 1)};
    }
    if (c == '"' || c == '\'') {
      const size_t end = std::min(xml_.find(c, begin + 1), xml_.size());
      at_ = std::min(end + 1, xml_.size());
      return {Token::Kind::kString, 0, xml_.substr(begin + 1, end - begin - 1)};
    }
    if (!BeginsName(c)) return {Token::Kind::kUnknown, 0, {}};
    while (at_ < xml_.size() && ContinuesName(xml_[at_])) at_++;
    return {Token::Kind::kName, 0, xml_.substr(begin, at_ - begin)};
  }

  bool ReadTag() {
    const size_t begin = at_++;
    Token token = Next();
    if (token.Is('/')) {
      token = Next();
      if (token.kind != Token::Kind::kName)
        return Fail(token.Describe() + " unexpected (ident wanted)");
      if (!IsOpen(token.text) || !End(Next())) return false;
      CloseLast(at_);
      return true;
    }
    const bool is_declaration = token.Is('!'), is_instruction = token.Is('?');
    if (is_declaration || is_instruction) token = Next();
    if (token.kind != Token::Kind::kName)
      return Fail(token.Describe() + " unexpected (ident or '/' wanted)");
    if (is_declaration || is_instruction) return SkipDeclaration(is_instruction);
    Open(XmlNode::Kind::kElement, token.text, begin);
    if (!ReadAttributes(&token)) return false;
    const bool is_empty = token.Is('/');
    if (is_empty) token = Next();
    if (!End(token)) return false;
    if (is_empty) CloseLast(at_);
    return true;
  }

  bool End(const Token& token) {
    return token.Is('>') || Fail(token.Describe() + " unexpected ('>' wanted)");
  }

  bool ReadAttributes(Token* token) {
    *token = Next();
    while (token->kind == Token::Kind::kName) {
      Open(XmlNode::Kind::kAttribute, token->text, NameBegin(*token));
      const size_t name_end = at_;
      *token = Next();
      if (token->Is('=')) {
        *token = Next();
        if (token->kind != Token::Kind::kName && token->kind != Token::Kind::kString)
          return Fail(token->Describe() + " unexpected (ident or string wanted)");
        AddText(NameBegin(*token), NameBegin(*token) + token->text.size());
        CloseLast(at_);
        *token = Next();
      } else {
        CloseLast(name_end);
      }
    }
    return true;
  }

  size_t NameBegin(const Token& token) const {
    return static_cast<size_t>(token.text.data() - xml_.data());
  }

  // Skips a processing instruction (<?xml ...?>) or a declaration (<!DOCTYPE ... [ ... ]>).
  bool SkipDeclaration(bool is_instruction) {
    if (is_instruction) {
      const size_t end = xml_.find("?>", at_);
      at_ = end == string_view::npos ? xml_.size() : end + 2;
      return end != string_view::npos || Fail("unexpected END-OF-INPUT");
    }
    int depth = 0;
    for (; at_ < xml_.size(); at_++) {
      if (xml_[at_] == '<') depth++;
      if (xml_[at_] == '>' && depth-- == 0) return ++at_, true;
    }
    return Fail("unexpected END-OF-INPUT");
  }

  void Open(XmlNode::Kind kind, string_view name, size_t begin) {
    nodes_->push_back({kind, open_, name, begin, begin});
    open_ = static_cast<uint32_t>(nodes_->size() - 1);
  }

  void AddText(size_t begin, size_t end) {
    if (begin < end)
      nodes_->push_back({XmlNode::Kind::kText, open_, xml_.substr(begin, end - begin), begin, end});
  }

  void CloseLast(size_t end) {
    XmlNode& node = (*nodes_)[open_];
    node.end = end;
    open_ = node.parent;
  }

  bool IsOpen(string_view name) {
    const string_view wanted = (*nodes_)[open_].text;
    if (open_ == 0) return Fail(fmt::format("'</{}>' unexpected (END-OF-INPUT wanted)", name));
    return name == wanted || Fail(fmt::format("'</{}>' unexpected ('</{}>' wanted)", name, wanted));
  }

  string_view xml_;
  std::vector<XmlNode>* nodes_;
  size_t at_ = 0;
  uint32_t open_ = 0;
  std::string error_;
};

}  // namespace

bool ParseXml(string_view xml, std::vector<XmlNode>* nodes, std::string* error) {
  XmlReader reader(xml, nodes);
  if (reader.Read()) return true;
  *error = reader.Error();
  return false;
}

}  // namespace sixfold::types
