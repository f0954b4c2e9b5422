#include "core/control/host/certificates/tls_directory.h"

#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"
#include "core/base/disk/text_file.h"
#include "core/control/host/certificates/certificate_status.h"
#include "core/protocol/key_pair.h"

namespace sixfold::control {
namespace {

class TlsDirectoryTest : public ::testing::Test {
 protected:
  static int64_t Day(int64_t day) { return 1'800'000'000 + day * kCertificateDayS; }
  static protocol::Signer NewCa() {
    return *MakeClientCa(*protocol::PrivateKey::GenerateEc(), Day(0));
  }

  protocol::Certificate RenewOn(int64_t day) {
    EXPECT_EQ(files_.Renew(ca_, names_, Day(day)), OkStatus());
    return ReadCertificates(files_.certificate_file()).at(0);
  }
  protocol::PrivateKey ServerKey() {
    return *protocol::LoadOrCreateServerKey(root_ / "control-tls");
  }

  const TemporaryDirectory root_{"tls"};
  const TlsDirectory files_{ClusterConfig{.data_dir = root_.path()}};
  protocol::Signer ca_ = NewCa();
  std::set<std::string> names_{"db.example.com", "10.0.0.1", "fd00::1"};
};

TEST_F(TlsDirectoryTest, RenewsAfterHalfAYearWithTheSameKey) {
  const protocol::PrivateKey key = ServerKey();
  const protocol::Certificate first = RenewOn(0);
  EXPECT_EQ(RenewOn(182).ToPem(), first.ToPem());
  EXPECT_EQ(RenewOn(-5'000).ToPem(), first.ToPem());  // The clock is wrong.
  const protocol::Certificate second = RenewOn(183);
  EXPECT_EQ(second.expires_s(), Day(183 + 365));
  EXPECT_LT(second.valid_from_s(), Day(0));
  EXPECT_TRUE(second.HasKey(key));
}

TEST_F(TlsDirectoryTest, FollowsTheNamesAndTheCa) {
  const protocol::Certificate first = RenewOn(0);
  names_.erase("10.0.0.1");
  EXPECT_FALSE(first.HasNames(names_));
  EXPECT_TRUE(RenewOn(0).HasNames(names_));
  ca_ = NewCa();
  EXPECT_FALSE(first.IsSignedBy(ca_.certificate));
  EXPECT_TRUE(RenewOn(0).IsSignedBy(ca_.certificate));
}

TEST_F(TlsDirectoryTest, KeepsTheFilesOfTheAdministrator) {
  ASSERT_EQ(files_.WriteCa(ca_, /*with_key=*/true), OkStatus());
  const protocol::Certificate generated = RenewOn(0);
  const std::string own =
      protocol::Certificate::Issue({.common_name = "own", .names = names_}, ServerKey())->ToPem();
  ASSERT_EQ(UpdateTextFile(files_.ca_file(), own), OkStatus());
  ASSERT_EQ(files_.WriteCa(NewCa(), /*with_key=*/true), OkStatus());
  EXPECT_EQ(*ReadTextFile(files_.ca_file()), own);
  const protocol::Signer recovered = *files_.ReadCa(Day(900));
  EXPECT_TRUE(generated.IsSignedBy(recovered.certificate));
  EXPECT_EQ(recovered.certificate.expires_s(), ca_.certificate.expires_s());

  ASSERT_EQ(UpdateTextFile(files_.certificate_file(), own), OkStatus());
  EXPECT_EQ(RenewOn(900).ToPem(), own);
  ASSERT_EQ(UpdateTextFile(files_.certificate_file(), own.substr(0, 99)), OkStatus());
  EXPECT_FALSE(files_.Renew(ca_, names_, Day(0)).ok());
  EXPECT_EQ(*ReadTextFile(files_.certificate_file()), own.substr(0, 99));
}

TEST_F(TlsDirectoryTest, AChainExpiresWithItsFirstMember) {
  const std::vector chain{RenewOn(3'600), ca_.certificate};
  const auto state = [&](int64_t day) {
    return DescribeCertificate("server", "", chain, Day(day)).state;
  };
  EXPECT_EQ(state(-2), "not_yet_valid");
  EXPECT_EQ(state(3'619), "valid");
  EXPECT_EQ(state(3'620), "expiring");
  EXPECT_EQ(state(3'650), "expired");
}

}  // namespace
}  // namespace sixfold::control
