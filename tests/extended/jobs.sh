# shellcheck shell=bash disable=SC2154 # run-extended sets the variables.
# Decides when each check of run-extended starts, from the column "machine" of checks.txt.
declare -A running=()

# Long checks start first, so that none runs alone at the end. Those that need an idle machine come last.
longest_first() {
  local name idle
  for name in "${selected[@]}"; do
    idle=0
    [ "${machine_of[$name]}" != idle ] || idle=1
    echo "$idle ${seconds_of[$name]} $name"
  done | sort -s -k 1,1n -k 2,2nr | cut -d ' ' -f 3
}

count_running() { # MACHINE
  local name count=0
  for name in "${running[@]}"; do
    [ "${machine_of[$name]}" != "$1" ] || count=$((count + 1))
  done
  echo $count
}

may_start() { # NAME
  [ ${#running[@]} != 0 ] || return 0
  [ ${#running[@]} -lt "$jobs" ] && [ "$(count_running idle)" = 0 ] || return
  case ${machine_of[$1]} in
    shared) true ;;
    cpu) [ "$(count_running cpu)" = 0 ] ;;
    *) false ;;
  esac
}

# Beside other checks, one that only computes gets the CPU that they leave.
yield_cpu() { # NAME
  [ "$jobs" = 1 ] || [ "${machine_of[$1]}" != cpu ] || chrt --idle --pid 0 $BASHPID
}

# Calls start_check and check_ended for every selected check that fits into the budget.
run_selected() {
  local name waiting=("${selected[@]}") still_waiting pid status began=$SECONDS
  while [ ${#waiting[@]} != 0 ] || [ ${#running[@]} != 0 ]; do
    still_waiting=()
    for name in "${waiting[@]}"; do
      if ! may_start "$name"; then
        still_waiting+=("$name")
      elif fits "$name" $((SECONDS - began)); then
        start_check "$name"
        running[$!]=$name
      else
        left+=("$name")
      fi
    done
    waiting=("${still_waiting[@]}")
    [ ${#running[@]} != 0 ] || continue

    # "wait -n" would miss a check that has ended before the call.
    sleep 0.2
    for pid in "${!running[@]}"; do
      ! kill -0 "$pid" 2> /dev/null || continue
      wait "$pid"
      status=$?
      check_ended "${running[$pid]}" $status
      unset "running[$pid]"
    done
  done
}
