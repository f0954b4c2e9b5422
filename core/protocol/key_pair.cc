#include "core/protocol/key_pair.h"

#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/disk/replace_file.h"
#include "core/base/disk/text_file.h"
#include "core/base/unique_fd.h"
#include "core/protocol/server_tls_context.h"

namespace sixfold::protocol {
namespace {

struct KeyContextDeleter {
  void operator()(EVP_PKEY_CTX* context) const { EVP_PKEY_CTX_free(context); }
};

Status OpenSslError(std::string_view attempted) {
  char text[256] = "unknown error";
  if (const unsigned long code = ERR_get_error(); code != 0) {
    ERR_error_string_n(code, text, sizeof(text));
  }
  ERR_clear_error();
  return Internal("{}: {}", attempted, text);
}

Status CreateServerKey(const std::string& directory) {
  mkdir(directory.c_str(), 0700);
  const UniqueFd lock(open((directory + "/tls.lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock.valid()) return ErrnoStatus(errno, "create " + directory + "/tls.lock");
  if (flock(lock.get(), LOCK_EX) != 0) return ErrnoStatus(errno, "lock " + directory);
  if (access((directory + kServerKeyFile).c_str(), F_OK) == 0) return OkStatus();
  ASSIGN_OR_RETURN(const PrivateKey key, PrivateKey::GenerateRsa());
  constexpr int64_t kNoExpiryS = 253'402'300'799;  // The end of 9999, as RFC 5280 specifies.
  const CertificateRequest request{
      .common_name = kProvisionalName, .names = {"localhost"}, .expires_s = kNoExpiryS};
  ASSIGN_OR_RETURN(const Certificate certificate, Certificate::Issue(request, key));
  // The key is written last, so its presence shows that both files exist.
  RETURN_IF_ERROR(ReplaceFile(directory + kServerCertificateFile, certificate.ToPem()));
  return ReplaceFile(directory + kServerKeyFile, key.ToPem());
}

}  // namespace

StatusOr<PrivateKey> LoadOrCreateServerKey(const std::string& directory) {
  const std::string path = directory + kServerKeyFile;
  if (access(path.c_str(), F_OK) != 0) RETURN_IF_ERROR(CreateServerKey(directory));
  ASSIGN_OR_RETURN(const std::string pem, ReadTextFile(path));
  auto key = PrivateKey::Parse(pem);
  return key.ok() ? key : WithContext(key.status(), path);
}

StatusOr<std::unique_ptr<KeyPair>> KeyPair::LoadOrCreate(const std::string& directory) {
  ASSIGN_OR_RETURN(const PrivateKey key, LoadOrCreateServerKey(directory));
  ASSIGN_OR_RETURN(auto context,
                   LoadServerTlsContext(directory + kServerCertificateFile,
                                        directory + kServerKeyFile, directory + kCaFile));
  return std::unique_ptr<KeyPair>(new KeyPair(key, std::move(context)));
}

StatusOr<std::string> KeyPair::DecryptPassword(std::string_view encrypted,
                                               std::string_view challenge) const {
  const std::unique_ptr<EVP_PKEY_CTX, KeyContextDeleter> context(
      EVP_PKEY_CTX_new(key_.get(), nullptr));
  if (context == nullptr || EVP_PKEY_decrypt_init(context.get()) != 1 ||
      EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_PKCS1_OAEP_PADDING) != 1) {
    return OpenSslError("prepare to decrypt a password");
  }
  const auto* input = reinterpret_cast<const unsigned char*>(encrypted.data());
  std::string plain(static_cast<size_t>(EVP_PKEY_get_size(key_.get())), '\0');
  size_t size = plain.size();
  if (EVP_PKEY_decrypt(context.get(), reinterpret_cast<unsigned char*>(plain.data()), &size, input,
                       encrypted.size()) != 1) {
    return OpenSslError("decrypt a password");
  }
  plain.resize(size);
  for (size_t i = 0; i < plain.size(); ++i) {
    plain[i] = static_cast<char>(plain[i] ^ challenge[i % challenge.size()]);
  }
  if (plain.empty() || plain.back() != '\0')
    return InvalidArgument("the password is not NUL-terminated");
  plain.pop_back();
  return plain;
}

}  // namespace sixfold::protocol
