# Creates the accounts and the database that the MYSQL_ variables ask for, and runs /docker-entrypoint-initdb.d.
# shellcheck shell=bash
readonly INIT_SOCKET=$STATE/init.sock  # Clients and health checks do not know this socket.

check_first_start_variables() {
  [[ $MYSQL_ROOT_PASSWORD$MYSQL_ALLOW_EMPTY_PASSWORD$MYSQL_RANDOM_ROOT_PASSWORD ]] ||
    fail "the volume is empty, and root has no password. Set MYSQL_ROOT_PASSWORD, MYSQL_RANDOM_ROOT_PASSWORD=yes or MYSQL_ALLOW_EMPTY_PASSWORD=yes"
  [[ $MYSQL_USER != root ]] || fail "MYSQL_USER names an additional account, so it cannot be root. Remove it, and set MYSQL_ROOT_PASSWORD"
  [[ ${MYSQL_USER:+set} == "${MYSQL_PASSWORD:+set}" ]] || note "warning: no account is created unless both MYSQL_USER and MYSQL_PASSWORD are set"
  [[ -r /docker-entrypoint-initdb.d && -x /docker-entrypoint-initdb.d ]] || fail "user $EUID cannot read /docker-entrypoint-initdb.d; change its mode"
}

random_password() { head -c 24 /dev/urandom | base64; }

# The configuration does not allow an empty password, so the cluster then begins with a random one.
store_root_password() {
  if [[ $MYSQL_RANDOM_ROOT_PASSWORD ]]; then
    MYSQL_ROOT_PASSWORD=$(random_password)
    export MYSQL_ROOT_PASSWORD
    note "GENERATED ROOT PASSWORD: $MYSQL_ROOT_PASSWORD"
  fi
  write_file "$STATE/master_password" <<<"${MYSQL_ROOT_PASSWORD:-$(random_password)}"
}

sql_as_root() {
  MYSQL_PWD=$MYSQL_ROOT_PASSWORD mysql --no-defaults --protocol=socket --host=localhost --user=root --comments \
    --default-character-set=utf8mb4 --max-allowed-packet=1G "$@"
}

# Runs the statements on standard input. Scripts for the MySQL image call it by this name.
docker_process_sql() { sql_as_root ${MYSQL_DATABASE:+"--database=$MYSQL_DATABASE"} "$@"; }

print_root_statements() {
  local password
  password=$(quoted "$MYSQL_ROOT_PASSWORD")
  echo "CREATE USER root@localhost IDENTIFIED WITH mysql_native_password BY $password;"
  echo "GRANT ALL ON *.* TO root@localhost WITH GRANT OPTION;"
  [[ $MYSQL_ROOT_PASSWORD ]] || echo "ALTER USER root@'%' IDENTIFIED BY '';"
  case ${MYSQL_ROOT_HOST:-%} in
    %) ;;
    localhost) echo "DROP USER root@'%';" ;;
    *) echo "RENAME USER root@'%' TO root@$(quoted "$MYSQL_ROOT_HOST");" ;;
  esac
}

print_first_statements() {
  local database=\`${MYSQL_DATABASE//\`/\`\`}\`
  echo "SET sql_mode = 'NO_BACKSLASH_ESCAPES';"
  [[ -z $MYSQL_DATABASE ]] || echo "CREATE DATABASE IF NOT EXISTS $database;"
  if [[ $MYSQL_USER && $MYSQL_PASSWORD ]]; then
    echo "CREATE USER $(quoted "$MYSQL_USER") IDENTIFIED BY $(quoted "$MYSQL_PASSWORD");"
    [[ -z $MYSQL_DATABASE ]] || echo "GRANT ALL ON ${database//_/\\_}.* TO $(quoted "$MYSQL_USER");"
  fi
  print_root_statements
}

run_init_file() {
  note "running $1"
  # shellcheck disable=SC1090
  case $1 in
    *.sh) if [[ -x $1 ]]; then "$1"; else (source "$1"); fi ;;
    *.sql) docker_process_sql <"$1" ;;
    *.sql.bz2) bzcat "$1" | docker_process_sql ;;
    *.sql.gz) zcat "$1" | docker_process_sql ;;
    *.sql.xz) xzcat "$1" | docker_process_sql ;;
    *.sql.zst) zstdcat "$1" | docker_process_sql ;;
    *) note "warning: $1 was skipped, because it is neither SQL nor a shell script" ;;
  esac
}

initialize_database() {
  local file
  export MYSQL_UNIX_PORT=$INIT_SOCKET
  print_first_statements | MYSQL_ROOT_PASSWORD=$(<"$STATE/master_password") sql_as_root --binary-mode --skip-print-query-on-error
  for file in /docker-entrypoint-initdb.d/*; do run_init_file "$file"; done
  [[ -z $MYSQL_ONETIME_PASSWORD ]] || sql_as_root <<<"ALTER USER root@$(quoted "${MYSQL_ROOT_HOST:-%}") PASSWORD EXPIRE"
}
