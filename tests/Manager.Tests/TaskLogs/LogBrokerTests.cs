using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Dispatching;

namespace SwarmOrleans.Tests.Unit.Silo;

public sealed class LogBrokerTests : IDisposable
{
    private readonly LogWorld _world = new();

    public void Dispose() => _world.Dispose();

    [Fact]
    [Covers("TestLogBrokerLogs")]
    public void LogsOfManyNodes_ReachOneReader_AndNoNodeSpeaksForAnother()
    {
        var agent = _world.Connect("n1", "m1");
        var other = _world.Connect("n2", "m1");
        var client = _world.Subscribe(new LogSelector { NodeIds = { "n1" } }, follow: true);
        for (var i = 0; i < 20; i++)
        {
            _world.Thread.Finish(agent.Publish(agent.Lines($"t{i}", $"{i}a", $"{i}b"), agent.Lines($"t{i}", $"{i}c")));
        }

        Assert.Equal(60, client.Lines.Distinct().Count());
        var foreign = agent.Lines("t", "forged");
        foreign.Messages[0].Context.NodeId = "n2";
        Refused(DispatcherError.PermissionDenied, "invalid NodeID: expected=n1;received=n2", agent.Publish(foreign));
        foreign.Messages[0].Context = null;
        Refused(DispatcherError.PermissionDenied, "invalid NodeID: expected=n1;received=", agent.Publish(foreign));
        Refused(DispatcherError.InvalidArgument, "missing subscription ID", agent.Publish(new PublishLogsMessage()));
        Refused(DispatcherError.NotFound, "unknown subscription ID", agent.Publish(new PublishLogsMessage { SubscriptionId = "x" }));
        Refused(DispatcherError.NotFound, "unknown subscription ID", other.Publish(agent.Lines("t", "of another node")));
        Refused(
            DispatcherError.InvalidArgument,
            "different subscription IDs in the same session",
            agent.Publish(agent.Lines("t", "61st"), new PublishLogsMessage { SubscriptionId = "x" }));
        Assert.Equal(61, client.Lines.Count);
        Assert.False(client.Reading.IsCompleted);
    }

    [Fact]
    [Covers("TestLogBrokerSubscriptions")]
    public void Subscriptions_ReachTheirNodesOnly_UntilTheClientGoes()
    {
        var first = _world.Connect("n1", "m1");
        var one = _world.Subscribe(new LogSelector { NodeIds = { "n1" } }, follow: true);
        _world.Subscribe(new LogSelector { NodeIds = { "n1", "n2" } }, follow: true);
        Assert.Equal([1, 2], first.Heard.Select(m => m.Selector.NodeIds.Count));
        Assert.Equal(2, first.Heard.Select(m => m.Id).Distinct().Count());
        var second = _world.Connect("n2", "m2");
        _world.Thread.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(["n1", "n2"], Assert.Single(second.Heard).Selector.NodeIds);

        one.Leave();
        Assert.Equal((first.Heard[0].Id, true), (first.Heard[^1].Id, first.Heard[^1].Close));
        Assert.Equal((3, 1), (first.Heard.Count, second.Heard.Count));
    }

    [Fact]
    [Covers("TestLogBrokerSelector")]
    public void Selector_TakesTasksAndServices_WithLaterTasks()
    {
        var (first, second) = (_world.Connect("n1", "m1"), _world.Connect("n2", "m2"));
        _world.Create(LogWorld.Task("t", "", "", TaskState.New));
        _world.Subscribe(new LogSelector { TaskIds = { "t" } }, follow: true);
        Assert.Empty(first.Heard);
        _world.Assign("t", "n1");
        Assert.Equal((1, 0), (first.Heard.Count, second.Heard.Count));

        _world.Subscribe(new LogSelector { ServiceIds = { "s" } }, follow: true);
        _world.Create(LogWorld.Task("a", "other", "n1"));
        Assert.Single(first.Heard);
        _world.Create(LogWorld.Task("b", "s", "n1", TaskState.Assigned));
        _world.Create(LogWorld.Task("c", "s", "n1", TaskState.Assigned));
        Assert.Equal((2, 0), (first.Heard.Count, second.Heard.Count));
        _world.Create(LogWorld.Task("d", "s", "n2", TaskState.Assigned));
        Assert.Equal((2, 1), (first.Heard.Count, second.Heard.Count));
    }

