#!/bin/sh
# Certificates for a cluster on several hosts: make_certificates.sh DIRECTORY HOST[=IP ADDRESS]…
# In DIRECTORY: an authority (ca.pem, ca.key; made where there is none) and for each HOST its HOST.pem and
# HOST.key. The names are those under `hosts:` in the YAML; with an IP address the members of etcd can use
# the certificate too. Each host gets ca.pem and its own two files; ca.key stays where nobody else reads
# it. DAYS says how long the hosts' certificates are valid (825).
set -eu
[ "$#" -ge 2 ] || { echo "usage: $0 DIRECTORY HOST[=IP ADDRESS]…" >&2; exit 2; }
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
  [ "$host" = "$argument" ] || names="$names,IP:${argument#*=}"
  new_key "$directory/$host.key"
  openssl req -new -key "$directory/$host.key" -subj "/CN=$host" -out "$directory/$host.csr"
  printf 'subjectAltName=%s\nextendedKeyUsage=serverAuth,clientAuth\n' "$names" >"$directory/$host.ext"
  openssl x509 -req -in "$directory/$host.csr" -CA "$directory/ca.pem" -CAkey "$directory/ca.key" -CAcreateserial \
    -days "${DAYS:-825}" -extfile "$directory/$host.ext" -out "$directory/$host.pem" 2>/dev/null
  rm -f "$directory/$host.csr" "$directory/$host.ext"
done
