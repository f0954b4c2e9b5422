#!/bin/sh
# Usage: make_certificates.sh DIRECTORY HOST[=ADDRESS]...
#
# Creates the TLS certificates of a multi-host cluster in DIRECTORY: a CA (ca.pem and ca.key) unless one exists, and
# HOST.pem and HOST.key for each HOST. Use the names listed under `hosts:` in the configuration file. If you add a
# host's IP address or DNS name, as given there, its etcd member can use the certificate too.
#
# Copy ca.pem and the host's own two files to each host. Keep ca.key secret.
#
# The environment variable DAYS sets the validity of the host certificates (default: 825).
set -eu
[ "$#" -ge 2 ] || { echo "usage: $0 DIRECTORY HOST[=ADDRESS]..." >&2; exit 2; }
directory=$1
shift
umask 077
mkdir -p "$directory"
new_key() { openssl genpkey -quiet -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1" 2>/dev/null ||
            openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1" 2>/dev/null; }
if [ ! -e "$directory/ca.key" ]; then
  new_key "$directory/ca.key"
  openssl req -x509 -new -key "$directory/ca.key" -subj "/CN=Sixfold cluster" -days 3650 \
    -addext "basicConstraints=critical,CA:TRUE" -addext "keyUsage=critical,keyCertSign,cRLSign" -out "$directory/ca.pem"
fi
for argument in "$@"; do
  host=${argument%%=*}
  names="DNS:$host"
  case $argument in
    *=*:*) names="$names,IP:${argument#*=}" ;;
    *=*[!0-9.]*) names="$names,DNS:${argument#*=}" ;;
    *=*) names="$names,IP:${argument#*=}" ;;
  esac
  new_key "$directory/$host.key"
  openssl req -new -key "$directory/$host.key" -subj "/CN=$host" -out "$directory/$host.csr"
  printf 'subjectAltName=%s\nextendedKeyUsage=serverAuth,clientAuth\n' "$names" >"$directory/$host.ext"
  openssl x509 -req -in "$directory/$host.csr" -CA "$directory/ca.pem" -CAkey "$directory/ca.key" -CAcreateserial \
    -days "${DAYS:-825}" -extfile "$directory/$host.ext" -out "$directory/$host.pem" 2>/dev/null ||
    { echo "$0: cannot issue a certificate for $argument; check the address and the files of the CA" >&2; exit 1; }
  rm -f "$directory/$host.csr" "$directory/$host.ext"
done
