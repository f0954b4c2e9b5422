// Drains the memory BIO into which an OpenSSL connection writes its records.
#pragma once

#include <string>

struct ssl_st;

namespace sixfold {

/// Moves the pending records of `ssl` to the end of `out`. The cost depends only on their size.
void TakeTlsOutput(ssl_st* ssl, std::string* out);

}  // namespace sixfold
