// The sort orders that collations had in earlier versions of Sixfold. Index keys consist of a
// collation's weights, so a column keeps the collation version that it was created with until ALTER
// TABLE ... FORCE rebuilds it. The catalog stores the collation's ID plus 1024 for each version
// that precedes the column's version.
//
// Existing entries must never change. Add a new version after the other versions of its collation.
#include <algorithm>
#include <vector>

#include "core/engine/types/text/collation.h"
#include "core/engine/types/text/collation_ops.h"

namespace sixfold::types {
namespace {

constexpr uint32_t kVersionStride = 1024;

/// The implementations that the eight-bit collations used before they had their own weight tables.
constexpr struct {
  std::string_view name;
  const CollationOps* ops;
  const char* locale = "";
  uint8_t levels = 1;
} kEightBitVersions[] = {
    {"armscii8_general_ci", &kIcuGeneralOps},
    {"cp1250_general_ci", &kIcuGeneralOps},
    {"cp1250_croatian_ci", &kIcuOps, "hr"},
    {"cp1250_polish_ci", &kIcuOps, "pl"},
    {"cp1251_general_ci", &kIcuGeneralOps},
    {"cp1251_bulgarian_ci", &kIcuOps, "bg"},
    {"cp1251_ukrainian_ci", &kIcuOps, "uk"},
    {"cp1251_general_cs", &kIcuOps, "ru", 3},
    {"cp1256_general_ci", &kIcuGeneralOps},
    {"cp1257_general_ci", &kIcuGeneralOps},
    {"cp1257_lithuanian_ci", &kIcuOps, "lt"},
    {"cp850_general_ci", &kIcuGeneralOps},
    {"cp852_general_ci", &kIcuGeneralOps},
    {"cp866_general_ci", &kIcuGeneralOps},
    {"greek_general_ci", &kIcuGeneralOps},
    {"hebrew_general_ci", &kIcuGeneralOps},
    {"hp8_english_ci", &kIcuGeneralOps},
    {"koi8r_general_ci", &kIcuGeneralOps},
    {"koi8u_general_ci", &kIcuGeneralOps},
    {"latin1_german1_ci", &kIcuGeneralOps},
    {"latin1_danish_ci", &kLatin1SwedishOps},
    {"latin1_german2_ci", &kIcuGeneralOps},
    {"latin1_general_ci", &kLatin1GeneralCiOps},
    {"latin1_general_cs", &kLatin1GeneralCsOps},
    {"latin1_spanish_ci", &kIcuGeneralOps},
    {"latin2_general_ci", &kIcuGeneralOps},
    {"latin2_hungarian_ci", &kIcuOps, "hu"},
    {"latin2_croatian_ci", &kIcuOps, "hr"},
    {"latin5_turkish_ci", &kIcuGeneralOps},
    {"latin7_general_ci", &kIcuGeneralOps},
    {"latin7_general_cs", &kByteOps},
    {"latin7_estonian_cs", &kIcuOps, "et", 3},
    {"macce_general_ci", &kIcuGeneralOps},
    {"macroman_general_ci", &kIcuGeneralOps},
    {"tis620_thai_ci", &kIcuGeneralOps},
};

constexpr bool kContracts = true;
/// The ICU locales that the UCA collations used before they had weight tables.
constexpr struct IcuVersion {
  std::string_view table;
  const char* locale;
  bool contracts = false;
} kIcuVersions[] = {
    {"unicode_520", "5:"},
    {"unicode", "4:"},
    {"icelandic", "4:is"},
    {"latvian", "4:lv"},
    {"romanian", "4:ro"},
    {"slovenian", "4:sl"},
    {"polish", "4:pl"},
    {"estonian", "4:et"},
    {"spanish", "4:es"},
    {"swedish", "4:sv"},
    {"turkish", "4:tr"},
    {"czech", "4:cs", kContracts},
    {"danish", "4:da", kContracts},
    {"lithuanian", "4:lt"},
    {"slovak", "4:sk", kContracts},
    {"spanish2", "4:es@collation=traditional", kContracts},
    {"roman", "4:"},
    {"persian", "4:fa"},
    {"esperanto", "4:eo"},
    {"hungarian", "4:hu", kContracts},
    {"sinhala", "4:si"},
    {"german2", "4:de@collation=phonebook"},
    {"croatian", "4:hr", kContracts},
    {"vietnamese", "4:vi"},
    {"0900", ""},
    {"de_pb_0900", "de@collation=phonebook"},
    {"is_0900", "is"},
    {"lv_0900", "lv"},
    {"ro_0900", "ro"},
    {"sl_0900", "sl"},
    {"pl_0900", "pl"},
    {"et_0900", "et"},
    {"es_0900", "es"},
    {"sv_0900", "sv"},
    {"tr_0900", "tr"},
    {"cs_0900", "cs", kContracts},
    {"da_0900", "da", kContracts},
    {"lt_0900", "lt"},
    {"sk_0900", "sk", kContracts},
    {"es_trad_0900", "es@collation=traditional", kContracts},
    {"la_0900", ""},
    {"eo_0900", "eo"},
    {"hu_0900", "hu", kContracts},
    {"hr_0900", "hr", kContracts},
    {"vi_0900", "vi"},
    {"ru_0900", "ru"},
    {"nb_0900", "nb", kContracts},
    {"nn_0900", "nn", kContracts},
    {"sr_latn_0900", "sr_Latn", kContracts},
    {"bs_0900", "bs", kContracts},
    {"bg_0900", "bg"},
    {"gl_0900", "gl"},
    {"mn_cyrl_0900", "mn"},
};

/// Returns the locale of a still earlier ICU-based version, which ignored contractions, the extra
/// letters of older UCA versions and script reordering. Returns null if it would have the same
/// order as `version`.
const char* FirstLocale(const IcuVersion& version) {
  const std::string_view locale = version.locale;
  if (locale.starts_with("4:") || locale.starts_with("5:")) return version.locale + 2;
  if (locale == "ru") return "0:ru";
  if (locale == "bg") return "0:bg";
  if (locale == "mn") return "0:mn";
  return version.contracts ? version.locale : nullptr;
}

std::vector<Collation> MakeEarlierVersions(const Collation& current) {
  std::vector<Collation> versions;
  const auto add = [&](const CollationOps* ops, const char* locale) -> Collation& {
    Collation& version = versions.emplace_back(current);
    version.ops = ops;
    version.locale = locale;
    return version;
  };
  for (const auto& version : kEightBitVersions) {
    if (version.name == current.name) add(version.ops, version.locale).levels = version.levels;
  }
  if (current.ops == &kGeneralOps) add(&kIcuGeneralOps, "");
  for (const IcuVersion& version : kIcuVersions) {
    if (current.ops != &kUcaOps || version.table != current.locale) continue;
    if (const char* first = FirstLocale(version)) add(&kIcuOps, first);
    add(version.contracts ? &kIcuContractingOps : &kIcuOps, version.locale);
  }
  return versions;
}

/// Returns the earlier versions of `collation`, oldest first.
const std::vector<Collation>& EarlierVersions(const Collation& collation) {
  static const auto& by_id = *[] {
    auto* all = new std::vector<std::vector<Collation>>(kLastCollationId + 1);
    for (uint16_t id = 0; id <= kLastCollationId; ++id) {
      if (const Collation* current = FindCollation(id)) (*all)[id] = MakeEarlierVersions(*current);
    }
    return all;
  }();
  return by_id[collation.id];
}

}  // namespace

uint32_t StoredCollationId(const Collation& collation) {
  const std::vector<Collation>& versions = EarlierVersions(collation);
  const auto own =
      std::ranges::find(versions, &collation, [](const Collation& version) { return &version; });
  return collation.id + kVersionStride * static_cast<uint32_t>(own - versions.begin());
}

const Collation* CollationOfStoredId(uint32_t id) {
  const Collation* current = FindCollation(static_cast<uint16_t>(id % kVersionStride));
  if (current == nullptr) return nullptr;
  const std::vector<Collation>& versions = EarlierVersions(*current);
  const uint32_t version = id / kVersionStride;
  if (version < versions.size()) return &versions[version];
  return version == versions.size() ? current : nullptr;
}

}  // namespace sixfold::types
