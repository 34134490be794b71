# shellcheck shell=sh disable=SC2154 # The role comes from WalCommands.
# Usage: PROGRAMS DATA_DIRECTORY --SETTING=VALUE...
# Replays pg_wal up to the target in the settings, promotes the server, and shuts it down. PostgreSQL 13 and later fail
# unless they reach the target. The server's own configuration is not read: it may name files of its task, archive WAL
# or start jobs. Standard output is a warning for the user.
programs=$1
data=$2
shift 2
cd "$data" || exit
: >> postgresql.auto.conf
mv postgresql.auto.conf postgresql.auto.conf.kept
: > recovery.signal
: > /dev/shm/empty.conf
echo 'local all all trust' > /dev/shm/hba.conf

# With hot_standby, the limits would have to be as high as the primary's. The agent syncs the files afterwards.
"$programs/postgres" -D "$data" --recovery_target_timeline=current "$@" --config_file=/dev/shm/empty.conf \
  --ident_file=/dev/shm/empty.conf --hba_file=/dev/shm/hba.conf --listen_addresses= \
  --unix_socket_directories=/dev/shm --hot_standby=off --restore_command='exit 1' --recovery_target_action=promote \
  --fsync=off --autovacuum=off --max_worker_processes=0 --max_logical_replication_workers=0 --wal_recycle=off &
server=$!
while kill -0 $server 2> /dev/null && ! grep -q '^ready' postmaster.pid 2> /dev/null; do
  sleep 0.1 2> /dev/null || sleep 1
done

# DROP DATABASE makes its database invalid before it commits.
answer=
for database in template1 postgres; do
  answer=$(PGOPTIONS='-c search_path=pg_catalog -c statement_timeout=0' "$programs/psql" -XqAtw -h /dev/shm -U "$role" \
    -c "select concat('<', string_agg(datname, ', '), '>') from pg_database where datconnlimit = -2" \
    $database 2> /dev/null) && break
done
kill -INT $server 2> /dev/null || true
wait $server
if [ -e recovery.signal ]; then
  echo 'error: the server has not reached its recovery target' >&2
  exit 1
fi

invalid=${answer#*<}
invalid=${invalid%>*}
if [ -z "$answer" ]; then
  echo 'whether it has a half-dropped database could not be checked'
elif [ -n "$invalid" ] && [ -n "$EARLIER_POINT" ]; then
  echo "error: DROP DATABASE $invalid had begun by then; --backup and --from-backup accept $EARLIER_POINT" >&2
  exit 1
elif [ -n "$invalid" ]; then
  echo "DROP DATABASE $invalid had begun by then, so it cannot be opened; only an earlier backup or time has it"
fi
grep -av "^wal_keep_size = '1048576kB'" postgresql.auto.conf.kept > /dev/shm/auto.conf || [ $? = 1 ]
cat /dev/shm/auto.conf > postgresql.auto.conf.kept
mv postgresql.auto.conf.kept postgresql.auto.conf
