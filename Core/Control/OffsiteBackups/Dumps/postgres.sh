# shellcheck shell=sh disable=SC2154 # common.sh sets action.
require_programs psql pg_dumpall pg_isready cat sed sleep
user=$(value_of "$POSTGRES_USER" "$POSTGRES_USER_FILE")
password=$(value_of "$POSTGRES_PASSWORD" "$POSTGRES_PASSWORD_FILE")
export PGUSER="${user:-postgres}" PGPASSWORD="${password:-$PGPASSWORD}"
export PGOPTIONS='-c default_transaction_read_only=off -c statement_timeout=0 -c client_min_messages=error'
unset PGHOSTADDR PGSERVICE PGDATABASE PGCLIENTENCODING

run_psql() { psql --no-psqlrc --no-password -qAt -v ON_ERROR_STOP=1 -v VERBOSITY=terse "$@"; }
query() { run_psql -d template1 -c "$1"; }

# The server that initializes a volume listens on no address.
is_ready() {
  export PGHOST=127.0.0.1
  if [ -r "$PGDATA/postmaster.pid" ]; then
    {
      read -r _ && read -r _ && read -r _ && read -r port && read -r socket && read -r address
    } < "$PGDATA/postmaster.pid" || return 1
    [ -n "$address" ] || is_main_process postgres || return 1
    export PGHOST="${socket:-127.0.0.1}" PGPORT="$port"
  fi
  pg_isready -d template1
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
    allow_writes='alter system reset default_transaction_read_only; select pg_reload_conf();'
    query 'select pg_reload_conf()' > /dev/null
  fi
}

# The role that loads cannot be dropped, and needs its present password to the end. Clients of the database postgres
# must not keep that from being replaced. From version 16 on, a superuser's grants are valid only in the name of the
# role that has initialized the server, which may be another one now.
adapt_dump() {
  own_settings=
  superusers=
  while IFS= read -r line; do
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
  sed '/^COPY .* FROM stdin;$/,/^\\\.$/!s/^\(DROP DATABASE postgres\);$/\1'"$force;/" &&
    printf '%s\n' "$allow_writes" "$own_settings" 'checkpoint;' '\echo loaded'
}

await_server
# With peer authentication, the socket is not for this user.
query 'select 1' > /dev/null 2>&1 || PGHOST=127.0.0.1
directory=$(query 'show data_directory')
require_dumped_mount "$directory" "$@"
case $action in
  dump)
    closed=$(query "select string_agg(datname, ', ') from pg_database where not datallowconn
      and datname <> 'template0'")
    [ -z "$closed" ] || fail "pg_dumpall would leave out $closed; set ALLOW_CONNECTIONS true, with CONNECTION LIMIT 0"
    exec pg_dumpall --no-password --clean --if-exists
    ;;
  load)
    self=$(query 'select quote_ident(current_user)')
    force=$(query "select ' with (force)' where current_setting('server_version_num')::int >= 130000")
    refuse_writes
    empty_server
    # The shell may lack pipefail.
    result=$(adapt_dump | run_psql -d postgres -o /dev/null)
    [ "$result" = loaded ] || fail "psql has not reached the end of the dump"
    ;;
esac
