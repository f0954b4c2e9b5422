// The command-line program of the simulator. It runs histories of the simulated cluster, and stops
// at the first failure with the command that replays it.
//
//   sim --seed 7               Runs the history of one seed.
//   sim --seed 7 --seeds 100   Runs the histories of 100 consecutive seeds.
//   sim --case all             Runs the scripted cases.
//
// `--reached FILE` appends the marks that were reached to a file, one name per line. Marks that the
// file already lists count as reached. With `--until-reached`, the program stops as soon as all
// marks are reached, and fails if some never are.
#include <malloc.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <fstream>
#include <optional>
#include <set>

#include "test/sim/canaries.h"
#include "test/sim/cases/cases.h"
#include "test/sim/scenario.h"

namespace sixfold::sim {
namespace {

struct Arguments {
  std::string case_name;  // The name of a scripted case, or "all".
  uint64_t case_seed = 1;
  uint64_t seed = 1;
  std::optional<uint64_t> seeds;  // The default is 1, or 0 if a case is given.
  bool print = false;
  bool marks = false;
  std::string reached;
  bool until_reached = false;
  std::string canary = "none";
};

constexpr size_t kLinesShown = 60;

std::string replay_command;   // The command that replays the current history.
SimWorld* current = nullptr;  // The world of the current history.

void PrintTraceTail() {
  if (current != nullptr) {
    const auto& lines = current->last_lines();
    for (size_t i = lines.size() > kLinesShown ? lines.size() - kLinesShown : 0; i < lines.size();
         ++i)
      std::printf("%s\n", lines[i].c_str());
  }
  std::printf("to reproduce: %s\n", replay_command.c_str());
  std::fflush(stdout);
}

/// Handles a failed CHECK or a segmentation fault in the code under test.
void OnAbort(int) {
  PrintTraceTail();
  std::_Exit(2);
}

/// Returns the marks that this process has not reached and that `before` does not list.
std::vector<std::string> MissingMarks(const std::set<std::string>& before) {
  std::vector<std::string> missing = MarksNotReached();
  std::erase_if(missing, [&](const std::string& mark) { return before.contains(mark); });
  return missing;
}

std::set<std::string> ReadNames(const std::string& path) {
  std::set<std::string> names;
  std::ifstream in(path);
  for (std::string name; std::getline(in, name);) names.insert(name);
  return names;
}

void AddNames(const std::string& path, const std::vector<std::string>& names) {
  std::ofstream out(path, std::ios::app);
  for (const std::string& name : names) out << name << '\n';
}

class Histories {
 public:
  explicit Histories(bool print) : print_(print) {}

  bool RunSeed(uint64_t seed) {
    replay_command = fmt::format("make sim SEED={}", seed);
    Scenario scenario(seed, print_);
    current = &scenario.world();
    return Count(fmt::format("seed {}", seed), scenario.Run());
  }

  bool RunCase(const Case& each, uint64_t seed) {
    replay_command = seed == 1 ? fmt::format("make sim CASE={}", each.name)
                               : fmt::format("sim --case {} --case-seed {}", each.name, seed);
    Harness harness(seed, print_, each.adjust);
    current = &harness.world();
    return Count(fmt::format("case {}", each.name),
                 harness.RunHistory([&] { each.script(harness); }));
  }

  void PrintTotals() const {
    const std::chrono::duration<double> taken = std::chrono::steady_clock::now() - begun_;
    std::printf("%lu histories: %lu commits, %lu views, %lu events, %lu s simulated in %.1f s\n",
                count_, total_.commits, total_.views, total_.steps, total_.simulated_ms / 1000,
                taken.count());
    if (count_ == 1) std::printf("history %016lx\n", total_.hash);
  }

