#include <absl/strings/escaping.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "core/aws/encryption/aead.h"
#include "core/aws/encryption/data_key.h"
#include "core/aws/encryption/key_file.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/temporary_directory.h"

namespace sixfold::encryption {
namespace {

TEST(Aead, DerivesTheKeyOfRfc5869TestCase3) {
  EXPECT_EQ(absl::BytesToHexString(DeriveKey(std::string(22, '\x0b'), "", "", 16)),
            "8da4e775a563c18f715f802a063c5a31");
}

TEST(Aead, DetectsEveryChange) {
  const std::string key = RandomBytes(kKeyBytes);
  const std::string sealed = Seal(key, "text", "name");
  EXPECT_EQ(Unseal(key, sealed, "name").value(), "text");
  EXPECT_NE(Seal(key, "text", "name"), sealed);
  EXPECT_FALSE(Unseal(key, sealed, "other").ok());
  EXPECT_FALSE(Unseal(RandomBytes(kKeyBytes), sealed, "name").ok());
  for (size_t i = 0; i < sealed.size(); ++i) {
    std::string altered = sealed;
    altered[i] ^= 1;
    EXPECT_FALSE(Unseal(key, altered, "name").ok());
    EXPECT_FALSE(Unseal(key, sealed.substr(0, i), "name").ok());
  }
}

TEST(KeyFile, TheFirstKeyWrapsAndAllUnwrap) {
  const TemporaryDirectory root("keys");
  const std::string first = GenerateKey(root / "key", /*add=*/false).value();
  EXPECT_TRUE(absl::IsAlreadyExists(GenerateKey(root / "key", /*add=*/false).status()));
  const auto master = OpenKeyFile(root / "key").value();
  const WrappedKey old = master->Wrap("data key", "test").value();
  EXPECT_EQ(old.master_key_id, first);
  const std::string second = GenerateKey(root / "key", /*add=*/true).value();
  EXPECT_EQ(master->Wrap("data key", "test")->master_key_id, second);
  EXPECT_EQ(master->Unwrap(old, "test").value(), "data key");
  EXPECT_TRUE(absl::IsFailedPrecondition(master->Unwrap(old, "other").status()));
}

TEST(KeyFile, AMergeDoesNotReturnToAnOlderKey) {
  const TemporaryDirectory root("keys");
  ASSERT_TRUE(GenerateKey(root / "key", /*add=*/false).ok());
  const auto older = ReadKeyFile(root / "key").value();
  ASSERT_TRUE(GenerateKey(root / "key", /*add=*/true).ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(MergeIntoKeyFile(root / "key", older)));
  EXPECT_NE(ReadKeyFile(root / "key")->front(), older.front());
}

TEST(KeyFile, RefusesMissingMalformedAndPublicFiles) {
  const TemporaryDirectory root("keys");
  const auto refused = [&] { return absl::IsFailedPrecondition(OpenKeyFile(root / "k").status()); };
  EXPECT_TRUE(refused());
  for (const std::string& text :
       {std::string("# none\n"), std::string(63, 'a'), std::string(64, 'x')}) {
    ASSERT_TRUE(ReplaceFile(root / "k", text).ok());
    EXPECT_TRUE(refused()) << text;
  }
  ASSERT_TRUE(ReplaceFile(root / "k", std::string(64, 'a')).ok());
  EXPECT_FALSE(refused());
  ::chmod((root / "k").c_str(), 0604);
  EXPECT_TRUE(refused());
}

TEST(StoredKey, DetectsEveryChange) {
  const StoredKey key{2, "00ff", 7, {"vault:name", "vault:v1:abc"}};
  const std::string text = key.Encode();
  EXPECT_EQ(StoredKey::Decode(text).value(), key);
  for (size_t i = 0; i < text.size(); ++i) {
    std::string altered = text;
    altered[i] ^= 1;
    EXPECT_TRUE(absl::IsDataLoss(StoredKey::Decode(altered).status()));
    EXPECT_TRUE(absl::IsDataLoss(StoredKey::Decode(text.substr(0, i)).status()));
  }
}

TEST(StoredKey, IsReplacedOnlyByALaterGenerationOfTheSameKey) {
  const TemporaryDirectory root("keys");
  const StoredKey first{1, "aa", 1, {"file:1", "x"}}, second{2, "aa", 2, {"file:2", "y"}};
  for (const StoredKey& key : {first, second, first})
    EXPECT_TRUE(StoreKeyCopy(root / "k", key).ok());
  EXPECT_FALSE(StoreKeyCopy(root / "k", {3, "bb", 3, {"file:2", "z"}}).ok());
  EXPECT_EQ(StoredKey::Load(root / "k").value(), second);
}

TEST(DmCrypt, EveryDeviceBelowMustEncrypt) {
  const TemporaryDirectory sysfs("sysfs");
  const auto add = [&](const std::string& device, const std::string& uuid) {
    std::filesystem::create_directories(sysfs / (device + "/dm"));
    std::ofstream(sysfs / (device + "/dm/uuid")) << uuid;
    return fscrypt::IsDmCryptDevice(sysfs / "volume");
  };
  EXPECT_FALSE(add("volume", "LVM-1"));
  EXPECT_TRUE(add("volume/slaves/a", "CRYPT-LUKS2-1"));
  EXPECT_FALSE(add("volume/slaves/b", "CRYPT-INTEGRITY-1"));
  EXPECT_TRUE(add("volume/slaves/b", "CRYPT-PLAIN-1"));
}

}  // namespace
}  // namespace sixfold::encryption
