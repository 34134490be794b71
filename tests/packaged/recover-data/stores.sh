#!/bin/sh
# The application of recover-data.sh. It writes 1, 2, 3... to each store, and what is acknowledged to /tmp/STORE.
# Usage: stores.sh start | read STORE
set -e
export PGPASSWORD=secret MYSQL_PWD=secret

sql() { # STORE STATEMENTS
  case $1 in
    postgres) psql -h postgres -U postgres -qAtc "$2" ;;
    mariadb) mariadb -h mariadb -u root -Ne "create database if not exists shop; use shop; $2" ;;
    sqlite-file) sqlite3 -cmd '.timeout 60000' /app/app.db "$2" ;;
    sqlite-volume) sqlite3 -cmd '.timeout 60000' /notes/notes.db "$2" ;;
  esac
}

keys() { # STORE COMMAND...
  case $1 in
    redis) redis-cli -h "$@" ;;
    valkey) valkey-cli --no-auth-warning -a secret -h "$@" ;;
  esac
}

write() { # STORE NUMBER
  case $1 in
    redis | valkey) [ "$(keys "$1" set "$2" "$2")" = OK ] ;;
    uploads) echo "$2" > "/uploads/$2" ;;
    *) sql "$1" "insert into numbers values ($2)" ;;
  esac
}

keep_writing() { # STORE
  number=1
  while write "$1" $number; do
    echo $number >> "/tmp/$1"
    number=$((number + 1))
    sleep 0.2
  done
  echo "$1 has refused write $number"
}

start() {
  for store in postgres mariadb; do
    until sql $store 'create table numbers (n int primary key)' 2> /dev/null; do sleep 1; done
  done

  # An application's connection stays open, so the commits stay in the WAL.
  for file in /app/app.db /notes/notes.db; do
    sqlite3 $file 'pragma journal_mode = wal; create table numbers (n int primary key)' > /dev/null
    { echo 'select * from numbers;'; sleep 1d; } | sqlite3 $file &
    until [ -e $file-shm ]; do sleep 0.1; done
  done
  for store in postgres mariadb redis valkey sqlite-file sqlite-volume uploads; do keep_writing $store & done
}

case "$*" in
  start) start ;;
  'read redis' | 'read valkey') keys "$2" keys '*' ;;
  'read uploads') cat /uploads/* ;;
  read\ *) sql "$2" 'select n from numbers' ;;
esac
