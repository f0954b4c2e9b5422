// The main() function of every unit test program.
#include <gtest/gtest.h>
#include <signal.h>

#if defined(__SANITIZE_THREAD__)
// The packaged LMDB is not instrumented, so ThreadSanitizer does not see the stores that order its
// readers and its writer. It would see only LMDB's calls of memcpy and report them as races.
extern "C" const char* __tsan_default_suppressions() { return "called_from_lib:liblmdb.so\n"; }
#endif

int main(int argc, char** argv) {
  signal(SIGPIPE, SIG_IGN);  // Every Sixfold program ignores it too.
  testing::InitGoogleTest(&argc, argv);
  return RUN_ALL_TESTS();
}
