using System.Text.Json;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Writes the files from which the network daemon works and the agent restarts. Unchanged files are not written.</summary>
internal sealed partial class OverlayStorage(NetworkFiles files, ILogger logger)
{
    private readonly Dictionary<string, byte[]> _written = [];
    private string _lastError = "";

    /// <summary>The managers' state before the agent's restart; null if there is none.</summary>
    public AssignmentsMessage? LoadSnapshot()
    {
        AssignmentsMessage? snapshot = null;
        LogFailure(() => snapshot = File.Exists(files.Snapshot) ? AssignmentsMessage.Parser.ParseFrom(File.ReadAllBytes(files.Snapshot)) : null);
        return snapshot;
    }

    /// <summary>A full disk does not stop networking: only the copies for restarts are lost.</summary>
    public void Save(OverlayPlan plan)
    {
        Write(HostNames.ConfigFile, Serialize(plan.Daemon));
        LogFailure(() =>
        {
            Directory.CreateDirectory(files.Directory);
            Write(files.Snapshot, plan.Snapshot.ToByteArray());
            if (plan.Daemon.Networks.Count > 0 || File.Exists(files.BootConfig))
            {
                Write(files.BootConfig, Serialize(DaemonPlan.ForBoot(plan.Daemon)));
            }
        });
    }

    public void Delete()
    {
        foreach (var path in new[] { HostNames.ConfigFile, files.BootConfig, files.Snapshot, files.MacvlanDevices }.Where(File.Exists))
        {
            File.Delete(path);
        }
    }

    private static byte[] Serialize(DaemonConfig config) => JsonSerializer.SerializeToUtf8Bytes(config, DaemonJson.Default.DaemonConfig);

    private void Write(string path, byte[] content)
    {
        if (!content.AsSpan().SequenceEqual(_written.GetValueOrDefault(path)) || !File.Exists(path))
        {
            NetworkFiles.Replace(path, content);
            _written[path] = content;
        }
    }

    private void LogFailure(Action access)
    {
        try
        {
            access();
            _lastError = "";
        }
        catch (IOException e)
        {
            if (e.Message != _lastError)
            {
                LogFailure(logger, _lastError = e.Message);
            }
        }
    }

    [LoggerMessage(6306, LogLevel.Warning, "cannot keep the network state across restarts: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);
}
