// Fuzzes the parser of the configuration file, and the way of a spec back to a configuration. The
// input is one byte that selects an edit, followed by the text of the file.
#include "core/control/store/spec/host_file.h"
#include "core/control/store/spec/port_assignment.h"
#include "core/control/store/spec/spec_merge.h"
#include "test/fuzz/input.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold;
  fuzz::Input input(data, size);
  const auto which = input.Take<uint8_t>();
  const auto parsed = ParseConfig(input.rest(), "fuzz.yaml", "/", MissingPassword::kIgnore);
  if (!parsed.ok()) return 0;
  const control::HostFile file(*parsed, parsed->clusters[0]);
  control::ClusterSpec edited = file.spec();
  edited.PatchEntry(which & 4 ? "instances" : "endpoints", "db-1",
                    which & 8 ? control::SpecValue() : control::SpecValue{{"tier", which % 4}});
  control::AssignPorts(edited, file.first());
  (void)file.Define(file.first().id, {.spec = control::MergeSpecs({}, file.spec(), edited).spec});
  return 0;
}