 private:
  bool Count(const std::string& name, const Outcome& outcome) {
    if (!outcome.failure.empty()) {
      if (!print_) PrintTraceTail();
      std::printf("%s failed: %s\n", name.c_str(), outcome.failure.c_str());
    }
    current = nullptr;
    ++count_;
    total_.hash = outcome.hash;
    total_.commits += outcome.commits;
    total_.views += outcome.views;
    total_.steps += outcome.steps;
    total_.simulated_ms += outcome.simulated_ms;
    return outcome.failure.empty();
  }

  bool print_;
  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  uint64_t count_ = 0;
  Outcome total_;
};

bool RunAll(const Arguments& arguments, const std::set<std::string>& reached_before,
            Histories* histories) {
  for (const Case& each : AllCases()) {
    const bool wanted = arguments.case_name == "all" || arguments.case_name == each.name;
    if (wanted && !histories->RunCase(each, arguments.case_seed)) return false;
  }
  const uint64_t seeds = arguments.seeds.value_or(arguments.case_name.empty() ? 1 : 0);
  for (uint64_t seed = arguments.seed; seed < arguments.seed + seeds; ++seed) {
    if (arguments.until_reached && MissingMarks(reached_before).empty()) break;
    if (!histories->RunSeed(seed)) return false;
  }
  return true;
}

/// LMDB allocates megabytes of zeroed memory for each environment and hardly uses it. If each such
/// allocation is a separate mapping, its pages are never touched. All other memory stays in the
/// heap for the next history.
void TuneAllocator() {
  mallopt(M_MMAP_THRESHOLD, 1'000'000);
  mallopt(M_TRIM_THRESHOLD, 1 << 30);
}

int Run(const Arguments& arguments) {
  const auto canary_on = FindCanary(arguments.canary);
  if (!canary_on.has_value()) {
    for (const Canary each : AllCanaries()) std::printf("%s\n", std::string(NameOf(each)).c_str());
    return 64;
  }
  if (!arguments.case_name.empty() && arguments.case_name != "all" &&
      FindCase(arguments.case_name) == nullptr) {
    for (const Case& each : AllCases()) std::printf("%s\n", std::string(each.name).c_str());
    return 64;
  }
  canary = *canary_on;
  TuneAllocator();
  std::signal(SIGABRT, OnAbort);
  std::signal(SIGSEGV, OnAbort);
  const std::set<std::string> reached_before = ReadNames(arguments.reached);
  Histories histories(arguments.print);
  if (!RunAll(arguments, reached_before, &histories)) return 1;
  histories.PrintTotals();
  const std::vector<std::string> missing = MissingMarks(reached_before);
  if (arguments.marks || arguments.until_reached) {
    for (const std::string& mark : missing) std::printf("not reached: %s\n", mark.c_str());
  }
  if (!arguments.reached.empty()) AddNames(arguments.reached, MarksReached());
  return arguments.until_reached && !missing.empty() ? 1 : 0;
}

}  // namespace
}  // namespace sixfold::sim

int main(int argc, char** argv) {
  CLI::App app("Run deterministic simulations of the storage volume");
  sixfold::sim::Arguments arguments;
  app.add_option("--case-seed", arguments.case_seed, "The seed of the cases (default: 1)");
  app.add_option("--case", arguments.case_name,
                 "Run the named scripted case, or \"all\"; \"?\" lists the cases");
  app.add_option("--seed", arguments.seed, "The first seed to run (default: 1)");
  app.add_option("--seeds", arguments.seeds,
                 "The number of seeds to run (default: 1, or 0 with --case)");
  app.add_flag("--marks", arguments.marks, "List the rare branches that were not reached");
  app.add_option("--reached", arguments.reached,
                 "Read and extend this file of rare branches that were reached");
  app.add_flag("--until-reached", arguments.until_reached,
               "Stop once all rare branches are reached, and fail if some are not");
  app.add_flag("--print", arguments.print, "Print the trace of each history");
  app.add_option("--canary", arguments.canary,
                 "Enable the named deliberate bug; \"?\" lists the canaries");
  CLI11_PARSE(app, argc, argv);
  return sixfold::sim::Run(arguments);
}
