#!/usr/bin/env bash
# Deploys examples/guestbook with the aspire command, from copies outside the checkout that use the NuGet package (see client.sh). As root.
# The .NET base image is made from this machine's runtime and served on loopback, and PostgreSQL is the stand-in of ../networks/real-stack.
# With arguments, it runs only those parts, on a lab that KEEP=1 has left.
# shellcheck disable=SC2317 # The last line calls the parts.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-aspire}
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/images/client.sh"
. "$root/tests/networks/real-stack/stand-ins.sh"
example=guestbook
. "$root/tests/images/aspire-tools.sh"

web() { on "$user" curl -sS --noproxy '*' -m 20 --cacert "$lab/root.pem" --resolve "$site:443:$(address "$1")" "https://$site/" "${@:2}"; }
finish() { remove_packages "$1"; leave_lab "$1"; }

tasks() { swarm compose -p guestbook-prod ps -q "$@" | sort; }
password() { swarm exec guestbook-prod_postgres -- sh -c "echo \$POSTGRES_PASSWORD"; }

upgrade() {
  local old before database
  pack_last_release
  new_machine old "$old" "$version-old"
  is "the last release deploys" "$(status_of aspire deploy)" "*https://$site*status 0"
  until_true 30 "the page answers" prints '<title>Guestbook' web 0
  web 1 -d name=Ada
  before=$(password) database=$(tasks postgres)

  swarm grant adopt guestbook-prod
  swarm grant add 'guestbook-*' --host '*.guestbook.internal' --host '*.staging.guestbook.internal'
  swarm login create ci --stack 'guestbook-*' -d "$lab/ci" > /dev/null
  ctl context create ci --use --login "$lab/ci" "$(address 0)" > /dev/null
  new_machine unchanged "$old"
  is "a deployer deploys it again" "$(status_of aspire deploy)" "*Would change*password exists*status 0"
  is "the data is kept" "$(web 2)" "*<li>Ada</li>*"
  is "so are the password and the server" "$(password) $(tasks postgres)" "$before $database"
  is "no file or spec has the password" "$({ cat "$machine"/guestbook/*/aspire-output/compose.yaml
    swarm service ls --output json; } | grep -cF -- "$before" || true)" 0
  sed -i 's/WithStackName("guestbook-staging")\.//' "$machine/guestbook/Guestbook.AppHost/AppHost.cs"
  is "staging cannot destroy it" "$(status_of aspire destroy --yes -e Staging)" "*Production, not to*status [1-9]*"
}

production() {
  local before
  new_machine team
  is "production deploys" "$(status_of aspire deploy)" "*https://dashboard.guestbook.internal*status 0"
  before=$(tasks)
  new_machine team
  is "unchanged code deploys" "$(status_of aspire deploy)" "*status 0"
  is "and restarts nothing" "$(tasks)" "$before"
}

release() {
  local traffic dashboard=guestbook-prod_prod-dashboard
  is "the export says what it reveals" \
    "$(swarm cluster update default --telemetry $dashboard:18890 --telemetry-key $dashboard-key 2>&1)" "*all stacks*"
  sed -i 's/<title>Guestbook/<title>Guests/; s/order by id/order by id desc/' "$machine"/guestbook/{Api,Web}/Program.cs
  touch "$lab/calling"
  while [ -e "$lab/calling" ] && kill -0 $$; do
    web $((RANDOM % 3)) -o /dev/null -w '%{http_code}\n' || true
    sleep 0.1
  done > "$lab/calls" & traffic=$!
  is "a release succeeds" "$(status_of aspire deploy; web 0)" "*status 0*<title>Guests<*"
  is "its rollback too" "$(status_of ctl compose -p guestbook-prod rollback; web 0)" "*status 0*<title>Guestbook*"
  rm "$lab/calling"
  wait $traffic
  is "none of $(wc -l < "$lab/calls") calls fails" "$(sort -u "$lab/calls")" 200
}

dashboard() {
  npm install --prefix "$lab/browser" --loglevel error --no-audit --no-fund puppeteer-core@26 > /dev/null
  swarm cp guestbook-prod_prod-dashboard:/run/secrets/prod-dashboard-token "$lab/token"
  is "its log lacks the token" "$(swarm service logs guestbook-prod_prod-dashboard 2>&1 | grep -cf "$lab/token")" 0
  is "OTLP needs its key" "$(swarm cluster update default --telemetry-key guestbook-prod_prod-dashboard-token 2>&1)" \
    "*answers 40[13]*"
  on "$user" env NODE_PATH="$lab/browser/node_modules" node "$root/tests/images/dashboard.js" \
    dashboard.guestbook.internal "$(address 0)" "$(cat "$lab/token")" "$lab"
}

example() {
  local name
  for name in token key; do printf 'the-%s-of-this-test' $name | swarm secret create dashboard_$name > /dev/null; done
  DASHBOARD_IMAGE=swarm.localhost/guestbook-prod/prod-dashboard \
    swarm compose -f "$root/examples/dashboard/compose.yaml" up > /dev/null
  swarm cluster update default --telemetry dashboard_web:18890 --telemetry-key dashboard_key
  is "the example logs no token" "$(swarm service logs dashboard_web 2>&1 | grep -c the-token)" 0
  swarm compose -p dashboard down > /dev/null
  until_true 120 "an absent collector is reported" prints 'telemetry was dropped: .*not found' swarm events
}

staging() {
  local before site=web.staging.guestbook.internal
  before=$(tasks)
  is "a dry run plans" "$(status_of aspire deploy --dry-run -e Staging)" "*Would create*guestbook-staging*status 0"
  is "and stores nothing" "$({ swarm image ls; swarm secret ls; swarm service ls; } | grep -c staging)" 0
  is "staging deploys" "$(status_of aspire deploy --environment Staging)" "*https://$site*status 0"
  is "production is unchanged" "$(tasks)" "$before"
  is "its new server has the preset" "$(swarm service inspect guestbook-staging_postgres --output json)" \
    '*"swarmorleans.backup": "postgres"*'
  web 0 -d name=Before
  echo 'only for this test' > "$lab/password"
  swarm backup enable "$lab/target" --password-file "$lab/password" > /dev/null
  swarm backup run
  web 0 -d name=After
  swarm backup restore guestbook-staging --force
  until_true 60 "the database is restored" prints '<ul><li>Before</li></ul>' web 1
  aspire destroy --yes --environment Staging > /dev/null
  is "destroy removes only staging" "$(swarm service ls | grep -c staging) $(tasks)" "0 $before"
}

migration() {
  echo 'throw new InvalidOperationException("broken migration");' >> "$machine/guestbook/Migration/Program.cs"
  is "a failed migration fails the command" "$(status_of aspire deploy)" "*broken migration*status [1-9]*"
  is "the application still answers" "$(web 0)" "*<li>Ada</li>*"
}

use_client
trap 'finish $?' EXIT
import_images 0 1 2
prepare_aspire
swarm ingress enable > /dev/null
swarm ingress ca > "$lab/root.pem"
site=web.guestbook.internal
[ $# = 0 ] || new_machine team
[ $# != 0 ] || set -- upgrade production release dashboard example staging migration
for part; do "$part"; done
