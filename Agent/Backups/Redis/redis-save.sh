# shellcheck shell=sh
# Has the Redis or Valkey server of this container save its keys, unless it logs every write or keeps no file.
# The arguments are the server's own. It prints the cause of a failure.
cli=$(command -v redis-cli || command -v valkey-cli) || { echo 'the image has no redis-cli'; exit 1; }
port=${REDIS_PORT_NUMBER:-6379} socket='' flag='' given='' configured='' appends='' saves=yes
setting() {
  sed -n "s/^[[:space:]]*$1[[:space:]]\{1,\}[\"']\{0,1\}\([^\"']*\).*/\1/p" "$2" | tr -d '\r' | tail -n 1
}
# shellcheck disable=SC2086 # These variables hold several flags.
for word in "$@" ${REDIS_ARGS:-} ${REDIS_EXTRA_FLAGS:-} ${VALKEY_EXTRA_FLAGS:-}; do
  case $flag:$word in
    --requirepass:*) given=$word ;;
    --appendonly:*) appends=$word ;;
    --save:*) saves=$word ;;
    --port:*) port=$word ;;
    --unixsocket:*) socket=$word ;;
    *:--requirepass\ *) given=${word#* } ;;
    *:--port\ *) port=${word#* } ;;
    *.conf)
      [ -r "$word" ] || continue
      configured=$(setting requirepass "$word") socket=$(setting unixsocket "$word")
      appends=$(setting appendonly "$word")
      own=$(setting port "$word") && port=${own:-$port}
      ;;
  esac
  flag=$word
done

ask() { if [ "$port" = 0 ]; then "$cli" -s "$socket" "$@"; else "$cli" -p "$port" "$@"; fi 2>&1 | tr -d '\r'; }
info() { ask info persistence | sed -n "s/^$1://p"; }
answers() { [ -n "$(info loading)" ]; }
opens() { [ -n "$1" ] && export REDISCLI_AUTH="$1" VALKEYCLI_AUTH="$1" && answers; }
log_in() {
  answers && return
  for password in "$given" "$configured" "${REDIS_PASSWORD:-}" "${VALKEY_PASSWORD:-}"; do
    opens "$password" && return
  done
  for file in "${REDIS_PASSWORD_FILE:-}" "${VALKEY_PASSWORD_FILE:-}" /run/secrets/*; do
    [ -f "$file" ] && [ -r "$file" ] && opens "$(cat "$file")" && return
  done
  return 1
}
answer=$(ask ping)
if ! log_in; then
  [ "$appends" != yes ] && [ -n "$saves" ] || exit 0
  echo "redis-cli cannot log in on port $port: $answer; set REDISCLI_AUTH to the password, or use the backup mode stop"
  exit 1
fi

# A server that is loading has taken no write since its file.
if [ "$(info aof_enabled)" = 1 ] || [ "$(info loading)" = 1 ] || [ "$(ask config get save)" = save ]; then exit 0; fi
await_save() { while [ "$(info rdb_bgsave_in_progress)" = 1 ]; do sleep 0.2 2> /dev/null || sleep 1; done; }

# A save that is under way lacks the writes since its start.
await_save
[ "$(info rdb_changes_since_last_save)" != 0 ] || exit 0
answer=$(ask bgsave)
case $answer in
  'Background saving started' | *'already in progress'*) await_save ;;
  *) echo "BGSAVE has failed: $answer"; exit 1 ;;
esac
[ "$(info rdb_last_bgsave_status)" = ok ] || { echo "BGSAVE has failed; the server's log has the cause"; exit 1; }
