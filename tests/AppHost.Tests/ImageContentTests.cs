using System.Formats.Tar;
using System.Text;
using SwarmOrleans.Hosting.Deploying;

namespace SwarmOrleans.Tests.AppHost;

public sealed class ImageContentTests
{
    [Fact]
    public async Task Digest_FollowsFilesAndSettings_ButNotTimes()
    {
        var first = await DigestAsync("code", "app", day: 1);
        Assert.Equal(first, await DigestAsync("code", "app", day: 2));
        Assert.NotEqual(first, await DigestAsync("edit", "app", day: 1));
        Assert.NotEqual(first, await DigestAsync("code", "root", day: 1));
    }

    private static Task<string> DigestAsync(string code, string user, int day)
    {
        var config =
            $$"""{"config": {"User": "{{user}}", "Labels": {"org.opencontainers.image.created": {{day}} } } }""";
        var manifest = Text("""[{"Config": "config", "Layers": ["layer"]}]""");
        var layer = Tar(day, ("app.dll", Text(code)));
        var archive = Tar(day, ("layer", layer), ("config", Text(config)), ("manifest.json", manifest));
        return ImageContent.OfArchiveAsync(archive, TestContext.Current.CancellationToken);
    }

    private static MemoryStream Text(string text) => new(Encoding.UTF8.GetBytes(text));

    private static MemoryStream Tar(int day, params (string Name, Stream Data)[] files)
    {
        var archive = new MemoryStream();
        using (var writer = new TarWriter(archive))
        {
            foreach (var (name, data) in files)
            {
                var entry = new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = data };
                entry.ModificationTime = DateTimeOffset.UnixEpoch.AddDays(day);
                writer.WriteEntry(entry);
            }
        }

        return new MemoryStream(archive.ToArray());
    }
}
