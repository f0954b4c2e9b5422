// Fuzzes the parser and the editor of the configuration file. The input is one byte that selects an
// edit, followed by the text of the file.
#include "core/cluster/config/cluster_config.h"
#include "core/control/reconfigure/config_file.h"
#include "test/fuzz/input.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold;
  using control::ConfigEdit;
  fuzz::Input input(data, size);
  const auto which = input.Take<uint8_t>();
  const std::string text(input.rest());
  const auto parsed = ParseConfig(text, "fuzz.yaml", "/", MissingPassword::kIgnore);
  ConfigEdit edit{static_cast<ConfigEdit::Action>(which % 4),
                  parsed.ok() ? parsed->clusters[0].id : "demo",
                  which & 4 ? "instances" : "endpoints",
                  which & 8 ? "db-1" : "new",
                  {{"az", "az-a"}, {"tier", which & 16 ? "3" : ""}}};
  if (edit.action == ConfigEdit::Action::kSetNames) edit.mapping = "tags";
  const auto edited = control::EditedConfig(text, edit);
  if (edited.ok()) (void)ParseConfig(*edited, "fuzz.yaml", "/", MissingPassword::kIgnore);
  return 0;
}
