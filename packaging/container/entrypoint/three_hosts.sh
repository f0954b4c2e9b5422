# Runs one host of a cluster on three hosts. On an empty volume, the first host of SIXFOLD_HOSTS runs `sixfoldctl init`,
# and the others run `sixfoldctl join`, with the files that `init --prepare` has written to INVITATIONS.
# shellcheck shell=bash
readonly INVITATIONS=/etc/sixfold/invitations REPLACEMENT_TOKEN=$STATE/join.token
readonly OWN_NAME=${HOSTNAME%%.*} ATTEMPT_S=10

print_cluster_keys() {
  cat <<END
master_user: root
master_password_file: $STATE/master_password
${MYSQL_DATABASE:+database_name: $(quoted "$MYSQL_DATABASE")}
data_dir: $STATE/data
tls: {ca: $STATE/tls/ca.pem, cert: $STATE/tls/host.pem, key: $STATE/tls/host.key}
console: "0.0.0.0:8306"
metrics: "0.0.0.0:9405"
$SIXFOLD_INITIAL_CONFIG
END
}

init_cluster() {
  [[ $MYSQL_ROOT_PASSWORD ]] || fail "the volume is empty, and root has no password. Set MYSQL_ROOT_PASSWORD"
  write_file "$STATE/master_password" <<<"$MYSQL_ROOT_PASSWORD" &&
    print_cluster_keys | write_file "$STATE/initial.yaml" &&
    sixfoldctl init --hosts "$SIXFOLD_HOSTS" --mounts "$STATE/disk1,$STATE/disk2" --with "$STATE/initial.yaml" \
      --prepared $INVITATIONS --wait $ATTEMPT_S </dev/null >/dev/null
}

try_to_set_up() {
  if [[ -s $REPLACEMENT_TOKEN ]]; then
    sixfoldctl join --no-start - <"$REPLACEMENT_TOKEN" >/dev/null && rm "$REPLACEMENT_TOKEN"
  elif [[ $OWN_NAME == "${SIXFOLD_HOSTS%%=*}" ]]; then
    init_cluster
  else
    sixfoldctl join --no-start --wait $ATTEMPT_S - <"$INVITATIONS/$OWN_NAME.token" >/dev/null
  fi
}

check_host_settings() {
  local init_files=(/docker-entrypoint-initdb.d/*)
  [[ ,$SIXFOLD_HOSTS == *,"$OWN_NAME"=* ]] || fail "SIXFOLD_HOSTS does not list $OWN_NAME, the host name of this container"
  (($# == 0)) || fail "options of mysqld are not supported with SIXFOLD_HOSTS; use \`sixfoldctl parameter set\`"
  [[ -z $MYSQL_USER$SIXFOLD_ACCESS_KEY${init_files[*]} && ${MYSQL_ROOT_HOST:-%} == % ]] ||
    fail "MYSQL_USER, MYSQL_ROOT_HOST, SIXFOLD_ACCESS_KEY and /docker-entrypoint-initdb.d are not supported with SIXFOLD_HOSTS; remove them"
  [[ ! -d $STATE/data/az-a ]] || fail "the volume holds the cluster of a single container; remove SIXFOLD_HOSTS, or mount an empty volume"
}

run_one_of_three_hosts() {
  check_host_settings "$@"
  until [[ -e $SIXFOLD_CONFIG ]] || try_to_set_up; do
    note "trying again. If this host replaces a lost one, write a token from \`sixfoldctl host add\` to $REPLACEMENT_TOKEN"
    sleep 2
  done
  # `init` leaves sixfoldd running, and the other hosts need it to complete their joins.
  daemon_pid=$(pidof -s sixfoldd) || exec sixfoldd --config "$SIXFOLD_CONFIG"
  tail --pid="$daemon_pid" --lines=+1 --follow "$STATE/data/sixfoldd.log" >&2 &
  wait $!
  fail "sixfoldd has exited"
}
