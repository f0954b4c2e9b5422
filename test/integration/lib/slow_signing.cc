// A library for LD_PRELOAD that keeps a background thread of sixfoldd inside OpenSSL while the
// process exits: the thread signs a certificate again and again, and the exit takes a second.
#include <dlfcn.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace {

constexpr int kSignatures = 3'000;
constexpr useconds_t kPauseUs = 3'000;

bool IsDaemon() { return std::strcmp(program_invocation_short_name, "sixfoldd") == 0; }

__attribute__((destructor)) void DelayExit() {
  if (IsDaemon()) ::sleep(1);
}

}  // namespace

extern "C" int X509_sign(void* certificate, void* key, void* digest) {
  const auto sign = reinterpret_cast<decltype(&X509_sign)>(::dlsym(RTLD_NEXT, "X509_sign"));
  if (IsDaemon() && ::gettid() != ::getpid()) {
    constexpr char kAnnouncement[] = "signing slowly\n";
    (void)!::write(STDERR_FILENO, kAnnouncement, sizeof(kAnnouncement) - 1);
    for (int i = 0; i < kSignatures; ++i) {
      sign(certificate, key, digest);
      ::usleep(kPauseUs);
    }
  }
  return sign(certificate, key, digest);
}
