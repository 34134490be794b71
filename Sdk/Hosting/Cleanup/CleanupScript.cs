namespace SwarmOrleans.Hosting.Cleanup;

/// <summary>
/// The cleanup script, which outlives the app host. It stops the nodes, workers first, and waits for them to stop their tasks. Aspire would kill them after five
/// seconds and leave the tasks running.
/// </summary>
internal static class CleanupScript
{
    /// <summary>What the app host writes to it when it ends in order.</summary>
    public const string Stop = "stop";

    /// <summary>Arguments: state directory, "temporary" or "kept", <c>swarmd</c>, the executor. Standard input ends with the app host, if nothing else does it.</summary>
    public const string Text = """
        exec >/dev/null 2>&1
        state=$1; kind=$2; swarmd=$3; executor=$4
        cd /

        # Killed: the orchestrator may still be starting nodes that the app host has asked for.
        read -r told; [ "$told" = stop ] || sleep 2

        # A node is a process with an argument that is its directory. It may be asked more than once.
        # Its network daemon has that argument too. The engine needs it to stop containers, and the node stops it afterwards.
        end_nodes() {
          timeout=200
          while pids=$(grep -lszx -- "$state/$1-[0-9]*" /proc/[0-9]*/cmdline | xargs -r grep -Lszx network-daemon | tr -dc '0-9\n'); [ -n "$pids" ]; do
            [ $timeout -gt 0 ] && kill -TERM $pids || kill -KILL $pids
            timeout=$((timeout - 1)); sleep 0.2
          done
        }
        end_nodes worker; end_nodes manager

        # A node that was killed has left its tasks, each a process group with its number in a file, beside which its exit code will be.
        signal_tasks() {
          left=
          for task in "$state"/*/worker/processes/*/; do
            [ -e "$task/pid" ] && [ ! -e "$task/exit" ] && kill "-$1" "-$(cat "$task/pid")" && left=yes
          done
        }
        signal_tasks TERM
        timeout=50
        while [ -n "$left" ] && [ $timeout -gt 0 ]; do timeout=$((timeout - 1)); sleep 0.2; signal_tasks 0; done
        signal_tasks KILL

        [ "$kind" = temporary ] || exit 0

        # It has left the journal of its task database too. Containers, and secrets in memory, are found through that.
        for node in "$state"/*/; do
          [ -e "$node/worker/tasks.db-wal" ] && "$swarmd" leave --force --state-dir "$node" --executor "$executor"
        done
        rm -rf "$state"
        """;
}
