using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Tests.Unit.Releases;

namespace SwarmOrleans.Tests.Unit.Admitting;

/// <summary>The service db of a file, on nodes with disks. A test writes a row, and looks for it later.</summary>
public abstract class DataTest : FrontEndTest
{
    private protected const string Row = "first row";
    private protected const string Named = "volumes: ['data:/data']";
    private protected const string Bound = "volumes: ['/srv/db:/data']";
    private protected const string Anonymous = "volumes: [/data]";
    private protected const string Routed = "deploy: {labels: ['swarmorleans.route=shop.internal:80']}";

    private protected DataTest()
    {
        Swarm.Disks = Disks = new FakeDisks(Swarm);
        Footer = "volumes: {data: , next: }";
    }

    private protected FakeDisks Disks { get; }

    private protected string Image { get; set; } = "good:1";

    private protected SwarmTask Serving => Assert.Single(Swarm.Serving("db"));

    private protected SwarmTask Wanted => View.Tasks.OfService(Swarm.Service("db").Id).Single(task => task.IsWanted());

    private protected Release Last => Swarm.History.MaxBy(release => release.Number)!;

    private string FilePath => Path.Combine(StateDirectory, "compose.yaml");

    private protected static string Leaving(string name) => $"deploy: {{labels: [swarmorleans.leave-data={name}]}}";

    private protected Task<Answer> TryUpAsync(string keys, string flags = "") =>
        TryFileAsync($"db: {{image: '{Image}', {keys}}}", flags);

    private protected async Task<Answer> TryFileAsync(string services, string flags = "")
    {
        await File.WriteAllTextAsync(FilePath, $"services: {{{services}}}\n{Footer}\n", Stop);
        var command = Front == FrontEnd.Stack
            ? $"stack deploy shop -c {FilePath} --prune --detach"
            : $"compose -p shop -f {FilePath} up --no-wait --no-push-local --remove-orphans";
        var answer = await RunAsync($"{command} {flags}".TrimEnd());
        await PassAsync(SettleSeconds);
        return answer;
    }

    private protected async Task<string> UpAsync(string keys, string flags = "")
    {
        var answer = await TryUpAsync(keys, flags);
        Assert.True(answer.IsAccepted, answer.Text);
        return answer.Text;
    }

    /// <summary>The error of a deployment, which must have left the service and its task alone.</summary>
    private protected async Task<string> RefusalAsync(string keys)
    {
        var before = (Swarm.Service("db").Spec, Serving.Id);
        var answer = await TryUpAsync(keys);
        Assert.False(answer.IsAccepted, answer.Text);
        Assert.Equal(before, (Swarm.Service("db").Spec, Serving.Id));
        return answer.Text;
    }

    private protected async Task<string> ComposeAsync(string line)
    {
        var output = await CtlAsync($"compose -p shop -f {FilePath} {line}");
        await PassAsync(SettleSeconds);
        return output;
    }

    private protected async Task StartWithRowAsync(string keys, string directory = "/data")
    {
        await UpAsync(keys);
        await WriteAsync(directory);
    }

    private protected Task WriteAsync(string directory = "/data")
    {
        Disks.Write(Serving, $"{directory}/rows", Row);
        return PassAsync(3);
    }

    private protected string Read(string directory = "/data") => Disks.Read(Serving, $"{directory}/rows");

    /// <summary>Runs the command that a message quotes, which begins with these words.</summary>
    private protected async Task FollowAsync(string message, string words)
    {
        await CtlAsync(message.Split('"').First(part => part.StartsWith($"swarmctl {words}", StringComparison.Ordinal))
            ["swarmctl ".Length..]);
        await PassAsync(SettleSeconds);
    }
}
