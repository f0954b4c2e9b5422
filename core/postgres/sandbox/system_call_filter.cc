#include "core/postgres/sandbox/system_call_filter.h"

#include <seccomp.h>
#include <sys/ioctl.h>

#include <cerrno>
#include <memory>

namespace sixfold::postgres {

Status InstallSystemCallFilter() {
  const std::unique_ptr<void, decltype(&::seccomp_release)> filter(::seccomp_init(SCMP_ACT_ALLOW),
                                                                   ::seccomp_release);
  const scmp_arg_cmp is_for_file_system{.arg = 1,
                                        .op = SCMP_CMP_MASKED_EQ,
                                        .datum_a = _IOC_TYPEMASK << _IOC_TYPESHIFT,
                                        .datum_b = 'f' << _IOC_TYPESHIFT};
  int result = filter == nullptr
                   ? -ENOMEM
                   : ::seccomp_rule_add_array(filter.get(), SCMP_ACT_ERRNO(ENOTTY), SCMP_SYS(ioctl),
                                              1, &is_for_file_system);
  for (const int call : {SCMP_SYS(add_key), SCMP_SYS(keyctl), SCMP_SYS(request_key)})
    if (result == 0)
      result = ::seccomp_rule_add_array(filter.get(), SCMP_ACT_ERRNO(ENOSYS), call, 0, nullptr);
  if (result == 0) result = ::seccomp_load(filter.get());
  return result == 0 ? OkStatus() : ErrnoStatus(-result, "install a seccomp filter");
}

}  // namespace sixfold::postgres
