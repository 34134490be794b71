using System.CommandLine;
using System.Diagnostics;
using System.Text.RegularExpressions;
using SwarmOrleans.Cli;
using SwarmOrleans.Tests.Unit.House;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary><c>docs/reference/service-flags.md</c> says of each flag of Docker's what ours is: it is held to the flags of both programs.</summary>
public sealed partial class ServiceFlagTableTests
{
    private static readonly string[] Page = File.ReadAllLines(Path.Combine(RepositoryRoot.Path, "docs/reference/service-flags.md"));

    [Theory]
    [InlineData("create")]
    [InlineData("update")]
    public void Table_HasTheFlagsOfTheProgram(string verb)
    {
        var known = OptionsOf(verb);
        var rows = Rows($"## `docker service {verb}`");
        Assert.All(rows, row => Assert.NotEmpty(row.Ours.Length > 0 ? row.Ours : row.Note));
        Assert.Empty(rows.SelectMany(r => Names(r.Ours)).Except(known));

        // The page need not say twice what an update has besides.
        var said = rows.Concat(Rows("## Additional flags")).Concat(Rows("## `docker service create`")).SelectMany(r => Names(r.Docker + r.Ours));
        Assert.Empty(known.Except(said));
    }

    [Theory]
    [InlineData("create")]
    [InlineData("update")]
    public async Task Table_HasTheFlagsOfDockersClients(string verb)
    {
        var clients = new[] { "/usr/local/bin/docker", "/usr/bin/docker" }.Where(File.Exists).ToList();
        Assert.SkipWhen(clients.Count == 0, "no docker client is installed (Debian package docker.io)");
        var listed = Rows($"## `docker service {verb}`").SelectMany(r => Names(r.Docker)).ToList();
        foreach (var client in clients)
        {
            using var help = Process.Start(new ProcessStartInfo(client, ["service", verb, "--help"]) { RedirectStandardOutput = true })!;
            var text = await help.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
            Assert.Contains("--replicas", text, StringComparison.Ordinal);
            Assert.Empty(text.Split('\n').SelectMany(l => Flag().Matches(l).Take(1).Where(m => m.Index < 8)).Select(m => m.Value).Except(["--help"]).Except(listed));
        }
    }

    private static HashSet<string> OptionsOf(string verb)
    {
        var service = SwarmctlCommand.Create(TextWriter.Null, TextWriter.Null).Root.Subcommands.Single(c => c.Name == "service");
        return [.. service.Subcommands.Single(c => c.Name == verb).Options.SelectMany(o => o.Aliases.Append(o.Name)).Where(n => n.StartsWith("--", StringComparison.Ordinal))];
    }

    private static List<(string Docker, string Ours, string Note)> Rows(string heading) =>
    [
        .. Page.SkipWhile(l => l != heading).Skip(1).TakeWhile(l => !l.StartsWith("## ", StringComparison.Ordinal)).Where(l => l.StartsWith("| `", StringComparison.Ordinal))
            .Select(l => l.Split('|', StringSplitOptions.TrimEntries)).Select(c => (c[1], c[2], c[3])),
    ];

    private static IEnumerable<string> Names(string cell) => Flag().Matches(cell).Select(m => m.Value);

    [GeneratedRegex("--[a-z][a-z-]*")]
    private static partial Regex Flag();
}
