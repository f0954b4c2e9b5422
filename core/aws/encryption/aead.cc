#include "core/aws/encryption/aead.h"

#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <openssl/rand.h>

#include <algorithm>
#include <memory>

#include "core/base/check.h"

namespace sixfold::encryption {
namespace {

using CipherContext = std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)>;

const unsigned char* Unsigned(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}
unsigned char* UnsignedAt(std::string& bytes, size_t offset) {
  return reinterpret_cast<unsigned char*>(bytes.data()) + offset;
}
int LengthOf(std::string_view bytes) { return static_cast<int>(bytes.size()); }

/// Passes `input` through the cipher. If `output` is null, `input` is only authenticated.
void UpdateCipher(const CipherContext& context, std::string_view input, unsigned char* output) {
  constexpr size_t kStepBytes = size_t{1} << 30;  // OpenSSL takes lengths as int.
  for (size_t at = 0; at < input.size(); at += kStepBytes) {
    const std::string_view step = input.substr(at, kStepBytes);
    int written = 0;
    CHECK(EVP_CipherUpdate(context.get(), output == nullptr ? nullptr : output + at, &written,
                           Unsigned(step), LengthOf(step)) == 1);
  }
}

CipherContext StartCipher(std::string_view key, std::string_view nonce, std::string_view associated,
                          bool encrypt) {
  CHECK_EQ(key.size(), kKeyBytes);
  CipherContext context(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  CHECK(context != nullptr);
  CHECK(EVP_CipherInit_ex(context.get(), EVP_aes_256_gcm(), nullptr, Unsigned(key), Unsigned(nonce),
                          encrypt) == 1);
  UpdateCipher(context, associated, nullptr);
  return context;
}

bool FinishCipher(const CipherContext& context) {
  unsigned char unused[EVP_MAX_BLOCK_LENGTH];
  int written = 0;
  return EVP_CipherFinal_ex(context.get(), unused, &written) == 1;
}

}  // namespace

std::string RandomBytes(size_t count) {
  std::string bytes(count, '\0');
  CHECK(RAND_bytes(UnsignedAt(bytes, 0), LengthOf(bytes)) == 1);
  return bytes;
}

std::string DeriveKey(std::string_view key, std::string_view salt, std::string_view info,
                      size_t bytes, KeyDerivationHash hash) {
  const std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> owned(
      EVP_PKEY_CTX_new_id(EVP_PKEY_HKDF, nullptr), EVP_PKEY_CTX_free);
  EVP_PKEY_CTX* const context = owned.get();
  const EVP_MD* const digest = hash == KeyDerivationHash::kSha256 ? EVP_sha256() : EVP_sha512();
  CHECK(context != nullptr && EVP_PKEY_derive_init(context) == 1);
  CHECK(EVP_PKEY_CTX_set_hkdf_md(context, digest) == 1);
  CHECK(EVP_PKEY_CTX_set1_hkdf_key(context, Unsigned(key), LengthOf(key)) == 1);
  CHECK(salt.empty() || EVP_PKEY_CTX_set1_hkdf_salt(context, Unsigned(salt), LengthOf(salt)) == 1);
  CHECK(info.empty() || EVP_PKEY_CTX_add1_hkdf_info(context, Unsigned(info), LengthOf(info)) == 1);
  std::string derived(bytes, '\0');
  CHECK(EVP_PKEY_derive(context, UnsignedAt(derived, 0), &bytes) == 1);
  return derived;
}

std::string Seal(std::string_view key, std::string_view plaintext, std::string_view associated) {
  std::string sealed = RandomBytes(kNonceBytes);
  const CipherContext context = StartCipher(key, sealed, associated, /*encrypt=*/true);
  sealed.resize(plaintext.size() + kSealOverheadBytes);
  UpdateCipher(context, plaintext, UnsignedAt(sealed, kNonceBytes));
  CHECK(FinishCipher(context));
  CHECK(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_GCM_GET_TAG, kTagBytes,
                            UnsignedAt(sealed, sealed.size() - kTagBytes)) == 1);
  return sealed;
}

StatusOr<std::string> Unseal(std::string_view key, std::string_view sealed,
                             std::string_view associated) {
  if (sealed.size() < kSealOverheadBytes) return Corrupt("the encrypted data is truncated");
  const CipherContext context =
      StartCipher(key, sealed.substr(0, kNonceBytes), associated, /*encrypt=*/false);
  std::string plaintext(sealed.size() - kSealOverheadBytes, '\0');
  UpdateCipher(context, sealed.substr(kNonceBytes, plaintext.size()), UnsignedAt(plaintext, 0));
  std::string tag(sealed.substr(sealed.size() - kTagBytes));
  CHECK(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_GCM_SET_TAG, kTagBytes, tag.data()) == 1);
  if (!FinishCipher(context))
    return Corrupt("the encrypted data was altered, or was encrypted with another key");
  return plaintext;
}

}  // namespace sixfold::encryption
