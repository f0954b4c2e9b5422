// Parses the input of LOAD XML.
//
// A record is an element with a given name. Its fields are matched to columns by name, and a
// missing field is NULL. These forms are accepted:
//
//   <row id="1" name="a"/>
//   <row><id>1</id><name>a</name></row>
//   <row><field name="id">1</field><field name="name">a</field></row>
//
// The parser follows these rules of MySQL:
// - A record inherits the values that precede it in the enclosing elements.
// - If several values have the same name, the last one is used.
// - An empty value counts as missing.
// - Leading whitespace in the text of an element is ignored.
// - Elements do not have to be closed, or closed in order.
//
// Unlike MySQL, the parser notices truncation: the input must not end inside a tag or other markup,
// before its first element, or before the end tag of a record or an outermost element.
#pragma once

#include <map>

#include "core/engine/exec/dml/load_reader.h"

namespace sixfold::exec {

/// A LoadReader for the XML formats described above.
class LoadXmlReader final : public LoadReader {
 public:
  /// `row_tag` is the record element including its angle brackets, such as "<row>". `names` lists
  /// the fields of a record in order.
  LoadXmlReader(std::string_view row_tag, std::vector<std::string> names,
                std::function<std::string()> more);

  bool NextRecord(std::vector<LoadField>* fields) override;
  void SkipRecord() override { FindRecord(); }
  std::optional<std::string_view> DescribeTruncation() const override;

 private:
  struct FieldValue {
    size_t depth = 0;
    std::string text;
  };

  /// Advances past the end of the next record. Returns false if there are no more records.
  bool FindRecord();
  /// Reads a start or end tag, beginning at its '<'. Returns true if the tag ends a record.
  bool ReadTag();
  /// Reads an end tag. Returns true if it ends a record.
  bool CloseTag();
  void ReadAttributes(std::string* element);
  void ReadElementText(const std::string& name);
  /// Reads text up to, but not including, the first character that is in `ends`. Entities are
  /// replaced by their characters.
  std::string ReadText(std::string_view ends);
  std::string ReadName();
  std::string ReadEntity();
  void SkipSpaces();
  void SkipPast(std::string_view mark);
  /// Skips a comment, CDATA section, processing instruction or declaration. Returns false if the
  /// input is at an element tag instead.
  bool SkipOtherMarkup();
  void AddValue(size_t depth, const std::string& name, std::string text);

  /// The name of the record element without brackets. Empty if the tag was malformed.
  std::string row_tag_;
  std::vector<std::string> names_;
  size_t depth_ = 0;
  std::string root_;       // The name of the current outermost element.
  size_t open_roots_ = 0;  // The number of open elements with that name.
  size_t open_records_ = 0;
  bool awaits_element_ = false;  // True if there was input, but no element yet.
  bool ended_in_markup_ = false;
  /// The values of each name in `names_`, by ascending depth. The last one is current.
  std::map<std::string, std::vector<FieldValue>> values_;
};

}  // namespace sixfold::exec
