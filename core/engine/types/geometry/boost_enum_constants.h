// Corrects boost::mpl::integral_c for enumerations. Include this before Boost.Geometry.
//
// The numeric conversions of Boost 1.74 use that template with enumerations. It computes the values
// before and after its argument, which can be outside the enumeration's range. That is not a
// constant expression ([expr.static.cast]), and Clang rejects it.
#pragma once

#include <boost/mpl/integral_c.hpp>
#include <type_traits>

template <typename Enum, Enum kValue>
requires std::is_enum_v<Enum>
struct mpl_::integral_c<Enum, kValue> : std::integral_constant<Enum, kValue> {
  using type = integral_c;
  using tag = integral_c_tag;
};
