using System.CommandLine;
using SwarmOrleans.CommandLine;
using SwarmOrleans.Compose.Grammars;

namespace SwarmOrleans.Daemon.Recovering;

/// <summary>The command line of <c>swarmd recover</c>.</summary>
internal sealed class RecoverFlags(Option<string> stateDirectory)
{
    private static readonly TimeSpan MaxNodeWait = TimeSpan.FromHours(24);

    private readonly TargetFlags _target = new();

    private readonly Option<string?> _advertise = new("--advertise-remote-api")
    {
        Description = "address advertised to other nodes, HOST:PORT; this machine's, with port 4242, by default",
    };

    private readonly Option<string> _nodeWait = new("--node-wait")
    {
        Description = "how long to wait for surviving and replacement nodes before volumes are restored elsewhere",
        DefaultValueFactory = _ => "1m",
    };

    private readonly Option<string?> _before = new("--before")
    {
        Description = "use no backup after this time, such as 2030-01-01T12:00:00Z, or 24h for a day ago",
    };

    private readonly Option<string[]> _rehearse = new("--rehearse")
    {
        Description = "test the backups without affecting the real cluster, and start only these services or stacks",
        HelpName = "SERVICE_OR_STACK",
        Arity = ArgumentArity.ZeroOrMore,
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "only show what would be lost" };

    private readonly Option<bool> _fields = new("--fields") { Description = "output for swarmctl", Hidden = true };

    public void AddTo(Command command)
    {
        _target.AddTo(command);
        command.Add(stateDirectory);
        command.Add(_advertise);
        command.Add(_nodeWait);
        command.Add(_before);
        command.Add(_rehearse);
        command.Add(_dryRun);
        command.Add(_fields);
    }

    public RecoverOptions Read(ParseResult result, DateTimeOffset now)
    {
        var nodeWait = Durations.Parse(_nodeWait.Name, result.GetValue(_nodeWait)!);
        if (nodeWait.ToTimeSpan() < TimeSpan.Zero || nodeWait.ToTimeSpan() > MaxNodeWait)
        {
            throw new FormatException($"{_nodeWait.Name}: must be from 0s to 24h");
        }

        var directory = result.GetValue(stateDirectory)!;
        if (directory.Length == 0)
        {
            throw new FormatException($"{stateDirectory.Name}: must not be empty");
        }

        var (access, password) = _target.Read(result);
        var advertise = result.GetValue(_advertise);
        var before = result.GetValue(_before);
        var rehearsed = ReadRehearsed(result);
        string?[] arguments =
        [
            access.Url,
            advertise is null ? null : $"{_advertise.Name} {advertise}",
            $"{_nodeWait.Name} {result.GetValue(_nodeWait)}",
            before is null ? null : $"{_before.Name} {before}",
            rehearsed is null ? null : string.Join(' ', rehearsed.Prepend(_rehearse.Name)),
        ];
        return new RecoverOptions
        {
            Access = access,
            Password = password,
            StateDirectory = Path.GetFullPath(directory),
            Advertise = advertise is null ? null : Addresses.Parse(_advertise.Name, advertise),
            NodeWait = nodeWait,
            Before = before is null ? null : Timestamps.Parse(_before.Name, before, now),
            Rehearsed = rehearsed,
            IsDryRun = result.GetValue(_dryRun),
            PrintsFields = result.GetValue(_fields),
            Arguments = string.Join(' ', arguments.OfType<string>()),
        };
    }

    private List<string>? ReadRehearsed(ParseResult result)
    {
        if (result.GetResult(_rehearse) is null)
        {
            return null;
        }

        const StringSplitOptions Tidy = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        var names = (result.GetValue(_rehearse) ?? []).SelectMany(list => list.Split(',', Tidy));
        return [.. names.Distinct().Order(StringComparer.Ordinal)];
    }
}
