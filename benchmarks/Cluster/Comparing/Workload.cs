using System.Globalization;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Comparing;

/// <summary>One round of a benchmark, and the rows that its output has.</summary>
/// <param name="Name">For the command line.</param>
/// <param name="Script">Gets CLUSTER, this program, and the build as SWARMD, BUILT and COMMIT.</param>
/// <param name="Rows">Its results.</param>
internal sealed record Workload(string Name, string Script, params Row[] Rows)
{
    private const string Build = "--swarmd \"$SWARMD\" --output json";
    private const string Release = $"\"$CLUSTER\" release {Build} --no-peer --rounds 1";
    private const string Layer = "ONLY_OURS=1 benchmarks/images.sh 1";
    private const string Served = "secondsToServed";

    public static Workload[] All { get; } =
    [
        new("release", Release, new Row("one changed file, classic store, s", Served)),
        new("release-containerd", $"{Release} --containerd", new Row("one changed file, containerd, s", Served)),
        new("release-3g", $"{Release} --base 3000", new Row("one changed file above 3 GB, s", Served)),
        new("layer", Layer, new Row("500 MB more, classic store, ms", "image store")),
        new("layer-containerd", $"STORE=containerd {Layer}", new Row("500 MB more, containerd, ms", "image store")),
        new(
            "writes",
            $"\"$CLUSTER\" store {Build} --no-plaintext --clients 1 --rounds 3 --seconds 1",
            new Row("writes a second of one client", "writesPerSecond1", IsRate: true)),
        new(
            "update",
            $"\"$CLUSTER\" update {Build} --tasks 100 --rounds 1",
            new Row("rolling update of 100 tasks, s", "secondsToUpdated")),
        new("https", "ONLY_LOG=1 benchmarks/routes.sh 1", new Row("HTTPS requests a second", "routes-5", IsRate: true)),
        new(
            "containers",
            "ONLY_OURS=1 benchmarks/containers.sh 1",
            new Row("start 50 tasks, ms", "start-50-ms"),
            new Row("update 10, ms", "update-10-ms"),
            new Row("drain a node, ms", "drain-ms"),
            new Row("remove 50, ms", "remove-50-ms"),
            new Row("idle CPU, ms a second", "idle-cpu-ms-per-s"),
            new Row("memory of a manager's host, MiB", "manager-host-mib"),
            new Row("memory of a worker's host, MiB", "worker-host-mib")),
        new(
            "outages",
            $"\"$CLUSTER\" outages {Build} --rounds 1",
            new Row("failed calls by DNS round robin", "failedByName"),
            new Row("failed calls by other paths", "failedByOtherPaths")),
        new("clone", "benchmarks/first-run.sh \"$COMMIT\"", new Row("fresh clone until the demo's page, s", "seconds")),
    ];
}

/// <param name="Title">With the unit.</param>
/// <param name="Label">What precedes the number in the output.</param>
/// <param name="IsRate">More is better.</param>
internal sealed record Row(string Title, string Label, bool IsRate = false)
{
    public double Read(string output)
    {
        var match = Regex.Match(output, $"{Regex.Escape(Label)}[\": ]+([0-9.]+)");
        if (!match.Success)
        {
            throw new InvalidOperationException($"the output has no {Label}:\n{output}");
        }

        return double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture);
    }
}
