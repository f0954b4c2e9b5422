#include "cmd/sixfoldctl/command/password_prompt.h"

#include <openssl/evp.h>
#include <unistd.h>

#include <iostream>

namespace sixfold::control {

StatusOr<std::string> ReadNewPassword(std::string_view user) {
  std::string password;
  if (::isatty(STDIN_FILENO) != 0) {
    // OpenSSL restores the terminal's echo if a signal interrupts the prompt.
    char entered[1024] = {};
    const std::string prompt = fmt::format("New password for {}: ", user);
    if (EVP_read_pw_string(entered, sizeof(entered) - 1, prompt.c_str(), /*verify=*/1) != 0)
      return InvalidArgument("the password was not changed: the two entries do not match");
    password = entered;
  } else {
    std::getline(std::cin, password);
    if (password.ends_with('\r')) password.pop_back();
  }
  if (password.empty())
    return InvalidArgument("the password is empty: type it, or pass it on standard input");
  return password;
}

}  // namespace sixfold::control
