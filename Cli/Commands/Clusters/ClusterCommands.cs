using System.CommandLine;
using System.Globalization;
using Google.Protobuf.Collections;
using SwarmOrleans.Cli.Commands.Backups;
using SwarmOrleans.Cli.Commands.Networks;
using SwarmOrleans.Cli.Commands.Nodes;
using SwarmOrleans.Cli.Commands.TaskLogs;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Cli.Commands.Clusters;

/// <summary><c>swarmctl cluster</c>.</summary>
internal static class ClusterCommands
{
    public static Command Create(GlobalOptions globals) => new("cluster", "Manage the cluster")
    {
        List(globals), Inspect(globals), Update(globals), JoinCommandLine.Create(globals), LockingCommands.UnlockKey(globals), LockingCommands.Unlock(globals),
        BackupCommands.Backup(globals), BackupCommands.Restore(globals), ClusterStatusCommand.Create(globals),
        MachineCommands.Create(globals), MachineCommands.Upgrade(globals), MaintenanceCommands.Reboot(globals),
        RecoverCommand.Create(globals),
    };

    private static Command List(GlobalOptions globals)
    {
        var quiet = new Option<bool>("--quiet", "-q") { Description = "only show IDs" };
        var command = new Command("ls", "List clusters") { quiet };
        command.SetAction(async (result, cancellationToken) =>
        {
            var clusters = (await globals.Client(result).ListClustersAsync(new ListClustersRequest(), cancellationToken: cancellationToken)).Clusters;
            if (globals.IsJson(result))
            {
                globals.WriteJson(clusters);
                return;
            }

            if (result.GetValue(quiet))
            {
                clusters.ToList().ForEach(c => globals.Output.WriteLine(c.Id));
                return;
            }

            var table = new TextTable("ID", "Name");
            clusters.ToList().ForEach(c => table.Add(c.Id, c.Spec.Annotations.Name));
            table.WriteTo(globals.Output);
        });
        return command;
    }

