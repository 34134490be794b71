#!/usr/bin/env bash
# Builds, pushes and runs images from a fourth host, with no registry (see client.sh). As root.
#   [STORE=containerd] tests/images/run.sh [PART...]    compose, archives, engines, limits, corrupt, prefetch, deployer, cleanup or failover; without a name, all of them
# shellcheck source-path=SCRIPTDIR disable=SC2317 # The parts are called by name.
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-images}
. "$(dirname "$0")/client.sh"
project=$lab/shop

compose() { ctl compose --project-directory "$project" "$@"; }
page() { on "$user" curl -sS --noproxy '*' -m 5 "http://$(address "$1"):8080/version"; }
serves() { [ "$(page "$1")" = "$2" ]; }
tasks() { swarm task ls --output json | jq -r --arg name "$1" 'select(.serviceAnnotations.name == $name and .status.state == "RUNNING") | .id' | sort | xargs; }
copies() { swarm image ls | awk -v name="$1" '$1 == name { print }'; }
blobs() { find "$lab/node$1/images/blobs" -type f "${@:2}"; }
images() { engine "$1" images --format '{{.Repository}}' | grep -c "^swarm.localhost/$2" || true; }
create() { ctl service create --detach=false --name "$@" > /dev/null; }

# release VERSION: a one-line change.
release() { echo "$1" > "$project/web/version"; compose up --build; }

deploy_shop() {
  [ ! -d "$project" ] || return 0
  mkdir -p "$project/web"
  head -c 20M /dev/urandom > "$project/web/assets"
  echo 1 > "$project/web/version"
  # shellcheck disable=SC2016 # The builder expands it.
  printf 'FROM base:1\nARG COLOR\nENV COLOR=$COLOR\nCOPY assets /assets\nCOPY version /www/version\n' > "$project/web/Dockerfile"
  cat > "$project/compose.yaml" <<'PROJECT'
services:
  web:
    build: {context: web, args: [COLOR=blue]}
    restart: always
    ports: ["8080:80"]
    deploy: {mode: global, update_config: {monitor: 1s}}
  worker:
    build: {dockerfile_inline: "FROM base:1\nLABEL role=worker\n"}
    restart: always
PROJECT
  is "a dry run builds nothing" "$(compose up --dry-run || echo "status $?") $(engine "$user" images -q shop-web)" "*Would build and push*status 2 "
  is "up builds and pushes" "$(compose up)" "*Building web*Pushed shop/web:latest*Created service shop_web*"
}

part_compose() {
  local host before worker
  deploy_shop
  for host in 0 1 2; do is "h$host runs it" "$(inside $host shop_web 'cat /www/version; printenv COLOR || env | grep COLOR' | xargs)" "1 *blue"; done
  before=$(tasks shop_web) worker=$(tasks shop_worker)
  is "a second up" "$(compose up)" "*Using the deployed image*Nothing has changed.*"
  is "its plan" "$(compose up --dry-run)" "*Nothing has changed."
  is "a forced build of the same source" "$(compose up --build)" "*Building web*Nothing has changed.*"
  is "nothing has restarted" "$(tasks shop_web)" "$before"
  is "only the changed layer travels" "$(release 2 | grep 'Pushed shop/web' | shown)" "*sent [0-9]*KiB of *MiB"
  for host in 0 1 2; do until_true 10 "h$host serves it" serves $host 2; done
  is "the other service has not restarted" "$(tasks shop_worker)" "$worker"
  until_true 30 "every manager has a copy" prints 'latest .* 3/3 +shop_web' copies shop/web
  is "an image in use stays" "$(ctl image rm shop/web || true)" "*in use by a spec or revision of shop_web"
  echo 'COPY missing /' >> "$project/web/Dockerfile"
  is "a failed build" "$(compose up --build || echo "status $?")" "*build of service web has failed*status 255"
  sed -i '$d' "$project/web/Dockerfile"
}

# By hand, because Docker 20.10 ignores the platform of an import.
arm64_archive() (
  cd "$lab/random"
  tar -cf layer.tar Dockerfile
  echo "{\"os\": \"linux\", \"architecture\": \"arm64\", \"rootfs\": {\"diff_ids\": [\"sha256:$(sha256sum < layer.tar | cut -c1-64)\"]}}" > config.json
  echo '[{"Config": "config.json", "RepoTags": ["other:1"], "Layers": ["layer.tar"]}]' > manifest.json
  tar -c layer.tar config.json manifest.json
)

