using System.Text;
using SwarmOrleans.Cli.Commands.Nodes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Contracts;
using static SwarmOrleans.Tests.Unit.CommandLine.ClusterCreationTests;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ReleaseFolderTests : IDisposable
{
    private const string Folder = ModelWebServer.Folder;
    private const string Name = "swarmorleans_0.5.0_amd64.deb";

    private readonly ModelSwarm _swarm = new(2) { Url = Folder };

    public ReleaseFolderTests() => _swarm.Web.Publish("0.5.0");

    private Dictionary<string, byte[]> Files => _swarm.Web.Files;

    [Theory]
    [InlineData(Folder)]
    [InlineData($"{Folder}/")]
    [InlineData($"{Folder}/{Name}")]
    public async Task Url_ServesCreation_ALaterAddition_AndAnUpgrade(string url)
    {
        _swarm.Url = url;
        await _swarm.CreateAsync("m1");
        await _swarm.AddAsync("m2", NodeRole.Worker);
        Assert.All(_swarm.Machines, machine => Assert.Equal("0.5.0", machine.Reported));
        Assert.DoesNotContain("fetching its package", _swarm.Output.ToString());

        _swarm.Web.Publish("0.6.0");
        _swarm.Url = Folder;
        await _swarm.UpgradeAsync("0.6.0");
        Assert.All(_swarm.Machines, machine => Assert.Equal("0.6.0", machine.Reported));
    }

    [Fact]
    public async Task DamagedPackage_ChangesNoMachine_AndTheRepetitionWorks()
    {
        Files[Name][^1]++;
        await RefusesAsync("is damaged", _swarm.CreateAsync());
        Assert.Empty(_swarm.Events);
        Assert.False(_swarm.Contexts.Exists("prod"));

        Files[Name][^1]--;
        Assert.Equal(0, await _swarm.CreateAsync());
    }

    [Theory]
    [InlineData("http://downloads.test/latest", "must have the form https://")]
    [InlineData("https://", "must have the form https://")]
    [InlineData("https://ana:sesame@downloads.test/latest", "must have no user")]
    [InlineData($"{Folder}?signature=1", "must have no user, query")]
    [InlineData("https://downloads.test", "https://downloads.test/SHA256SUMS: the server answers with status 404")]
    [InlineData($"{Folder}/other.deb", "has no line of sha256sum for other.deb")]
    public Task WrongUrl_IsRefused(string url, string error)
    {
        _swarm.Url = url;
        return RefusesAsync(error, _swarm.CreateAsync());
    }

    [Fact]
    public Task Proxy_IsNamed_WithoutItsPassword()
    {
        _swarm.Web.Proxy.Address = new Uri("http://ana:sesame@proxy.test:3128");
        return RefusesAsync(
            "SHA256SUMS through the proxy proxy.test:3128: the proxy answers with status 407", _swarm.CreateAsync());
    }

    [Fact]
    public async Task WrongServer_IsRefused()
    {
        Files["SHA256SUMS"] = [.. "<html>Please log in</html>"u8];
        await RefusesAsync("has no line of sha256sum", _swarm.CreateAsync());
        Files["SHA256SUMS"] = new byte[(1 << 20) + 1];
        await RefusesAsync("larger than 1 MiB", _swarm.CreateAsync());
        _swarm.Web.IsSilent = true;
        await RefusesAsync("no data for a minute", _swarm.CreateAsync());
    }

    [Fact]
    public async Task Checksums_MayBeWrittenOnWindows()
    {
        var digest = Encoding.UTF8.GetString(Files["SHA256SUMS"], 0, 64).ToUpperInvariant();
        Files["SHA256SUMS"] = [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes($"{digest} *./{Name}\r\n")];
        Assert.Equal(0, await _swarm.CreateAsync());
    }

    [Fact]
    public void ChangedChecksumFiles_NameOnlyPlainFiles()
    {
        string[] pieces = ["/", "../", "\\", ":", "%2f", "\0", " ", "\n", "1"];
        var random = new Random(1);
        var original = Encoding.UTF8.GetString(Files["SHA256SUMS"]);
        for (var round = 0; round < 2000; round++)
        {
            var text = original.Insert(random.Next(original.Length), pieces[random.Next(pieces.Length)]);
            var packages = ListedPackage.Parse(text);
            Assert.NotEmpty(packages);
            Assert.All(packages, package => Assert.Matches(@"^swarmorleans_[\w.]+$", package.Name));
        }
    }

    [Theory]
    [InlineData($"cluster upgrade --package={Folder}", true)]
    [InlineData("node add m4", true)]
    [InlineData("node replace m2 m4", true)]
    [InlineData("node ls", false)]
    public void CommandsThatDownload_TrustTheSystemsAuthorities(string line, bool expected) =>
        Assert.Equal(expected, SystemCertificates.MayDownload(line.Split(' ')));

    public void Dispose() => _swarm.Dispose();
}
