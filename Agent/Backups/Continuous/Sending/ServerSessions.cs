using System.Globalization;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Asks a running server, with the programs of its own task.</summary>
internal sealed class ServerSessions(IBackupContainers containers, TimeProvider time)
{
    private const int RefusalStatus = 3;
    private const int MaxEntries = 10;
    private const int MaxValueLength = 1024;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>Runs wal-server.sh.</summary>
    public async Task<WalReply> DescribeAsync(string taskId, string script, CancellationToken cancellationToken)
    {
        // The script changes the server's settings, so it is not cancelled with the stream.
        using var timeout = new CancellationTokenSource(Limit, time);
        var shell = new ContainerShell((spec, stop) => containers.ExecAsync(taskId, spec, stop));
        try
        {
            var (status, output, errors) = await shell.RunAsync(script, timeout.Token);
            if (status == RefusalStatus)
            {
                return new WalReply { Refusal = errors.LastLine };
            }

            if (status != 0)
            {
                throw new BackupException($"the server cannot be queried{errors}", isTransient: true);
            }

            var reply = output.Length == 0 ? new WalReply() : Parse(output);
            reply.Server?.ImageId = (await containers.InspectTaskAsync(taskId, cancellationToken))?.Image ?? "";
            return reply;
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new BackupException("the server has not answered within two minutes", isTransient: true);
        }
    }

    /// <summary>Starts one of PostgreSQL's programs without a shell, with the login that a receiver has.</summary>
    public Task<IExecChannel> StartAsync(
        string taskId, PostgresServer server, string password, string[] line, CancellationToken cancellationToken)
    {
        var spec = new ExecSpec
        {
            Command = { $"{server.Programs}/{line[0]}", "--no-password", line[1..] },
            Stdin = true,
            Env =
            {
                "PGHOST=127.0.0.1", "PGHOSTADDR=127.0.0.1", $"PGPORT={server.Port}", $"PGUSER={server.Role}",
                $"PGPASSWORD={password}", "PGSSLMODE=disable", "PGAPPNAME=swarmorleans", "LC_ALL=C",
                server.Major >= 14 ? "PGOPTIONS=-c idle_session_timeout=0" : "PGOPTIONS=",
            },
        };
        return containers.ExecAsync(taskId, spec, cancellationToken);
    }

    internal static WalReply Parse(string output)
    {
        var values = output.Split('\n')
            .Select(line => line.Split('\t', 2))
            .Where(parts => parts is [_, { Length: <= MaxValueLength }])
            .ToLookup(parts => parts[0], parts => parts[1]);
        var server = new PostgresServer
        {
            SystemId = Text("system"),
            Timeline = Number("timeline"),
            Major = Number("server_version_num") / 10_000,
            SegmentBytes = Number("wal_segment_size"),
            PageBytes = Number("wal_block_size"),
            StartTime = Text("started"),
            Programs = Text("programs"),
            Owner = Text("owner"),
            DataPath = Text("path").Trim('/'),
            Port = Number("port"),
            Role = Text("role"),
            CLibrary = Text("c_library"),
            Libraries = Text("shared_preload_libraries"),
            Settings = { values["setting"].Take(MaxEntries) },
            UnloggedTables = { values["unlogged"].Take(MaxEntries) },
        };
        var layout = new WalLayout(server);
        return new WalReply
        {
            Server = server,
            Position = WalLayout.Parse(Text("position")),
            OldestPosition = WalLayout.IsSegmentName(Text("oldest")) ? layout.StartOf(Text("oldest")) : 0,
            Password = Text("password"),
            KeepSize = Text("keep"),
            Warning = Text("warning"),
        };

        string Text(string key) => values[key].FirstOrDefault("");

        uint Number(string key) => uint.TryParse(Text(key), CultureInfo.InvariantCulture, out var number) ? number : 0;
    }
}
