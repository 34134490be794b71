using SwarmOrleans.Tests.Specifications.Exploring;

namespace SwarmOrleans.Tests.Specifications.Sessions;

public sealed class SessionTests(ITestOutputHelper output)
{
    /// <summary>A dispatcher cannot be copied: each state is reached anew by the shortest way to it, and from there each step is taken.</summary>
    [Fact]
    public void Dispatchers_KeepSessions_AsTheSpecificationAllows()
    {
        var whole = Explorer.Explore(
            [SessionSpecification.Initial],
            s => s.Key,
            s => SessionSpecification.Steps(s).Select(step => (step.ToString(), SessionSpecification.Apply(s, step))),
            SessionSpecification.Violation,
            maxDepth: 100);
        output.WriteLine($"specification: {whole}");
        Assert.True(whole.IsWhole);

        var real = Explorer.Explore(
            [(State: SessionSpecification.Initial, Path: (SessionStep[])[])],
            s => s.State.Key,
            s => SessionSpecification.Steps(s.State).Select(step => (step.ToString(), Next(s.State, s.Path, step))),
            _ => null,
            maxDepth: Environment.GetEnvironmentVariable("FULL_DEPTH") == "1" ? 100 : 8);
        output.WriteLine($"real code: {real}");
    }

    [Fact]
    public void ASessionThatAnotherDispatcherHasTaken_IsNotKeptAliveByHeartbeats()
    {
        using var real = new RealDispatchers();
        Assert.Equal("ok", real.Apply(new SessionStep(SessionAct.Register, 0)));
        Assert.Equal("ok", real.Apply(new SessionStep(SessionAct.Register, 1)));
        Assert.Equal("InvalidArgument", real.Apply(new SessionStep(SessionAct.Heartbeat, 0, 1)));
        Assert.Equal("ok", real.Apply(new SessionStep(SessionAct.Heartbeat, 1, 2)));
    }

    private static (SessionState, SessionStep[]) Next(SessionState state, SessionStep[] path, SessionStep step)
    {
        using var real = new RealDispatchers();
        foreach (var earlier in path)
        {
            real.Apply(earlier);
        }

        var next = Take(real, state, step);
        if (step.Act == SessionAct.Heartbeat)
        {
            // Until when the session is good now shows only when that time is over.
            var later = next;
            for (var i = 0; i < SessionSpecification.Grace; i++)
            {
                later = Take(real, later, new SessionStep(SessionAct.Tick));
            }
        }

        return (next, [.. path, step]);
    }

    private static SessionState Take(RealDispatchers real, SessionState state, SessionStep step)
    {
        var next = SessionSpecification.Apply(state, step);
        var answer = real.Apply(step);
        Require(next.Answer, answer, "answer");
        Require(next.Node.ToString(), real.Node, "node");
        Require(next.Current.ToString(), real.Current.ToString(), "session");
        Require(next.Reported.ToString(), real.Reported.ToString(), "reported states");
        for (var i = 0; i < next.Known.Length; i++)
        {
            if (next.Known[i] is { } known && real.Streams[i] is { } stream)
            {
                Require(known.End?.ToString() ?? "open", stream, $"stream at {i}");
            }
        }

        return next;

        void Require(string expected, string actual, string what)
        {
            if (expected != actual)
            {
                throw new SpecificationException($"{step}: {what} is {actual}, not {expected}\nin {state}");
            }
        }
    }
}
