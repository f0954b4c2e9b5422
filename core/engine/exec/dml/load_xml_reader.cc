#include "core/engine/exec/dml/load_xml_reader.h"

#include <utility>

namespace sixfold::exec {
namespace {

constexpr std::string_view kSpaces = " \t\r\n";
constexpr std::string_view kCdataBegin = "<![CDATA[", kCdataEnd = "]]>";
constexpr std::pair<std::string_view, char> kEntities[] = {
    {"lt", '<'}, {"gt", '>'}, {"amp", '&'}, {"quot", '"'}, {"apos", '\''}};

bool IsSpace(char c) { return kSpaces.contains(c); }

}  // namespace

LoadXmlReader::LoadXmlReader(std::string_view row_tag, std::vector<std::string> names,
                             std::function<std::string()> more)
    : LoadReader(std::move(more)), names_(std::move(names)) {
  if (row_tag.size() > 2 && row_tag.front() == '<' && row_tag.back() == '>')
    row_tag_ = row_tag.substr(1, row_tag.size() - 2);
  for (const std::string& name : names_) values_.try_emplace(name);
}

bool LoadXmlReader::NextRecord(std::vector<LoadField>* fields) {
  if (!FindRecord()) return false;
  fields->clear();
  for (const std::string& name : names_) {
    const std::vector<FieldValue>& values = values_.at(name);
    fields->push_back({values.empty() ? std::string() : values.back().text, values.empty()});
  }
  return true;
}

std::optional<std::string_view> LoadXmlReader::DescribeTruncation() const {
  if (ended_in_markup_) return "the XML ends inside a tag or other markup";
  if (awaits_element_) return "the XML has no elements";
  if (open_roots_ > 0 || open_records_ > 0) return "the XML ends with an unclosed element";
  return std::nullopt;
}

bool LoadXmlReader::FindRecord() {
  while (!AtEnd()) {
    awaits_element_ = root_.empty();
    if (text_[at_] != '<') {
      at_++;
    } else if (!SkipOtherMarkup() && ReadTag()) {
      return true;
    }
  }
  return false;
}

bool LoadXmlReader::SkipOtherMarkup() {
  if (At("<!--")) {
    SkipPast("-->");
  } else if (At(kCdataBegin)) {
    SkipPast(kCdataEnd);
  } else if (At("<?")) {
    SkipPast("?>");
  } else if (At("<!")) {
    SkipPast(">");
  } else {
    return false;
  }
  return true;
}

void LoadXmlReader::SkipPast(std::string_view mark) {
  while (!AtEnd() && !At(mark)) at_++;
  if (!Skip(mark)) ended_in_markup_ = true;
}

bool LoadXmlReader::ReadTag() {
  at_++;
  if (At("/")) return CloseTag();
  std::string element = ReadName();
  depth_++;
  for (auto& [name, values] : values_) {
    while (!values.empty() && values.back().depth > depth_) values.pop_back();
  }
  awaits_element_ = false;
  if (open_roots_ == 0) root_ = element;
  const bool is_root = element == root_;
  const bool is_row = element == row_tag_;
  ReadAttributes(&element);
  if (At("/")) {
    SkipPast(">");
    depth_--;
    return is_row;
  }
  SkipPast(">");
  if (is_root) open_roots_++;
  if (is_row) open_records_++;
  ReadElementText(element);
  return false;
}

bool LoadXmlReader::CloseTag() {
  at_++;
  const std::string element = ReadName();
  SkipPast(">");
  if (depth_ > 0) depth_--;
  if (open_roots_ > 0 && element == root_) open_roots_--;
  const bool is_row = !element.empty() && element == row_tag_;
  if (is_row && open_records_ > 0) open_records_--;
  return is_row;
}

void LoadXmlReader::ReadAttributes(std::string* element) {
  for (SkipSpaces(); !AtEnd() && !At(">") && !At("/"); SkipSpaces()) {
    std::string name = ReadName();
    SkipSpaces();
    if (!At("=")) continue;
    at_++;
    SkipSpaces();
    std::string value;
    if (At("\"") || At("'")) {
      const char quote = text_[at_++];
      value = ReadText({&quote, 1});
      if (!AtEnd()) at_++;
    } else {
      value = ReadText(" \t\r\n>");
    }
    if (*element == "field" && name == "name") {
      *element = std::move(value);
    } else {
      // Attributes get the same depth as child elements, because both are fields of this element.
      AddValue(depth_ + 1, name, std::move(value));
    }
  }
}

void LoadXmlReader::ReadElementText(const std::string& name) {
  SkipSpaces();
  std::string text = ReadText("<");
  while (At(kCdataBegin)) {
    at_ += kCdataBegin.size();
    while (!AtEnd() && !At(kCdataEnd)) text += text_[at_++];
    if (!AtEnd()) at_ += kCdataEnd.size();
    text += ReadText("<");
  }
  AddValue(depth_, name, std::move(text));
}

std::string LoadXmlReader::ReadText(std::string_view ends) {
  std::string text;
  while (!AtEnd() && !ends.contains(text_[at_])) {
    if (text_[at_] == '&') {
      text += ReadEntity();
    } else {
      text += text_[at_++];
    }
  }
  return text;
}

std::string LoadXmlReader::ReadEntity() {
  for (const auto& [name, character] : kEntities) {
    if (EnsureBuffered(name.size() + 2) && text_.compare(at_ + 1, name.size(), name) == 0 &&
        text_[at_ + 1 + name.size()] == ';') {
      at_ += name.size() + 2;
      return {character};
    }
  }
  at_++;
  return "&";
}

std::string LoadXmlReader::ReadName() {
  std::string name;
  while (!AtEnd() && !IsSpace(text_[at_]) && !std::string_view("=/>").contains(text_[at_]))
    name += text_[at_++];
  return name;
}

void LoadXmlReader::SkipSpaces() {
  while (!AtEnd() && IsSpace(text_[at_])) at_++;
}

void LoadXmlReader::AddValue(size_t depth, const std::string& name, std::string text) {
  const auto found = values_.find(name);
  if (text.empty() || found == values_.end()) return;
  std::vector<FieldValue>& values = found->second;
  // These values would be hidden by the new one until they go out of scope.
  while (!values.empty() && values.back().depth >= depth) values.pop_back();
  values.push_back({depth, std::move(text)});
}

}  // namespace sixfold::exec
