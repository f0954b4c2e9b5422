// Reads weights from the files in tables/, which are compiled into the program. They match MySQL
// 8.0 and consist of:
// - the Default Unicode Collation Element Table in versions 4.0.0 (unicode.txt), 5.2.0
//   (unicode_520.txt) and 9.0.0 (0900.txt);
// - one tailoring of such a table for each language;
// - general.txt, for the _general_ci collations.
//
// test/tools/write_weight_tables.py generates the files. Index keys consist of these weights, so a
// table must never change.
//
// Each line of a table has one of the following forms. Numbers are hexadecimal, and code points are
// in ascending order.
//
//   @NAME                  first line only: inherit all other entries from table NAME
//   E6 1C47.1CAA 20.20 4   a character and its weights on each level; "-" means none
//   0=8 - - -              a range of characters that all have these weights
//   4E00-7FFF FB40.CE00    a range in which the last primary weight grows by 1 per character
//   63+68 EE2              a contraction
#include <algorithm>
#include <charconv>

#include "core/base/check.h"
#include "core/engine/types/weights/weight_source.h"
#include "core/engine/types/weights/weight_table_text.h"

namespace sixfold::types {
namespace {

/// Returns the text before the first `separator`, and removes both from `*text`.
std::string_view TakeUntil(char separator, std::string_view* text) {
  const std::string_view taken = text->substr(0, text->find(separator));
  text->remove_prefix(std::min(taken.size() + 1, text->size()));
  return taken;
}

uint32_t TakeHexadecimal(std::string_view* text) {
  uint32_t number = 0;
  const auto read = std::from_chars(text->data(), text->data() + text->size(), number, 16);
  CHECK(read.ec == std::errc(), "weight table: expected a hexadecimal number at '{}'", *text);
  text->remove_prefix(static_cast<size_t>(read.ptr - text->data()));
  return number;
}

/// Parses hexadecimal numbers delimited by `separator` and appends them to `out`.
template <typename List>
void AppendNumbers(std::string_view text, char separator, List* out) {
  while (!text.empty()) {
    std::string_view number = TakeUntil(separator, &text);
    out->push_back(static_cast<typename List::value_type>(TakeHexadecimal(&number)));
  }
}

void AppendLevels(std::string_view text, LevelWeights* out) {
  for (std::vector<uint16_t>& level : *out) {
    const std::string_view weights = TakeUntil(' ', &text);
    if (weights != "-") AppendNumbers(weights, '.', &level);
  }
}

class WeightTable final : public WeightSource {
 public:
  explicit WeightTable(std::string_view name) {
    std::string_view text = WeightTableText(name);
    CHECK(!text.empty(), "weight table {} does not exist", name);
    if (text.starts_with('@')) base_ = OpenWeightTable(TakeUntil('\n', &text).substr(1));
    if (base_ != nullptr) contractions_ = base_->ReadContractions();
    while (!text.empty()) ReadLine(TakeUntil('\n', &text));
  }

  void AppendWeights(char32_t character, LevelWeights* out) const override {
    const auto run = std::ranges::lower_bound(runs_, character, {}, &Run::last);
    if (run == runs_.end() || character < run->first) {
      CHECK(base_ != nullptr, "weight table has no entry for U+{:X}", uint32_t{character});
      return base_->AppendWeights(character, out);
    }
    AppendLevels(run->weights, out);
    if (run->counts_up) (*out)[0].back() += character - run->first;
  }

  Contractions ReadContractions() const override { return contractions_; }

 private:
  /// A range of characters. Its weights are parsed on demand, because most are never needed.
  struct Run {
    char32_t first = 0, last = 0;
    bool counts_up = false;
    std::string_view weights;
  };

  void ReadLine(std::string_view line) {
    std::string_view characters = TakeUntil(' ', &line);
    if (characters.contains('+')) {
      std::u32string text;
      AppendNumbers(characters, '+', &text);
      CHECK_LE(text.size(), kMaxContractionChars);
      return AppendLevels(line, &contractions_[text]);
    }
    Run run{.weights = line};
    run.first = run.last = TakeHexadecimal(&characters);
    if (!characters.empty()) {
      run.counts_up = characters[0] == '-';
      characters.remove_prefix(1);
      run.last = TakeHexadecimal(&characters);
    }
    runs_.push_back(run);
  }

  std::unique_ptr<WeightSource> base_;
  std::vector<Run> runs_;
  Contractions contractions_;
};

}  // namespace

std::unique_ptr<WeightSource> OpenWeightTable(std::string_view name) {
  return std::make_unique<WeightTable>(name);
}

}  // namespace sixfold::types
