# shellcheck shell=sh disable=SC2154 # The variables come from common.sh and DumpPreset.
require_programs psql pg_dumpall pg_isready cat sed sleep

extension_directory() {
  for share in "$(pg_config --sharedir 2> /dev/null)" "/usr/share/postgresql/$1" /usr/local/share/postgresql; do
    if [ -e "$share/extension/plpgsql.control" ]; then
      printf '%s' "$share/extension"
      return
    fi
  done
}

# A dump names no versions, so a load creates each extension's default one. TimescaleDB's dump has its catalog, which
# fits only the same version.
check_image() {
  [ -n "$dump_version" ] || return 0
  version=$(postgres --version 2> /dev/null || pg_dumpall --version)
  version=${version#*) }
  version=${version%% *}
  [ "${dump_version%%[!0-9]*}" -le "${version%%[!0-9]*}" ] ||
    refuse "the dump is of PostgreSQL $dump_version, and the image has the older $version"
  files=$(extension_directory "${version%%[!0-9]*}")
  [ -n "$files" ] || return 0
  for extension in $dump_extensions; do
    name=${extension%%=*}
    wanted=${extension#*=}
    [ -e "$files/$name.control" ] || refuse "the dump needs the extension $name $wanted, which the image lacks"
    offered=$(sed -n "s/^default_version *= *'\([^']*\)'.*/\1/p" "$files/$name.control")
    if [ "$name" = timescaledb ]; then
      [ -e "$files/$name--$wanted.sql" ] || refuse "the dump needs $name $wanted exactly, and the image has $offered"
    elif [ -n "$offered" ] && [ "$(rank_of "$offered")" -lt "$(rank_of "$wanted")" ]; then
      refuse "the dump needs the extension $name $wanted, and the image has the older $offered"
    fi
  done
}

# Runs a query in each database. In the variable, no name is taken for a connection string.
query_each() {
  databases=$(query 'select datname from pg_database where datallowconn and datconnlimit <> -2')
  printf '%s\n' "$databases" | while IFS= read -r database; do
    PGDATABASE=$database run_psql -c "$1" < /dev/null || exit
  done
}

describe() {
  version=$(query 'show server_version')
  printf 'server\tpostgres\t%s\n' "${version%% *}"
  extensions=$(query_each "select extname || '=' || extversion from pg_extension where extname <> 'plpgsql'")
  for extension in $extensions; do
    printf 'extension\t%s\t%s\n' "${extension%%=*}" "${extension#*=}"
  done
  print_directory "$directory" "$@"
  [ ! -L "$directory/pg_wal" ] || print_directory "$directory/pg_wal" "$@"
  for space in "$directory"/pg_tblspc/*/PG_"${version%%[!0-9]*}"[._]*; do
    [ ! -d "$space" ] || print_directory "$space" "$@"
  done
  logs=$(query 'show log_directory')
  for entry in "$directory"/*; do
    case ${entry##*/} in
      base | global | pg_* | PG_VERSION | post*.* | current_logfiles | *.signal | *.old | "${logs##*/}" | log | \
        logfile | serverlog | backup_* | core | core.* | lost+found | patroni.*) ;;
      *) print_omitted "$entry" "$entry"/PG_[0-9]* "$@" ;;
    esac
  done
}

# print_omitted ENTRY TABLESPACE MOUNT...: another mount has backups of its own.
print_omitted() {
  case " $* " in *" -$1 "*) return ;; esac
  [ ! -e "$1" ] || [ -d "$2" ] || printf 'omitted\t%s\n' "${1##*/}"
}

# Removes what the image and its init scripts have created. The dump itself replaces postgres and template1.
empty_server() {
  roles='from pg_roles where oid >= 16384 and rolname <> current_user \gexec'
  disown="select format('reassign owned by %I to current_user', rolname), format('drop owned by %I', rolname) $roles"
  printf '%s\n' \
    "select format('alter database %I is_template false', datname), format('drop database %I$force', datname)" \
    "from pg_database where datname not in ('postgres', 'template0', 'template1') \\gexec" \
    "$disown" '\connect postgres' "$disown" "select format('drop role %I', rolname) $roles" | run_psql -d template1
}

