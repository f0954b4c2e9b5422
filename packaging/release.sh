# Sets the version, the data format and the build date for the packaging scripts, which source this file from the root
# of the checkout. The date is that of the last commit, so that two builds of one commit are identical.
# shellcheck shell=sh disable=SC2034
version="$(sed -n 's/.*kVersion\[\] = "\(.*\)".*/\1/p' core/base/version.h)"
data_format="$(sed -n 's/.*kDataFormat = \(.*\);/\1/p' core/base/version.h)"
[ -n "${SOURCE_DATE_EPOCH:-}" ] || SOURCE_DATE_EPOCH="$(git log -1 --format=%ct 2>/dev/null || date +%s -r CHANGELOG.md)"
export SOURCE_DATE_EPOCH TZ=UTC0 LC_ALL=C.UTF-8
umask 022

# Usage: fill_in TEMPLATE
# Prints TEMPLATE with its @NAME@ placeholders replaced. @CHECK_DATA_FORMAT@ becomes the text of check_data_format.sh.
fill_in() {
  sed -e "/^@CHECK_DATA_FORMAT@$/{r packaging/check_data_format.sh
    d}" "$1" | sed -e "s/@VERSION@/$version/g; s/@DATA_FORMAT@/$data_format/g; s|@DIRECTORY@|$PWD|g" \
    -e "s/@MAIL_DATE@/$(date -R -d "@$SOURCE_DATE_EPOCH")/; s/@DATE@/$(date -d "@$SOURCE_DATE_EPOCH" '+%a %b %d %Y')/"
}
