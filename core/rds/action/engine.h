// Names the one engine that the RDS API offers, in the terms of Amazon RDS.
#pragma once

namespace sixfold::rds {

inline constexpr char kEngine[] = "aurora-mysql";
inline constexpr char kMajorEngineVersion[] = "8.0";
/// Combines the major version with the value of the system variable `aurora_version`.
inline constexpr char kEngineVersion[] = "8.0.mysql_aurora.3.06.0";
inline constexpr char kParameterGroupFamily[] = "aurora-mysql8.0";

}  // namespace sixfold::rds
