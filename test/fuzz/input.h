// Splits the input of a fuzzer into leading integers and remaining bytes.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace sixfold::fuzz {

/// One step of a conversation. The fuzzers of protocols take a sequence of them, each encoded as
/// {action, type, length of the body (2 bytes), body}.
struct Step {
  uint8_t action = 0;  // Its meaning depends on the fuzzer.
  uint8_t type = 0;    // The type of the message.
  std::string body;    // It has its own allocation, so the sanitizer detects a read past its end.

  std::string Encode() const {
    return std::string{static_cast<char>(action), static_cast<char>(type),
                       static_cast<char>(body.size()), static_cast<char>(body.size() >> 8)} +
           body;
  }
};

/// A cursor over the input. Reads past the end yield zeros or empty strings.
class Input {
 public:
  Input(const uint8_t* data, size_t size) : rest_(reinterpret_cast<const char*>(data), size) {}

  bool empty() const { return rest_.empty(); }
  std::string_view rest() const { return rest_; }
  /// Consumes sizeof(T) bytes and returns them as a T. Missing bytes are zero.
  template <typename T>
  T Take() {
    T value{};
    const std::string_view bytes = Bytes(sizeof(T));
    std::memcpy(&value, bytes.data(), bytes.size());
    return value;
  }
  /// Consumes and returns up to `count` bytes.
  std::string_view Bytes(size_t count) {
    const std::string_view bytes = rest_.substr(0, std::min(count, rest_.size()));
    rest_.remove_prefix(bytes.size());
    return bytes;
  }
  Step TakeStep() {
    return {Take<uint8_t>(), Take<uint8_t>(), std::string(Bytes(Take<uint16_t>()))};
  }

 private:
  std::string_view rest_;
};

}  // namespace sixfold::fuzz
