# Translates the options of mysqld, from its option files and its command line, to parameters of the cluster. The syntax
# is described in the MySQL 8.0 Reference Manual, "Specifying Program Options".
# shellcheck shell=bash
declare -A parameters
writer_port=${MYSQL_TCP_PORT:-3306}

# Usage: set_server_option NAME VALUE
set_server_option() {
  case $1 in
    port) writer_port=$2 ;;
    default_authentication_plugin) parameters[authentication_policy]="*:$2" ;;
    default_time_zone) parameters[time_zone]=$2 ;;
    log_bin) if [[ $2 == OFF ]]; then parameters[binlog_format]=OFF; else : "${parameters[binlog_format]:=ROW}"; fi ;;
    datadir) [[ ${2%/} == "$VOLUME" ]] || fail "the option datadir is not supported; mount the volume at $VOLUME" ;;
    init_file) fail "the option init-file is not supported; put the file into /docker-entrypoint-initdb.d" ;;
    bind_address) [[ $2 == @(0.0.0.0|::|\*) ]] || fail "the option bind-address is not supported; publish the port on $2 instead" ;;
    user | socket | pid_file | tmpdir | server_id | log_error | *_log_file | console | secure_file_priv | mysqlx* | mysql_native_password | \
      host_cache | name_resolve | external_locking | symbolic_links | character_set_client_handshake | innodb_data_file_path)
      note "ignoring the option ${1//_/-}, which does not apply to Sixfold" ;;
    *) parameters[$1]=$2 ;;
  esac
}

# Usage: parse_server_option NAME[=VALUE]
parse_server_option() {
  local name=${1%%=*} value=ON
  [[ $1 != *=* ]] || value=${1#*=}
  [[ ! $value =~ ^[\"\'](.*)[\"\']$ ]] || value=${BASH_REMATCH[1]}
  name=${name//-/_}
  name=${name#loose_}
  [[ $name =~ ^[A-Za-z0-9_.]+$ ]] || fail "cannot parse the option '$1'; write it as NAME=VALUE"
  case $name in
    skip_show_database | skip_networking | skip_grant_tables | skip_replica_start) set_server_option "$name" "$value" ;;
    skip_* | disable_*) set_server_option "${name#*_}" OFF ;;
    *) set_server_option "${name,,}" "$value" ;;
  esac
}

# Usage: read_server_options ARGUMENT...
read_server_options() {
  local option in_files
  in_files=$(my_print_defaults mysqld server mysqld-8.0) || fail "cannot read the option files in /etc/mysql"
  while IFS= read -r option; do
    [[ -z $option ]] || parse_server_option "${option#--}"
  done <<<"$in_files"
  while (($#)); do
    [[ $1 == --* ]] || fail "unexpected argument '$1'; write options as --NAME=VALUE"
    option=${1#--}
    shift
    if [[ $option != *=* && $1 == [!-]* ]]; then
      option+="=$1"
      shift
    fi
    parse_server_option "$option"
  done
}

print_parameters() {
  local name
  for name in "${!parameters[@]}"; do printf '%s: %s, ' "$name" "$(quoted "${parameters[$name]}")"; done
}
