#!/usr/bin/env bash
# Records the off-site backups that a release makes of a small project, in tests/Testing/States. As root.
# Usage: tests/record-backup.sh BIN_DIR FORMAT[-VERSION], where BIN_DIR has the release's swarmd and swarmctl.
# Needs restic, and the lab on the PATH (see README.md).
set -euo pipefail
# shellcheck source=tests/lib.sh
. "$(dirname "$0")/lib.sh"
programs=$(realpath "${1:?BIN_DIR}")
target=$(dirname "$0")/Testing/States/backup-${2:?FORMAT}.tar.gz
export TEST_SWARMCTL=$programs/swarmctl
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

lab --name "record$$" up --hosts 1 --swarmd "$programs/swarmd" --until-exit $$
on_host() { lab --name "record$$" exec h0 -- sh -ec "mkdir -p /var/lib/shop; cd /var/lib/shop; $1"; }

on_host 'printf hunter2 > token; cat > compose.yaml' << 'YAML'
services:
  db:
    image: tiny
    restart: always
    secrets: [token]
    volumes: ["data:/data"]
secrets:
  token: {file: ./token}
volumes:
  data:
YAML
on_host 'swarmctl compose up --ship --no-push-local --resolve-image never'
on_host 'swarmctl exec shop_db sh -ec "cd /data; echo Ada > rows; chown 70 rows; chmod 640 rows"'
small_image | on_host 'swarmctl image push --archive -'

# The password is that of BackupLabTest.
on_host 'echo operator-password-7f3a91 > password; mkdir /var/lib/backups'
on_host 'swarmctl backup enable /var/lib/backups --password-file password'
await 'the end of the backups' prints 0 . on_host 'pgrep restic || true; find /var/lib/backups -path "*/locks/*"'
on_host 'swarmctl backup ls'
on_host 'tar -C /var/lib/backups -cz .' > "$target"
