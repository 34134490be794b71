using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Security;
using static SwarmOrleans.Daemon.Migrating.MigrationReport;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Daemon.Migrating;

/// <summary>What any import of Docker's state brings, changes or is blocked by.</summary>
internal static class ImportChecks
{
    private static readonly string[] TestedVersions = ["20.10.", "26.1.", "28.", "29."];

    /// <summary>The report, with the result of a trial in memory if nothing else blocks the import.</summary>
    public static async Task<MigrationReport> ReportAsync(DockerState state, bool isBackup, bool allowsUntested, TimeProvider time, CancellationToken cancellationToken)
    {
        var report = Report(state, allowsUntested, time.GetUtcNow());
        if (report.Blockers.Count == 0)
        {
            await using var import = new SwarmImport(state, state, RandomIdSource.Secure.NewId(), isBackup, time);
            var stopped = await import.FindStoppedTasksAsync(cancellationToken);
            report.Restarts.AddRange(ServicesOf(state, stopped).Select(name => $"service {name}: its tasks do not match its spec or placement"));
        }

        return report;
    }

    /// <summary>The part that follows from the objects alone. Pure.</summary>
    public static MigrationReport Report(DockerState state, bool allowsUntested, DateTimeOffset now)
    {
        var report = new MigrationReport();
        report.Summary.Add($"Swarm {state.Cluster.Id}: {Counts(state.Objects)}.");
        report.Summary.Add("The cluster id, root CA, join tokens, unlock key, object ids, secrets and addresses stay.");
        AddCluster(report, state.Cluster, now);
        AddObjects(report, state);
        foreach (var version in state.All<Node>().Where(n => !TaskFacts.IsDown(n)).GroupBy(n => n.Description?.Engine?.EngineVersion ?? "")
            .Where(v => v.Key.Length > 0 && !Array.Exists(TestedVersions, tested => v.Key.StartsWith(tested, StringComparison.Ordinal))))
        {
            var remedy = allowsUntested ? "" : "; --force accepts it";
            AddFor(
                allowsUntested ? report.Differences : report.Blockers,
                version,
                names => $"Docker {version.Key} on {names} is untested (20.10, 26.1, 28 and 29 are tested){remedy}");
        }

        AddDifferences(report, state);
        return report;
    }

    /// <summary>The names of the tasks' services, in order.</summary>
    public static IEnumerable<string> ServicesOf(DockerState state, IEnumerable<SwarmTask> tasks) =>
        tasks.Select(t => state.Find<Service>(t.ServiceId)).OfType<Service>().Select(NameOf).Distinct().Order(StringComparer.Ordinal);

    private static void AddCluster(MigrationReport report, Cluster cluster, DateTimeOffset now)
    {
        (bool IsBlocking, string Text)[] rules =
        [
            (cluster.Fips, "the swarm uses FIPS mode, which is not supported"),
            (cluster.RootCa?.CaKey.IsEmpty != false, "the swarm does not hold its root CA's key; rotate to a CA whose key it holds (docker swarm ca --rotate)"),
            (cluster.RootCa?.RootRotation is not null, "a root CA rotation is in progress; wait until it has finished"),
            (NetworkKeyRing.Renew(new Cluster(cluster) { NetworkKeysRenewedAt = Timestamp.FromDateTimeOffset(now) }, now) is not null, "the swarm does not have three gossip and three IPsec keys"),
        ];
        report.Blockers.AddRange(rules.Where(r => r.IsBlocking).Select(r => r.Text));
    }

    private static void AddObjects(MigrationReport report, DockerState state)
    {
        var services = state.All<Service>().ToList();
        AddFor(report.Blockers, services.Where(s => s.UpdateStatus?.State is UpdateState.Updating or UpdateState.RollbackStarted), names => $"an update is in progress for {names}; wait until it has finished");
        AddFor(report.Blockers, state.All<Volume>(), names => $"cluster volumes cannot be imported: {names}");
        AddFor(report.Blockers, state.All<Secret>().Where(s => s.Spec.Driver is not null), names => $"secrets with a driver are not supported: {names}");
        AddFor(report.Blockers, state.Objects.Where(HasUnknownFields), names => $"a newer Docker has stored unknown fields in {names}");
        foreach (var service in services.OrderBy(NameOf, StringComparer.Ordinal))
        {
            try
            {
                ServiceSpecValidator.Validate(service.Spec);
            }
            catch (UseCaseException e)
            {
                report.Blockers.Add($"service {NameOf(service)} is invalid here: {e.Message}");
            }
        }
    }

    private static void AddDifferences(MigrationReport report, DockerState state)
    {
        report.Differences.Add("Every engine becomes a worker. Swarm commands need swarmctl, or docker with DOCKER_HOST set to swarmd's socket (unix:///run/swarm-docker.sock with the Debian package).");
        report.Differences.Add("swarmd is an additional, drained node with the same hostname as its machine's engine.");
        report.Differences.Add("Tasks on engines do not support exec, stats, routes, volume moves and other swarmd-only settings until swarmctl node convert.");
        var services = state.All<Service>().ToList();
        if (DefaultAffinity.Describe(services, state.Cluster) is { } waits)
        {
            report.Differences.Add(waits);
        }

        AddFor(
            report.Differences,
            services.Where(s => s.Spec.Annotations.Labels.Keys.Any(
                key => key != DockerSocketMount.Label
                    && key.StartsWith(SettingLabels.Prefix, StringComparison.Ordinal))),
            names => $"{SettingLabels.Prefix}* labels take effect at the next deployment of {names}.");
        AddFor(report.Differences, state.All<Node>().Where(TaskFacts.IsDown), names => $"These nodes are down, and can reconnect later: {names}.");
        AddFor(report.Differences, state.All<Node>().Where(n => n.Description?.Platform?.Os == "windows"), names => $"Windows nodes are untested: {names}.");
        if (state.TornWrite is { } torn)
        {
            report.Differences.Add($"The log ends in an incomplete write, which is left out: {torn}.");
        }
    }

    private static bool HasUnknownFields(IStoreObject item) =>
        item.Descriptor.Parser.WithDiscardUnknownFields(true).ParseFrom(item.ToByteArray()).CalculateSize() != item.CalculateSize();
}
