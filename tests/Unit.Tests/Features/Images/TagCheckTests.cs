using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Monitoring;
using SwarmOrleans.Silo.Images;
using SwarmOrleans.Store.Trying;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.Admitting;

/// <summary>The daily check of the running images' tags, and the weekly reminder.</summary>
public sealed class TagCheckTests : DataTest
{
    private char? _digest = '1';
    private int _lookups;

    public TagCheckTests() => Registries = (_, _) => new TagRepository(ResolveAsync);

    private bool IsListed => MovedTags.ProblemsOf(View).Any();

    [Fact]
    public async Task Registry_IsAskedOnceADay_AndItsSilenceKeepsTheResult()
    {
        await UpAsync(Named);
        await CheckAfterAsync(hours: 0);
        _digest = '2';
        _lookups = 0;

        await CheckAfterAsync(hours: 23);
        Assert.Equal((0, false), (_lookups, IsListed));
        await CheckAfterAsync(hours: 1);
        Assert.True(IsListed);

        _digest = null;
        await CheckAfterAsync(hours: 24);
        Assert.True(IsListed);
        _digest = '1';
        await CheckAfterAsync(hours: 24);
        Assert.False(IsListed);
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "--resolve-image never")]
    public async Task DigestOfTheFile_OrNoDigest_IsNotChecked(bool hasDigest, string flags)
    {
        Image += hasDigest ? $"@sha256:{new string('1', 64)}" : "";
        await UpAsync(Named, flags);
        _digest = '2';
        _lookups = 0;

        await CheckAfterAsync(hours: 24);

        Assert.Equal((0, false), (_lookups, IsListed));
    }

    [Fact]
    public async Task Reminder_NamesTheTagAndItsCommand_OnceAWeek()
    {
        var channel = new NotificationChannel { Id = "channel" };
        await StartWithRowAsync(Named);
        Assert.Null(Announcements.Remind(channel, List.Observe(), Now));
        _digest = '2';
        await CheckAfterAsync(hours: 24);
        await UntilListedAsync("image-outdated");

        var reminded = Announcements.Remind(channel, List.Observe(), Now)!;

        var message = Assert.Single(reminded.Queue);
        var text = $"{MessageTexts.Title(reminded, message)}\n{MessageTexts.Body(message, int.MaxValue)}";
        TestContext.Current.TestOutputHelper?.WriteLine(text);
        Assert.Contains("the tag good:1 has moved, and its new image may have security fixes", text);
        Assert.Contains("swarmctl compose -p shop up --pull always db", text);
        Assert.Null(Announcements.Remind(reminded, List.Observe(), Now.AddDays(6.9)));
        Assert.Equal(2, Announcements.Remind(reminded, List.Observe(), Now.AddDays(7))!.Queue.Count);
    }

    private Task<string> ResolveAsync()
    {
        _lookups++;
        return _digest is { } digit
            ? Task.FromResult($"sha256:{new string(digit, 64)}")
            : throw new RegistryException("it does not answer", isAbsent: false);
    }

    private Task CheckAfterAsync(int hours)
    {
        Swarm.Time.Advance(TimeSpan.FromHours(hours));
        return new TagCheckLoop(Store, Registries, Swarm.Time).StepAsync(TrialStore.Term, Stop);
    }
}
