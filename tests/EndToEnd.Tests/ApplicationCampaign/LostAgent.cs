using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>
/// Stops only swarmd on the database's host. Clients on the other hosts must still reach that server, and its data is
/// restored elsewhere only once its machine is off.
/// </summary>
internal sealed class LostAgent(
    TestLab lab, Host host, Operator @operator, Machines machines, Site site, History history)
{
    private const string Witness = "witness";

    // The restore does not stop these clients. All hosts have the same clock.
    private const string Clients = """
        export PGUSER=postgres PGCONNECT_TIMEOUT=3
        sql() { echo "select '$1', extract(epoch from pg_postmaster_start_time()), extract(epoch from now());"; }
        until address=$(psql -h db -qAtc 'select inet_server_addr()'); do sleep 1; done
        while sql session; do sleep 0.2; done | psql -h db -qAt &
        while :; do sql address | psql -h $address -qAt; sleep 1; done &
        while :; do sql name | psql -h db -qAt; sleep 1; done
        """;

    private static readonly string[] Kinds = ["session", "address", "name"];

    private static double Now => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;

    public async Task RunAsync()
    {
        lab.Swarm.Contact = lab.Managers.First(other => other != host);
        await @operator.RunAsync("backup run");
        await lab.Swarm.CtlAsync(
            "service", "create", "--name", Witness, "--mode", "global", "--constraint", $"node.hostname!={host}",
            "--network", $"{Project.Name}_default", "--init", "--", "base", "sh", "-c", Clients);
        await ExpectAnswersAsync("every client reaches the database", Kinds, _ => true);

        history.Note($"swarmd stops on {host}");
        await host.Swarmd.Process.StopAsync();
        await lab.Swarm.UntilNodeAsync(host, NodeStatus.Types.State.Down);
        var settled = Now + 5;
        await ExpectAnswersAsync("the database keeps its traffic", Kinds, answer => answer.Time > settled);
        await history.ExpectAsync("the site stays up", async () => await site.WriteAsync(lab.Swarm.Contact) > 0);

        var restore = $"backup restore --lost-node {host}";
        if (await @operator.RunAsync(restore)
            || !@operator.Transcript[^1].Output.Contains("power it off", StringComparison.Ordinal))
        {
            history.Violation($"the restore was not refused while {host} still answers");
        }

        var refused = Now;
        await ExpectAnswersAsync("the old database serves on", Kinds, a => a.Time > refused && a.ServerStart < settled);

        await machines.LoseAsync(host);
        await @operator.RunAsync(restore);
        await ExpectAnswersAsync("the new database is reached", ["name"], answer => answer.ServerStart > settled);
        await lab.Swarm.CtlAsync("service", "rm", Witness);
    }

    private static async Task<List<Answer>> ReadAsync(Host client)
    {
        var answers = new List<Answer>();
        foreach (var container in await client.Engine.ContainersAsync(Witness))
        {
            var logs = await client.Engine.TryDockerAsync("logs", container);
            foreach (var fields in logs.StandardOutput.Lines().Select(line => line.Split('|')))
            {
                answers.Add(new Answer(fields[0], Parse(fields[1]), Parse(fields[2])));
            }
        }

        return answers;

        static double Parse(string text) => double.Parse(text, CultureInfo.InvariantCulture);
    }

    private Task<List<Answer>[]> ReadAllAsync() => Task.WhenAll(lab.Hosts.Except([host]).Select(ReadAsync));

    private Task<bool> ExpectAnswersAsync(string what, string[] kinds, Func<Answer, bool> counts) =>
        history.ExpectAsync(what, async () => (await ReadAllAsync()).All(
            answers => !kinds.Except(answers.Where(counts).Select(answer => answer.Kind)).Any()));

    private sealed record Answer(string Kind, double ServerStart, double Time);
}
