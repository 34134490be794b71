using System.Text.Json;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using static SwarmOrleans.Tests.Unit.Agent.Networks.NetworkWorld;

namespace SwarmOrleans.Tests.Unit.Agent.Networks;

/// <summary>The snapshot and the daemon's configuration take appended changes, and other releases read them.</summary>
public sealed class OverlayStorageTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();
    private readonly OverlayState _state = new("n1", () => { });
    private readonly NetworkFiles _files;
    private readonly string _config;
    private readonly OverlayStorage _storage;

    public OverlayStorageTests()
    {
        _files = new NetworkFiles(_directory.FullName);
        _config = Path.Combine(_directory.FullName, "config");
        _storage = new OverlayStorage(_files, _config, _state.ToMessage, NullLogger.Instance);
        _state.Apply(State(WebService(isPublished: false), TaskItem("t1", "n2", "10.1.0.1")).ToMessage());
        _state.Join(Local("local", "10.1.0.9"));
        Save();
    }

    [Fact]
    public void SnapshotOfAnEarlierRelease_IsRead()
    {
        File.WriteAllBytes(_files.Snapshot, _state.ToMessage().ToByteArray());
        Assert.Equal(["t1"], TasksOf(_storage.LoadSnapshot()));
    }

    [Fact]
    public void SnapshotWithChanges_IsOneMessage_ToAnEarlierRelease()
    {
        Tell(2);
        Tell(1, AssignmentChange.Types.AssignmentAction.Remove);
        var message = AssignmentsMessage.Parser.ParseFrom(File.ReadAllBytes(_files.Snapshot));
        Assert.Equal((AssignmentsMessage.Types.Type.Complete, 6), (message.Type, message.Changes.Count));
        Assert.Equal(["t2"], TasksOf(message));
    }

    [Fact]
    public void SnapshotWithATornTail_LosesItsLastChangeOnly()
    {
        Tell(2);
        var intact = (int)new FileInfo(_files.Snapshot).Length;
        Tell(3);
        var content = File.ReadAllBytes(_files.Snapshot);
        for (var length = intact; length < content.Length; length++)
        {
            Assert.Equal(["t1", "t2"], TasksOf(SnapshotFormat.Read(content[..length])));
            byte[] zeroed = [.. content[..length], .. new byte[content.Length - length]];
            Assert.Equal(["t1", "t2"], TasksOf(SnapshotFormat.Read(zeroed)));
        }
    }

    [Fact]
    public void SnapshotWithADamagedBeginning_IsNotUsed()
    {
        var content = File.ReadAllBytes(_files.Snapshot);
        content[content.AsSpan().IndexOf("10.1.0.1"u8)] = (byte)'2';
        File.WriteAllBytes(_files.Snapshot, content);
        Assert.Null(_storage.LoadSnapshot());
    }

    [Fact]
    public void SnapshotThatCouldNotBeWritten_IsWholeAfterTheNextChange()
    {
        File.Delete(_files.Snapshot);
        File.CreateSymbolicLink($"{_files.Snapshot}.new", Path.Combine(_directory.FullName, "missing", "file"));
        Tell(2);
        Assert.Null(_storage.LoadSnapshot());
        File.Delete($"{_files.Snapshot}.new");
        Tell(3);
        Assert.Equal(["t1", "t2", "t3"], TasksOf(_storage.LoadSnapshot()));
    }

    [Fact]
    public void ManyChanges_AreCompacted()
    {
        var daemon = new DaemonConfigReader(_config, _files.BootConfig, Assert.Fail);
        for (var round = 0; round < 500; round++)
        {
            Tell(2, AssignmentChange.Types.AssignmentAction.Remove);
            Assert.Equal(["10.1.0.1"], daemon.Read().Networks[0].AddressesOf("tasks.web")!);
            Tell(2);
            Assert.Equal(["10.1.0.1", "10.1.0.2"], daemon.Read().Networks[0].AddressesOf("tasks.web")!);
        }

        Assert.All([_config, _files.Snapshot], path => Assert.InRange(new FileInfo(path).Length, 1, 20_000));
        Assert.Equal(["t1", "t2"], TasksOf(_storage.LoadSnapshot()));
    }

    [Fact]
    public void DaemonOfAnEarlierRelease_RefusesAppendedChanges_AndGetsAWholeConfig()
    {
        Tell(2);
        Assert.Throws<JsonException>(ReadAsOneDocument);
        Save(daemonReadsChanges: false);
        Assert.Equal(["10.1.0.1", "10.1.0.2"], ReadAsOneDocument());

        Tell(3);
        _storage.CompactConfig();
        Assert.Equal(["10.1.0.1", "10.1.0.2", "10.1.0.3"], ReadAsOneDocument());
    }

    [Fact]
    public void ChangeThatIsBeingWritten_CountsOnceItIsComplete()
    {
        var daemon = new DaemonConfigReader(_config, _files.BootConfig, Assert.Fail);
        Tell(2);
        var content = File.ReadAllBytes(_config);
        File.WriteAllBytes(_config, content[..^5]);
        Assert.Equal(["10.1.0.1"], daemon.Read().Networks[0].AddressesOf("tasks.web")!);
        File.AppendAllBytes(_config, content[^5..]);
        Assert.Equal(["10.1.0.1", "10.1.0.2"], daemon.Read().Networks[0].AddressesOf("tasks.web")!);
    }

    public void Dispose() => _directory.Delete(recursive: true);

    private static List<string> TasksOf(AssignmentsMessage? snapshot)
    {
        var state = new NetworkState();
        state.Apply(snapshot!);
        return [.. state.Tasks.Keys.Order(StringComparer.Ordinal)];
    }

    private string[] ReadAsOneDocument()
    {
        using var stream = File.OpenRead(_config);
        return JsonSerializer.Deserialize(stream, DaemonJson.Default.DaemonConfig)!.Networks[0].Names["tasks.web"];
    }

    private void Tell(int task, AssignmentChange.Types.AssignmentAction action = default)
    {
        var change = Update(TaskItem($"t{task}", "n2", $"10.1.0.{task}"));
        change.Action = action;
        _state.Apply(new AssignmentsMessage { Type = AssignmentsMessage.Types.Type.Incremental, Changes = { change } });
        Save();
    }

    private void Save(bool daemonReadsChanges = true) =>
        _storage.Save(_state.Plan(HostLink.Ethernet)!, daemonReadsChanges);
}
