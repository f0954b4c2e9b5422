#include "core/publisher/cursor.h"

#include <unistd.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "core/base/disk/replace_file.h"
#include "core/base/json_text.h"

namespace sixfold::publisher {

Cursor::Cursor(std::string path, int64_t since_us) : path_(std::move(path)) {
  if (::access(path_.c_str(), F_OK) == 0) {
    std::ifstream file(path_);
    try {
      saved_ = ParseJsonText(file).get<decltype(saved_)>();
    } catch (const std::exception&) {
      was_corrupt_ = true;
    }
  }
  values_ = saved_;
  values_.emplace("since_us", since_us);
}

int64_t Cursor::Get(const std::string& name, int64_t otherwise) const {
  const auto found = values_.find(name);
  return found == values_.end() ? otherwise : found->second;
}

Status Cursor::Save() {
  if (values_ == saved_) return OkStatus();
  RETURN_IF_ERROR(ReplaceFile(path_, FormatJson(nlohmann::json(values_))));
  saved_ = values_;
  return OkStatus();
}

}  // namespace sixfold::publisher
