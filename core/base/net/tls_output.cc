#include "core/base/net/tls_output.h"

#include <openssl/bio.h>
#include <openssl/ssl.h>

#include "core/base/check.h"

namespace sixfold {

// BIO_reset() is avoided, because it zeroes as much memory as the largest message ever needed.
void TakeTlsOutput(ssl_st* ssl, std::string* out) {
  constexpr size_t kMaxRetainedBytes = 1 << 20;
  BIO* const bio = SSL_get_wbio(ssl);
  const size_t size = BIO_ctrl_pending(bio);
  if (size == 0) return;
  out->resize(out->size() + size);
  for (size_t left = size, count = 0; left > 0; left -= count)
    CHECK_EQ(BIO_read_ex(bio, out->data() + out->size() - left, left, &count), 1);
  if (size > kMaxRetainedBytes) SSL_set0_wbio(ssl, BIO_new(BIO_s_mem()));
}

}  // namespace sixfold
