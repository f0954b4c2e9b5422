# For the scripts that make packages, which read it at the top of the checkout: what the release is called, and
# the one date that is in the packages, that of the last commit. Two builds of a commit give the same bytes.
# shellcheck shell=sh disable=SC2034
version="$(sed -n 's/.*kVersion\[\] = "\(.*\)".*/\1/p' core/base/version.h)"
data_format="$(sed -n 's/.*kDataFormat = \(.*\);/\1/p' core/base/version.h)"
[ -n "${SOURCE_DATE_EPOCH:-}" ] || SOURCE_DATE_EPOCH="$(git log -1 --format=%ct 2>/dev/null || date +%s -r CHANGELOG.md)"
export SOURCE_DATE_EPOCH TZ=UTC0 LC_ALL=C.UTF-8
umask 022

# Fills in the templates: what stands between @, and the check that both kinds of package make.
fill_in() {
  sed -e "/^@CHECK_DATA_FORMAT@$/{r packaging/check_data_format.sh
    d}" "$1" | sed -e "s/@VERSION@/$version/g; s/@DATA_FORMAT@/$data_format/g; s|@DIRECTORY@|$PWD|g" \
    -e "s/@MAIL_DATE@/$(date -R -d "@$SOURCE_DATE_EPOCH")/; s/@DATE@/$(date -d "@$SOURCE_DATE_EPOCH" '+%a %b %d %Y')/"
}
