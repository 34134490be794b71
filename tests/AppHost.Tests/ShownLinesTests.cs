using SwarmOrleans.Hosting.Services;

namespace SwarmOrleans.Tests.AppHost;

public sealed class ShownLinesTests
{
    private readonly ShownLines _lines = new();

    [Fact]
    public void SecondVisit_SkipsWhatWasShown_EvenWithinOneTimestamp()
    {
        Assert.Equal([Novelty.New, Novelty.New, Novelty.New], Visit("a", 1, 2, 2));
        Assert.Equal([Novelty.Shown, Novelty.Shown, Novelty.Shown, Novelty.New], Visit("a", 1, 2, 2, 2));
        Assert.Equal([Novelty.New], Visit("b", 1));
    }

    [Fact]
    public void TailThatDoesNotReachBack_IsAGap()
    {
        Visit("a", 1);

        Assert.Equal([Novelty.AfterGap, Novelty.New], Visit("a", 7, 8));
    }

    private Novelty[] Visit(string task, params int[] seconds)
    {
        _lines.Resume();
        return Array.ConvertAll(seconds, second => _lines.Add(task, DateTimeOffset.FromUnixTimeSeconds(second)));
    }
}
