# shellcheck shell=sh disable=SC2034 # The script of the server, which follows, reads the variables.
# Runs with "sh -e" as the owner of a data directory that no server uses. The arguments are the action, a private
# directory, the data directory, the former one, and the flags of the service's server.
#   read   prints one line of SQL that gives another server this one's accounts
#   write  runs the SQL of its input
# The status is 3 if the image has no server for the directory.
action=$1 work=$2 data=$3 former=$4
shift 4
export LC_ALL=C

fail() {
  printf '%s\n' "${*:-the server has stopped without a message}" >&2
  exit 1
}

