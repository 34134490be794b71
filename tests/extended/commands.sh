# shellcheck shell=bash disable=SC2034 # checks.txt uses the variables.
# The variables and commands that checks.txt names.
bin=artifacts/bin last_release=81d2715
machine_tools='clang debootstrap dnsmasq dpkg-scanpackages jq ssh-keygen systemd-nspawn'
# networks/real-stack/image.sh builds its image from these.
app_tools='nginx npm redis-server traefik'

# Prepares a folder once in a run: another check may be using it.
# shellcheck disable=SC2154 # run-extended sets the variable.
once() { # COMMAND...
  local marker
  marker=$prepared/$(md5sum <<< "$*" | cut -c -32)
  (
    flock 9
    [ ! -e "$marker" ] || exit 0
    "$@" && touch "$marker"
  ) 9> "$prepared/lock"
}
from_conda() { # FOLDER PACKAGE...
  once micromamba create -qy -p "$PWD/artifacts/$1" -c conda-forge "${@:2}"
}

end_to_end() { "$bin"/EndToEnd.Tests/release/EndToEnd.Tests -failSkips "$@"; }
older_engine() {
  PATH=/usr/sbin:$PATH end_to_end -class '*.StockEngineTests' -class '*.DockerTests' -class '*.VolumeGuardTests' \
    -class '*.NodeNetworkTests' -class '*.OciImageTests'
}
managers() {
  end_to_end -trait Tier=Extended \
    -class '*.TopologyTests' -class '*.HealTests' -class '*.BackupTests' -class '*.LeaveTests' \
    -class '*.MovedManagerTests'
}
rare_cases() {
  end_to_end -trait Tier=Extended -class '*.RootRotationTests' -class '*.QuorumTests' -class '*.InstalledNodeTests' \
    -class '*.BareHostTests' -class '*.FaultCampaignTests' -class '*.LogTests' -class '*.ComposeScriptTests' \
    -class '*.OffsiteBackupTests' -class '*.ServiceModeTests' -class '*.RenewalTests' \
    -class '*.KilledUpTests' -class '*.StackFailoverTests' -class '*.ConsoleTests' -class '*.StartupTests' \
    -class '*.OverlayNetworkTests' -class '*.ComposeUpTests' -class '*.BackupContentTests'
}
bind_backups() { end_to_end -showLiveOutput -class '*.BindBackupTests' -class '*.LostServerTests'; }
offsite_backups() {
  end_to_end -showLiveOutput -class '*.DatabaseBackupTests' -class '*.BackupModeTests' -class '*.BackupFaultTests'
}
backup_dumps() {
  once tests/unpack-mariadb.sh artifacts/mariadb &&
    end_to_end -showLiveOutput -class '*.DumpExampleTests' -class '*.DumpCommandTests' \
      -class '*.EndedCommandTests' -method- '*.EarlierRelease_*'
}
backup_presets() {
  once tests/unpack-mariadb.sh artifacts/mariadb &&
    from_conda postgres-18 postgresql=18 &&
    end_to_end -showLiveOutput -class '*.DumpPresetTests'
}
staging_copies() {
  once tests/unpack-mariadb.sh artifacts/mariadb &&
    from_conda postgres-18 postgresql=18 &&
    from_conda mysql mysql-server=8 mysql-client=8 &&
    end_to_end -showLiveOutput -class '*.StagingCopyTests'
}
backup_table() {
  once tests/unpack-mariadb.sh artifacts/mariadb &&
    once tests/unpack-root.sh artifacts/roots/mariadb-11 trixie mariadb-server &&
    once tests/unpack-root.sh artifacts/roots/postgres-17 trixie postgresql-17{,-timescaledb,-pgvector} &&
    once tests/unpack-root.sh artifacts/roots/postgres-18 forky postgresql-18{,-timescaledb} &&
    from_conda postgres-13 postgresql=13 &&
    from_conda postgres-14 postgresql=14 &&
    from_conda postgres-17.5 postgresql=17.5 &&
    from_conda mysql mysql-server=8 mysql-client=8 &&
    end_to_end -showLiveOutput -class '*.TrialTableTests'
}
recover_data() { # PACKAGE
  once tests/unpack-mariadb.sh artifacts/mariadb &&
    from_conda valkey valkey-server &&
    tests/packaged/recover-data.sh "$1"
}
backup_uploads() {
  PATH=${PATH#/usr/sbin:} OLD_SWARMD=$1/Node/release/swarmd end_to_end -showLiveOutput -class '*.FilesBesideDumpTests'
}
backup_upgrade() {
  local release
  for release in 53ae77b 8b273bb c165ff9 2d6ab24 "$last_release"; do
    with_release "$release" earlier_backups || return
  done
}
postgres_upgrade() {
  from_conda postgres-18 postgresql=18 &&
    from_conda postgres-14 postgresql=14 &&
    once tests/unpack-root.sh artifacts/roots/trixie trixie libc-bin &&
    end_to_end -showLiveOutput -class '*.PostgresUpgradeTests' -class '*.MovedTagTests'
}
continuous() {
  from_conda postgres-13 postgresql=13 &&
    from_conda postgres-18 postgresql=18 &&
    end_to_end -showLiveOutput "$@"
}
earlier_backups() {
  # Docker 20.10 cannot import an image with a stop signal.
  PATH=${PATH#/usr/sbin:} OLD_SWARMD=$1/Node/release/swarmd \
    end_to_end -showLiveOutput -method '*.DumpCommandTests.EarlierRelease_*'
}
patroni() {
  once tests/unpack-debian.sh artifacts/debian &&
    end_to_end -showLiveOutput -class '*.PatroniFailoverTests' -class '*.PatroniRecoveryTests'
}
compose() { end_to_end -class '*.ProjectFilesTests' && tests/networks/compose.sh; }
# Seed 74 restarts the engine under a stopped service.
differential() {
  DIFFERENTIAL_SEEDS=${DIFFERENTIAL_SEEDS:-1-20,74,100-105} \
    end_to_end -showLiveOutput -class '*.ComposeDifferentialTests'
}
properties() {
  local project file classes status=0
  for project in tests/*.Tests; do
    classes=()
    while read -r file; do
      classes+=(-class "*.$(basename "$file" .cs)")
    done < <(grep -rlF --include '*.cs' '.Seeded()' "$project")
    [ ${#classes[@]} -gt 0 ] || continue
    project=${project#tests/}
    PROPERTY_SEEDS=random CsCheck_Iter=${CsCheck_Iter:-1000} "$bin/$project/release/$project" "${classes[@]}" ||
      status=1
  done
  PLAN_SEEDS=20 "$bin/Agent.Tests/release/Agent.Tests" -class '*.IncrementalPlanTests' || status=1
  return "$status"
}
recordings() { "$bin"/Recordings/release/recordings run --client "$(command -v docker)"; }
compose_reader() {
  [[ $(docker-compose version --short) != 1.* ]] || { echo "needs docker-compose 2 or later"; return 77; }
  local filter=(-class '*.ComposeReferenceTests')
  [ "${COMPOSE_SAMPLES:-}" ] || filter+=(-method- '*.SampleProjects_*')
  COMPOSE_REFERENCE=$(command -v docker-compose) "$bin"/Unit.Tests/release/Unit.Tests -failSkips "${filter[@]}"
}
git_push() {
  GIT_PUSHES=20 unshare --net sh -ec "ip link set lo up mtu 1500; sysctl -qw net.ipv4.tcp_wmem='4096 16384 87040'
    exec $bin/Unit.Tests/release/Unit.Tests -failSkips -class '*.GitPushTests'"
}
proxy_nginx() {
  NGINX_REQUESTS=3000 "$bin"/Unit.Tests/release/Unit.Tests -failSkips \
    -class '*.NginxComparisonTests' -class '*.QuietGrpcTests'
}
mixed_clients() {
  OLD_SWARMD=$1/Node/release/swarmd OLD_SWARMCTL=$1/Cli/release/swarmctl end_to_end -class '*.MixedClientTests'
}
team_builds() {
  PATH=${PATH#/usr/sbin:} OLD_SWARMD=$1/Node/release/swarmd OLD_SWARMCTL=$1/Cli/release/swarmctl \
    end_to_end -class '*.TeamBuildTests'
}
upgrade() {
  local new=${BUILT:-$PWD/$bin}
  OLD=$1/Node/release/swarmd NEW=$new/Node/release/swarmd SWARMCTL=$new/Cli/release/swarmctl tests/upgrade.sh
}
earlier_tests() {
  local run=(tests/earlier-tests.sh "$last_release" "$bin"/EndToEnd.Tests/release/EndToEnd.Tests -failSkips)
  # One excluded test expects its own release's version number, and the other a warning that has been deleted.
  "${run[@]}" -trait- Tier=Extended -class- '*.FootprintTests' -method- '*.Node_SaysWhatItLacks_*' \
    -method- '*.Rollback_LeavesAStoppedService_AndUpNamesAReplacedDirectory' || return
  # It looks for loaded assemblies, which the package's native program lacks.
  PROGRAMS='' TEST_SWARMD='' "${run[@]}" -class '*.FootprintTests'
}
earlier_guides() {
  tests/earlier-tests.sh "$last_release" tests/run-extended --no-build guides releases backup lost-quorum
}
with_release() { # COMMIT COMMAND
  local programs
  programs=$(tests/build-release.sh "$1" programs) || return
  PATH=/usr/sbin:$PATH "$2" "$programs"
}
takeover_26() {
  once tests/unpack-docker.sh artifacts/docker-26 trixie || return
  PATH=$PWD/artifacts/docker-26/bin:$PATH tests/takeover/run.sh single locked three backup large
}

with_package() { "$@" "$PACKAGE"; }
image() { PROGRAMS=$(dirname "$1")/linux-x64 tests/image.sh; }
small_machines() { CORES=0.25 MEMORY=512 PROGRAMS=${1%/*}/linux-x64 tests/images/tutorial.sh; }
kernel() { PACKAGE=$1 tests/kernel/run.sh; }
native_messages() { # OLD-PACKAGE PACKAGE
  OLD_SWARMD=${1%/*}/linux-x64/swarmd TEST_SWARMD=${2%/*}/linux-x64/swarmd \
    "$bin/Silo.Tests/release/Silo.Tests" -showLiveOutput -class '*.NativeMessagesTests'
}
from_package() { # COMMIT SCRIPT PACKAGE
  local old
  old=$(tests/build-release.sh "$1" package) || return
  "$2" "$old" "$3"
}
