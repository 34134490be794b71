#!/bin/sh
# Starts PostgreSQL, and creates the database at the first start.
set -e
bin=/usr/lib/postgresql/15/bin
export PGDATA=/var/lib/postgresql/data
if [ ! -e $PGDATA/PG_VERSION ]; then
  $bin/initdb --pwfile=/run/secrets/pw --auth-host=scram-sha-256
  echo 'host all all all scram-sha-256' >> $PGDATA/pg_hba.conf
  echo 'create table t(i serial)' | $bin/postgres --single postgres
fi
exec $bin/postgres -h '*' -k /tmp
