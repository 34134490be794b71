using System.CommandLine;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Daemon.RaftTool;

/// <summary><c>swarmd raft-tool</c>, which <c>swarmctl raft-tool</c> runs: dumps a stopped manager's encrypted state as JSON (CLI-3).</summary>
internal static class RaftToolCommand
{
    public static Command Create(TextWriter output)
    {
        var stateDirectory = new Option<string>("--state-dir", "-d")
        {
            Description = "state directory of the stopped manager",
            Recursive = true,
            DefaultValueFactory = _ => "/var/lib/swarmd",
        };
        var unlockKey = new Option<string>("--unlock-key") { Description = "unlock key of a locked manager: SWMKEY-1-...", Recursive = true, DefaultValueFactory = _ => "" };
        var redact = new Option<bool>("--redact") { Description = "omit secrets, configs, keys, tokens and environment variables", Recursive = true };
        var first = new Option<long>("--start") { Description = "first index to show" };
        var last = new Option<long>("--end") { Description = "last index to show", DefaultValueFactory = _ => long.MaxValue };
        var kind = new Argument<ObjectKind>("KIND") { Description = "node, service, task, network, cluster, secret, config, resource, extension, volume, ..." };
        var id = new Option<string>("--id") { Description = "show only the object with this id", DefaultValueFactory = _ => "" };
        var name = new Option<string>("--name") { Description = "show only objects with this name", DefaultValueFactory = _ => "" };
        var entries = new Command("dump-wal", "Show the Raft log after the last snapshot, one command per line") { first, last };
        var snapshot = new Command("dump-snapshot", "Show the objects in the last snapshot, one per line");
        var objects = new Command("dump-object", "Show objects after replaying the Raft log, one per line") { kind, id, name };
        entries.SetAction((r, stop) => RunAsync(r, (d, _) => d.WriteEntries(r.GetValue(first), r.GetValue(last)), stop));
        snapshot.SetAction((r, stop) => RunAsync(r, (d, t) => d.WriteSnapshotAsync(t), stop));
        objects.SetAction((r, stop) => RunAsync(r, (d, t) => d.WriteObjectsAsync(r.GetValue(kind), r.GetValue(id)!, r.GetValue(name)!, t), stop));
        return new Command("raft-tool", "Decrypt and show the Raft log of a stopped manager (read-only)") { stateDirectory, unlockKey, redact, entries, snapshot, objects };

        async Task<int> RunAsync(ParseResult result, Func<RaftDump, CancellationToken, Task> write, CancellationToken cancellationToken)
        {
            try
            {
                var key = result.GetValue(unlockKey) is { Length: > 0 } text ? UnlockKey.Parse(text) : null;
                await write(RaftDump.Open(result.GetValue(stateDirectory)!, key, result.GetValue(redact), output), cancellationToken);
                return 0;
            }
            catch (Exception e) when (OperatorErrors.Includes(e))
            {
                await Console.Error.WriteLineAsync($"swarmd: {e.Message}");
                return 1;
            }
        }
    }
}
