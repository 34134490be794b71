#!/usr/bin/env bash
# The steps of a CI job, run in the checkout: deploy.sh main | preview NUMBER | remove NUMBER
#   MANAGER       a manager's address
#   DEPLOY_LOGIN  the files of "swarmctl login create", from: tar -cz -C DIRECTORY . | base64 -w 0
#   DOMAIN        the host of the main branch, or the domain below which previews get theirs
set -euo pipefail

if [ "$*" = main ]; then
  stack=shop subdomain=
elif [[ $* =~ ^(preview|remove)\ [0-9]+$ ]]; then
  stack=pr-$2 subdomain=pr-$2.
else
  echo "usage: $0 main | preview NUMBER | remove NUMBER" >&2
  exit 2
fi

# The key stays out of the checkout, which is the build context, and goes when the job ends.
private=$(mktemp -d)
trap 'rm -rf "$private"' EXIT
mkdir "$private/login"
base64 -d <<< "${DEPLOY_LOGIN:?}" | tar -xz -C "$private/login"
unset DEPLOY_LOGIN SWARM_SOCKET SWARM_CONTEXT
export SWARM_CONFIG=$private/config
swarmctl context create ci --use --login "$private/login" "${MANAGER:?}"

if [ "$1" = remove ]; then
  # Without Compose files, the stack's label selects the volumes, also those of earlier commits.
  unset COMPOSE_FILE
  cd "$private"
  swarmctl compose -p "$stack" down -v
else
  export APP_HOST=$subdomain${DOMAIN:?}
  swarmctl compose -p "$stack" up --build-changed --remove-orphans \
    --message="$(git log -1 --format='%<(72,trunc)%s' | sed 's/ *$//')"
fi
