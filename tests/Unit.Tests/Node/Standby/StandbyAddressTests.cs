using System.Net;
using SwarmOrleans.Daemon;
using SwarmOrleans.Daemon.Standby;
using SwarmOrleans.EngineApi.Membership;
using SwarmOrleans.Security;

namespace SwarmOrleans.Tests.Unit.Standby;

/// <summary>The addresses of a node that joined through the Docker API, across restarts and address changes.</summary>
public sealed class StandbyAddressTests : IDisposable
{
    private const string Lost = "203.0.113.7:2377";

    private readonly string _directory = Directory.CreateTempSubdirectory("standby-").FullName;

    private StandbyFile Stored => new(_directory);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("", "127.0.0.1:2377")]
    [InlineData("lo", "127.0.0.1:2377")]
    [InlineData(Lost, Lost)]
    public void Worker_DetectsALostAddressAgain_UnlessItWasALiteral(string requested, string expected)
    {
        Join(requested, Lost);
        Assert.Equal(expected, Advertised());
    }

    [Fact]
    public void AddressAtPromotion_IsKeptByTheManager()
    {
        Assert.Equal("127.0.0.1:2377", Stored.Refresh(Join("", Lost)).AdvertiseRemoteApi.ToString());
        Directory.CreateDirectory(StateDirectory.RaftDirectoryOf(_directory));
        Assert.Equal("127.0.0.1:2377", Advertised("--advertise-remote-api=127.0.0.9:2377"));
    }

    [Fact]
    public void Manager_ChangesALostAddress_OnlyByFlag()
    {
        Join("", Lost);
        Directory.CreateDirectory(StateDirectory.RaftDirectoryOf(_directory));
        Assert.Equal(Lost, Advertised());
        Assert.Equal("127.0.0.9:2377", Advertised("--advertise-remote-api=127.0.0.9:2377"));
    }

    [Fact]
    public void FileOfAnEarlierRelease_Opens_AndYieldsToTheFlag()
    {
        File.WriteAllText(Path.Combine(_directory, "standby.json"), $$"""{"Listen":"0.0.0.0:2377","Advertise":"{{Lost}}"}""");
        Assert.Equal(Lost, Advertised());
        Assert.Equal("127.0.0.9:2377", Advertised("--advertise-remote-api=127.0.0.9:2377"));
    }

    [Theory]
    [InlineData("lo", "127.0.0.1")]
    [InlineData("203.0.113.8", "203.0.113.8")]
    public void DataPathAddress_SurvivesARestart(string requested, string expected)
    {
        Assert.Equal(expected, Join("", Lost, requested).DataPathAddress);
        Assert.Equal(expected, Stored.Load(Flags())!.DataPathAddress);
        Assert.Equal("127.0.0.9", Stored.Load(Flags("--data-path-addr=127.0.0.9"))!.DataPathAddress);
    }

    [Theory]
    [InlineData("nosuch0")]
    [InlineData("0.0.0.0")]
    [InlineData("224.0.0.1")]
    [InlineData("10.1")]
    [InlineData("10.0.0.1:4789")]
    [InlineData("::1")]
    public void InvalidDataPathAddress_IsRefused(string text) =>
        Assert.StartsWith("--data-path-addr: ", Assert.Throws<MembershipException>(() => Join("", Lost, text)).Message, StringComparison.Ordinal);

    private string Advertised(params string[] flags) => Stored.Load(Flags(flags))!.AdvertiseRemoteApi.ToString();

    private NodeOptions Join(string requested, string resolved, string dataPath = "")
    {
        const string Manager = "127.0.0.1:2377";
        var request = new AddressRequest("", requested, dataPath);
        var options = request.ApplyTo(Flags(), [Manager]) with { AdvertiseRemoteApi = IPEndPoint.Parse(resolved) };
        Stored.Save(options, request);
        Assert.True(new ManagersFile(StateDirectory.ManagersFileOf(_directory)).TrySave([("m1", Manager)]));
        return options;
    }

    private NodeOptions Flags(params string[] flags)
    {
        NodeOptions? options = null;
        NodeCommand.Create((parse, _, _) =>
        {
            options = parse();
            return Task.FromResult(0);
        }).Parse(["-d", _directory, .. flags]).Invoke();
        return options!;
    }
}
