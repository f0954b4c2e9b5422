// LoadReader: cuts the text of LOAD DATA into records and fields; load_xml_reader.h does LOAD
// XML's.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/sql/ast/select.h"
#include "core/types/text/charset.h"

namespace sixfold::exec {

struct LoadField {
  std::string text;
  bool is_null = false;
};

class LoadReader {
 public:
  /// `more` gives the next piece of the text; empty at its end.
  explicit LoadReader(std::function<std::string()> more) : more_(std::move(more)) {}
  virtual ~LoadReader() = default;

  /// False at the end.
  virtual bool NextRecord(std::vector<LoadField>* fields) = 0;
  /// What IGNORE n LINES counts.
  virtual void SkipRecord() = 0;

 protected:
  /// Makes at least `bytes` bytes of text available, if there are so many.
  bool Have(size_t bytes);
  bool At(std::string_view mark);
  /// Goes past the mark where it is next.
  bool Skip(std::string_view mark);
  bool AtEnd() { return !Have(1); }

  std::string text_;
  size_t at_ = 0;

 private:
  std::function<std::string()> more_;
  bool finished_ = false;
};

class LoadDataReader final : public LoadReader {
 public:
  /// `widths`: one for each field of a record; their values count where rows are fixed.
  LoadDataReader(const sql::FileFormat& format, const types::Charset& charset,
                 std::vector<size_t> widths, std::function<std::string()> more);

  bool NextRecord(std::vector<LoadField>* fields) override;
  void SkipRecord() override;

 private:
  bool FindLineStart();
  /// Reads one field; true when the record ends with it.
  bool ReadField(LoadField* field);
  bool ReadEnclosed(LoadField* field);
  void ReadFixedRecord(std::vector<LoadField>* fields);
  /// Appends a character, or what an escape stands for; true for that of NULL.
  bool ReadCharacter(std::string* to);

  sql::FileFormat format_;  // without lines_terminated a record ends with its last field
  const types::Charset& charset_;
  const std::vector<size_t> widths_;
};

}  // namespace sixfold::exec