# Other clients would write between the dump's rows. They may still read, as health checks do. The setting is in the
# volume, which is discarded unless the load ends. A server that forbids ALTER SYSTEM is loaded without it.
refuse_writes() {
  allow_writes=
  if query 'alter system set default_transaction_read_only = on' 2> /dev/null; then
    allow_writes='alter system reset default_transaction_read_only;'
    query 'select pg_reload_conf()' > /dev/null
  fi
}

# From version 14 on, a new server accepts no MD5 passwords. The method md5 uses SCRAM for the roles that have that.
accept_md5() {
  case $rules_file in "$directory"/*) ;; *) return 0 ;; esac
  rules=$(sed '/^[^#]/s/\([[:space:]]\)scram-sha-256/\1md5/' "$rules_file") &&
    printf '%s\n' "$rules" > "$rules_file"
}

# A location outside all mounts is not created, because it would vanish with the container.
create_location() {
  locate "$@"
  [ -n "$holder" ] && mkdir -p "$1" && chown "$(stat -c %u:%g "$directory")" "$1"
}

# Before version 15, pg_dump leaves out who owns the schema public, and that it was created anew without the default
# privileges. This prints the statements for such a database as a comment, in hexadecimal.
print_public_schemas() {
  query_each "select '-- public ' || md5(current_database()) || ' ' || encode(convert_to(
      format('alter schema public owner to %I;', pg_get_userbyid(nspowner))
      || case oid when 2200 then '' else 'revoke all on schema public from public;' end, 'UTF8'), 'hex')
    from pg_namespace where nspname = 'public' and (oid <> 2200 or nspowner <> 10)
    and current_setting('server_version_num')::int < 150000"
}

# The grants of such a dump start from the schema public of its time, in which every role could create objects.
print_public_reset() {
  case $source_version in 9.* | 1[0-4] | 1[0-4][!0-9]*) ;; *) return 0 ;; esac
  printf '%s ' "do \$\$ begin if exists (select from pg_namespace where nspname = 'public') then" \
    "alter schema public owner to current_user; grant all on schema public to public;" \
    "execute convert_from(decode(case md5(current_database()) $public_schemas when '' then '' else '' end, 'hex')," \
    "'UTF8'); end if; end \$\$;"
}

# TimescaleDB must be of the dump's version, and in its restore mode until its database is complete.
adapt_databases() {
  create="execute 'create extension if not exists timescaledb schema \\1' || (case md5(current_database())"
  create="$create $timescale_versions when '' then '' else '' end)"
  finish="execute coalesce((select format('select %s.timescaledb_post_restore()', extnamespace::regnamespace)"
  finish="$finish from pg_extension where extname = 'timescaledb'), 'select')"
  # The first database has been connected to already.
  reset=$(print_public_reset)
  printf '%s\n' "$reset"
  sed -e '/^COPY .* FROM stdin;$/,/^\\\.$/b' \
    -e "${reset:+/^\\\\connect /a\\
$reset}" \
    -e "s/^\\(DROP DATABASE postgres\\);\$/\\1$force;/" \
    -e "s/^\\(SELECT pg_catalog.set_config('search_path', '\\)\\(', false);\\)\$/\\1$search_path\\2/" \
    -e "/^CREATE EXTENSION IF NOT EXISTS timescaledb WITH SCHEMA /{" \
    -e "s/.* WITH SCHEMA \\(.*\\);/do \$\$ begin $create; end \$\$; select \\1.timescaledb_pre_restore();/" \
    -e h -e "}" \
    -e "/^-- PostgreSQL database dump complete\$/{" -e "s/.*//" -e x -e "s/..*/do \$\$ begin $finish; end \$\$;/" -e "}"
}

