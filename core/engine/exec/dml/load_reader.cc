#include "core/engine/exec/dml/load_reader.h"

#include <algorithm>

#include "core/engine/exec/file_format.h"

namespace sixfold::exec {

namespace {

char Unescaped(char letter) {
  constexpr std::string_view kLetters = "0bnrtZ";
  constexpr char kUnescaped[] = {'\0', '\b', '\n', '\r', '\t', '\x1a'};
  const size_t at = kLetters.find(letter);
  return at == std::string_view::npos ? letter : kUnescaped[at];
}

/// Returns an empty field at `position`. It reuses the memory of the previous record's field.
LoadField* ClearedField(std::vector<LoadField>* fields, size_t position) {
  if (position == fields->size()) return &fields->emplace_back();
  LoadField& field = (*fields)[position];
  field.text.clear();
  field.is_null = false;
  return &field;
}

}  // namespace

bool LoadReader::ReadMore(size_t bytes) {
  while (text_.size() - at_ < bytes && !finished_) {
    if (at_ > 0) {
      text_.erase(0, at_);
      at_ = 0;
    }
    const std::string piece = more_();
    finished_ = piece.empty();
    text_ += piece;
  }
  return text_.size() - at_ >= bytes;
}

bool LoadReader::At(std::string_view mark) {
  if (mark.empty() || !EnsureBuffered(mark.size()) || text_[at_] != mark.front()) return false;
  return mark.size() == 1 || text_.compare(at_, mark.size(), mark) == 0;
}

bool LoadReader::Skip(std::string_view mark) {
  if (!At(mark)) return false;
  at_ += mark.size();
  return true;
}

LoadDataReader::LoadDataReader(const sql::FileFormat& format, const types::Charset& charset,
                               std::vector<size_t> widths, std::function<std::string()> more)
    : LoadReader(std::move(more)), format_(format), charset_(charset), widths_(std::move(widths)) {
  if (format_.lines_terminated == format_.fields_terminated) format_.lines_terminated = {};
  // As in CSV, a quote that is also the escape character escapes only itself. ReadEnclosed()
  // handles that.
  if (format_.fields_escaped == format_.fields_enclosed) format_.fields_escaped = {};
  for (const std::string_view mark : {format_.fields_terminated, format_.lines_terminated,
                                      format_.fields_enclosed, format_.fields_escaped}) {
    if (!mark.empty()) special_[static_cast<uint8_t>(mark.front())] = true;
  }
  if (charset.kind == types::CharsetKind::kMultiByte)
    std::fill(special_.begin() + 0x80, special_.end(), true);
}

void LoadDataReader::SkipRecord() {
  std::vector<LoadField> fields;
  if (format_.lines_terminated.empty()) return (void)NextRecord(&fields);
  for (std::string skipped; !AtEnd() && !Skip(format_.lines_terminated); skipped.clear())
    ReadCharacter(&skipped);
}

bool LoadDataReader::FindLineStart() {
  if (format_.lines_starting.empty()) return !AtEnd();
  for (; !AtEnd(); at_++) {
    if (Skip(format_.lines_starting)) return true;
  }
  return false;
}

bool LoadDataReader::ReadCharacter(std::string* to) {
  if (EnsureBuffered(format_.fields_escaped.size() + 1) && Skip(format_.fields_escaped)) {
    to->push_back(Unescaped(text_[at_++]));
    return to->back() == 'N';
  }
  EnsureBuffered(charset_.mbmaxlen);
  for (size_t left = AtomicCharacterBytes(charset_, std::string_view(text_).substr(at_)); left > 0;
       --left)
    to->push_back(text_[at_++]);
  return false;
}

void LoadDataReader::ReadOrdinaryBytes(LoadField* field) {
  const char* const begin = text_.data() + at_;
  const char* const end = std::find_if(begin, begin + (text_.size() - at_), [this](char byte) {
    return special_[static_cast<uint8_t>(byte)];
  });
  const auto bytes = static_cast<size_t>(end - begin);
  if (bytes == 0) return;
  field->text.append(begin, bytes);
  field->is_null = false;
  at_ += bytes;
}

bool LoadDataReader::ReadEnclosed(LoadField* field) {
  for (ReadOrdinaryBytes(field); !AtEnd(); ReadOrdinaryBytes(field)) {
    if (!Skip(format_.fields_enclosed)) {
      field->is_null = ReadCharacter(&field->text) && field->text.size() == 1;
      continue;
    }
    if (!Skip(format_.fields_enclosed)) {  // A doubled quote stands for one literal quote.
      if (AtEnd() || Skip(format_.lines_terminated)) return true;
      if (Skip(format_.fields_terminated)) return false;
    }
    field->text += format_.fields_enclosed;
    field->is_null = false;
  }
  // The quote was never closed, so it is part of the data.
  field->text.insert(0, format_.fields_enclosed);
  return true;
}

bool LoadDataReader::ReadField(LoadField* field) {
  if (Skip(format_.fields_enclosed)) return ReadEnclosed(field);
  bool last = true;
  while (last) {
    ReadOrdinaryBytes(field);
    if (AtEnd() || Skip(format_.lines_terminated)) break;
    last = !Skip(format_.fields_terminated);
    if (last) field->is_null = ReadCharacter(&field->text) && field->text.size() == 1;
  }
  field->is_null |= !format_.fields_enclosed.empty() && field->text == "NULL";
  return last;
}

void LoadDataReader::ReadFixedRecord(std::vector<LoadField>* fields) {
  const auto line_continues = [this] { return !AtEnd() && !At(format_.lines_terminated); };
  while (fields->size() < widths_.size() && line_continues()) {
    const size_t width = widths_[fields->size()];
    std::string& text = fields->emplace_back().text;
    while (text.size() < width && line_continues()) ReadCharacter(&text);
  }
  if (format_.lines_terminated.empty()) return;
  if (line_continues())
    fields->emplace_back();  // Add a field so that the caller reports the extra data.
  SkipRecord();
}

bool LoadDataReader::NextRecord(std::vector<LoadField>* fields) {
  if (!FindLineStart()) return false;
  if (HasFixedRows(format_)) {
    fields->clear();
    ReadFixedRecord(fields);
    return true;
  }
  size_t count = 0;
  // Surplus fields are only reported, so they share one element.
  while (!ReadField(ClearedField(fields, std::min(count++, widths_.size())))) {
    if (count != widths_.size()) continue;
    // A separator may follow the last field.
    if (format_.lines_terminated.empty() || AtEnd() || Skip(format_.lines_terminated)) break;
  }
  fields->resize(std::min(count, widths_.size() + 1));
  return true;
}

}  // namespace sixfold::exec
