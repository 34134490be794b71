using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using SwarmOrleans.Cli.Commands.Nodes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>What the steps do to a machine. The scripts themselves run in tests/packaged.</summary>
internal sealed class ModelMachine(string name, ModelSwarm swarm) : IRootShell
{
    private string _owner = "";
    private string _staged = "";

    public string Name => name;

    public Dictionary<string, string> Facts { get; } = new()
    {
        ["architecture"] = "amd64",
        ["systemd"] = "yes",
        ["glibc"] = "2.36",
        ["free"] = "9000000",
        ["boot"] = name,
        ["enabled"] = "enabled",
        ["hostname"] = name,
    };

    public NodeRole? Role { get; set; }

    public string Reported { get; private set; } = "";

    /// <summary>Its swarmd is older than the oldest version that a running swarm can be upgraded from.</summary>
    public bool IsTooOld { get; set; }

    public uint Level { get; set; } = ProtocolLevels.Current;

    public bool IsUp { get; set; }

    public bool IsLocked { get; private set; }

    /// <summary>What the swarm stores of its node, apart from its state.</summary>
    public Node Stored { get; } = new();

    public bool IsRemoved { get; set; }

    public bool HasSsh { get; set; } = true;

    public bool Serves => IsUp && !IsLocked;

    public async Task<bool> RunAsync(
        string[] words, Func<string, Task> onLine, Stream? input, CancellationToken cancellationToken)
    {
        swarm.CountStep();
        if (words is ["as_owner", var owner, .. var step])
        {
            return owner == _owner && await RunAsync(step, onLine, input, cancellationToken);
        }

        if (input is not null)
        {
            _staged = ModelSwarm.BuildIn(await new StreamReader(input).ReadToEndAsync(cancellationToken));
        }

        if (words is ["run_command", _, "false"])
        {
            return false;
        }

        Apply(words);
        Maintain(words);
        foreach (var line in Answer(words))
        {
            await onLine(line);
        }

        return true;
    }

    public void Enroll(NodeRole role, string cluster)
    {
        Assert.Null(Role);
        Role = role;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var subject = $"CN={name}, OU=swarm-{Enrollment.Describe(role)}, O={cluster}";
        using var certificate = new CertificateRequest(subject, key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        Facts["certificate"] = Convert.ToBase64String(Encoding.ASCII.GetBytes(certificate.ExportCertificatePem()));
    }

    public void Dispose()
    {
    }

    private string[] Answer(string[] words) => words[0] switch
    {
        "inspect" =>
        [
            .. Facts.Select(fact => $"{fact.Key}={fact.Value}"),
            $"time={swarm.Time.GetUtcNow().ToUnixTimeSeconds()}",
            IsUp ? "service=active" : "service=failed",
        ],
        "describe_package" => Encoding.ASCII.GetString(Convert.FromBase64String(words[1])).Split('\n'),
        "service_state" => [IsUp ? "ActiveState=active" : "ActiveState=failed"],
        "reachable" => words[1..],
        "has_address" when words[1] == name => ["yes"],
        "update_system" => ["installed=2", $"held={Facts.GetValueOrDefault("held")}"],
        _ => [],
    };

    private void Apply(string[] words)
    {
        switch (words)
        {
            case ["claim", var owner]:
                _owner = owner;
                break;
            case ["record", var record, var text]:
                Facts[record] = text;
                break;
            case ["forget", var record]:
                Facts.Remove(record);
                break;
            case ["run_apt", _, not "download", var digest]:
                if (words[2] == "setup")
                {
                    Facts["tools"] = "yes";
                }

                Install(digest);
                break;
            case ["start_swarmd"] when Role is null:
                swarm.Events.Add($"{name} founds");
                Enroll(NodeRole.Manager, ModelSwarm.Id);
                Start();
                break;
            case ["join_swarm", var token, ..]:
                Enroll(Enum.Parse<NodeRole>(token), ModelSwarm.Id);
                Start();
                break;
            case ["unlock", var key]:
                IsLocked &= key != swarm.Key?.Text;
                break;
        }
    }

    private void Maintain(string[] words)
    {
        switch (words)
        {
            case ["reclaim", var owner] when _owner.Length == 0:
                _owner = owner;
                break;
            case ["run_command", var token, var command] when Facts.GetValueOrDefault("command") != token:
                Facts["command"] = token;
                swarm.Events.Add($"{name} runs {command}");
                break;
            case ["update_system", _]:
                swarm.Events.Add($"{name} updates");
                if (Facts.Remove("offered-kernel", out var kernel))
                {
                    Facts["newer-kernel"] = kernel;
                }

                break;
            case ["renew_clone", _, var hostname]:
                swarm.Events.Add($"{name} is renewed as {hostname}");
                Facts["hostname"] = hostname;
                Facts.Remove("certificate");
                IsUp = false;
                break;
            case ["reboot_machine"]:
                Assert.Equal(name, swarm.Lease?.NodeId);
                Assert.All(swarm.Machines.Where(other => other != this), other => Assert.True(other.Serves));
                Assert.True(swarm.Time.GetUtcNow() >= swarm.ServesFrom, "the last machine's tasks do not serve");
                swarm.Events.Add($"{name} reboots");
                swarm.ServesFrom = swarm.Time.GetUtcNow() + swarm.StartTime;
                Facts["boot"] += "+";
                Facts.Remove("reboot-required");
                Facts.Remove("newer-kernel");
                _owner = "";
                Start();
                throw new IOException("Connection closed by remote host");
            case ["leave_swarm", var id]:
                Assert.True(Stored.Retirement.CanLeave);
                Facts["retired"] = id;
                Facts.Remove("certificate");
                IsUp = false;
                break;
        }
    }

    private void Install(string digest)
    {
        Facts["package-status"] = "installed";
        Facts["docker"] = "/usr/sbin/dockerd";
        Facts["version"] = _staged;
        Facts["digest"] = digest;
        if (Role is not null)
        {
            Assert.All(swarm.Managers.Where(other => other != this), other => Assert.True(other.Serves));
            swarm.Events.Add($"{name} restarts");
            Start();
        }
    }

    private void Start()
    {
        IsUp = Facts["version"] != ModelSwarm.Broken;
        IsLocked = swarm.Key is not null && Role == NodeRole.Manager;
        if (IsUp)
        {
            Reported = Facts["version"];
        }
    }
}
