using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Finds the containers that can write to the volume. It asks the kernel, not an engine or the swarm.</summary>
internal sealed class WriterWatch(TestLab lab, History history)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <summary>The host of the only writer.</summary>
    /// <exception cref="LabException">There is none, or more than one.</exception>
    public Host FindDatabase()
    {
        var writers = FindAll();
        if (writers.Count != 1)
        {
            throw new LabException($"{Project.Volume} has {writers.Count} writers");
        }

        return writers[0].Host;
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var reported = new HashSet<string>();
        while (!cancellationToken.IsCancellationRequested)
        {
            // A scan is no snapshot. Those that two scans find were all there between them.
            var writers = FindAll();
            if (writers.Count > 1)
            {
                writers = [.. writers.Intersect(FindAll())];
            }

            var names = string.Join(" and ", writers.Select(each => $"{each.MountNamespace} on {each.Host}").Order());
            if (writers.Count > 1 && reported.Add(names))
            {
                history.Violation($"{Project.Volume} has {writers.Count} writers: {names}");
            }

            await Task.Delay(Period, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private List<Writer> FindAll() => [.. lab.Hosts.SelectMany(FindOn)];

    private static List<Writer> FindOn(Host host)
    {
        var writers = new List<Writer>();
        var seen = new HashSet<string>();
        foreach (var process in ProcessesOf(host))
        {
            try
            {
                var mounts = new FileInfo($"{process}/ns/mnt").LinkTarget;
                if (mounts is not null && seen.Add(mounts) && File.ReadLines($"{process}/mountinfo").Any(IsWritable))
                {
                    writers.Add(new Writer(host, mounts));
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The process has ended.
            }
        }

        return writers;
    }

    private static List<string> ProcessesOf(Host host)
    {
        try
        {
            return [.. Directory.EnumerateDirectories(host.PathOf("/proc")).Where(path => char.IsDigit(path[^1]))];
        }
        catch (Exception e) when (e is LabException or IOException or UnauthorizedAccessException)
        {
            // The host is off.
            return [];
        }
    }

    // The fourth field is the mounted directory, and the sixth has the options.
    private static bool IsWritable(string mount) =>
        mount.Split(' ') is [_, _, _, var source, _, var options, ..]
        && source.EndsWith($"/volumes/{Project.Volume}/_data", StringComparison.Ordinal)
        && options.StartsWith("rw", StringComparison.Ordinal);

    private sealed record Writer(Host Host, string MountNamespace);
}
