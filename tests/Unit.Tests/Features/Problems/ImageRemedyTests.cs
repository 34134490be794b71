using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Images;
using SwarmOrleans.Store.Trying;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class ImageRemedyTests : RemedyTest
{
    private char _digest = '1';

    public ImageRemedyTests()
    {
        Registries = (_, _) => new TagRepository(() => Task.FromResult($"sha256:{new string(_digest, 64)}"));
        EachSecond = () => new TagCheckLoop(Store, Registries, Swarm.Time).StepAsync(TrialStore.Term, Stop);
    }

    [Fact]
    public async Task ImageOutdated_OfASingleService_EndsWithItsUpdate()
    {
        _digest = '2';
        await CtlAsync($"service create --name web --image good:1@sha256:{new string('1', 64)}");

        var problem = await RemedyAsync("update it");

        Assert.Equal(Problem.Types.Severity.Advice, problem.Severity);
        Assert.Equal(["swarmctl service update web --image good:1"], problem.Remedies[0].Commands);
    }

    [Theory]
    [InlineData("compose -p shop -f FILE up --no-wait --no-push-local", "in its project's directory, run ")]
    [InlineData("stack deploy shop --resolve-image always --detach -c FILE", "run ")]
    public async Task ImageOutdated_OfAFile_EndsWithTheQuotedCommand(string deploy, string text)
    {
        using var files = new Compose.ProjectDirectory();
        var file = files.Write("compose.yaml", "services: {db: {image: 'good:1'}}");
        await CtlAsync(deploy.Replace("FILE", file, StringComparison.Ordinal));
        await PassAsync(40);
        _digest = '2';
        Swarm.Time.Advance(TimeSpan.FromDays(1));

        await RemedyAsync(text, async () => await CtlAsync(
            Find("image-outdated")!.Remedies[0].Text.Split('"')[1]["swarmctl ".Length..]
                .Replace("-c FILE", $"--detach -c {file}", StringComparison.Ordinal)
                .Replace(" up ", $" -f {file} up --no-wait --no-push-local ", StringComparison.Ordinal)));

        Assert.EndsWith("2222", Swarm.Images("db"), StringComparison.Ordinal);
    }
}
