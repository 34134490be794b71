using System.Diagnostics;
using Grpc.Core;
using SwarmOrleans.Benchmarks.ClusterLoad.Agents;
using SwarmOrleans.Benchmarks.ClusterLoad.Processes;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Loads;

/// <summary>
/// The root CA is replaced while clients write: how long it takes, how many sessions there are at the least, what fails. Then once more with a second
/// rotation that begins in the middle of the first.
/// </summary>
internal static class RotationLoad
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(20);

    public static async Task RunAsync(int managerCount, int agentCount, int tasks, string disk, Report report)
    {
        using var directories = new LoadDirectories(disk);
        await using var managers = await ManagerProcesses.StartAsync(managerCount, directories.Disk);
        await LoadServices.DrainManagersAsync(managers);
        await using var fleet = await AgentFleet.StartAsync(managers, agentCount, directories.Memory, renews: true);
        using var channel = managers.OpenSocket(0);
        var control = new ControlClient(channel);
        var service = await control.CreateServiceAsync(new CreateServiceRequest { Spec = LoadServices.Spec("steady", tasks) });
        await LoadServices.RunningAsync(control, service.Service.Id, tasks, Stopwatch.StartNew());
        var before = await RunningAsync(control);

        report.Line($"{managerCount} managers, {agentCount} agents, {tasks} tasks running; one client writes without pause");
        report.Row("rotations", "seconds", "least sessions", "writes", "failed", "tasks moved");
        foreach (var rotations in new[] { 1, 2 })
        {
            var seen = await RotateAsync(control, fleet, rotations);
            var moved = before.Except(await RunningAsync(control)).Count();
            report.Row(rotations, seen.Seconds, seen.LeastSessions, seen.Writes, seen.Failed, moved);
            report.Set($"rotation{rotations}Seconds", seen.Seconds);
            report.Set($"rotation{rotations}LeastSessions", seen.LeastSessions);
            report.Set($"rotation{rotations}FailedWrites", seen.Failed);
            report.Set($"rotation{rotations}TasksMoved", moved);
        }
    }

    private static async Task<(double Seconds, int LeastSessions, int Writes, int Failed)> RotateAsync(ControlClient control, AgentFleet fleet, int rotations)
    {
        using var done = new CancellationTokenSource();
        var writing = WriteAsync(control, done.Token);
        var watch = Stopwatch.StartNew();
        var last = (await BeginAsync(control)).RootCa.RootRotation;
        var least = fleet.Sessions;
        for (var begun = 1; ; await Task.Delay(Look))
        {
            least = Math.Min(least, fleet.Sessions);
            var cluster = (await control.ListClustersAsync(new ListClustersRequest())).Clusters[0];
            if (begun < rotations && await ShareAsync(control, last) >= 0.5)
            {
                last = (await BeginAsync(control)).RootCa.RootRotation;
                begun++;
            }
            else if (cluster.RootCa.RootRotation is null)
            {
                var isRight = cluster.RootCa.CaCert == last.CaCert;
                await done.CancelAsync();
                var (writes, failed) = await writing;
                return isRight ? (watch.Elapsed.TotalSeconds, least, writes, failed) : throw new InvalidOperationException("another root has won than the last");
            }

            if (watch.Elapsed > WaitTimeout)
            {
                throw new TimeoutException($"the rotation is not over after {WaitTimeout}");
            }
        }
    }

    private static async Task<Cluster> BeginAsync(ControlClient control)
    {
        while (true)
        {
            var cluster = (await control.ListClustersAsync(new ListClustersRequest())).Clusters[0];
            cluster.Spec.CaConfig.ForceRotate++;
            try
            {
                return (await control.UpdateClusterAsync(
                    new UpdateClusterRequest { ClusterId = cluster.Id, ClusterVersion = cluster.Meta.Version, Spec = cluster.Spec })).Cluster;
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.FailedPrecondition)
            {
                // It has been changed meanwhile.
            }
        }
    }

    // How many nodes have a certificate of that root's key.
    private static async Task<double> ShareAsync(ControlClient control, RootRotation rotation)
    {
        using var root = System.Security.Cryptography.X509Certificates.X509Certificate2.CreateFromPem(rotation.CaCert.ToStringUtf8());
        var key = Google.Protobuf.ByteString.CopyFrom(root.PublicKey.ExportSubjectPublicKeyInfo());
        var nodes = (await control.ListNodesAsync(new ListNodesRequest())).Nodes;
        return (double)nodes.Count(n => n.Description?.TlsInfo?.CertIssuerPublicKey == key) / nodes.Count;
    }

    private static async Task<(int Writes, int Failed)> WriteAsync(ControlClient control, CancellationToken cancellationToken)
    {
        var (writes, failed) = (0, 0);
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                var created = await control.CreateServiceAsync(new CreateServiceRequest { Spec = LoadServices.Spec($"w-{Guid.NewGuid():N}", 0) }, cancellationToken: CancellationToken.None);
                await control.RemoveServiceAsync(new RemoveServiceRequest { ServiceId = created.Service.Id }, cancellationToken: CancellationToken.None);
            }
            catch (RpcException)
            {
                failed++;
            }

            writes += 2;
        }

        return (writes, failed);
    }

    private static async Task<HashSet<string>> RunningAsync(ControlClient control) => [.. (await control.ListTasksAsync(new ListTasksRequest())).Tasks
        .Where(t => t.Status.State == TaskState.Running && t.DesiredState == TaskState.Running).Select(t => t.Id)];
}
