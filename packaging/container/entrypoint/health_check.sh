#!/bin/bash
# Succeeds if the readiness check of the cluster endpoint does, which means that a client could write now.
set -e
exec 3<>/dev/tcp/127.0.0.1/6306
printf 'GET / HTTP/1.0\r\n\r\n' >&3
read -r -t 4 _ status _ <&3
[[ $status == 200 ]]
