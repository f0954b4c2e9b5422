#include "core/aws/signature/credential_text.h"

#include <string_view>

#include "core/base/random.h"

namespace sixfold::signature {
namespace {

constexpr std::string_view kAlphanumeric =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789abcdefghijklmnopqrstuvwxyz";

std::string RandomCharacters(std::string_view alphabet, size_t length) {
  SystemRandom random;
  std::string text(length, ' ');
  for (char& c : text) c = alphabet[random.Uniform(alphabet.size())];
  return text;
}

}  // namespace

std::string RandomAlphanumeric(size_t length) { return RandomCharacters(kAlphanumeric, length); }

std::string RandomUppercase(size_t length) {
  return RandomCharacters(kAlphanumeric.substr(0, kAlphanumeric.find('a')), length);
}

}  // namespace sixfold::signature
