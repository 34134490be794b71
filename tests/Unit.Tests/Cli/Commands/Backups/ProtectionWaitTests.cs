using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Cli.Commands.Backups;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ProtectionWaitTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly BackupInfo _bases = new() { Volume = "db", Mode = BackupMode.Base, Status = new BackupRecord() };
    private readonly ProtectionWait _wait;

    public ProtectionWaitTests() => _wait = new ProtectionWait([new VolumeRestore { Volume = "db" }], _time);

    [Theory]
    [InlineData("streaming")]
    [InlineData("stopped")]
    public void Upload_IsAwaitedHoweverLongItTakes(string end)
    {
        _bases.Status.IsRunning = true;
        Assert.False(HasEndedAfter(TimeSpan.FromHours(5), "starting"));
        Assert.Contains("base backup of db", _wait.Progress);

        _bases.Status.IsRunning = false;
        Assert.False(HasEndedAfter(TimeSpan.FromSeconds(5), "starting"));
        Assert.True(HasEndedAfter(TimeSpan.Zero, end));
        Assert.Empty(_wait.Warnings);
    }

    [Fact]
    public void NoUpload_IsAWarningAfterAMinute()
    {
        Assert.False(HasEndedAfter(TimeSpan.FromSeconds(59), "interrupted"));
        Assert.True(HasEndedAfter(TimeSpan.FromSeconds(2), "interrupted"));
        Assert.Contains("new commits in db have no continuous backup", Assert.Single(_wait.Warnings));
    }

    [Fact]
    public void FailedUpload_IsAWarningAtOnce()
    {
        _bases.Status = new BackupRecord { Error = "the backup target is full", AttemptedAt = new Timestamp() };

        Assert.True(HasEndedAfter(TimeSpan.Zero, "starting"));
        Assert.EndsWith("the backup target is full", Assert.Single(_wait.Warnings));
    }

    private bool HasEndedAfter(TimeSpan time, string state)
    {
        _time.Advance(time);
        _bases.StreamState = state;
        return _wait.HasEnded(new ListBackupsResponse { Backups = { _bases } });
    }
}
