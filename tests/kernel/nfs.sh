# shellcheck shell=bash disable=SC2154 # hosts.sh and swarm.sh set the variables.
# A volume on an NFS share. The guest is also the server, since this machine's kernel may have no NFS.
share=/srv/share

export_share() {
  guest "$worker" mkdir -p $share
  guest "$worker" systemctl start nfs-server
  guest "$worker" exportfs -o rw,no_root_squash,no_subtree_check "$(address "$worker"):$share"
}

# nfs_mount VOLUME DIRECTORY: the value of --mount.
nfs_mount() {
  local options="volume-opt=type=nfs,volume-opt=device=:$2"
  echo "type=volume,src=$1,dst=/data,volume-driver=local,$options,\"volume-opt=o=addr=$(address "$worker"),nfsvers=4\""
}

# is_replaced SERVICE CONTAINER
is_replaced() { [[ $(container "$worker" "$1") == !("$2"|) ]]; }

part_nfs() {
  local word=word-$RANDOM before
  use_swarm
  export_share
  serve_on "$worker" files --mount "$(nfs_mount shared $share)" --mount type=volume,src=scratch,dst=/scratch
  is "the task has an NFS mount" "$(inside "$worker" files 'grep /data /proc/mounts')" ":$share /data nfs*"
  inside "$worker" files "echo $word > /data/word"
  is "the server has what it wrote" "$(guest "$worker" cat $share/word)" "$word"
  until_true 60 "its local volume is claimed" prints 'scratch.* CLAIMED' swarm volume ls --local
  swarm volume ls --local | quoted
  is "the share is not" "$(swarm volume ls --local | grep -c 'shared.* CLAIMED')" 0

  before=$(container "$worker" files)
  swarm service update files --env-add ROUND=2 > /dev/null
  until_true 180 "an update replaces the task" is_replaced files "$before"
  is "the new one has the data" "$(inside "$worker" files 'cat /data/word')" "$word"

  create_on "$worker" astray --mount "$(nfs_mount missing /srv/missing)" --restart-condition none
  until_true 180 "a task without its share says why it fails" \
    prints ':/srv/missing.*no such file' api 0 service ps --no-trunc astray

  remove_services
  until_true 60 "the share is unmounted" fails prints . guest "$worker" findmnt -t nfs,nfs4
  is "and keeps the data" "$(guest "$worker" cat $share/word)" "$word"
}
