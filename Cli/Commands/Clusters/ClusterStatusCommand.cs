using System.CommandLine;
using System.Globalization;
using SwarmOrleans.Cli.Commands.Backups;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Cli.Commands.Clusters;

/// <summary><c>swarmctl cluster status</c>.</summary>
internal static class ClusterStatusCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var command = new Command("status", "Show the Raft leader, and each manager's reachability, replication lag and newest backup");
        command.SetAction(async (result, cancellationToken) =>
        {
            var status = await globals.StatusClient(result).GetClusterStatusAsync(new GetClusterStatusRequest(), cancellationToken: cancellationToken);
            if (globals.IsJson(result))
            {
                globals.WriteJson(status);
                return;
            }

            var table = new TextTable("ID", "Name", "Address", "Status", "Applied", "Lag");
            foreach (var manager in status.Managers)
            {
                table.Add(
                    manager.NodeId,
                    manager.Hostname,
                    manager.Addr,
                    StatusOf(manager),
                    manager.IsReachable ? manager.AppliedIndex.ToString(CultureInfo.InvariantCulture) : "",
                    manager.IsReachable ? manager.Lag.ToString(CultureInfo.InvariantCulture) : "");
            }

            table.WriteTo(globals.Output);
            if (status.DataBytes > 0)
            {
                globals.Output.WriteLine();
                var limit = status.DataLimitBytes > 0 ? $" of at most {ByteSize.Format(status.DataLimitBytes)}" : "";
                globals.Output.WriteLine($"Cluster state size: {ByteSize.Format(status.DataBytes)}{limit}.");
            }

            BackupReport.Write(globals.Output, status);
            foreach (var manager in status.Managers.Where(m => m.Problem.Length > 0))
            {
                globals.Output.WriteLine();
                globals.Output.WriteLine($"Manager {manager.Hostname}: {manager.Problem}");
            }

            if (!status.Managers.Any(m => m.IsLeader))
            {
                globals.Output.WriteLine();
                globals.Output.WriteLine(WithoutLeader(status));
            }
        });
        return command;
    }

    private static string WithoutLeader(GetClusterStatusResponse status)
    {
        if (status.Managers.FirstOrDefault(m => m.KnowsLeader && m.NodeId != status.AnsweredBy) is { } witness)
        {
            return $"This manager does not reach the leader, but {witness.Hostname} has one: ask that manager.";
        }

        var count = status.Managers.Count;
        if (count == 0)
        {
            return "This manager is starting, and does not know the managers yet; see \"swarmctl status\".";
        }

        return $"No leader: {status.Managers.Count(m => m.IsReachable)} of {count} managers are reachable, "
            + $"and quorum needs {(count / 2) + 1}. Nothing can be changed here; see \"swarmctl status\".";
    }

    private static string StatusOf(ManagerReport manager) => manager switch
    {
        { IsReachable: false } => "UNREACHABLE",
        { IsJoining: true } => "JOINING",
        { KnowsLeader: false } => "NO LEADER",
        { IsLeader: true } => "REACHABLE *" + (manager.Problem.Length > 0 ? " IMPAIRED" : ""),
        _ => "REACHABLE" + (manager.Problem.Length > 0 ? " IMPAIRED" : ""),
    };
}
