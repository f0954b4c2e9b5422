// Defines what an instance and the processes in its sandbox agree on: paths, descriptors and the
// account. The handoff library includes this file too, so it needs only the C library.
#pragma once

#include <sys/socket.h>

namespace sixfold::postgres {

/// The first argument with which sixfold-postgres becomes the first process of a sandbox.
inline constexpr char kSandboxOption[] = "--sandbox";

// The sub-directories of the instance's working directory on the host.
inline constexpr char kConfigSubdirectory[] = "/config";
inline constexpr char kRootSubdirectory[] = "/root";  // It is empty, and serves as a mount point.

// The paths inside the sandbox.
inline constexpr char kDataDirectory[] = "/data";
inline constexpr char kConfigDirectory[] = "/etc/sixfold";  // It shows kConfigSubdirectory.
inline constexpr char kChannelSocketDirectory[] = "/run/sixfold";
inline constexpr char kLocalSocketDirectory[] = "/run/postgresql";  // The default of libpq.

/// A SOCK_SEQPACKET socket to the instance. The sandbox sends one message with the descriptor of
/// /dev/fuse, and receives signal numbers of one byte. It ends when the instance closes its side.
inline constexpr int kControlDescriptor = 3;
/// A SOCK_SEQPACKET socket on which the postmaster receives a ClientMessage for each client.
inline constexpr int kChannelDescriptor = 4;

/// Comes with two descriptors: the client's socket, and the writing end of a pipe. The postmaster
/// writes one byte to the pipe when it takes the client. Only the client's backend keeps it open.
struct ClientMessage {
  sockaddr_storage address;
  socklen_t address_bytes;
};

}  // namespace sixfold::postgres
