// Splits the input of LOAD DATA into records and fields. See load_xml_reader.h for LOAD XML.
#pragma once

#include <array>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/engine/sql/ast/select.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {

/// One field of an input record, with quotes and escape sequences already processed.
struct LoadField {
  std::string text;
  bool is_null = false;
};

/// The base class of the record parsers. It buffers input that arrives in chunks.
class LoadReader {
 public:
  /// `more` returns the next chunk of input, or an empty string at the end.
  explicit LoadReader(std::function<std::string()> more) : more_(std::move(more)) {}
  virtual ~LoadReader() = default;

  /// Reads the next record into `fields`. Returns false at the end of the input.
  virtual bool NextRecord(std::vector<LoadField>* fields) = 0;
  /// Skips one record, as counted by IGNORE n LINES.
  virtual void SkipRecord() = 0;
  /// If the format shows that the end of the input is missing, returns a phrase that says how, such
  /// as "the XML has no elements". Call it after NextRecord() has returned false.
  virtual std::optional<std::string_view> DescribeTruncation() const { return std::nullopt; }
  bool AtEnd() { return !EnsureBuffered(1); }

 protected:
  /// Reads input until at least `bytes` unread bytes are buffered. Returns false if the input ends
  /// first.
  bool EnsureBuffered(size_t bytes) { return text_.size() - at_ >= bytes || ReadMore(bytes); }
  /// Returns true if `mark` is not empty and the unread input starts with it.
  bool At(std::string_view mark);
  /// Consumes `mark` and returns true if the unread input starts with it.
  bool Skip(std::string_view mark);

  std::string text_;
  /// The offset of the first unread byte in `text_`.
  size_t at_ = 0;

 private:
  bool ReadMore(size_t bytes);

  std::function<std::string()> more_;
  bool finished_ = false;
};

/// Parses delimited or fixed-width text according to the FIELDS and LINES clauses.
class LoadDataReader final : public LoadReader {
 public:
  /// `widths` has one element per field of a record. Its values are used only for the fixed-row
  /// format.
  LoadDataReader(const sql::FileFormat& format, const types::Charset& charset,
                 std::vector<size_t> widths, std::function<std::string()> more);

  bool NextRecord(std::vector<LoadField>* fields) override;
  void SkipRecord() override;

 private:
  /// Skips past the next LINES STARTING BY prefix, if the format has one. Returns false at the end
  /// of the input.
  bool FindLineStart();
  /// Appends the buffered bytes up to the next one in `special_` to `field`.
  void ReadOrdinaryBytes(LoadField* field);
  /// Reads one field. Returns true if it is the last field of the record.
  bool ReadField(LoadField* field);
  /// Reads the rest of a quoted field. Returns true if it is the last field of the record.
  bool ReadEnclosed(LoadField* field);
  void ReadFixedRecord(std::vector<LoadField>* fields);
  /// Reads one character or escape sequence and appends its value to `to`. Returns true if it was
  /// the escape sequence for NULL (\N).
  bool ReadCharacter(std::string* to);

  sql::FileFormat format_;  // If `lines_terminated` is empty, a record ends after its last field.
  const types::Charset& charset_;
  const std::vector<size_t> widths_;
  /// True for each byte that can start a delimiter, an escape sequence, or a character whose other
  /// bytes can look like one.
  std::array<bool, 256> special_ = {};
};

}  // namespace sixfold::exec
