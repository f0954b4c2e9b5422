#!/bin/bash
# The entry point of the container image; see docs/how-to/containers.md. It runs a cluster in this container, or one of
# three hosts if SIXFOLD_HOSTS is set. Any command other than sixfoldd or mysqld is run as it is.
#
# All files are in a subdirectory of the volume, because sixfoldd needs a private directory of its own user, whereas
# the volume may belong to root.
set -eo pipefail
shopt -s nullglob inherit_errexit
readonly SCRIPTS=/usr/local/lib/sixfold VOLUME=/var/lib/mysql
readonly STATE=$VOLUME/sixfold

note() { echo "entrypoint: $*" >&2; }

fail() {
  note "error: $*"
  exit 1
}

# Prints its argument as a string literal of YAML, or of SQL without backslash escapes.
quoted() { printf "'%s'" "${1//\'/\'\'}"; }

# Sets each of the named variables from the file that NAME_FILE names, if that is set.
read_variable_files() {
  local name file value
  for name; do
    file=${name}_FILE
    [[ ${!file} ]] || continue
    [[ -z ${!name} ]] || fail "both $name and $file are set; set only one"
    value=$(cat -- "${!file}") || fail "cannot read the file that $file names"
    export "$name=$value"
    unset "$file"
  done
}

# Starts the script again as the user mysql, unless the container lacks the capabilities for that.
drop_root() {
  local as_mysql=(setpriv --reuid=mysql --regid=mysql --clear-groups)
  ((EUID == 0)) && "${as_mysql[@]}" true 2>/dev/null || return 0
  find $STATE ! -user mysql -exec chown --no-dereference mysql: {} +
  "${as_mysql[@]}" test -x $VOLUME || chown mysql: $VOLUME
  HOME=$VOLUME exec "${as_mysql[@]}" "$0" "$@"
}

open_volume() {
  [[ ! -e $VOLUME/ibdata1 && ! -d $VOLUME/mysql ]] ||
    fail "$VOLUME holds the files of MySQL or MariaDB, which Sixfold cannot open. Mount an empty volume, and load a dump of the data"
  [[ -d $STATE ]] || mkdir -m 700 $STATE || fail "user $EUID cannot write to the volume $VOLUME; change its owner or its mode"
  drop_root "$@"
  [[ -O $STATE ]] || fail "$STATE belongs to user $(stat -c %u $STATE); run the container as that user, or change the owner to $EUID"
  exec 9<$STATE
  flock --nonblock 9 || fail "another container is using the volume $VOLUME; stop it, or mount another volume"
}

# Replaces a file with standard input, atomically and durably.
write_file() {
  (umask 077 && cat >"$1.new")
  sync "$1.new"
  mv "$1.new" "$1"
  sync "${1%/*}"
}

# Stops sixfoldd, whose process ID is in daemon_pid, before the container ends.
stop_daemon() {
  [[ $daemon_pid ]] && kill "$daemon_pid" 2>/dev/null || return 0
  tail --pid="$daemon_pid" --sleep-interval=0.05 --follow /dev/null
}

main() {
  case $1 in
    sixfoldd | mysqld | */mysqld) shift ;;
    -* | "") ;;
    *) exec "$@" ;;
  esac
  case $1 in --version | --help | --config | --config=*) exec sixfoldd "$@" ;; esac
  read_variable_files MYSQL_{ROOT_PASSWORD,ROOT_HOST,DATABASE,USER,PASSWORD} SIXFOLD_{ACCESS_KEY,SECRET_KEY}
  [[ $MYSQL_ROOT_PASSWORD != *$'\n'* ]] || fail "MYSQL_ROOT_PASSWORD must not contain a line break"
  open_volume sixfoldd "$@"
  trap stop_daemon EXIT
  trap 'exit 0' TERM INT
  if [[ $SIXFOLD_HOSTS ]]; then
    source $SCRIPTS/three_hosts.sh
    run_one_of_three_hosts "$@"
  else
    source $SCRIPTS/single_host.sh
    run_single_host "$@"
  fi
}

main "$@"
