using System.Net;
using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>What a manager says of itself. A locked or starting one has an error instead of a cluster ID.</summary>
internal sealed record ManagerProbe(string ClusterId, bool HasLeader, string Error = "");

/// <summary>One manager of an ssh context.</summary>
internal interface ISshManager
{
    string Name { get; }

    /// <exception cref="HttpRequestException">ssh has failed, or the control socket is not there.</exception>
    Task ConnectAsync(bool mayPrompt);

    Task<ManagerProbe> ProbeAsync();

    Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken);
}

/// <summary>HTTP/2 to a control socket, through the system's ssh.</summary>
internal sealed class SshManager : ISshManager
{
    private readonly string _url;
    private readonly CallInvoker _calls;
    private readonly HttpMessageInvoker _invoker;
    private string[] _arguments;
    private string[] _options = [];

    /// <exception cref="FormatException">The URL is invalid.</exception>
    public SshManager(string url, bool isFromSwarm = false)
    {
        _url = url;
        var strictness = isFromSwarm ? SshUrl.StrictOptions : [];
        _arguments = SshUrl.ArgumentsOf(url);
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            EnableMultipleHttp2Connections = true,
            ConnectCallback = (_, _) => new(ProcessStream.Ssh([.. strictness, .. _options, .. _arguments])),
        };
        _invoker = new HttpMessageInvoker(handler);
        _calls = ControlSocket.Over(handler);
    }

    public string Name => SshUrl.NameOf(_url);

    public async Task ConnectAsync(bool mayPrompt)
    {
        _options = mayPrompt ? [] : ["-o", "BatchMode=yes"];
        await PingAsync();
    }

    public async Task<ManagerProbe> ProbeAsync()
    {
        var client = new Contracts.Control.ControlClient(_calls);
        var headers = new Metadata { { StaleReadNotice.Header, "allowed" } };
        using var call = client.ListClustersAsync(new ListClustersRequest(), headers);
        try
        {
            if ((await call).Clusters is not [var cluster, ..])
            {
                return new ManagerProbe("", HasLeader: false, "the manager is starting");
            }

            return new ManagerProbe(cluster.Id, HasLeader: call.GetTrailers().Get(StaleReadNotice.Header) is null);
        }
        catch (RpcException e)
        {
            return new ManagerProbe("", HasLeader: false, e.Status.Detail);
        }
    }

    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        _invoker.SendAsync(request, cancellationToken);

    // Any response proves the connection. Unlike a call, this request can be sent again.
    private async Task PingAsync()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "http://localhost/");
        request.Version = HttpVersion.Version20;
        request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
        using var response = await SendAsync(request, CancellationToken.None);
    }
}
