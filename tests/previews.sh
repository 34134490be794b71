#!/usr/bin/env bash
# Runs docs/reference/releases/previews.md on one host: previews come and go beside the main branch, and leave nothing behind.
# As root, after a Release build. PREVIEWS sets their number, and AT_ONCE that of the concurrent jobs.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=tests/lib.sh
. tests/lib.sh
root=$PWD previews=${PREVIEWS:-50} at_once=${AT_ONCE:-5} work=$(mktemp -d)

lab() { "$root/artifacts/bin/Lab/release/lab" --name "previews$$" "$@"; }
on() { lab exec "$1" -- "${@:2}"; }
ctl() { on h0 swarmctl "$@"; }
page() { on client curl -fsS -m 20 --cacert "$work/ca.pem" --connect-to "::$manager:" "https://$1"; }
checkout() { # NAME, which is also its page
  cp -r examples/previews "$work/$1"
  printf 'FROM tiny\nCOPY index.html /www/\n' > "$work/$1/Dockerfile"
  echo "$1" > "$work/$1/index.html"
  git -C "$work/$1" init -q -b main
  git -C "$work/$1" add .
  git -C "$work/$1" -c user.name=Ada -c user.email=ada@shop.test commit -qm "Show $1"
}
job() { # CHECKOUT LOGIN DOMAIN ARGUMENT...
  MANAGER=$manager DEPLOY_LOGIN=$(tar -cz -C "$work/$2" . | base64 -w 0) DOMAIN=$3 \
    on client env -C "$work/$1" ./deploy.sh "${@:4}" > "$work/$1.log" 2>&1
}
preview() { # NUMBER
  checkout "pr-$1"
  job "pr-$1" previews preview.internal preview "$1" || fail "deploying pr-$1"
  await "the page of pr-$1" prints 1 "^pr-$1\$" page "pr-$1.preview.internal"
  job "pr-$1" previews '' remove "$1" || fail "removing pr-$1"
  grep -q "Removed volume pr-$1_data" "$work/pr-$1.log" || fail "pr-$1 had no volume"
  rm "$work/pr-$1.log"
  echo "pr-$1 has come and gone"
}
stop_manager() {
  local pid
  pid=$(on h0 pgrep -f '^[^ ]*swarmd --state-dir')
  on h0 kill "$pid"
  on h0 tail --pid "$pid" -f /dev/null
}
# The orders to delete saved logs stay for nodes that are away, in a list of bounded size.
stored() { on h0 swarmd raft-tool dump-object "$1" | jq -c 'del(.object.logDeletions)'; }
none_stored() { # KIND...
  for kind; do prints 0 '["/]pr-[0-9]' stored "$kind" || fail "$kind is left"; done
}

actionlint examples/previews/workflow.yml
trap 'lab down > /dev/null; rm -rf "$work"' EXIT
manager=$(lab up --hosts 1 --until-exit $$ | awk '$1 == "h0" { print $2 }')
ctl ingress enable
ctl login create main --stack shop --directory "$work/main"
ctl grant add shop --host shop.internal
ctl login create previews --stack 'pr-*' --directory "$work/previews"
ctl grant add 'pr-*' --host '*.preview.internal'

checkout shop
job shop main shop.internal main || fail 'deploying the main branch'
ctl ingress ca > "$work/ca.pem"
container=$(on h0 docker ps -q)
ctl exec shop_web -- cat /etc/localtime < /dev/null | cmp - /etc/localtime
if job shop previews shop.internal main; then fail "the previews' login has deployed the main branch"; fi
grep -q 'outside this deployer' "$work/shop.log" || fail 'another refusal was expected'

# A preview whose deployment has failed is removed like any other.
if job shop previews shop.internal preview 0; then fail 'a preview has left its domain'; fi
grep -q 'is not granted' "$work/shop.log" || fail 'another refusal was expected'
job shop previews '' remove 0 || fail 'removing pr-0'
job shop previews '' remove 0 || fail 'removing pr-0 for its second event'

runners=()
for first in $(seq "$at_once"); do
  for number in $(seq "$first" "$at_once" "$previews"); do preview "$number"; done &
  runners+=($!)
done
for runner in "${runners[@]}"; do wait "$runner"; done

await 'the end of the grant entries' prints 0 'pr-[0-9]' ctl grant ls
await 'an engine without previews' prints 0 'pr-[0-9]' on h0 sh -ec 'docker ps -a; docker volume ls; docker network ls'
unused() { ctl image ls --output json | grep -o unusedSince; }
await 'the images to be unused' prints "$(ctl image ls | grep -c 'pr-[0-9]')" . unused
[ "$(page shop.internal) $(on h0 docker ps -q)" = "shop $container" ] || fail 'the main branch was disturbed'
stop_manager
none_stored Cluster Service ServiceProgress Task Network Secret Config VolumeClaim VolumeCopy Release ReleaseSpecs
echo 'no object, grant entry or volume is left'

# Images and the order of deployments expire after 7 days, and the local CA's certificates after 30.
on h0 env FAKETIME_DONT_FAKE_MONOTONIC=1 faketime -m -f +32d swarmd --state-dir /var/lib/swarmd \
  --listen-control-api /run/swarmd.sock --advertise-remote-api "$manager:4242" > "$work/later.log" 2>&1 &
await 'the images to expire' prints 0 'pr-[0-9]' ctl image ls
prints 1 shop/web ctl image ls || fail "the main branch's image is gone"
sleep 40
stop_manager
none_stored StoredImage StackOrder HostCertificate
echo 'their images, certificates and records have expired'