# The role that loads cannot be dropped, and needs its present password to the end. Clients of the database postgres
# must not keep that from being replaced. From version 16 on, a superuser's grants are valid only in the name of the
# role that has initialized the server, which may be another one now.
adapt_dump() {
  own_settings=
  superusers=
  timescale_versions=
  public_schemas=
  source_version=$dump_version
  while IFS= read -r line; do
    case $line in
      "ALTER ROLE "*" PASSWORD 'md5"*) accept_md5 || return ;;
      "CREATE TABLESPACE "*" LOCATION '/"*"';")
        location=${line##* LOCATION \'}
        create_location "${location%\';}" "$@" 2> /dev/null || true
        ;;
      "-- timescaledb "*)
        pair=${line#-- timescaledb }
        timescale_versions="$timescale_versions when '${pair% *}' then ' version ''${pair#* }'' '"
        ;;
      "-- public "*)
        pair=${line#-- public }
        public_schemas="$public_schemas when '${pair% *}' then '${pair#* }'"
        ;;
      "-- Dumped by pg_dump version "*) source_version=${line#*version } ;;
    esac
    case $line in
      "DROP ROLE IF EXISTS $self;" | "DROP ROLE $self;" | "CREATE ROLE $self;") continue ;;
      "ALTER ROLE $self WITH "*) own_settings=$line && continue ;;
      "ALTER ROLE "*" WITH SUPERUSER "*) superusers="$superusers${line%% WITH SUPERUSER *};" ;;
      "GRANT "*" GRANTED BY "*)
        case $superusers in *"ALTER ROLE ${line##* GRANTED BY }"*) line="${line% GRANTED BY *};" ;; esac
        ;;
    esac
    printf '%s\n' "$line"
    case $line in '\connect '*) break ;; esac
  done
  adapt_databases &&
    printf '%s\n' "$allow_writes" 'select pg_reload_conf();' "${own_accounts:+\\connect template1}" "$own_settings" \
      "$own_accounts" 'checkpoint;' '\echo loaded'
}

# Dumps have \restrict since the patch releases of August 2025, and an earlier psql rejects it.
run_dump() {
  if run_psql -d postgres -c '\restrict probe' < /dev/null > /dev/null 2>&1; then
    run_psql -d postgres -o /dev/null
  else
    sed '/^\\\(un\)\{0,1\}restrict [0-9A-Za-z]*$/d' | run_psql -d postgres -o /dev/null
  fi
}

load() {
  self=$(query 'select quote_ident(current_user)')
  rules_file=$(query 'show hba_file')
  number=$(query 'show server_version_num')
  force=
  [ "$number" -lt 130000 ] || force=' with (force)'
  # Parallel workers share their memory through /dev/shm, of which a container has 64 MiB.
  [ "$number" -lt 110000 ] ||
    PGOPTIONS="$PGOPTIONS -c max_parallel_maintenance_workers=0 -c max_parallel_workers_per_gather=0"
  refuse_writes
  empty_server
  # The shell may lack pipefail.
  result=$(adapt_dump "$@" | run_dump 2>&1) || case $result in
    *"ERROR:  "[fot]*" does not exist"* | *"ERROR:  relation "*" does not exist"*)
      fail "$result; if a function names it without its schema, set the label swarmorleans.backup-search-path: public"
      ;;
    *) fail "$result" ;;
  esac
  case $result in
    *loaded) ;;
    *) fail "psql has not reached the end of the dump" ;;
  esac
}

check_image
if [ "$action" = check ]; then
  [ -z "$PGDATA" ] || print_directory "$PGDATA" "$@"
  exit
fi
await_server
# With peer authentication, the socket is not for this user.
query 'select 1' > /dev/null 2>&1 || export PGHOST=127.0.0.1
directory=$(query 'show data_directory')
require_dumped_mount "$directory" "$@"
case $action in
  describe) describe "$@" ;;
  dump)
    closed=$(query "select string_agg(datname, ', ') from pg_database where not datallowconn
      and datname <> 'template0'")
    [ -z "$closed" ] || fail "pg_dumpall would leave out $closed; set ALLOW_CONNECTIONS true, with CONNECTION LIMIT 0"
    query_each "select '-- timescaledb ' || md5(current_database()) || ' ' || extversion from pg_extension
      where extname = 'timescaledb'"
    print_public_schemas
    exec pg_dumpall --no-password --clean --if-exists
    ;;
  load) load "$@" ;;
esac
