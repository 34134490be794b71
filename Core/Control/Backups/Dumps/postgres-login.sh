# shellcheck shell=sh disable=SC2154 # The variables are those of the official image.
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
