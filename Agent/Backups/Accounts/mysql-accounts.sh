# shellcheck shell=sh disable=SC2154 # The variables come from accounts.sh.
# For MariaDB and MySQL. Without its grant tables a server needs no login, and runs no events.
first_of() { command -v "$1" || command -v "$2"; }
server=$(first_of mariadbd mysqld) || exit 3
client=$(first_of mariadb mysql) || fail 'the image has no client program'
dumper=$(first_of mariadb-dump mysqldump) || fail 'the image has no dump program'

run_tool() {
  tool=$1
  shift
  "$tool" --no-defaults --socket="$work/socket" --user=root --default-character-set=utf8mb4 "$@"
}
query() { run_tool "$client" -BN --raw --execute "$1"; }

start_server() {
  [ "$(id -u)" != 0 ] || set -- "$@" --user=root
  "$server" "$@" --datadir="$data" --skip-networking --skip-grant-tables --socket="$work/socket" \
    --pid-file="$work/pid" --tmpdir="$work" --log-error="$work/log.err" --loose-skip-slave-start \
    --loose-skip-replica-start --loose-mysqlx=off --loose-wsrep-on=off > /dev/null 2>> "$work/log.err" < /dev/null &
  pid=$!
  until query 'select 1' > /dev/null 2>&1 < /dev/null; do
    kill -0 $pid 2> /dev/null || fail "$(sed -n 's/.*\[ERROR\] *//p' "$work/log.err" | head -n 1)"
    sleep 0.2
  done
  trap 'kill $pid; wait $pid' EXIT
}

# The image's health check has its password in the data directory, which is the backup's.
accounts="user not in ('healthcheck', 'mariadb.sys') and user not like 'mysql.%'"

print_accounts() {
  tables=$(query "select table_name from information_schema.tables where table_schema = 'mysql'
    and table_name in ('global_priv', 'user', 'global_grants') and table_type = 'BASE TABLE'")
  set -- --replace --no-create-info --complete-insert --skip-extended-insert --compact --skip-lock-tables \
    --skip-triggers --no-tablespaces --where="$accounts"
  case $("$dumper" --help) in *--set-gtid-purged*) set -- "$@" --set-gtid-purged=OFF ;; esac
  # shellcheck disable=SC2086 # The names have no spaces.
  run_tool "$dumper" "$@" mysql $tables > "$work/accounts"
  sed -n '/^REPLACE /p' "$work/accounts"
}

# An account that the backup lacks needs its grants too. Every version has these columns.
print_grants() {
  columns='Host, Db, User'
  for right in Select Insert Update Delete Create Drop Grant References Index Alter Create_tmp_table Lock_tables \
    Create_view Show_view Create_routine Alter_routine Execute Event Trigger; do
    columns="$columns, ${right}_priv"
  done
  values=$(printf '%s' "$columns" | sed 's/[A-Za-z_][A-Za-z_]*/quote(&)/g')
  query "select concat('insert ignore into db ($columns) values (', concat_ws(',', $values), ');') from mysql.db
    where $accounts"
}

# These servers cannot rename a database, so the statements fail if the backup lacks one.
print_databases() {
  query "select concat('use \`', replace(schema_name, '\`', '\`\`'), '\`;') from information_schema.schemata
    where schema_name not in ('mysql', 'sys', 'information_schema', 'performance_schema')
    and schema_name not like '#mysql50#%'"
}

print_error() {
  sed -n -e 's/Unknown database .*/&; drop it in the copy, or use the name of the original/' -e 's/^ERROR [^:]*: //p' \
    "$work/errors"
}

start_server "$@"
case $action in
  read)
    {
      print_databases
      echo "use mysql; set sql_mode = '';"
      print_accounts
      print_grants
      echo 'commit; flush privileges;'
    } > "$work/statements"
    tr '\n' ' ' < "$work/statements"
    echo
    ;;
  write) run_tool "$client" 2> "$work/errors" || fail "$(print_error)" ;;
esac
