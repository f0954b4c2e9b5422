# Runs a whole cluster in this container. The configuration file is generated at every start.
#
# During the first start, the file INITIALIZING exists and the cluster listens only on INIT_SOCKET. No client can
# therefore have used a volume with that file, and the next start can begin again.
# shellcheck shell=bash
source "$SCRIPTS/first_start.sh"
source "$SCRIPTS/server_options.sh"
readonly INITIALIZING=$STATE/initializing SOCKET=/run/mysqld/mysqld.sock
readonly GENERATED_HEADER="# The entry point of the container generates this file at every start."

print_cluster() {
  local data=$STATE/data
  cat <<END
$GENERATED_HEADER
clusters:
  - id: main
    master_user: root
    master_password_file: $STATE/master_password
    ${SIXFOLD_ENGINE_VERSION:+engine_version: $(quoted "$SIXFOLD_ENGINE_VERSION")}
    data_dir: $data
    console: "0.0.0.0:8306"
    runtime_clusters: {address_pool: 0.0.0.0/32, port: 3310}
    azs:
      - {name: az-a, mounts: [$data/az-a/disk1, $data/az-a/disk2]}
      - {name: az-b, mounts: [$data/az-b/disk1, $data/az-b/disk2]}
      - {name: az-c, mounts: [$data/az-c/disk1, $data/az-c/disk2]}
    instances: [{id: db-1, az: az-a}]
    parameters: {$(print_parameters)}
    settings: {backtrack_window_s: 3600, segment_bytes: 4194304, keep_log_bytes: 8388608, checkpoint_bytes: 67108864}
END
}

print_endpoints() {
  echo "    endpoints:"
  echo "      - {name: main, type: cluster, listen: '0.0.0.0:$writer_port', readiness_port: 6306}"
  [[ $writer_port == 3307 ]] || echo "      - {name: main-ro, type: reader, listen: '0.0.0.0:3307'}"
  [[ ! -w ${SOCKET%/*} ]] || echo "      - {name: socket, type: cluster, listen: 'unix:$SOCKET'}"
}

print_rds_api() {
  [[ $SIXFOLD_ACCESS_KEY ]] || return 0
  cat <<END
rds_api:
  listen: "0.0.0.0:8307"
  tls: false
  credentials: [{access_key: $(quoted "$SIXFOLD_ACCESS_KEY"), secret_key: $(quoted "$SIXFOLD_SECRET_KEY"), role: admin}]
END
}

print_config() { print_cluster && print_endpoints && print_rds_api; }

# The output is a table of addresses that are not valid outside the container. The log goes to standard error.
start_daemon() {
  sixfoldd --config "$SIXFOLD_CONFIG" >/dev/null &
  daemon_pid=$!
}

# Runs a command until it succeeds, or until sixfoldd has exited.
await() {
  local next_note=$((SECONDS + 10))
  until "$@" &>/dev/null; do
    if ((SECONDS >= next_note)); then
      note "the cluster is not ready yet. To see why, run \`sixfoldctl doctor\` in the container"
      next_note=$((SECONDS + 600))
    fi
    kill -0 "$daemon_pid" 2>/dev/null || fail "the cluster did not start; see the messages above"
    sleep 0.05
  done
}

create_cluster() {
  check_first_start_variables
  [[ ! -e $INITIALIZING ]] || note "the previous start did not finish the initialization; starting over"
  write_file "$INITIALIZING" </dev/null
  rm -rf "$STATE/data"
  store_root_password
  { print_cluster && echo "    endpoints: [{name: init, type: cluster, listen: 'unix:$INIT_SOCKET'}]"; } | write_file "$SIXFOLD_CONFIG"
  start_daemon
  await sixfoldctl wait --timeout 2
  initialize_database &  # In the background, so that a signal stops the container at once.
  wait $! || fail "the initialization failed; see the messages above. The next start begins again with an empty database"
  rm "$INITIALIZING"
  print_config | write_file "$SIXFOLD_CONFIG"  # This also makes the removal durable.
  sixfoldctl apply >/dev/null
}

open_cluster() {
  [[ ! -e $SIXFOLD_CONFIG || $(head -n 1 "$SIXFOLD_CONFIG") == "$GENERATED_HEADER" ]] ||
    fail "$SIXFOLD_CONFIG was not generated for a single container. If the volume belongs to one of three hosts, set SIXFOLD_HOSTS"
  if print_config | cmp --silent - "$SIXFOLD_CONFIG"; then
    # The previous start may have ended before it applied the file. A full volume must not prevent this start.
    sixfoldctl apply --at-next-start --force >/dev/null || note "warning: starting with the stored configuration"
  else
    print_config | write_file "$SIXFOLD_CONFIG"
    sixfoldctl apply --at-next-start --force >/dev/null
  fi
  start_daemon
}

run_single_host() {
  [[ ${SIXFOLD_ACCESS_KEY:+set} == "${SIXFOLD_SECRET_KEY:+set}" ]] || fail "set both SIXFOLD_ACCESS_KEY and SIXFOLD_SECRET_KEY, or neither"
  read_server_options "$@"
  note "all six copies and the backup are in one volume. If that volume is lost, so is the data"
  if [[ -e $INITIALIZING || (! -e $STATE/data && ! -e $SIXFOLD_CONFIG) ]]; then create_cluster; else open_cluster; fi
  await "$SCRIPTS/health_check.sh"
  # The MySQL modules of Testcontainers wait for these words, and some expect them twice.
  echo "cluster main: ready for connections." >&2
  echo "endpoint main: ready for connections. port: $writer_port  MySQL Community Server - GPL (this line is for tools that wait for MySQL)" >&2
  note "connect to port $writer_port as root. \`sixfoldctl console\` in the container prints a link to the console"
  wait "$daemon_pid"
}
