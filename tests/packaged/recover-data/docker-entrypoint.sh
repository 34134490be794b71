#!/bin/sh
# Fills the empty volume of a database, and starts the command.
set -e
case $1 in
  postgres)
    if [ ! -e "$PGDATA/PG_VERSION" ]; then
      echo "$POSTGRES_PASSWORD" > /tmp/password
      initdb --no-sync --pwfile /tmp/password
      echo 'host all all all scram-sha-256' >> "$PGDATA/pg_hba.conf"
    fi
    exec "$@" -h '*' -k /tmp
    ;;
  mariadbd)
    options="--basedir=$BASE --datadir=/var/lib/mysql --skip-name-resolve"
    # shellcheck disable=SC2086
    [ -e /var/lib/mysql/mysql ] || mariadb-install-db $options --force --skip-test-db
    echo "grant all on *.* to root@'%' identified by '$MARIADB_ROOT_PASSWORD';" > /tmp/init.sql
    # shellcheck disable=SC2086
    exec "$@" $options --user=root --init-file=/tmp/init.sql
    ;;
  valkey-server)
    # The official image has only its own client.
    rm -f /bin/redis-cli
    ;;
esac
exec "$@"
