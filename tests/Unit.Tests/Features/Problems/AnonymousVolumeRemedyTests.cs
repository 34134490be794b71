namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class AnonymousVolumeRemedyTests : RemedyTest
{
    [Theory]
    [InlineData("--image good --mount type=volume,dst=/data", "/data")]
    [InlineData("--image good/postgres --mount src=typo,dst=/var/lib/postgres", "the usual data directory")]
    public async Task AnonymousVolume_OutsideAProject_EndsWithAMount(string flags, string place)
    {
        await CtlAsync($"service create --name db {flags}");
        var target = place == "/data" ? place : "/var/lib/postgresql/data";
        var line = place == "/data" ? "with \"volumes: [NAME:/data]\"" : "there";

        var problem = await RemedyAsync(
            $"copy the data out, then mount a named volume {line}",
            async () => await CtlAsync($"service update db --mount-add src=db,dst={target}"));

        Assert.Contains($"no named volume has {place}", problem.Cause);
    }
}
