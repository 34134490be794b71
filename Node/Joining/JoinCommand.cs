using System.CommandLine;
using System.ComponentModel;
using System.Diagnostics;
using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon.Addressing;
using SwarmOrleans.Daemon.Installation;
using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon.Joining;

/// <summary><c>swarmd join</c>: obtains the node's certificate and starts the installed service, which then needs no options. The token is not stored.</summary>
internal static class JoinCommand
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    public static Command Create(TextWriter output, Option<string> stateDirectory, TimeProvider time)
    {
        var token = new Option<string>("--token")
        {
            Description = "worker or manager join token; - reads it from standard input",
            Required = true,
        };
        var managers = new Argument<string[]>("MANAGER") { Description = "address of a manager, HOST:PORT", Arity = ArgumentArity.OneOrMore };
        var command = new Command("join", "Join a cluster and start the swarmd service; swarmctl cluster join-command prints the whole command") { managers, token, stateDirectory };
        command.SetAction(async (result, cancellationToken) =>
        {
            try
            {
                var directory = Path.GetFullPath(result.GetValue(stateDirectory)!);
                var secret = TokenInput.Resolve(token.Name, result.GetValue(token)!, Console.In);
                var addresses = result.GetValue(managers)!;
                var startsService = result.GetResult(stateDirectory) is not { Implicit: false };
                if (startsService)
                {
                    PackagedUnit.RequireStateDirectory(directory);
                }

                var earlier = StateDirectory.PeerIn(directory);
                var self = await JoinAsync(directory, addresses, secret, output, time, cancellationToken);
                var joined = self.NodeId == earlier?.NodeId
                    ? $"This node had already joined cluster {self.ClusterId} as a {RoleOf(self)}, and keeps its role"
                    : $"This node joined cluster {self.ClusterId} as a {RoleOf(self)}";
                if (!startsService)
                {
                    await output.WriteLineAsync($"{joined}. Start it with: swarmd --state-dir {directory}");
                    if (self.NodeId == earlier?.NodeId)
                    {
                        await Console.Error.WriteLineAsync(
                            "Warning: its membership was not checked. If it has been removed from the cluster, "
                            + $"run \"swarmd leave --state-dir {directory}\" and join again");
                    }

                    return 0;
                }

                var warnings = await ConnectAsync(directory, self, time, cancellationToken);
                await output.WriteLineAsync($"{joined}.");
                foreach (var warning in warnings)
                {
                    await Console.Error.WriteLineAsync($"Warning: {warning}");
                }

                return 0;
            }
            catch (Exception e) when (OperatorErrors.Includes(e))
            {
                await Console.Error.WriteLineAsync($"swarmd: {e.Message}");
                return 1;
            }
        });
        return command;
    }

    private static string RoleOf(PeerIdentity self) => self.Role == NodeRole.Manager ? "manager" : "worker";

    private static IOException NotConnected() => new(
        $"the swarmd service has not connected within {StartTimeout.TotalMinutes} minutes and keeps trying; "
        + "see journalctl -u swarmd");

    // Only the service's answer proves a session: the managers file may be from an earlier membership.
    private static async Task<string[]> ConnectAsync(
        string directory, PeerIdentity self, TimeProvider time, CancellationToken cancellationToken)
    {
        var file = new JoinWarningsFile(directory);
        file.Request();
        await StartServiceAsync("the node has its certificate", "run swarmd without join options", cancellationToken);
        var warnings = await file.TakeAsync(StartTimeout, time, cancellationToken) ?? throw NotConnected();
        await WaitUntilConnectedAsync(directory, self, time, cancellationToken);
        return warnings;
    }

    private static async Task<PeerIdentity> JoinAsync(string directory, string[] managers, string token, TextWriter output, TimeProvider time, CancellationToken cancellationToken)
    {
        Array.ForEach(managers, address => Addresses.Parse("MANAGER", address));
        try
        {
            using var state = StateDirectory.Open(directory);
            state.RollBackBootstrap();
            var client = new JoinClient(time) { OnApprovalNeeded = id => output.WriteLine($"Waiting for approval; on a manager, run: swarmctl node accept {id}") };
            await client.EnsureIdentityAsync(state, managers, token, NodeSpec.Types.Availability.Active, cancellationToken);
            var identity = state.LoadNearestIdentity(time.GetUtcNow());
            if (CertificateAdvice.For(identity, time.GetUtcNow()) is { } advice)
            {
                throw new InvalidDataException(advice);
            }

            return identity.Self;
        }
        catch (IOException e) when (e.InnerException is IOException)
        {
            if (StateDirectory.MatchesToken(directory, token) && StateDirectory.PeerIn(directory) is { } member)
            {
                throw new IOException($"{e.Message}; this node is already a {RoleOf(member)} of that cluster", e);
            }

            throw new IOException($"{e.Message}; to move this node to another cluster, run systemctl stop swarmd and swarmd leave first", e);
        }
    }

    /// <summary>Enables and starts the installed service. An error says what is done already, and what to do.</summary>
    public static async Task StartServiceAsync(string done, string advice, CancellationToken cancellationToken)
    {
        var failure = $"{done}, but the swarmd service could not be started";
        var program = Systemctl.Find() ?? throw new IOException($"{failure}, since there is no systemctl; {advice}");
        try
        {
            string[] arguments = ["enable", "--now", "swarmd"];
            var systemctl = await Process.RunAsync(program, arguments, silent: false, cancellationToken);
            if (systemctl.ExitCode != 0)
            {
                throw new IOException($"{failure}; {advice}");
            }
        }
        catch (Win32Exception e)
        {
            throw new IOException($"{failure}: {e.Message}; {advice}", e);
        }
    }

    // The first session adds the managers' ids to the file. A manager is among them once it has caught up.
    public static async Task WaitUntilConnectedAsync(
        string directory, PeerIdentity self, TimeProvider time, CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        while (!RemoteManagers.Load(StateDirectory.ManagersFileOf(directory)).Any(m => self.Role == NodeRole.Manager ? m.NodeId == self.NodeId : m.NodeId.Length > 0))
        {
            new JoinObstacleFile(directory).ThrowIfPresent();
            if (time.GetElapsedTime(begin) > StartTimeout)
            {
                throw NotConnected();
            }

            await time.DelayAsync(PollInterval, cancellationToken);
        }
    }
}
