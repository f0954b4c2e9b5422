// Runs a fuzz target as a unit test, without libFuzzer. The target receives its corpus and then a
// deterministic series of mutations of it. If an input crashes the program, it is saved to a file
// whose path is printed.
#pragma once

#include <gtest/gtest.h>
#include <signal.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "core/base/random.h"

namespace sixfold::fuzz {

/// The signature of a libFuzzer entry point.
using Target = int (*)(const uint8_t* data, size_t size);

/// The input that the target is processing.
inline std::string last_input;

/// Handles a fatal signal: saves the current input to a file and raises the signal again.
inline void SaveLastInput(int signal_number) {
  const std::string path = std::filesystem::temp_directory_path() / "sixfold-fuzz-input";
  std::ofstream(path, std::ios::binary) << last_input;
  std::fprintf(stderr, "the failing input was saved to %s\n", path.c_str());
  ::signal(signal_number, SIG_DFL);
  ::raise(signal_number);
}

/// Returns the inputs in test/fuzz/corpus/<name>, sorted so that the order does not depend on the
/// file system.
inline std::vector<std::string> ReadCorpus(const std::string& name) {
  std::vector<std::string> inputs;
  for (const auto& entry : std::filesystem::directory_iterator("test/fuzz/corpus/" + name)) {
    std::ifstream in(entry.path(), std::ios::binary);
    inputs.emplace_back(std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>());
  }
  std::ranges::sort(inputs);
  return inputs;
}

/// Returns `input` after one to four random mutations. Each replaces a byte, flips a bit, erases
/// some bytes or inserts bytes from `other`.
inline std::string Mutate(std::string input, const std::string& other, Random& random) {
  constexpr size_t kMaxInputBytes = 4096;
  for (uint64_t left = 1 + random.Uniform(4); left > 0; --left) {
    const size_t at = random.Uniform(input.size() + 1), bytes = random.Uniform(16);
    const size_t from = random.Uniform(other.size() + 1);
    switch (random.Uniform(4)) {
      case 0:
        if (at < input.size()) input[at] = static_cast<char>(random.Next64());
        break;
      case 1:
        if (at < input.size()) input[at] = static_cast<char>(input[at] ^ 1 << random.Uniform(8));
        break;
      case 2:
        input.erase(at, bytes);
        break;
      default:
        input.insert(at, other.substr(from, bytes));
    }
  }
  input.resize(std::min(input.size(), kMaxInputBytes));
  return input;
}

/// Runs `target` on each input of the corpus `name`, and then on 2,000 mutations. Fails the test if
/// the corpus is empty.
inline void RunCorpus(const std::string& name, Target target) {
  constexpr int kMutations = 2'000;
  for (const int number : {SIGABRT, SIGSEGV, SIGBUS, SIGFPE}) ::signal(number, SaveLastInput);
  const auto run = [target](std::string input) {
    last_input = std::move(input);
    target(reinterpret_cast<const uint8_t*>(last_input.data()), last_input.size());
  };
  const std::vector<std::string> corpus = ReadCorpus(name);
  ASSERT_FALSE(corpus.empty()) << name;
  for (const std::string& input : corpus) run(input);
  SeededRandom random(1);
  const auto any = [&]() -> const std::string& { return corpus[random.Uniform(corpus.size())]; };
  for (int i = 0; i < kMutations; ++i) run(Mutate(any(), any(), random));
}

}  // namespace sixfold::fuzz
