# shellcheck shell=sh disable=SC2154 # The variables come from the preset's script.
# Follows the preset's script in an upgrade, which has logged in by then.
#   inspect  refuses a server that a dump does not stand for; describes any other, with its outputs and settings
#   analyze  gathers the planner's statistics, which a dump lacks

# refuse_any QUERY TEXT REMEDY
refuse_any() {
  found=$(query "select string_agg(name::text, ', ') from ($1 limit 3) as found (name)")
  [ -z "$found" ] || refuse "$2 ($found); $3"
}

require_standalone() {
  unsupported='replicated servers are not supported'
  [ "$(query 'select pg_is_in_recovery()')" = f ] || refuse "it is a standby; $unsupported"
  [ ! -e "$directory/patroni.dynamic.json" ] || refuse "Patroni manages it; $unsupported"
  refuse_any 'select slot_name from pg_replication_slots' 'it has replication slots' "$unsupported"
  # The connections of continuous backups are no replicas.
  refuse_any "select coalesce(host(client_addr), 'local') from pg_stat_replication
    where application_name <> 'swarmorleans'" 'it has replicas' "$unsupported"
  refuse_any 'select subname from pg_subscription' 'it has subscriptions' "$unsupported"
  [ -z "$(query 'show synchronous_standby_names')" ] || refuse "it has synchronous_standby_names; $unsupported"
  [ "$(query 'show archive_mode')" = off ] ||
    refuse 'the new server would write into the old WAL archive; turn off archive_mode, and begin a new archive later'
}

print_output() {
  locate "$@"
  [ -z "$holder" ] || printf 'output\t%s\n' "${holder#?}$below"
}

print_outputs() {
  sockets=$(query "select trim(unnest(string_to_array(current_setting('unix_socket_directories'), ',')), ' \"')")
  printf '%s\n' "$sockets" | while IFS= read -r path; do
    case $path in
      /*) print_output "$path" "$@" ;;
      [!@]*) print_output "$directory/$path" "$@" ;;
    esac
  done
  case $logs/ in "$directory"/*) ;; /*) print_output "$logs" "$@" ;; esac
}

# What the server has read from its data directory. Files elsewhere belong to the image or the service.
print_settings() {
  inside="current_setting('data_directory') || '/'"
  query "select concat_ws(chr(9), 'setting', name, md5(setting)) from pg_file_settings
    where name is not null and strpos(sourcefile, $inside) = 1"
  query "select concat_ws(chr(9), 'setting', 'pg_hba.conf', md5(concat(line_number, type, database, user_name,
    address, netmask, auth_method))) from pg_hba_file_rules where strpos(current_setting('hba_file'), $inside) = 1"
}

case $action in
  inspect)
    [ "$(query 'show server_version_num')" -ge 100000 ] || refuse 'it is older than PostgreSQL 10'
    require_standalone
    refuse_any 'select gid from pg_prepared_xacts' 'it has prepared transactions' 'commit them or roll them back'
    refuse_any "select datname from pg_database where not datallowconn and datname <> 'template0'" \
      'a dump would leave out closed databases' 'set ALLOW_CONNECTIONS true, with CONNECTION LIMIT 0'
    locate "$directory" "$@"
    [ -n "$holder" ] || refuse "its data directory $directory is not in a named volume or a bind mount"
    describe "$@"
    print_outputs "$@"
    print_settings
    query "select 'size' || chr(9) || sum(pg_database_size(oid)) from pg_database"
    ;;
  analyze) query_each analyze ;;
esac
