#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "core/aws/encryption/aead.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/temporary_directory.h"
#include "core/control/revisions/host_file.h"

namespace sixfold::control {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr char kFileOfHostA[] = R"(# The file of host A.
clusters:
  - id: demo
    data_dir: /a
    metrics: "10.0.0.1:9100"
    instances:
      - {id: db-1, tier: 0}  # The writer.
      - {id: db-2, tier: 1}
rds_api: {listen: "10.0.0.1:80"}
)";

constexpr char kFileOfHostB[] = R"(clusters:
- id: other
  data_dir: /other
- instances: [{tier: 0, id: db-1}, {id: db-2, tier: 1}]
  id: demo
  data_dir: /b
# The end.
)";

std::string WithTier(int tier) {
  std::string text = kFileOfHostA;
  return text.replace(text.find("tier: 1"), 7, fmt::format("tier: {}", tier));
}

ClusterSection DemoSection(const std::string& file) { return ReadSection(file, "demo").value(); }

TEST(ClusterSection, SharedKeysIgnoreTheLayoutAndTheHostKeys) {
  EXPECT_EQ(DemoSection(kFileOfHostA).keys, DemoSection(kFileOfHostB).keys);
  EXPECT_THAT(DifferentKeys(DemoSection(WithTier(5)).keys, DemoSection(kFileOfHostB).keys),
              testing::ElementsAre("instances.db-2.tier"));
}

TEST(ClusterSection, ReplacesOnlyTheSharedPartOfAFile) {
  const ClusterSection section = DemoSection(WithTier(5));
  const std::string file = WithSection(kFileOfHostB, "demo", section.text).value();
  EXPECT_EQ(DemoSection(file).keys, section.keys);
  for (const char* kept : {"data_dir: /other", "data_dir: \"/b\"", "# The end.", "# The writer."})
    EXPECT_THAT(file, HasSubstr(kept));
  EXPECT_THAT(file, Not(HasSubstr("10.0.0.1")));
}

TEST(ClusterSection, HandlesFlowStyleAndAnchorsOfOtherClusters) {
  for (const char* file : {R"({"clusters": [{"id": "demo", "data_dir": "/b", "tags": {"a": 1}}]})",
                           "clusters:\n- id: other\n  tags: &t {a: 1}\n- id: demo\n  tags: *t\n"}) {
    const ClusterSection section = DemoSection(file);
    EXPECT_EQ(section.keys.at("tags.a"), "=1");
    EXPECT_EQ(DemoSection(WithSection(kFileOfHostA, "demo", section.text).value()).keys,
              section.keys);
    EXPECT_EQ(DemoSection(WithSection(file, "demo", kFileOfHostA).value()).keys,
              DemoSection(kFileOfHostA).keys);
  }
}

TEST(ClusterSection, RejectsMalformedFiles) {
  for (const char* file : {"", "[", "7", "clusters: 7", "clusters: [7]", "clusters: [{id: other}]"})
    EXPECT_FALSE(ReadSection(file, "demo").ok()) << file;
}

TEST(SealedRevision, HidesTheSectionAndDetectsTampering) {
  const RevisionRecord record{7,          "secret_key: \xff",     "host-a", "", {{"host-d", 5}},
                              {"host-d"}, {{"host-e", {"ab", 9}}}};
  const std::string key = encryption::RandomBytes(encryption::kKeyBytes);
  SealedRevision sealed = SealedRevision::Parse(SealedRevision::Of(record, key).Encode()).value();
  EXPECT_EQ(sealed.Open(key).value(), record);
  EXPECT_EQ(sealed.departed, record.departed);
  EXPECT_FALSE(sealed.Open(encryption::RandomBytes(encryption::kKeyBytes)).ok());
  ++sealed.revision;
  EXPECT_FALSE(sealed.Open(key).ok());
}

class HostFileTest : public testing::Test {
 protected:
  HostFileTest() { Write(kFileOfHostA); }

  void Write(const std::string& text) { ASSERT_TRUE(ReplaceFile(file_.path(), text).ok()); }
  std::string Read() const {
    return (std::ostringstream() << std::ifstream(file_.path()).rdbuf()).str();
  }
  Status Check(const std::string& text) const {
    return file_.CheckNotStale(DemoSection(text), latest_);
  }

  const TemporaryDirectory directory_{"host-file"};
  ClusterConfig config_{.id = "demo"};
  AppliedRevision applied_{.file_section = kFileOfHostA, .baseline = kFileOfHostA};
  HostFile file_{directory_ / "sixfold.yaml", config_, applied_};
  const RevisionRecord latest_{2, WithTier(5), "host-b"};
};

TEST_F(HostFileTest, FollowsARevisionAndStatesIt) {
  file_.Follow(latest_);
  EXPECT_EQ(Read(), WithRevision(WithTier(5), "demo", 2));
  EXPECT_EQ(file_.problem(), "");
}

TEST_F(HostFileTest, KeepsEditsThatWereNotApplied) {
  Write(WithTier(9));
  file_.Follow(latest_);
  EXPECT_EQ(Read(), WithTier(9));
  EXPECT_THAT(file_.problem(), HasSubstr("has edits that have not been applied"));
}

TEST_F(HostFileTest, LeavesAManuallyManagedFileAlone) {
  config_.settings.api_writes_config = false;
  file_.Follow(latest_);
  EXPECT_EQ(Read(), kFileOfHostA);
  EXPECT_THAT(file_.problem(), HasSubstr("config pull"));
  Write(WithRevision(WithTier(5), "demo", 1));
  file_.Follow(latest_);
  EXPECT_EQ(file_.problem(), "");
  EXPECT_TRUE(Check(WithRevision(WithTier(6), "demo", 1)).ok());
}

TEST_F(HostFileTest, RefusesAFileThatWouldUndoARevision) {
  file_.Follow(latest_);
  EXPECT_THAT(std::string(MessageOf(Check(kFileOfHostA))), HasSubstr("instances.db-2.tier"));
  EXPECT_FALSE(Check(WithRevision(WithTier(6), "demo", 1)).ok());
  EXPECT_TRUE(Check(WithRevision(kFileOfHostA, "demo", 2)).ok());
  EXPECT_TRUE(Check(WithTier(6)).ok());
}

}  // namespace
}  // namespace sixfold::control