    [Fact]
    public void LastLines_AreAskedOfNodesThatAreThere_TasksOfLaterOnesAreReadWhole()
    {
        var (first, second) = (_world.Connect("n1", "m1"), _world.Connect("n2", "m2"));
        _world.Create(LogWorld.Task("a", "s", "n1"));
        var options = new LogSubscriptionOptions { Follow = true, Tail = -6 };
        _ = new LogClient(_world, new SubscribeLogsRequest { Selector = new LogSelector { ServiceIds = { "s" } }, Options = options });
        _world.Create(LogWorld.Task("b", "s", "n2", TaskState.Assigned));
        Assert.Equal((-6, 0), (first.Heard[0].Options.Tail, second.Heard[0].Options.Tail));
        Assert.True(second.Heard[0].Options.Follow);
    }

    [Fact]
    [Covers("TestLogBrokerNoFollow")]
    public void LogsThatAreNotFollowed_EndWhenEveryNodeHasSentAll()
    {
        var (first, second) = (_world.Connect("n1", "m1"), _world.Connect("n2", "m2"));
        _world.Create(LogWorld.Task("a", "s", "n1"), LogWorld.Task("b", "s", "n2"));
        var client = _world.Subscribe(new LogSelector { ServiceIds = { "s" } });
        _world.Thread.Finish(first.Publish(first.Lines("a", "one"), first.End()));
        Assert.False(client.Reading.IsCompleted);

        // One that just ends has sent all too.
        _world.Thread.Finish(second.Publish(second.Lines("b", "two")));
        _world.Thread.Finish(client.Reading);
        Assert.Equal(["one", "two"], client.Lines);
    }

    [Fact]
    public void TaskThatHasNeverBeenReady_HasLogs()
    {
        var agent = _world.Connect("n1", "m1");
        _world.Create(LogWorld.Task("a", "s", "n1", TaskState.Starting));
        var client = _world.Subscribe(new LogSelector { ServiceIds = { "s" } });
        _world.Thread.Finish(agent.Publish(agent.Lines("a", "no database"), agent.End()));
        _world.Thread.Finish(client.Reading);
        Assert.Equal(["no database"], client.Lines);
    }

    [Fact]
    public void NoFollow_ByNode_EndsWithTheNode()
    {
        var agent = _world.Connect("n1", "m1");
        var client = _world.Subscribe(new LogSelector { NodeIds = { "n1" } });
        Assert.False(client.Reading.IsCompleted);
        _world.Thread.Finish(agent.Publish(agent.End()));
        _world.Thread.Finish(client.Reading);
    }

