#!/bin/sh
# Runs an S3 server that keeps its files in DIR, and reads its users from DIR/s3.json. As root.
# Usage: tests/seaweedfs.sh DIR ADDRESS [FLAG...]
set -eu
directory=${1:?DIR} address=${2:?ADDRESS}
shift 2

# SeaweedFS's sockets in /tmp have fixed names: without its own /tmp, a server would write into another one's volumes.
# shellcheck disable=SC2016 # The inner shell expands these.
exec unshare --mount sh -ec '
  mount --bind "$1" /mnt
  touch /mnt/weed
  mount --bind "$(command -v weed)" /mnt/weed
  mount -t tmpfs tmpfs /tmp
  cd /mnt
  shift
  exec ./weed server -dir=/mnt -s3 -s3.config=s3.json -volume.max=100 -master.volumeSizeLimitMB=1024 \
    -master.raftHashicorp "$@"
' sh "$directory" -ip="$address" "$@"
