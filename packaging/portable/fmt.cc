// libfmt as a part of the programs: Debian has it as a shared library only, its headers have the
// source.
#include <fmt/format-inl.h>

namespace fmt::detail {

// What the headers declare as instantiated elsewhere, or only declare.
template auto locale_ref::get<std::locale>() const -> std::locale;
template auto thousands_sep_impl<char>(locale_ref) -> thousands_sep_result<char>;
template auto decimal_point_impl<char>(locale_ref) -> char;
template auto dragonbox::to_decimal<float>(float) noexcept -> dragonbox::decimal_fp<float>;
template auto dragonbox::to_decimal<double>(double) noexcept -> dragonbox::decimal_fp<double>;

}  // namespace fmt::detail
