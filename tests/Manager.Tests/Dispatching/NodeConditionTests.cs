using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Dispatching;
using Type = SwarmOrleans.Contracts.NodeCondition.Types.Type;

namespace SwarmOrleans.Tests.Unit.Silo;

/// <summary>What managers store of the conditions that agents report.</summary>
public sealed class NodeConditionTests : IDisposable
{
    private readonly DispatcherWorld _world = new();

    public void Dispose() => _world.Dispose();

    [Fact]
    public void Condition_IsWrittenWhenItStartsWorsensAndEnds_AndNotPerSample()
    {
        var session = _world.Register().Messages[0].SessionId;
        Beat(session, Disk("9 free"));
        var since = Assert.Single(_world.Node.Conditions).Since;
        var version = _world.View.Version;
        Beat(session, Disk("8 free"));
        Assert.Equal(version, _world.View.Version);

        Beat(session, Disk("0 free", isExhausted: true));
        var worse = Assert.Single(_world.Node.Conditions);
        Assert.Equal(("0 free", true, since), (worse.Message, worse.IsExhausted, worse.Since));
        Beat(session);
        Assert.Empty(_world.Node.Conditions);
    }

    [Fact]
    public void UnresponsiveEngine_IsWrittenAgain_WhenItIsStopped()
    {
        var session = _world.Register().Messages[0].SessionId;
        Beat(session, new NodeCondition { Type = Type.EngineUnresponsive, Message = "hangs" });
        Beat(session, new NodeCondition { Type = Type.EngineUnresponsive, Message = "stopped", IsStopped = true });

        Assert.True(Assert.Single(_world.Node.Conditions) is { IsStopped: true, Message: "stopped" });
    }

    [Fact]
    public void ReportOfAnotherSession_IsIgnored()
    {
        _world.Register();
        Beat("stale", Disk("9 free"));
        Assert.Empty(_world.Node.Conditions);
    }

    [Theory]
    [InlineData(true, "EngineUnresponsive DiskPressure")]
    [InlineData(false, "DiskPressure")]
    public void Registration_KeepsWhatStillHolds_WithItsStart(bool isEngineAway, string expected)
    {
        var engine = new NodeCondition { Type = Type.EngineUnresponsive };
        var stored = ConditionChanges.Next([], [Disk("9 free"), engine], DateTimeOffset.UnixEpoch)!;
        var node =
            new Node { Description = new NodeDescription(), Status = new NodeStatus { Conditions = { stored } } };
        var kept = ConditionChanges.AtRegistration(node, isEngineAway ? engine : null, DateTimeOffset.MaxValue);
        Assert.Equal(expected, string.Join(' ', kept.Select(c => c.Type)));
        Assert.All(kept, c => Assert.Equal(new Timestamp(), c.Since));
    }

    [Fact]
    public void Report_IsBoundedAndCleaned()
    {
        var reported = Enumerable.Range(0, 1000).Select(number => new NodeCondition
        {
            Type = (Type)(100 + number),
            Subject = $"{number / 2}{new string('s', 1000)}",
            Message = "a\u001b\nb" + new string('m', 100_000),
            Since = new Timestamp { Seconds = long.MaxValue },
        });
        var stored = ConditionChanges.Next([], reported, DateTimeOffset.UnixEpoch)!;
        Assert.Equal(ConditionChanges.MaxConditions / 2, stored.Count);
        Assert.All(stored, c => Assert.Equal((Type.Unknown, 32, 400), (c.Type, c.Subject.Length, c.Message.Length)));
        Assert.StartsWith("a  b", stored[0].Message, StringComparison.Ordinal);
        Assert.Equal(new Timestamp(), stored[0].Since);
    }

    [Fact]
    public void LogLimitSetting_ReachesAConnectedAgent()
    {
        var session = _world.Register();
        Assert.False(session.Messages[^1].DisableLogLimit);
        _world.Change<Cluster>("c", cluster => cluster.Spec.DisableLogLimit = true);
        Assert.True(session.Messages[^1].DisableLogLimit);
    }

    private static NodeCondition Disk(string message, bool isExhausted = false) =>
        new() { Type = Type.DiskPressure, Subject = "state", Message = message, IsExhausted = isExhausted };

    private void Beat(string session, params NodeCondition[] conditions)
    {
        _world.Core.NoteConditions(DispatcherWorld.NodeId, session, new() { Conditions = { conditions } });
        _world.Pass(2);
    }
}
