using System.Net;
using System.Text.RegularExpressions;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.Web.History;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;

namespace SwarmOrleans.Tests.Unit.Web.History;

public sealed partial class EventPageTests : ConsoleWorld
{
    private readonly long _start = TimeProvider.System.GetUtcNow().AddHours(-2).ToUnixTimeSeconds();

    [Theory]
    [InlineData(Kind.Problem, "below-replicas of service web: it is down", "Service web has a problem: it is down")]
    [InlineData(Kind.Resolved, "oom-kills of node h0 has ended", "A problem of node h0 has ended: out of memory")]
    [InlineData(Kind.Backup, "the backup of volumes/data/db.1 failed", "The backup of volume data failed")]
    [InlineData(Kind.Change, "2 → 3 tasks", "The number of tasks changed from 2 to 3")]
    [InlineData(Kind.Change, "task template changed", "The settings of its containers changed")]
    [InlineData(Kind.Decision, "task sko500531l0yfzc8vz5nx3of4: task: non-zero exit (1)", "A task: exit status 1")]
    [InlineData(Kind.Decision, "ana at the web console: stop web: done", "ana at the web console: stop web: done")]
    public void Sentence_HasNoInternalNames(Kind kind, string stored, string shown) =>
        Assert.Equal(shown, EventSentences.Of(new TimelineEvent { Kind = kind, Text = stored }));

    [Fact]
    public async Task Pages_HaveEachEventOnce_WhileNewOnesArrive()
    {
        RecordExits(230);
        var (browser, _) = await LogInAsync();
        var seen = new List<string>();
        for (var query = "?kind=exits"; query.Length > 0;)
        {
            var page = await PageAsync(browser, $"/events{query}");
            seen.AddRange(Exit().Matches(page).Select(match => match.Value));
            query = WebUtility.HtmlDecode(NextLink().Match(page).Groups[1].Value);
            Recorded.Timeline.Record(TimelineEvents.New(Kind.Exit, At(1000 + seen.Count), $"exit-0{seen.Count}"));
        }

        Assert.Equal(Enumerable.Range(0, 230).Reverse().Select(number => $"exit-{number}"), seen);
    }

    [Theory]
    [InlineData("", "exit-0", "placed")]
    [InlineData("kind=scheduling", "placed", "exit-0")]
    [InlineData("kind=all&q=PLACED", "is placed", "exit-0")]
    [InlineData("kind=nodes", "No events match", "exit-0")]
    [InlineData("kind=x", "kind must be one of", "placed")]
    [InlineData("page=0", "page must be a number", "placed")]
    public async Task Filter_SelectsEvents(string query, string shown, string hidden)
    {
        RecordExits(1);
        Recorded.Timeline.Record(TimelineEvents.New(Kind.Decision, At(0), "a task is placed on h0"));

        var page = await PageAsync((await LogInAsync()).Browser, $"/events?{query}");

        Assert.Matches(shown, page);
        Assert.DoesNotMatch(hidden, page);
    }

    [Fact]
    public async Task Search_ThatReadsAPart_SaysSo()
    {
        RecordExits(EventSelection.Depth + 1);

        var page = await PageAsync((await LogInAsync()).Browser, "/events?q=exit-0");

        Assert.Matches("(?s)Only the events since.*were searched.*Go on with earlier ones", page);
        Assert.DoesNotMatch("events match", page);
    }

    [Fact]
    public async Task EventThatOutlastsTheRange_IsDatedAtItsStart()
    {
        var repeated = TimelineEvents.New(Kind.Exit, At(300), "again");
        Recorded.Timeline.Record(new TimelineEvent(repeated) { First = At(10), Count = 5 });

        var page = await PageAsync((await LogInAsync()).Browser, $"/events?{TimeRange.QueryOf(At(0), At(60))}");

        Assert.Matches($"(?s)>{TimeRange.Format(At(10))}<.*again.*5 until.*>{TimeRange.Format(At(300))}<", page);
    }

    [Fact]
    public async Task PowerCutAndRestart_AreNotHiddenByLaterFailures()
    {
        var web = await World.CreateServiceAsync();
        var cut = TimelineEvents.New(Kind.Node, At(-5), "a power cut", isFailure: true).On(new Node { Id = "n1" });
        cut.IsInterval = true;
        var restart = TimelineEvents.New(Kind.Change, At(-1), "the service was told to restart");
        Recorded.Timeline.Record(cut.Of(web.Id, web.Spec.Annotations), restart.Of(web.Id, web.Spec.Annotations));
        RecordExits(300, web);
        var (browser, _) = await LogInAsync();

        Assert.Matches("(?s)Last failures.*power cut", await PageAsync(browser, "/"));
        var incident = await PageAsync(browser, $"/services/{web.Id}?range=6h");
        Assert.Matches("(?s)Service events.*told to restart.*power cut", incident);
    }

    [GeneratedRegex(@"exit-\d+")]
    private static partial Regex Exit();

    [GeneratedRegex("rel=\"next\" href=\"([^\"]*)")]
    private static partial Regex NextLink();

    private Timestamp At(long second) => new() { Seconds = _start + second };

    private void RecordExits(int count, Service? service = null)
    {
        for (var number = 0; number < count; number++)
        {
            var exit = TimelineEvents.New(Kind.Exit, At(number), $"exit-{number}", isFailure: true);
            Recorded.Timeline.Record(exit.Of(service?.Id ?? "s1", service?.Spec.Annotations));
        }
    }
}
