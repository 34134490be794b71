using System.Text.RegularExpressions;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>The programs connect to named hosts through <c>ParallelConnect</c>.</summary>
public sealed partial class OutgoingConnectionsTests
{
    private static readonly string[] Exempt =
    [
        "Sdk/Hosting/", "tests/", "benchmarks/", "examples/",

        // These call IP addresses.
        "Silo/Routes/HostLookup.cs", "Silo/Routes/ProtectionProbe.cs",
    ];

    [Fact]
    public void Product_LeavesNoConnectionToDotNet() => Faults.MustBeNone(
        from path in RepositoryFiles.All
        where Path.GetExtension(path) is ".cs" or ".razor"
        where !Exempt.Any(start => path.StartsWith(start, StringComparison.Ordinal))
        where UsesDefaultConnection(RepositoryFiles.Read(path))
        select $"{path} lets .NET choose a host's address; use ParallelConnect");

    [Theory]
    [InlineData("new SocketsHttpHandler { UseProxy = false }", true)]
    [InlineData("new HttpClient()", true)]
    [InlineData("HttpClient _http = new();", true)]
    [InlineData("socket.ConnectAsync(new DnsEndPoint(host, port))", true)]
    [InlineData("new SocketsHttpHandler { ConnectCallback = ParallelConnect.ConnectCallback }", false)]
    [InlineData("ParallelConnect.ConnectAsync(new DnsEndPoint(host, port))", false)]
    public void DefaultConnection_IsRecognized(string code, bool expected) =>
        Assert.Equal(expected, UsesDefaultConnection(code));

    private static bool UsesDefaultConnection(string code)
    {
        var lacksCallback = code.Contains("new SocketsHttpHandler", StringComparison.Ordinal)
            && !code.Contains("ConnectCallback", StringComparison.Ordinal);
        return lacksCallback || DefaultClient().IsMatch(code);
    }

    [GeneratedRegex(@"new HttpClient(\(\)|\s*\{|Handler)|HttpClient \w+ = new\(\)|ocket\.ConnectAsync\(new DnsEnd")]
    private static partial Regex DefaultClient();
}
