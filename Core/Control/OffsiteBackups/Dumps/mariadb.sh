# shellcheck shell=sh disable=SC2154 # common.sh sets action.
require_programs mariadb mariadb-admin mariadb-dump cat sed sleep
password=$(value_of "$MARIADB_ROOT_PASSWORD" "$MARIADB_ROOT_PASSWORD_FILE")
[ -n "$password" ] || password=$(value_of "$MYSQL_ROOT_PASSWORD" "$MYSQL_ROOT_PASSWORD_FILE")
export MYSQL_PWD="$password"

as_root() {
  program=$1
  shift
  "$program" --protocol=socket --host=localhost --user=root --skip-ssl "$@"
}
run_client() { as_root mariadb -BN --raw --skip-force --skip-reconnect --default-character-set=utf8mb4 "$@"; }
query() { run_client --execute "$1"; }

# The server that initializes a volume has no network. A ping needs no password, so a wrong one does not cause a wait.
is_ready() {
  if is_main_process mariadbd || is_main_process mysqld; then
    as_root mariadb-admin ping
  else
    [ "$(query 'select @@skip_networking')" = 0 ] || mariadb-admin --protocol=tcp --host=127.0.0.1 --skip-ssl ping
  fi
}

# Removes what the image and its init scripts have created.
empty_server() {
  drops=$(query "select concat('drop database \`', replace(schema_name, '\`', '\`\`'), '\`;')
    from information_schema.schemata where schema_name not like '#mysql50#%'
    and schema_name not in ('mysql', 'sys', 'information_schema', 'performance_schema')")
  query "set foreign_key_checks = 0; $drops"
}

# The dump replaces all accounts, but the image's healthcheck.sh has a password that was generated for this volume.
adapt_dump() {
  keep='replace into mysql.global_priv select * from mysql.kept_accounts; flush privileges;'
  printf '%s\n' "set global max_allowed_packet = $packet_limit; set max_statement_time = 0;" \
    "create temporary table mysql.kept_accounts select * from mysql.global_priv where user = 'healthcheck';"
  sed "s|^/\\*! FLUSH PRIVILEGES \\*/;\$|$keep|" &&
    printf '%s\n' "$keep" "set global read_only = $read_only; flush engine logs; select 'loaded';"
}

await_server
directory=$(query 'select @@datadir') || fail "root cannot log in with MARIADB_ROOT_PASSWORD or its _FILE form;" \
  "with a random or hashed password, use the mode command with your own commands"
require_dumped_mount "$directory" "$@"
case $action in
  dump)
    set -- --all-databases --single-transaction --routines --events --hex-blob --flush-privileges --comments
    case $(mariadb-dump --help) in *--dump-history*) set -- "$@" --dump-history ;; esac
    as_root mariadb-dump --max-allowed-packet=1G --default-character-set=utf8mb4 "$@"
    ;;
  load)
    # Other clients would write between the dump's rows. This holds back all but administrators, and is not stored.
    read_only=$(query 'select @@global.read_only; set global read_only = 1')
    empty_server
    # A blob has twice its size in the dump. A session keeps the limit that it has begun with.
    packet_limit=$(query 'select @@global.max_allowed_packet; set global max_allowed_packet = 1073741824')
    # The shell may lack pipefail.
    result=$(adapt_dump | run_client --binary-mode --comments --max-allowed-packet=1G)
    [ "$result" = loaded ] || fail "mariadb has not reached the end of the dump"
    ;;
esac
