// Deals with the two ways in which the memory of an encrypted cluster can reach a disk.
#pragma once

#include <string>
#include <vector>

namespace sixfold::control {

/// Disables core dumps for this process and for the processes that it starts from now on.
void DisableCoreDumps();

/// Returns the swap files and devices that are neither on dm-crypt nor in memory.
std::vector<std::string> UnencryptedSwapAreas();

}  // namespace sixfold::control
