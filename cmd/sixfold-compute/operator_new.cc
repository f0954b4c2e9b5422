// Replaces the global allocation functions, so that every allocation is charged to the session it
// is made for (core/base/memory_account.h). Every form is defined, because a sanitizer's forms do
// not forward to the basic ones. The forms for over-aligned types are left as they are.
#include <new>

#include "core/base/memory_account.h"

void* operator new(size_t bytes) {
  void* const block = sixfold::AllocateCounted(bytes);
  if (block == nullptr) throw std::bad_alloc();
  return block;
}
void* operator new[](size_t bytes) { return operator new(bytes); }
void* operator new(size_t bytes, const std::nothrow_t&) noexcept {
  return sixfold::AllocateCounted(bytes);
}
void* operator new[](size_t bytes, const std::nothrow_t&) noexcept {
  return sixfold::AllocateCounted(bytes);
}

void operator delete(void* block) noexcept { sixfold::FreeCounted(block); }
void operator delete[](void* block) noexcept { sixfold::FreeCounted(block); }
void operator delete(void* block, size_t) noexcept { sixfold::FreeCounted(block); }
void operator delete[](void* block, size_t) noexcept { sixfold::FreeCounted(block); }
void operator delete(void* block, const std::nothrow_t&) noexcept { sixfold::FreeCounted(block); }
void operator delete[](void* block, const std::nothrow_t&) noexcept { sixfold::FreeCounted(block); }