    private static Command Inspect(GlobalOptions globals)
    {
        var name = new Argument<string>("CLUSTER");
        var command = new Command("inspect", "Show a cluster's settings and join tokens") { name };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var cluster = await Lookup.ClusterAsync(client, result.GetValue(name)!, cancellationToken);
            if (globals.IsJson(result))
            {
                globals.WriteJson(cluster);
                return;
            }

            Write(globals.Output, cluster);
            if (cluster.RootCa?.RootRotation is { } rotation)
            {
                var nodes = (await client.ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken)).Nodes;
                WriteRotation(globals.Output, rotation, nodes);
            }
        });
        return command;
    }

    private static void Write(TextWriter output, Cluster cluster)
    {
        var spec = cluster.Spec;
        var summary = new Summary().Add("ID", cluster.Id).Add("Name", spec.Annotations.Name)
            .Head("Orchestration settings")
            .Add("  Task history entries", (spec.Orchestration?.TaskHistoryRetentionLimit ?? 5).ToString(CultureInfo.InvariantCulture))
            .Add("  Placement strategy", spec.PlacementStrategy == Placement.Types.Strategy.Binpack ? "binpack" : "spread")
            .Add("  Volume affinity", spec.VolumeAffinity == VolumeAffinity.Default ? "prefer" : spec.VolumeAffinity.ToString().ToLowerInvariant())
            .Add("  Volume wait", spec.VolumeWait is null ? "10m0s" : Text.Span(spec.VolumeWait))
            .Add("  Data limit", spec.DataLimitBytes > 0 ? ByteSize.Format(spec.DataLimitBytes) : "none")
            .Add("  Image quota", spec.ImageQuotaBytes > 0 ? ByteSize.Format(spec.ImageQuotaBytes) : null)
            .Add("  Log limit", spec.DisableLogLimit ? "off" : "on")
            .Add("  Saved logs", LogRetentionFlags.Describe(spec.LogRetention))
            .Add("  Telemetry", TelemetryFlags.Describe(spec.Telemetry))
            .Add("  Encrypt networks", spec.EncryptNetworks ? "on" : "off")
            .Add("  Encrypt traffic", TrafficFlag.Describe(cluster.TrafficEncryption))
            .Add("  Automatic backups", BackupReport.Describe(spec.BackupPolicy))
            .Head("Dispatcher settings")
            .Add("  Dispatcher heartbeat period", Text.Span(spec.Dispatcher?.HeartbeatPeriod))
            .Head("Published port settings")
            .Add("  Dynamic ports", spec.DynamicPorts is { } ports ? $"{ports.First}-{ports.Last}" : "30000-32767")
            .Head("Certificate Authority settings")
            .Add("  Certificate Validity Duration", Text.Span(spec.CaConfig?.NodeCertExpiry));
        summary.Head("  Join Tokens").Line($"    Worker: {cluster.RootCa?.JoinTokens?.Worker}").Line($"    Manager: {cluster.RootCa?.JoinTokens?.Manager}");
        summary.Line($"    New nodes: {(spec.JoinApproval ? "wait for swarmctl node accept" : "join at once")}");
        if (spec.TaskDefaults?.LogDriver is { } driver)
        {
            summary.Add("Default Log Driver", driver.Name);
        }

        summary.WriteTo(output);
    }

    private static void WriteRotation(TextWriter output, RootRotation rotation, RepeatedField<Node> nodes)
    {
        var waiting = nodes.Where(n => rotation.WaitsFor.Contains(n.Id)).OrderBy(Lookup.NameOf, StringComparer.Ordinal).ToList();
        output.WriteLine();
        output.WriteLine($"Root CA rotation in progress: {nodes.Count - waiting.Count} of {nodes.Count} nodes have a certificate from the new CA.");
        foreach (var node in waiting)
        {
            output.WriteLine($"  waiting for {Lookup.NameOf(node)} ({node.Id}), which is {Text.Upper(node.Status?.State ?? NodeStatus.Types.State.Unknown)}");
        }

        if (waiting.Exists(n => n.Status?.State == NodeStatus.Types.State.Down))
        {
            output.WriteLine("Start the nodes that are DOWN, or remove those that will not come back: swarmctl node rm NODE");
        }
    }

    private static Command Update(GlobalOptions globals)
    {
        var name = new Argument<string>("CLUSTER");
        var history = new Option<long?>("--taskhistory") { Description = "task history limit per slot; negative for no limit" };
        var heartbeat = new Option<string?>("--heartbeatperiod") { Description = "interval between agent heartbeats" };
        var dynamicPorts = new Option<string?>("--dynamic-ports") { Description = "range of automatically assigned published ports, FIRST-LAST" };
        var rotate = new Option<string?>("--rotate-join-token") { Description = "rotate a join token: worker or manager" };
        var approval = new Option<bool?>("--join-approval") { Description = "require approval of new nodes with node accept; =false to disable" };
        var limit = new Option<string?>("--data-limit") { Description = "maximum size of the cluster state, such as 512m; 0 for no limit" };
        var quota = new Option<string?>("--image-quota") { Description = "maximum size of the image store on each manager, such as 50g; 0 for the default of 20g" };
        var strategy = new Option<string?>("--placement-strategy") { Description = "default placement strategy of services: spread or binpack" };
        var affinity = new Option<string?>("--volume-affinity") { Description = "default volume affinity of services: prefer, require or none" };
        var revisions = new Option<uint?>("--revision-history") { Description = "number of revisions to keep per service; 0 for the default of 10" };
        var command = new Command("update", "Update cluster settings") { name, history, heartbeat, dynamicPorts, rotate, approval, limit, quota, strategy, affinity, revisions };
        var volumeWait = new Option<string?>("--volume-wait")
        {
            Description =
                "how long tasks wait for the node with their data after the managers were down too; default 10m",
        };
        command.Add(volumeWait);
        var logLimit = new Option<bool?>("--log-limit")
        {
            Description = "limit json-file logs without max-size to 5 files of 20 MB, the default; =false to disable",
        };
        command.Add(logLimit);
        var retention = new LogRetentionFlags();
        retention.AddTo(command);
        var telemetry = new TelemetryFlags(globals);
        telemetry.AddTo(command);
        var authority = new AuthorityFlags();
        authority.AddTo(command);
        var locking = new LockingFlags();
        locking.AddTo(command);
        var backups = new BackupFlags();
        backups.AddTo(command);
        var encryption = new EncryptionFlag();
        encryption.AddTo(command);
        var traffic = new TrafficFlag(globals);
        traffic.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var cluster = await Lookup.ClusterAsync(client, result.GetValue(name)!, cancellationToken);
            var spec = cluster.Spec.Clone();
            if (result.GetValue(history) is { } entries)
            {
                spec.Orchestration.TaskHistoryRetentionLimit = entries;
            }

            authority.Apply(result, spec);
            if (result.GetValue(heartbeat) is { } period)
            {
                spec.Dispatcher.HeartbeatPeriod = Durations.Parse("--heartbeatperiod", period);
            }

            if (result.GetValue(dynamicPorts) is { } range)
            {
                spec.DynamicPorts = Ports.Range("--dynamic-ports", range);
            }

            if (result.GetValue(revisions) is { } count)
            {
                spec.Orchestration.RevisionHistoryLimit = count;
            }

            if (result.GetValue(affinity) is { } policy)
            {
                spec.VolumeAffinity = VolumeAffinities.Parse(affinity.Name, policy);
            }

            if (result.GetValue(volumeWait) is { } wait)
            {
                spec.VolumeWait = Durations.Parse(volumeWait.Name, wait);
            }

            if (result.GetValue(logLimit) is { } limitsLogs)
            {
                spec.DisableLogLimit = !limitsLogs;
            }

            if (result.GetValue(quota) is { } bytes)
            {
                spec.ImageQuotaBytes = Sizes.Parse(quota.Name, bytes);
            }

            spec.PlacementStrategy = result.GetValue(strategy) is { } word ? PlacementStrategies.Parse(strategy.Name, word) : spec.PlacementStrategy;
            spec.JoinApproval = result.GetValue(approval) ?? spec.JoinApproval;
            spec.DataLimitBytes = result.GetValue(limit) is { } size ? Sizes.Parse("--data-limit", size) : spec.DataLimitBytes;
            var rotation = result.GetValue(rotate) switch
            {
                null => new KeyRotation(),
                "worker" => new KeyRotation { WorkerJoinToken = true },
                "manager" => new KeyRotation { ManagerJoinToken = true },
                var other => throw new CommandException($"--rotate-join-token: \"{other}\" must be worker or manager"),
            };
            retention.Apply(result, spec);
            await telemetry.ApplyAsync(result, spec, cancellationToken);
            await backups.ApplyAsync(result, spec, globals.Error, cancellationToken);
            await encryption.ApplyAsync(result, spec, client, globals.Error, cancellationToken);
            locking.Apply(result, spec, rotation);
            cluster = await traffic.ApplyAsync(result, cluster, cancellationToken);
            var updated = (await client.UpdateAsync(cluster, spec, rotation, cancellationToken)).Cluster;
            globals.Output.WriteLine(updated.Id);
            if (locking.HasNewKey(result, spec))
            {
                await LockingCommands.ShowAsync(globals, result, cancellationToken);
            }
        });
        return command;
    }
}