    [Fact]
    [Covers("TestLogBrokerNoFollowMissingNode")]
    public void MissingNode_IsNamed_AfterAllOthersWereRead()
    {
        var agent = _world.Connect("n1", "m1");
        _world.Register("n3", "m2");
        _world.Create(LogWorld.Task("a", "s", "n1"), LogWorld.Task("b", "s", "n2"), LogWorld.Task("c", "s", "n3"), LogWorld.Task("d", "", "", TaskState.Pending));
        var client = _world.Subscribe(new LogSelector { ServiceIds = { "s" }, TaskIds = { "d" } });
        _world.Thread.Finish(agent.Publish(agent.Lines("a", "one"), agent.End()));
        _world.Thread.Advance(TimeSpan.FromSeconds(8));
        Assert.Equal(["one"], client.Lines);
        Assert.Equal(
            "warning: incomplete log stream. some logs could not be retrieved for the following reasons: "
                + "node n2 is not available, node n3 is not available, task d has not been scheduled",
            client.Failure);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Warning_IsNoLineForDockersClients_AndAnEngineThatIsDownFailsTheRead(bool isUnavailable)
    {
        var agent = _world.Connect("n1", "m1");
        var client = _world.Subscribe(new LogSelector { NodeIds = { "n1" } });
        var batch = agent.Lines("a", "one");
        var context = batch.Messages[0].Context;
        batch.Messages.Add(new LogMessage { Context = context, Warning = "unread", IsUnavailable = isUnavailable });

        _world.Thread.Finish(agent.Publish(batch, agent.End()));
        _world.Thread.Settle();

        Assert.True(agent.Heard[0].Options.AcceptsWarnings);
        Assert.Equal(["one"], client.Lines);
        Assert.True(client.Reading.IsCompleted);
        Assert.Equal(isUnavailable, client.Failure?.Contains("its engine", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void EndedTaskOnARemovedNode_FailsNoReadOfItsService()
    {
        var agent = _world.Connect("n1", "m1");
        _world.Create(LogWorld.Task("a", "s", "n1"), LogWorld.Task("b", "s", "removed", TaskState.Shutdown));
        var request = new SubscribeLogsRequest
        {
            Selector = new LogSelector { ServiceIds = { "s" } },
            Options = new LogSubscriptionOptions { AcceptsWarnings = true },
        };
        var client = new LogClient(_world, request);

        _world.Thread.Finish(agent.Publish(agent.Lines("a", "one"), agent.End()));
        _world.Thread.Finish(client.Reading);

        Assert.Null(client.Failure);
        Assert.Contains("one", client.Lines);
    }

    [Fact]
    [Covers("TestLogBrokerNoFollowNotYetRunningTask")]
    public void TaskThatDoesNotRunYet_HasNoLogs()
    {
        _world.Connect("n1", "m1");
        _world.Create(LogWorld.Task("a", "s", "n1", TaskState.Ready));
        _world.Thread.Finish(_world.Subscribe(new LogSelector { ServiceIds = { "s" } }).Reading);
    }

    [Fact]
    [Covers("TestLogBrokerNoFollowDisconnect")]
    public void NodeThatDisconnects_IsNamed()
    {
        var agent = _world.Connect("n1", "m1");
        _world.Create(LogWorld.Task("a", "s", "n1"));
        var client = _world.Subscribe(new LogSelector { ServiceIds = { "s" } });
        agent.Disconnect();
        _world.Thread.Advance(TimeSpan.FromSeconds(8));
        Assert.EndsWith("reasons: node n1 disconnected unexpectedly", client.Failure, StringComparison.Ordinal);
    }

    [Fact]
    [Covers("TestSubscriptionMessageMarshalSnapshot")]
    public void SentSubscription_DoesNotChange()
    {
        var agent = _world.Connect("n1", "m1");
        var selector = new LogSelector { NodeIds = { "n1" } };
        var client = _world.Subscribe(selector, follow: true);
        var sent = agent.Heard[0].Clone();
        selector.NodeIds.Add("n2");
        client.Leave();
        Assert.Equal(sent, agent.Heard[0]);
        Assert.False(agent.Heard[0].Close);
    }

    [Fact]
    public void NodeThatMoves_IsReadOnAtItsNewManager_NothingTwiceNothingLeftOut()
    {
        var before = _world.Connect("n1", "m1");
        var client = _world.Subscribe(new LogSelector { NodeIds = { "n1" } }, follow: true);
        LogMessage[] all = [before.Line("a", "a1", 1), before.Line("b", "b1", 5), before.Line("a", "a2", 6), before.Line("a", "a3", 6), before.Line("b", "b2", 7)];
        _ = before.Publish(new PublishLogsMessage { SubscriptionId = before.Id, Messages = { all[..3] } });
        before.Disconnect();

        var after = _world.Connect("n1", "m2");
        _world.Thread.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal([(before.Id, true), (after.Id, false)], after.Heard.Select(m => (m.Id, m.Close)));
        Assert.NotEqual(before.Id, after.Id);
        var since = after.Heard[1].Options.Since;
        Assert.Equal(new Timestamp { Seconds = 5 }, since);
        _ = after.Publish(new PublishLogsMessage { SubscriptionId = after.Id, Messages = { all.Where(m => m.Timestamp.CompareTo(since) >= 0) } });
        Assert.Equal(["a1", "b1", "a2", "a3", "b2"], client.Lines);
    }

    [Fact]
    public void SlowClient_HoldsUpItsOwnStreamOnly_AndWithinBounds()
    {
        var agent = _world.Connect("n1", "m1");
        var slow = _world.Subscribe(new LogSelector { NodeIds = { "n1" } }, follow: true);
        var slowId = agent.Id;
        slow.Pause = new TaskCompletionSource();
        var publishing = agent.Publish([.. Enumerable.Repeat(agent.Lines("t", new string('x', 1000)), 5000)]);
        Assert.False(publishing.IsCompleted);

        var quick = _world.Subscribe(new LogSelector { NodeIds = { "n1" } }, follow: true);
        _world.Thread.Finish(agent.Publish(agent.Lines("t", "quick")));
        Assert.Equal(["quick"], quick.Lines);
        slow.Leave();
        slow.Pause.SetResult();
        _world.Thread.Finish(publishing);
        Assert.Contains(agent.Heard, m => m.Close && m.Id == slowId);
    }

    [Fact]
    public void ThousandsOfReaders_AreNotPassedOnToOneNode()
    {
        var agent = _world.Connect("n1", "m1");
        for (var i = 0; i < 150; i++)
        {
            _world.Subscribe(new LogSelector { NodeIds = { "n1" } });
        }

        Assert.Equal(100, agent.Heard.Count);
    }

    private void Refused(DispatcherError error, string message, Task call)
    {
        _world.Thread.Settle();
        var refusal = Assert.IsType<DispatcherException>(call.Exception?.InnerException);
        Assert.Equal((error, message), (refusal.Error, refusal.Message));
    }
}