part_archives() {
  local pid
  make_random app:1 8
  engine "$user" save app:1 > "$lab/app.tar"
  head -c 5M "$lab/app.tar" > "$lab/short.tar"
  is "a truncated archive" "$(ctl image push --archive "$lab/short.tar" || echo "status $?")" "*truncated*status 255"
  is "a truncated gzip stream" "$(gzip -1 < "$lab/app.tar" | head -c 1M | ctl image push --archive - || true)" "*truncated*"
  is "a gzip archive on standard input" "$(gzip -1 < "$lab/app.tar" | ctl image push --archive -)" "*swarm.localhost/app:1@sha256:*"
  echo '{version: "3.8", services: {app: {image: "app:1"}}}' > "$lab/stack.yml"
  ctl stack deploy -q -c "$lab/stack.yml" short > /dev/null
  make_random app:1 1
  ctl image push app:1 > /dev/null
  is "new content under the same tag is deployed" "$(ctl stack deploy -q -c "$lab/stack.yml" short)" "*Changed service short_app*"
  ctl stack rm short > /dev/null

  # A partial layer is on one manager, and on a busy machine another may answer first.
  ctl context create first --login "$lab/login" "$(address 0)" > /dev/null
  make_random large:1 300
  nsenter -t "$(cat "$lab/host$user.pid")" -m -n "$programs/Cli/$build/swarmctl" --context first image push large:1 > /dev/null 2>&1 &
  pid=$!
  until [ "$(du -smc "$lab"/node?/images/uploads | awk 'END { print $1 }')" -gt 30 ]; do kill -0 $pid; sleep 0.05; done
  kill -KILL $pid
  is "an interrupted push resumes" "$(ctl --context first image push large:1 | shown)" "*resuming after*Pushed large:1: sent [0-9]*MiB of 3*"
  ctl context rm first > /dev/null
  ctl image rm large:1 > /dev/null
  for host in 0 1 2; do until_true 90 "h$host has deleted its layer" fails prints . blobs $host -size +200M; done

  is "another platform" "$(arm64_archive | ctl image push --archive -)" "*Warning: image other is for linux/arm64, and no node has that platform*"
  ctl service create --name other --image other:1 --command none > /dev/null
  until_true 20 "its task is explained" prints 'linux/arm64' ctl task explain "$(swarm task ls --output json | jq -r 'select(.serviceAnnotations.name == "other") | .id')"
  ctl service rm other > /dev/null
}

# From h0, the client's engine has another loopback interface, as on Docker Desktop.
part_engines() {
  local reference host
  make_random near:1 2
  reference=$(engine "$user" save near:1 | ctl image push --archive - | tail -n 1)
  is "a local engine gives the digest of its archive" "$(ctl image push near:1 | tail -n 1)" "$reference"
  make_random far:1 2
  is "a remote engine" "$(DOCKER_HOST=unix://$lab/engine$user/socket on 0 "$programs/Cli/$build/swarmctl" image push far:1 2>&1)" "*Pushed far:1: sent 2*MiB*"
  is "no temporary tag is left" "$(engine "$user" images --format '{{.Repository}}' | grep -E 'swarmctl|near|far' | sort | xargs)" "far near"
  until_true 30 "every manager has a copy" prints ' 3/3' copies near
  for host in 0 1 2; do blobs $host -size +2M -size -4M -delete; done
  is "a push replaces lost layers" "$(ctl image push near:1)" "*Pushed near:1: sent 2*MiB*$reference"
  ctl image rm near:1 far:1 > /dev/null
}

part_limits() {
  make_random over:1 30
  swarm cluster update default --image-quota 25m > /dev/null
  is "a full quota" "$(ctl image push over:1 || echo "status $?")" "*image quota is exceeded*--image-quota SIZE*status 255"
  is "the swarm stays writable" "$(echo value | ctl config create writable > /dev/null && echo written)" written
  swarm cluster update default --image-quota 0 > /dev/null
  is "and takes the image once the quota is raised" "$(ctl image push over:1)" "*Pushed over:1*"
  ctl image rm over:1 > /dev/null
}

# The agent of h1 asks its own manager first.
part_corrupt() {
  local file
  make_random fragile:1 5
  ctl image push fragile:1 > /dev/null
  until_true 30 "every manager has a copy" prints ' 3/3' copies fragile
  file=$(blobs 1 -size +4M -printf '%T@ %p\n' | sort -n | tail -n 1 | cut -d' ' -f2)
  printf corrupt | dd of="$file" bs=1 seek=2000000 conv=notrunc status=none
  create fragile --image fragile:1 --constraint node.hostname==h1
  is "the first task runs the right content" "$(swarm task ls --all | grep -c 'fragile\.1') $(inside 1 fragile 'sha256sum < /data')" "1 $(sha256sum < "$lab/random/data")"
  is "the manager has noticed" "$(grep -c 'is corrupt' "$lab/agent1.log")" 1
  is "and has an intact copy again" "$(sha256sum < "$file")" "${file##*/} *"
  ctl service rm fragile > /dev/null
}

