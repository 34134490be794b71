# shellcheck shell=bash disable=SC2154 # orleans.sh sets the variables.
# The users of examples/clicks, and the stand-in for its Redis image. Source it after aspire-tools.sh.

# Debian's server, under the name that the app host asks for.
import_redis() { # HOST...
  local tree=$lab/redis host name
  if [ ! -d "$tree" ]; then
    mkdir -p "$tree"/{bin,data}
    cp -L /bin/busybox /usr/bin/redis-server "$tree/bin/"
    for name in ls sh; do ln -s busybox "$tree/bin/$name"; done
    ldd /usr/bin/redis-server | grep -o '/[^ ]*' | xargs cp --parents -L -t "$tree"
    tar -C "$tree" -cf "$lab/redis.tar" .
    aspire publish > /dev/null
    grep -ohP 'image: "\K[^"]*redis[^"]*' "$machine"/clicks/*/aspire-output/compose.yaml > "$lab/redis.name"
  fi
  for host; do
    engine "$host" import --change 'WORKDIR /data' - "$(< "$lab/redis.name")" < "$lab/redis.tar" > /dev/null
  done
}

visit() { # SITE HOST PATH [FLAG...]
  local name=$1.clicks.internal url=https://$1.clicks.internal
  [ "$1" != local ] || url=http://localhost:5080
  on "$user" curl -sS --noproxy '*' -m 40 --connect-timeout 2 --cacert "$lab/root.pem" \
    --resolve "$name:443:$(address "$2")" "$url$3" "${@:4}"
}

token_in() { grep -oP 'Token value=\K[^>]+'; }
cookies_of() { awk -F '\t' 'NF == 7 { printf "%s=%s; ", $6, $7 }' "$lab/$1.jar"; }
# A protected value begins with the ID of its key.
key_of() { cookies_of "$1" | grep -oP 'Cookies=\K.{26}'; }

log_in() { # USER [SITE]
  local site=${2:-web} jar=(-b "$lab/$1.jar" -c "$lab/$1.jar") token
  until_true 60 "$site has a login page" visit "$site" 0 / -f
  token=$(visit "$site" 0 / "${jar[@]}" | token_in)
  visit "$site" 1 /login -fL "${jar[@]}" -d "name=$1&password=secret&__RequestVerificationToken=$token" |
    token_in > "$lab/$1.token"
}

# Prints the new count, or else fails with the status.
click() { # USER SITE HOST
  local page
  page=$(visit "$2" "$3" /click -b "$lab/$1.jar" -w '%{http_code}' \
    -d "__RequestVerificationToken=$(< "$lab/$1.token")" 2> /dev/null) || true
  grep -oP 'has \K[0-9]+' <<< "$page" || { echo "status ${page: -3} at $(date +%T)"; return 1; }
}

start_clicks() {
  local began
  touch "$lab/clicking"
  : > "$lab/seconds"
  click ada web 0 > "$lab/clicks"
  while [ -e "$lab/clicking" ] && kill -0 $$; do
    began=$SECONDS
    click ada web $((RANDOM % 3)) || true
    echo $((SECONDS - began)) >> "$lab/seconds"
    sleep 0.1
  done >> "$lab/clicks" &
  clicker=$!
}

has_no_problem() { swarm status && [ "$(tasks silo | wc -l)" = 3 ]; }
answers_everywhere() { [ "$(tail -n 30 "$lab/clicks" | grep -c '^[0-9]')" = 30 ]; }
failures() { grep -c status "$lab/clicks" || true; }
slowest_click() { sort -n "$lab/seconds" | tail -n 1; }

# The site retries a lost call after ten seconds.
assert_no_click_failed() {
  is "no click has failed" "$(failures)" 0
  is "none has lost two calls" "$(awk '$1 >= 20' "$lab/seconds")" ''
}

stop_clicks() {
  until_true 600 "the swarm has no problem" has_no_problem
  until_true 600 "thirty clicks in a row succeed" answers_everywhere
  rm "$lab/clicking"
  wait "$clicker"
  click ada web 0 >> "$lab/clicks"
  echo "  $(grep -vc status "$lab/clicks") clicks were acknowledged, and $(failures) failed"
  echo "  the slowest took $(slowest_click) s"
  grep -m 3 status "$lab/clicks" || true
  swarm service logs clicks-prod_web --since 30m --timestamps 2>&1 | grep 'Exception:' | tail -n 5 || true
  is "none is lost" "$(awk '/^[0-9]/ { if ($1 <= count) print; count = $1 }' "$lab/clicks")" ''
  is "the login and its token were never refused" "$(grep 'status [34]' "$lab/clicks")" ''
}
