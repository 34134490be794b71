namespace SwarmOrleans.Hosting.Commands;

/// <summary>The demo service's web server.</summary>
internal static class DemoPage
{
    public const string Host = "demo.localhost";

    private const string Start = """
        trap 'exit 0' TERM
        export PAGE="<!doctype html><title>SwarmOrleans</title><h1>Hello from $NODE</h1><p>Task $TASK served this page. Reload it to reach the other tasks."
        """;

    private const string InContainer = """echo "$PAGE" > /tmp/index.html; httpd -f -p "$PORT" -h /tmp &""";

    // Processes share the machine's loopback address, so they share the port too. Perl's base package is on nearly every Linux.
    private const string AsProcess = """
        perl -MIO::Socket::INET -e '$SIG{PIPE} = $SIG{CHLD} = "IGNORE";
          $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$ENV{PORT}", Listen => 64, ReuseAddr => 1, ReusePort => 1) or die $!;
          while (my $client = $server->accept) {
            next if fork;
            1 while <$client> =~ /\S/;
            print $client "HTTP/1.0 200 OK\r\nContent-Type: text/html\r\nConnection: close\r\n\r\n$ENV{PAGE}\n";
            exit;
          }' &
        """;

    private const string Log = """while :; do echo "$TASK runs on $NODE"; sleep 1 & wait $!; done""";

    /// <summary>The flags of <c>service create</c>. Nodes that share an engine have no overlay network, so containers get a host port.</summary>
    public static string[] Flags(bool runsProcesses, int port) =>
    [
        "--route", $"{Host}:{port},plain-http", "--env", $"PORT={port}", .. runsProcesses ? [] : (string[])["--publish", $"mode=host,target={port}"],
        "--command", "sh", "--args", "-c", "--args", string.Join('\n', Start, runsProcesses ? AsProcess : InContainer, Log),
    ];

    /// <summary>Whether the proxy on that port returns the page.</summary>
    public static async Task<bool> IsServedAsync(uint port, CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false }) { Timeout = TimeSpan.FromSeconds(5), DefaultRequestHeaders = { Host = Host } };
        try
        {
            using var response = await http.GetAsync(new Uri($"http://127.0.0.1:{port}"), cancellationToken);
            return response.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
