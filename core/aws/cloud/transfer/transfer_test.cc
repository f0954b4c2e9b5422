#include <gtest/gtest.h>

#include "core/aws/cloud/transfer/s3_client.h"
#include "core/aws/cloud/transfer/s3_manifest.h"
#include "core/aws/cloud/transfer/stream_compression.h"

namespace sixfold::cloud {
namespace {

std::string CompressWhole(Compression format, std::string_view text) {
  std::string output;
  EXPECT_TRUE(Compressor::Create(format)->Compress(text, /*last=*/true, &output).ok());
  return output;
}

/// Decompresses `data` in small steps. Returns "truncated" or "corrupt" if it is not valid.
std::string DecompressInSteps(Compression format, std::string_view data, size_t input_bytes) {
  constexpr size_t kOutputBytes = 100;
  const std::unique_ptr<Decompressor> decompressor = Decompressor::Create(format);
  std::string text;
  for (size_t offset = 0; offset < data.size(); offset += input_bytes) {
    for (std::string_view input = data.substr(offset, input_bytes);;) {
      const StatusOr<std::string> output = decompressor->Decompress(&input, kOutputBytes);
      if (!output.ok()) return "corrupt";
      EXPECT_LE(output->size(), kOutputBytes);
      if (output->empty() && input.empty()) break;
      text += *output;
    }
  }
  return decompressor->complete() ? text : "truncated";
}

TEST(StreamCompressionTest, ReadsConcatenatedStreamsAndDetectsDamage) {
  const std::string text(10'000, 'a');
  for (const Compression format : {Compression::kGzip, Compression::kZstd}) {
    const std::string one = CompressWhole(format, text);
    const std::string three = one + CompressWhole(format, "") + one;
    for (const size_t step : {size_t{1}, size_t{7}, one.size(), three.size()})
      EXPECT_EQ(DecompressInSteps(format, three, step), text + text);
    for (size_t bytes = 0; bytes < one.size(); ++bytes)
      EXPECT_EQ(DecompressInSteps(format, one.substr(0, bytes), 5), "truncated");
    EXPECT_EQ(DecompressInSteps(format, one + "trailing text", 5), "corrupt");
  }
}

TEST(S3UriTest, RefusesWhatAServerCouldInterpretDifferently) {
  for (const char* text : {"s3://b/k", "s3-eu-west-1://b.c/a b/...", "s3://b/", "s3://b/.k/"}) {
    const StatusOr<S3Uri> uri = ParseS3Uri(text);
    ASSERT_TRUE(uri.ok()) << text;
    EXPECT_EQ(ToString(*uri), text);
  }
  for (const char* text :
       {"", "b/k", "s3://", "s3-://b/k", "s3-a.example.com/://b/k", "s3://B/k", "s3://../k",
        "s3://b?x/k", "s3://b//k", "s3://b/a/..", "s3://b/ .. /k", "s3://b/a\\k", "s3://b/a\nk"})
    EXPECT_FALSE(ParseS3Uri(text).ok()) << text;
}

TEST(S3ClientTest, RefusesBackupLocationsAndAliasesOfBuckets) {
  AwsClient aws({});
  const S3Client client(aws, {"s3://shared/db/backups/", "s3://whole", "file:///backups", ""});
  const auto allows = [&](std::string bucket, std::string key) {
    return client.CheckObject({.bucket = bucket, .key = key}).ok();
  };
  EXPECT_TRUE(allows("shared", "db/backups2/a"));
  EXPECT_TRUE(allows("whole2", "a"));
  EXPECT_FALSE(allows("shared", "db/Backups/a"));
  EXPECT_FALSE(allows("shared", "db"));
  EXPECT_FALSE(allows("whole", "a"));
  EXPECT_FALSE(allows("point-s3alias", "a"));
  EXPECT_FALSE(client.CheckPrefix({.bucket = "shared", .key = "db/b"}).ok());
}

TEST(S3ManifestTest, RefusesMalformedDocuments) {
  for (const char* text : {"", "[]", R"({"entries": {}})", R"({"entries": [1]})",
                           R"({"entries": [{"url": "s3://b/k", "mandatory": "yes"}]})"})
    EXPECT_FALSE(ParseS3Manifest(text).ok()) << text;
  EXPECT_FALSE(ParseS3Manifest(std::string(1'000'000, '[')).ok());
}

}  // namespace
}  // namespace sixfold::cloud
