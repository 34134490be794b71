using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Crashes a container behind the swarm's back, each time with another exit status.</summary>
internal sealed class Crashes(Host worker, Operator @operator, History history)
{
    public const string Program =
        "trap exit TERM; until [ -s /crash ]; do sleep 1; done; cp /crash /status; rm /crash; exit `cat /status`";

    private const string Stack = "queue";
    private const int FirstStatus = 10;

    private readonly List<int> _statuses = [];

    public async Task DeployAsync(Host client)
    {
        await client.WriteAsync($"{Project.Name}/{Stack}.yaml", $$"""
            services:
              worker:
                image: base
                pull_policy: never
                restart: always
                command: [sh, -c, '{{Program}}']
                deploy:
                  placement: {constraints: [node.hostname == {{worker}}]}
            """);
        Assert.True(await @operator.RunAsync($"compose -p {Stack} -f {Stack}.yaml up -d --no-push-local"));
    }

    /// <summary>Returns when the engine has seen the exit.</summary>
    /// <param name="name">A part of the container's name.</param>
    public async Task InjectAsync(string name = Stack)
    {
        var status = FirstStatus + _statuses.Count;
        await history.ExpectAsync($"{name} runs, and can be crashed", async () =>
        {
            var exit = await worker.ShellAsync($"""
                id=$(docker ps --quiet --filter name={name})
                timeout 20 docker wait "$id" &
                docker exec "$id" sh -c 'echo {status} > /crash' || true
                wait
                """);
            return exit.Trim() == $"{status}";
        });
        _statuses.Add(status);
        history.Note($"{name} has crashed with status {status}");
    }

    public Task AreInTheTimelineAsync() => history.ExpectAsync("each crash is in the timeline", async () =>
    {
        var events = await @operator.QueryAsync<TimelineEvent>($"events --stack {Stack} --since 1d");
        var exits = events.FindAll(found => found.Kind == TimelineEvent.Types.Kind.Exit);
        var missing = _statuses.FindAll(
            status => !exits.Exists(exit => Regex.IsMatch(exit.Text, $@"exit status {status}\b")));
        if (missing.Count > 0)
        {
            throw new LabException($"it lacks the exits with status {string.Join(", ", missing)}");
        }

        return true;
    });
}
