// Reads and writes the packets of the connection phase: the server's greeting (handshake v10), the
// client's response or SSL request, COM_CHANGE_USER, and the authentication exchange. server_auth.h
// decides whether a client is authenticated. All input is untrusted, and the parsers return
// InvalidArgument if it is malformed.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/status.h"
#include "core/protocol/constants.h"

namespace sixfold::protocol {

class OutputBuffer;

/// Holds the fields of the server's initial handshake packet.
struct Greeting {
  std::string_view server_version;
  uint32_t connection_id = 0;
  std::string_view scramble;  // kScrambleBytes bytes, none of them zero.
  Capabilities capabilities = 0;
  uint8_t collation = 255;
  uint16_t status = 0;
  std::string_view auth_plugin;
};

using ConnectAttributes = std::vector<std::pair<std::string, std::string>>;

/// Holds the client's reply to the greeting.
struct HandshakeResponse {
  Capabilities capabilities = 0;
  uint32_t max_packet_bytes = 0;
  uint16_t collation = 0;
  bool ssl_request = false;  // True for an SSL request, which sets only the fields above.
  std::string user;
  std::string auth_response;
  std::string database;
  std::string auth_plugin;
  ConnectAttributes attributes;
};

/// Holds the fields of COM_CHANGE_USER.
struct ChangeUserRequest {
  std::string user;
  std::string auth_response;
  std::string database;
  uint16_t collation = 0;
  std::string auth_plugin;
  ConnectAttributes attributes;
};

void WriteGreeting(OutputBuffer* out, const Greeting& greeting);
/// Parses a handshake response or an SSL request. Rejects clients without protocol 4.1.
StatusOr<HandshakeResponse> ParseHandshakeResponse(std::string_view payload);
/// Parses the body of COM_CHANGE_USER, without the command byte. `capabilities` are those
/// negotiated in the handshake.
StatusOr<ChangeUserRequest> ParseChangeUser(std::string_view body, Capabilities capabilities);

/// Writes an AuthSwitchRequest packet, which asks the client to authenticate with `plugin`.
void WriteAuthSwitch(OutputBuffer* out, std::string_view plugin, std::string_view scramble);
/// Writes an AuthMoreData packet with data for the client's authentication plugin.
void WriteAuthMoreData(OutputBuffer* out, std::string_view data);

}  // namespace sixfold::protocol
