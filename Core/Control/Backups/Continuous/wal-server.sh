# shellcheck shell=sh disable=SC2154 # The variables come from common.sh and WalCommands.
# Runs in the server's task, after common.sh and postgres-login.sh.
#   describe  prints the server as lines with tabs, or exits with 3 if it cannot be streamed
#   keep      also raises wal_keep_size, and names unlogged tables
#   release   puts wal_keep_size back to former_keep_size

# 1 GiB. By this spelling the swarm knows its own setting, also in restored files.
own_keep_size=1048576kB
tab=$(printf '\t')
export PGCONNECT_TIMEOUT=20 PGOPTIONS="$PGOPTIONS -c statement_timeout=20s"

field() { printf '%s\t%s\n' "$1" "$2"; }

stored_keep_size() {
  query "select setting from pg_file_settings
    where name = 'wal_keep_size' and sourcefile like '%/postgresql.auto.conf' order by seqno desc limit 1"
}

release() {
  stored=$(stored_keep_size)
  [ "$stored" = $own_keep_size ] || return 0
  statement="reset wal_keep_size"
  [ -z "$former_keep_size" ] || statement="set wal_keep_size = :'size'"
  echo "alter system $statement; select pg_reload_conf()" |
    run_psql -d template1 -v size="$former_keep_size" > /dev/null || exit 1
}

check_settings() {
  obstacle=$(query "select case
    when current_setting('server_version_num')::int < 130000 then 'the server is older than PostgreSQL 13'
    when current_setting('server_version_num')::int >= 200000
      then 'this swarmd knows the WAL only up to PostgreSQL 19; upgrade it'
    when current_setting('is_superuser') = 'off' then 'the role in POSTGRES_USER is no superuser'
    when pg_is_in_recovery() then 'the server is a standby'
    when current_setting('wal_level') = 'minimal' then 'the server has wal_level=minimal'
    when current_setting('max_wal_senders')::int < 3 then 'the server has fewer than 3 max_wal_senders'
    when current_setting('synchronous_standby_names') <> ''
      then 'the server sets synchronous_standby_names, so its commits could wait for the receiver'
    when exists (select 1 from pg_tablespace where oid >= 16384) then 'the server has tablespaces'
    end")
  [ -z "$obstacle" ] || refuse "$obstacle"
}

check_files() {
  directory=$(query 'show data_directory')
  locate "$directory" "$@"
  case $holder in +*) ;; *) refuse "the data directory $directory is not in this volume" ;; esac
  field path "$subpath$below"
  field owner "$(stat -c %u:%g "$data")"
  locate "$directory/pg_wal" "$@"
  case $holder in +*) ;; *) refuse "the server has its WAL outside this volume" ;; esac
  [ ! -L "$directory/pg_wal" ] || refuse "the server has its WAL outside its data directory"
  programs=$(query "select setting from pg_config where name = 'BINDIR'")
  for program in psql pg_basebackup pg_receivewal; do
    [ -x "$programs/$program" ] || refuse "the image has no $programs/$program"
  done
  field programs "$programs"
}

# The margin is smaller once the WAL is kept, so that the stream does not come and go.
check_room() {
  [ "$kept" -lt 1024 ] || [ "$stored" = $own_keep_size ] || return 0
  margin=512
  [ "$stored" != $own_keep_size ] || margin=256
  needed=$(query "select greatest(0, 1024 - sum(size)::bigint / 1048576) + $margin from pg_ls_waldir()")
  blocks=$(stat -f -c %a "$directory")
  free=$((blocks * $(stat -f -c %S "$directory") / 1048576))
  [ $free -ge "$needed" ] || refuse "its disk needs $needed MiB of free space, for the WAL that the server keeps"
}

identify() {
  PGPASSWORD=$1 PGPASSFILE=/nonexistent PGOPTIONS='' run_psql -c IDENTIFY_SYSTEM \
    -d 'replication=true host=127.0.0.1 sslmode=disable' 2>&1
}

# The password leaves the task only if the receiver needs it.
check_replication() {
  if ! answer=$(identify ''); then
    answer=$(identify "$PGPASSWORD") || case $answer in
      *pg_hba.conf* | *password* | *authentication*)
        refuse "the server refuses replication from 127.0.0.1: ${answer##*FATAL:  }"
        ;;
      *) fail "$answer" ;;
    esac
    field password "$PGPASSWORD"
  fi
  for name in system timeline position; do
    field $name "${answer%%|*}"
    answer=${answer#*|}
  done
}

describe() {
  field role "$PGUSER"
  field c_library "$({ getconf GNU_LIBC_VERSION || { ls /lib/ld-musl-* >&2 && echo musl; }; } 2> /dev/null || true)"
  [ "$stored" = $own_keep_size ] || field keep "$stored"
  run_psql -d template1 -F "$tab" -c "
    select name, setting from pg_settings where name in
      ('server_version_num', 'wal_segment_size', 'wal_block_size', 'port', 'shared_preload_libraries')
    union all select 'setting', name || '=' || setting from pg_settings where name in
      ('max_prepared_transactions', 'max_locks_per_transaction', 'track_commit_timestamp', 'max_replication_slots',
       'max_active_replication_origins', 'wal_log_hints')
    union all select 'started', extract(epoch from pg_postmaster_start_time())::text
    union all select 'oldest', '00000000' || min(substr(name, 9) collate \"C\") from pg_ls_waldir()
      where name ~ '^[0-9A-F]{24}$'"
}

# The command line takes precedence, and a server may forbid ALTER SYSTEM.
keep() {
  [ "$kept" -lt 1024 ] || return 0
  origin=$(query "select source from pg_settings where name = 'wal_keep_size'")
  if [ "$origin" != 'command line' ] && query "alter system set wal_keep_size = '$own_keep_size'" 2> /dev/null; then
    query 'select pg_reload_conf()' > /dev/null
  else
    field warning "wal_keep_size cannot be raised from $kept MB, so even a short interruption may cause a gap"
  fi
}

list_unlogged() {
  databases=$(query 'select datname from pg_database where datallowconn and not datistemplate order by oid limit 50')
  printf '%s\n' "$databases" | while IFS= read -r database; do
    PGDATABASE=$database run_psql -F "$tab" -c "select 'unlogged', current_database() || '.' || oid::regclass
      from pg_class where relpersistence = 'u' and relkind = 'r' order by oid limit 10" < /dev/null || true
  done
}

for program in psql pg_isready stat grep mv sleep; do
  command -v $program > /dev/null || refuse "the image has no $program"
done
is_ready > /dev/null 2>&1 || fail "it accepts no connections"
query 'select 1' > /dev/null 2>&1 || export PGHOST=127.0.0.1
if [ "$action" = release ]; then
  release
  exit
fi

check_settings
check_files "$@"
stored=$(stored_keep_size)
kept=$(query "select setting from pg_settings where name = 'wal_keep_size'")
check_room
check_replication
describe
if [ "$action" = keep ]; then
  keep
  list_unlogged
fi
