// Compiles libfmt into the programs. Debian ships it only as a shared library, but its headers
// contain the implementation.
#include <fmt/format-inl.h>

namespace fmt::detail {

// The headers declare these templates without instantiating them.
template auto locale_ref::get<std::locale>() const -> std::locale;
template auto thousands_sep_impl<char>(locale_ref) -> thousands_sep_result<char>;
template auto decimal_point_impl<char>(locale_ref) -> char;
template auto dragonbox::to_decimal<float>(float) noexcept -> dragonbox::decimal_fp<float>;
template auto dragonbox::to_decimal<double>(double) noexcept -> dragonbox::decimal_fp<double>;

}  // namespace fmt::detail
