#include "test/sim/files/file_cases.h"

#include "test/sim/files/file_reader.h"
#include "test/sim/files/file_writer.h"

namespace sixfold::sim {
namespace {

constexpr uint64_t kFileRounds = 25;
constexpr uint64_t kFileTimeoutNs = 120 * kSecond;

class FileScript {
 public:
  explicit FileScript(Harness& harness)
      : harness_(harness), cluster_(harness.cluster()), world_(harness.world()) {}

  void Run(bool with_faults) {
    harness_.DisableAutoPromotion();
    uint64_t rebases = 0;
    for (uint64_t round = 0; round < kFileRounds && AwaitSyncs(); ++round) {
      if (reader_ == nullptr)
        reader_ = std::make_unique<FileReader>(cluster_, model_, world_.Between(0, 2));
      if (with_faults) InjectFault();
      RunFor(world_.Between(0, 100) * kMs);
      if (reader_ != nullptr) rebases += reader_->rebases();
      replaced_ = std::move(writer_);
      if (world_.Chance(2)) replaced_.reset();
    }
    cluster_.wires().HealAll();
    if (AwaitSyncs() && rebases == 0) cluster_.oracle().Fail("no reader could rebase its files");
  }

 private:
  void RunFor(uint64_t ns) {
    world_.RunUntil(world_.now_ns() + ns, [this] { return cluster_.oracle().failed(); });
  }

  /// Starts writers until one has recovered the files and has synced some changes.
  bool AwaitSyncs() {
    const uint64_t deadline_ns = world_.now_ns() + kFileTimeoutNs;
    while (!cluster_.oracle().failed()) {
      if (writer_ == nullptr || writer_->ended()) {
        writer_.reset();
        writer_ = std::make_unique<FileWriter>(cluster_, model_, world_.Between(0, 2));
      }
      if (writer_->syncs() >= 3) return true;
      if (world_.now_ns() > deadline_ns) cluster_.oracle().Fail("no writer could sync its files");
      RunFor(10 * kMs);
    }
    return false;
  }

  void InjectFault() {
    const size_t host = world_.Between(0, 2);
    switch (world_.Between(0, 3)) {
      case 0:
        harness_.KeepNodeDown(host, world_.Between(1, 1000) * kMs);
        return cluster_.KillNode(host);
      case 1:
        return PowerOff(host);
      case 2:
        for (size_t each = 0; each < kHosts; ++each) PowerOff(each);
        return;
      default:
        for (size_t other = 0; other < kHosts; ++other)
          if (other != host)
            cluster_.wires().Cut(cluster_.host(other).machine, cluster_.host(host).machine);
        harness_.RunAfter(world_.Between(100, 2000) * kMs,
                          [&cluster = cluster_] { cluster.wires().HealAll(); });
    }
  }

  void PowerOff(size_t host) {
    for (std::unique_ptr<FileWriter>* const writer : {&writer_, &replaced_})
      if (*writer != nullptr && (*writer)->host() == host) writer->reset();
    if (reader_ != nullptr && reader_->host() == host) reader_.reset();
    harness_.PowerOff(host);
  }

  Harness& harness_;
  SimCluster& cluster_;
  SimWorld& world_;
  std::shared_ptr<FileModel> model_ = std::make_shared<FileModel>(FileContents());
  std::unique_ptr<FileWriter> writer_;
  std::unique_ptr<FileWriter> replaced_;  // It keeps running until it is fenced.
  std::unique_ptr<FileReader> reader_;
};

}  // namespace

void PrepareForFiles(ClusterOptions& options) {
  options.one_machine = false;
  options.window_ns = 0;
  options.group_bytes = 128 << 10;
  options.checkpoint.interval_ms = 300;
}

void ReplaceFileWriters(Harness& harness) { FileScript(harness).Run(/*with_faults=*/false); }
void ReplaceFileWritersWithFaults(Harness& harness) {
  FileScript(harness).Run(/*with_faults=*/true);
}

}  // namespace sixfold::sim
