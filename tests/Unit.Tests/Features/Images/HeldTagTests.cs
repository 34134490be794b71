using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.Admitting;

/// <summary>A service with data keeps its image until it is asked to follow its tag.</summary>
public sealed class HeldTagTests : DataTest
{
    private const string Note = "it has data, so it keeps its image although the tag good:1 has moved";

    private char _digest = '1';

    public HeldTagTests() =>
        Registries = (_, _) => new TagRepository(() => Task.FromResult($"sha256:{new string(_digest, 64)}"));

    [Theory]
    [Covers("VOL-33")]
    [InlineData(Named, "--pull always")]
    [InlineData(Bound, "--pull always db")]
    [InlineData(Anonymous, "--resolve-image always")]
    public async Task MovedTag_IsHeldAndNamed_UntilAFlagAsksForIt(string keys, string flags)
    {
        await StartWithRowAsync(keys);
        Assert.DoesNotContain(Note, await UpAsync(keys));
        var task = Serving.Id;
        _digest = '2';

        var plan = await TryUpAsync(keys, "--dry-run");
        Assert.Contains($"{Note}; \"compose up --pull always db\" updates it", plan.Text);
        Assert.Contains(Note, await UpAsync(keys));
        Assert.Equal(task, Serving.Id);
        keys += ", environment: [A=b]";
        Assert.Contains(Note, await UpAsync(keys));
        Assert.Equal('1', DigestOf("db"));

        Assert.DoesNotContain(Note, await UpAsync(keys, flags));
        Assert.Equal(('2', Row), (DigestOf("db"), Read()));
    }

    [Theory]
    [InlineData(Anonymous, null)]
    [InlineData("volumes: ['data:/data:ro']", "/data")]
    [InlineData("volumes: ['data:/tmp']", "/tmp")]
    [InlineData($"{Named}, pull_policy: always", "/data")]
    public async Task MovedTag_IsFollowed_WithoutData_OrByThePullPolicy(string keys, string? written)
    {
        await (written is null ? UpAsync(keys) : StartWithRowAsync(keys, written));
        _digest = '2';

        Assert.DoesNotContain(Note, await UpAsync(keys));
        Assert.Equal('2', DigestOf("db"));
    }

    [Fact]
    public async Task TagOfAStack_MovesOnlyByTheFlag()
    {
        Front = FrontEnd.Stack;
        await UpAsync(Named, "--resolve-image always");
        await WriteAsync();
        _digest = '2';

        await UpAsync($"{Named}, init: true");
        Assert.Equal('1', DigestOf("db"));
        await UpAsync(Named, "--resolve-image always");
        Assert.Equal('2', DigestOf("db"));
    }

    [Fact]
    public async Task AnotherTag_IsDeployed()
    {
        await StartWithRowAsync(Named);
        _digest = '2';
        Image = "good:2";

        await UpAsync(Named);

        Assert.Equal('2', DigestOf("db"));
    }

    [Theory]
    [InlineData(Named, '1')]
    [InlineData("init: true", '2')]
    public async Task SharedTag_MovesForAll_UnlessAllHaveData(string worker, char digest)
    {
        var services = $"db: {{image: 'good:1', {Named}}}, worker: {{image: 'good:1', command: work, {worker}}}";
        await TryFileAsync(services);
        await WriteAsync();
        _digest = '2';

        await TryFileAsync(services);
        Assert.Equal((digest, digest), (DigestOf("db"), DigestOf("worker")));

        await TryFileAsync(services, "--pull always");
        Assert.Equal(('2', '2'), (DigestOf("db"), DigestOf("worker")));
    }

    [Theory]
    [InlineData(Named, false)]
    [InlineData(Named, true)]
    [InlineData("pull_policy: missing, volumes: [/data]", false)]
    public async Task Pull_LetsTheNextUpFollowTheTag_AndNoLaterOne(string keys, bool isDown)
    {
        await StartWithRowAsync(keys);
        await (isDown ? ComposeAsync("down") : Task.CompletedTask);
        _digest = '2';

        await ComposeAsync("pull");
        Assert.Contains("Would ", (await TryUpAsync(keys, "--dry-run")).Text);
        await UpAsync(keys);
        Assert.Equal('2', DigestOf("db"));

        _digest = '3';
        await UpAsync(keys);
        Assert.Equal('2', DigestOf("db"));
    }

    [Theory]
    [InlineData("down", '1')]
    [InlineData("down --volumes", '2')]
    public async Task Tag_IsHeldAfterDown_WhileTheDataStays(string down, char digest)
    {
        await StartWithRowAsync(Named);
        await ComposeAsync(down);
        _digest = '2';

        var output = await UpAsync(Named);

        Assert.Equal(digest, DigestOf("db"));
        Assert.Equal(digest == '1', output.Contains(Note, StringComparison.Ordinal));
    }

    private char DigestOf(string service) => Assert.Single(Swarm.Serving(service)).Spec.Container.Image[^1];
}