part_prefetch() {
  local before pid registry
  registry=$(address "$user"):5999
  make_random slow:1 1
  ctl image push slow:1 > /dev/null
  create single --image slow:1 --publish mode=host,target=80,published=8090 --update-monitor 1s
  before=$(tasks single)
  is "a failing pull" "$(ctl service update single --detach=false --image "$registry/missing:1" || true)" "*paused before stopping task $before*"
  is "stops nothing" "$(tasks single)" "$before"

  # It accepts connections and never answers.
  # shellcheck disable=SC2016 # The variable is Perl's.
  detach "$user" "$lab/silent.pid" /dev/null \
    perl -MIO::Socket::INET -e '$listener = IO::Socket::INET->new(LocalAddr => shift, Listen => 16); sleep 60' "$registry"
  until_true 20 "it listens" prints LISTEN on "$user" ss -ltnH "src $registry"
  ctl service update single --image "$registry/silent:1" > /dev/null
  until_true 20 "a slow pull is explained" prints 'pulling the new image' ctl service explain single
  sleep 5
  is "and stops nothing" "$(tasks single)" "$before"
  end "$lab/silent.pid"

  make_random slow:2 1
  ctl image push slow:2 > /dev/null
  ctl service update single --detach=false --image slow:2 > /dev/null
  is "the new task runs where its image was pulled" "$(swarm task ls --all --output json | jq -r 'select(.serviceAnnotations.name == "single") | .nodeId' | sort | uniq -c | xargs)" "2 *[a-z0-9]"
  before=$(tasks single)
  is "an image for another platform" "$(ctl service update single --detach=false --image other:1 || true) $(tasks single)" \
    "*the old task keeps running: *supported are linux/arm64* $before"
  ctl service rm single > /dev/null
}

part_deployer() {
  deploy_shop
  swarm login create blog --stack blog -d "$lab/login-blog" > /dev/null
  ctl context create blog --login "$lab/login-blog" "$(address 1)" > /dev/null
  is "a deployer pushes its own image" "$(ctl --context blog image push base:1 --as blog/web)" "*swarm.localhost/blog/web:latest@*"
  is "and runs it" "$(ctl --context blog service create --detach=false --name blog_web --image swarm.localhost/blog/web > /dev/null && echo runs)" runs
  is "it cannot replace another stack's" "$(ctl --context blog image push base:1 --as shop/web || true)" "*permission denied*must begin with blog/"
  is "nor a shared one" "$(ctl --context blog image push base:1 || true)" "*permission denied*"
  is "nor run another stack's" "$(ctl --context blog service create --name blog_copy --image swarm.localhost/shop/web || true)" "*permission denied*"
  is "nor see it" "$(ctl --context blog image ls -q | grep -c shop/ || true)" 0
  ctl service rm blog_web > /dev/null
}

part_cleanup() {
  local version
  deploy_shop
  swarm cluster update default --revision-history 2 --taskhistory 1 > /dev/null
  end "$lab/agent1.pid"
  start_agent 1 --image-cleanup-threshold 0
  until_true 120 "h1 is back, under disk pressure" managers 3
  release 3 > /dev/null
  ctl image prune > "$lab/pruned"
  is "prune keeps the images of releases" "$(grep shop/web "$lab/pruned" || true)" ''
  compose down > /dev/null
  for version in 4 5; do release $version > /dev/null; done
  is "prune removes what no revision names" "$(ctl image prune)" "*Removed shop/web@*"
  is "two versions are left on the managers" "$(copies shop/web | wc -l)" 2
  until_true 180 "and on h1" prints '^2$' images 1 shop/web
  is "h2 has no disk pressure" "$(images 2 shop/web)" "[4-9]"
  is "h1 keeps what it has not pulled" "$(engine 1 images -q any:1 | wc -l)" 1
  ctl service rollback shop_web --detach=false > /dev/null
  until_true 10 "the rollback works" serves 1 4
  release 6 > /dev/null
}

# h2 comes back as a new machine, with an empty engine.
part_failover() {
  local version join
  deploy_shop
  version=$(page 0)
  release next > /dev/null
  ctl image prune > /dev/null
  end "$lab/engine$user/pid"
  end "$lab/agent2.pid" KILL
  engine 2 ps -q | xargs -r docker -H "unix://$lab/engine2/socket" rm -f > /dev/null
  end "$lab/engine2/pid"
  stop_host 2
  mv "$lab/engine2" "$lab/engine2.lost"
  mv "$lab/node2" "$lab/node2.lost"
  start_host 2
  on 2 hostname new
  start_engine 2
  read -ra join <<< "$(swarm cluster join-command)"
  is "a new node joins" "$(on 2 "$programs/Node/$build/${join[0]}" "${join[@]:1}" -d "$lab/node2")" "*as a worker*"
  start_agent 2
  until_true 120 "it starts the image" prints '^next$' inside 2 shop_web 'cat /www/version'
  swarm service rollback shop_web > /dev/null
  until_true 120 "and the previous one after a rollback" prints "^$version\$" inside 2 shop_web 'cat /www/version'
  swarm node demote h2 > /dev/null
  swarm node promote new > /dev/null
  until_true 120 "promoted, it catches up" prints 'latest .* 3/3' copies shop/web
}

[ $# -gt 0 ] || set -- compose archives engines limits corrupt prefetch deployer cleanup failover
use_client
for each; do
  echo "== $each"
  "part_$each"
done
