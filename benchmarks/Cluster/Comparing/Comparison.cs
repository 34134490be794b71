using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Lab;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Comparing;

/// <summary>Runs benchmarks on two packages in alternating rounds, each on a new swarm.</summary>
internal sealed class Comparison(Comparison.Build current, Comparison.Build earlier, Report report)
{
    /// <param name="names">Of workloads; none for all.</param>
    /// <param name="rounds">For each build.</param>
    public async Task RunAsync(string[] names, int rounds)
    {
        report.Row("this build", earlier.Commit, "ratio", "spread", "");
        foreach (var workload in Workload.All.Where(workload => names.Length == 0 || names.Contains(workload.Name)))
        {
            var outputs = new Dictionary<Build, List<string>> { [current] = [], [earlier] = [] };
            for (var round = 0; round < rounds; round++)
            {
                Build[] order = round % 2 == 0 ? [current, earlier] : [earlier, current];
                foreach (var build in order)
                {
                    outputs[build].Add(await MeasureAsync(workload, build));
                }
            }

            foreach (var row in workload.Rows)
            {
                var now = outputs[current].ConvertAll(row.Read);
                Show(row, new Samples(now, outputs[earlier].ConvertAll(row.Read), row.IsRate));
            }
        }
    }

    private static async Task<string> MeasureAsync(Workload workload, Build build)
    {
        // Scripts expect the folders of a Release build.
        var built = Directory.CreateTempSubdirectory("swarm-compare-");
        var swarmd = Path.GetFullPath(build.Swarmd);
        try
        {
            Link("Node", swarmd);
            Link("Cli", BuiltPrograms.SwarmctlOf(swarmd));
            Link("Lab", BuiltPrograms.Find("Lab", "lab"));
            var result = await Cli.Wrap("bash")
                .WithArguments(["-c", workload.Script])
                .WithWorkingDirectory(BuiltPrograms.Repository)
                .WithEnvironmentVariables(variables => variables
                    .Set("CLUSTER", BuiltPrograms.Find("Cluster", "Cluster"))
                    .Set("SWARMD", swarmd)
                    .Set("TEST_SWARMCTL", BuiltPrograms.SwarmctlOf(swarmd))
                    .Set("BUILT", built.FullName)
                    .Set("COMMIT", build.Commit))
                .ExecuteBufferedAsync();
            return result.StandardOutput;
        }
        finally
        {
            built.Delete(recursive: true);
        }

        void Link(string project, string program) => Directory.CreateSymbolicLink(
            Path.Combine(built.CreateSubdirectory(project).FullName, "release"), Path.GetDirectoryName(program)!);
    }

    private void Show(Row row, Samples samples)
    {
        var now = Report.Median(samples.Current);
        var before = Report.Median(samples.Earlier);
        var mark = samples switch
        {
            { Current.Count: 1 } => "not judged",
            { IsWorse: true } => "WORSE",
            { IsBetter: true } => "better",
            _ => "",
        };
        report.Row(now, before, before > 0 ? now / before : "", samples.Spread, mark, row.Title);
        report.Set(row.Title, mark);
    }

    /// <param name="Swarmd">The packaged daemon, with its client beside it.</param>
    /// <param name="Commit">Its source.</param>
    public sealed record Build(string Swarmd, string Commit);
}
