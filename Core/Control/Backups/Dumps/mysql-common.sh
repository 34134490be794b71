# shellcheck shell=sh disable=SC2154 # The variables come from common.sh and DumpPreset.
# What MariaDB and MySQL share. Their own scripts follow, and define as_root and run_client.
query() { run_client --execute "$1"; }

# The version of the server's program.
version_of() {
  banner=$("$1" --no-defaults --version) || return
  banner=${banner#* Ver }
  printf '%s' "${banner%%[!0-9.]*}"
}

# is_ready_by ADMIN FLAG...: the server that initializes a volume has no network. A ping needs no password, so a wrong
# one does not cause a wait.
is_ready_by() {
  if is_main_process mariadbd || is_main_process mysqld; then
    as_root "$1" ping
  else
    [ "$(query 'select @@skip_networking')" = 0 ] || "$@" --protocol=tcp --host=127.0.0.1 ping
  fi
}

# connect VARIABLE MOUNT...
connect() {
  await_server
  directory=$(query 'select @@datadir') || fail "root cannot log in with $1 or its _FILE form;" \
    "with a random or hashed password, use the mode command with your own commands"
  shift
  require_dumped_mount "$directory" "$@"
}

# describe PRESET MOUNT...
describe() {
  version=$(query 'select @@version')
  printf 'server\t%s\t%s\n' "$1" "${version%%[!0-9.]*}"
  shift
  print_directory "$directory" "$@"
  query "select 'extension', name, dl from mysql.plugin
    where lower(name) in (select convert(lower(plugin_name) using ascii) from information_schema.plugins)"
  print_rounded
  for setting in innodb_data_home_dir innodb_log_group_home_dir innodb_undo_directory; do
    other=$(query "select @@$setting")
    case $other in /*) print_own_files "$other" "$@" ;; esac
  done
  for entry in "${directory%/}"/*/; do
    entry=${entry%/}
    case " $* " in *" -$entry "*) continue ;; esac
    ! has_other_files "$entry" || printf 'omitted\t%s\n' "${entry##*/}"
  done
}

# The dump programs print a FLOAT with six digits, and have no option for more. An old server cannot tell.
print_rounded() {
  query "set group_concat_max_len = 1000000;
    select concat('select ''rounded'', ', quote(concat(table_schema, '.', table_name)),
      ' from \`', replace(table_schema, '\`', '\`\`'), '\`.\`', replace(table_name, '\`', '\`\`'), '\` where ',
      group_concat(replace('\`?\` <> cast(concat(\`?\`) as float)', '?', replace(column_name, '\`', '\`\`'))
        separator ' or '), ' limit 1;')
    from information_schema.columns join information_schema.tables using (table_schema, table_name)
    where data_type = 'float' and numeric_scale is null and table_type not like '%VIEW'
    and table_schema not in ('mysql', 'sys', 'performance_schema') group by table_schema, table_name" |
    run_client --binary-mode --force || true
}

# The dump only lists them in a table, which a server reads when it starts. Logins and tables may need them before.
install_plugins() {
  for plugin in $dump_extensions; do
    case $plugin in *[!A-Za-z0-9_.=-]*) fail "the dump names an invalid plugin" ;; esac
    [ -n "$(query "select 1 from information_schema.plugins where plugin_name = '${plugin%%=*}'")" ] ||
      query "install plugin \`${plugin%%=*}\` soname '${plugin#*=}'" ||
      refuse "the dump needs the plugin ${plugin#*=}, which the image cannot install"
  done
}

# Such a directory may have other files too.
print_own_files() {
  parent=$1
  shift
  for file in "$parent"/ibdata* "$parent"/ib_* "$parent"/ibtmp* "$parent"/undo*[0-9] "$parent"/\#i*; do
    [ ! -e "$file" ] || print_directory "$file" "$@"
  done
}

# Each database is a directory with the files of its tables.
has_other_files() {
  case ${1##*/} in \#* | lost+found) return 1 ;; esac
  for file in "$1"/*; do
    case $file in
      *.opt | *.frm | *.ibd | *.isl | *.sdi | *.par | *.cfg) ;;
      *.M[AY][DI] | *.MRG | *.CS[MV] | *.AR[MZ] | *.TR[GN] | *.BAK) ;;
      *) [ ! -e "$file" ] || return 0 ;;
    esac
  done
  return 1
}

# Removes what the image and its init scripts have created.
empty_server() {
  drops=$(query "select concat('drop database \`', replace(schema_name, '\`', '\`\`'), '\`;')
    from information_schema.schemata where schema_name not like '#mysql50#%'
    and schema_name not in ('mysql', 'sys', 'information_schema', 'performance_schema')")
  query "set foreign_key_checks = 0; $drops"
}

load() {
  # Other clients would write between the dump's rows. This holds back all but administrators, and is not stored.
  read_only=$(query 'select @@global.read_only; set global read_only = 1')
  # An event would run on a part of the data, with its definer's privileges.
  resume_events=
  if [ "$(query 'select @@global.event_scheduler')" = ON ]; then
    query 'set global event_scheduler = off'
    resume_events='set global event_scheduler = on;'
  fi
  empty_server
  # A blob has twice its size in the dump. A session keeps the limit that it has begun with.
  packet_limit=$(query 'select @@global.max_allowed_packet; set global max_allowed_packet = 1073741824')
  # With a binary log, even root could not create a function that is not declared deterministic.
  trusts_functions=$(query 'select @@global.log_bin_trust_function_creators;
    set global log_bin_trust_function_creators = 1')
  # The shell may lack pipefail.
  result=$(frame_dump | run_client --binary-mode --comments --max-allowed-packet=1G)
  [ "$result" = loaded ] || fail "the client has not reached the end of the dump"
}

frame_dump() {
  printf '%s\n' "set global max_allowed_packet = $packet_limit;"
  adapt_dump &&
    printf '%s\n' "commit; set global log_bin_trust_function_creators = $trusts_functions;" \
      "$own_accounts" "set global read_only = $read_only; $resume_events flush engine logs; select 'loaded';"
}

# Takes the dump's first lines off the input, and sets source_version to the version that they name.
# shellcheck disable=SC2034 # The presets read it.
read_header() {
  header=
  source_version=
  for _ in 1 2 3 4 5 6 7 8; do
    IFS= read -r line
    header=$(printf '%s\n' "$header" "$line")
    case $line in '-- Server version'*) source_version=${line#"${line%%[0-9]*}"} && break ;; esac
  done
}
