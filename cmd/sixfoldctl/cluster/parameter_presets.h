// Defines the parameters that give an application the defaults of an older version of MySQL.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace sixfold::control {

/// Returns the assignments of each preset, as NAME=VALUE, by the name of the preset.
inline std::map<std::string, std::vector<std::string>> ParameterPresets() {
  const auto with_sql_mode = [](const std::string& sql_mode) {
    return std::vector<std::string>{"sql_mode=" + sql_mode,
                                    "character_set_server=latin1",
                                    "collation_server=latin1_swedish_ci",
                                    "default_collation_for_utf8mb4=utf8mb4_general_ci",
                                    "authentication_policy=*:mysql_native_password",
                                    "explicit_defaults_for_timestamp=OFF"};
  };
  return {{"mysql-5.6", with_sql_mode("NO_ENGINE_SUBSTITUTION")},
          {"mysql-5.7",
           with_sql_mode("ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,"
                         "ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION")}};
}

}  // namespace sixfold::control
