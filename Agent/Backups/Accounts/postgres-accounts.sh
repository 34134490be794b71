# shellcheck shell=sh disable=SC2154 # The variables come from accounts.sh.
# A server in single-user mode needs no login, and starts no archiver, subscription or other background worker.
command -v postgres > /dev/null || exit 3
version=$(postgres --version)
version=${version#*) }
major=${version%%[!0-9]*}
wanted=$(cat "$data/PG_VERSION")

# run_sql FLAG...: reads one statement from each line.
run_sql() {
  rm -f "$data/postmaster.pid"
  postgres --single -D "$data" "$@" -c exit_on_error=on -c log_min_error_statement=panic \
    -c log_statement=none -c log_min_duration_statement=-1 -c log_error_verbosity=terse \
    -c default_transaction_read_only=off template1 > /dev/null 2> "$work/log" ||
    fail "$(sed -n 's/.*\(FATAL\|PANIC\|ERROR\): *//p' "$work/log" | tail -n 1)"
}

databases="select datname from pg_database where not datistemplate and datname <> 'postgres'"

# Hexadecimal JSON keeps every name and hash out of the syntax of the shell and of SQL. If one database or role is
# only in the copy, and one only in the backup, they are the same under two names.
print_statement() {
  tr '\n' ' ' << END
do \$\$ declare
  own json := convert_from(decode('$(cat "$work/own")', 'hex'), 'UTF8');
  accounts text[] := array(select value ->> 'name' from json_array_elements(own -> 'accounts'));
  clients text[] := array(select value ->> 'name' from json_array_elements(own -> 'accounts')
    where value ->> 'rights' not like '%superuser%');
  wanted text[] := array(select json_array_elements_text(own -> 'databases'));
  missing text[];
  spare text[];
  account record;
begin
  missing := array(select unnest(wanted) except $databases);
  spare := array($databases except select unnest(wanted));
  if cardinality(missing) = 1 and cardinality(spare) = 1 then
    execute format('alter database %I rename to %I', spare[1], missing[1]);
  elsif cardinality(missing) > 0 then
    raise 'the backup lacks the databases %; drop them in the copy, or use the names of the original', missing;
  elsif cardinality(wanted) = 0 and cardinality(spare) > 0 then
    raise 'the backup has the databases %, and the copy only postgres; create them in the copy', spare;
  end if;
  missing := array(select unnest(clients) except select rolname from pg_roles);
  spare := array(select rolname from pg_roles where rolcanlogin and not rolsuper except select unnest(accounts));
  if cardinality(missing) = 1 and cardinality(spare) = 1 then
    execute format('alter role %I rename to %I', spare[1], missing[1]);
  elsif cardinality(missing) > 0 then
    raise 'the backup grants nothing to the roles %; drop them in the copy, or use the names of the original', missing;
  end if;
  for account in select * from json_to_recordset(own -> 'accounts') as a (name text, hash text, rights text) loop
    if not exists (select from pg_roles where rolname = account.name) then
      execute format('create role %I', account.name);
    end if;
    execute format('alter role %I login %s password %L', account.name, account.rights, account.hash);
  end loop;
  update pg_subscription set subenabled = false;
end \$\$;
END
  echo
}

case $action in
  read)
    # The directory of an earlier version may be beside the server's own.
    [ "$wanted" = "$major" ] || exit 3
    echo "copy (select encode(convert_to(json_build_object('databases', array($databases), 'accounts', (select
      json_agg(json_build_object('name', rolname, 'hash', rolpassword, 'rights', concat_ws(' ',
        case when rolsuper then 'superuser' end, case when rolcreatedb then 'createdb' end)))
      from pg_authid where rolcanlogin))::text, 'UTF8'), 'hex')) to '$work/own';" | tr '\n' ' ' | run_sql "$@"
    print_statement
    ;;
  write)
    [ "$wanted" = "$major" ] || fail "the backup is of PostgreSQL $wanted, and the image has $major"
    for file in pg_hba.conf pg_ident.conf postgresql.conf postgresql.auto.conf; do
      [ ! -e "$former/$file" ] || { rm -f "$data/$file" && cp -P "$former/$file" "$data/"; }
    done
    # No client would ever read the original's replication slots, so they would keep all WAL.
    rm -rf "$data"/pg_replslot/*
    run_sql "$@"
    ;;
esac
