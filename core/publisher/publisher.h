// Publisher runs the channels that a cluster's configuration enables, and writes their status to
// the file that sixfoldd reads. One thread calls its methods.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "core/publisher/channel_thread.h"

namespace sixfold::publisher {

class Publisher {
 public:
  /// Starts nothing. `config` and `clock` must outlive the object.
  Publisher(const ClusterConfig& config, const Clock& clock);

  /// Starts the channels, and deletes the cursors of those that are no longer configured. A channel
  /// without a cursor publishes the data from the Unix time `since_us` on.
  Status Start(int64_t since_us);
  /// Replaces the status file if the status has changed. Call it periodically.
  void WriteStatus();
  /// Gives the channels two seconds to send their remaining data, and writes the final status.
  void Stop();

 private:
  std::unique_ptr<Channel> MakeChannel(const control::ChannelSpec& spec) const;

  cloud::AwsClient aws_;
  std::atomic<uint64_t> deadline_ms_ = UINT64_MAX;  // Calls are cancelled at this monotonic time.
  const ChannelContext context_;
  std::vector<control::ChannelStatus> written_;
  std::vector<std::unique_ptr<ChannelThread>> threads_;
};

}  // namespace sixfold::publisher
