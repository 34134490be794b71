using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Docker.DotNet;
using Docker.DotNet.Handler.Abstractions;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Abstractions;

namespace SwarmOrleans.Agent.Docker;

/// <summary>The client of one engine, which outlasts the engine's restarts and upgrades.</summary>
internal sealed class EngineConnection : IEngineState, IDisposable
{
    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    private readonly Uri _endpoint;
    private readonly TimeProvider _time;
    private readonly DockerClient _probes;
    private readonly CancellationTokenSource _life = new();
    private volatile Version _api = ApiVersions.NewestApi;

    public EngineConnection(Uri endpoint, TimeProvider time, ILogger logger)
        : this(endpoint, ActivationGate.For(endpoint, time), time, logger)
    {
    }

    public EngineConnection(Uri endpoint, ActivationGate? gate, TimeProvider time, ILogger logger)
    {
        _endpoint = endpoint;
        _time = time;
        _probes = Builder().WithAuthProvider(new HandlerHook(gate, outer: null)).Build();
        Monitor = new EngineMonitor(ProbeAsync, time, logger);
        var handler = new EngineHandler(this, time);
        Client = Builder().WithAuthProvider(new HandlerHook(gate, handler)).Build();
        BuildCache = new BuildCacheUsage(handler, time);
    }

    public DockerClient Client { get; }

    public BuildCacheUsage BuildCache { get; }

    public EngineMonitor Monitor { get; }

    public Version Api => _api;

    public CancellationToken Outage => Monitor.Outage;

    /// <summary>Probes the engine until this is disposed.</summary>
    public void StartMonitor() => _ = Monitor.RunAsync(_life.Token);

    public async Task NegotiateAsync(CancellationToken cancellationToken)
    {
        var engine = await _probes.System.GetVersionAsync(cancellationToken);
        if (!Version.TryParse(engine?.APIVersion, out _))
        {
            throw new HttpRequestException("its answer has no API version");
        }

        _api = ApiVersions.Agree(engine.APIVersion, engine.MinAPIVersion);
    }

    /// <exception cref="TaskException">The engine has not answered.</exception>
    public async Task ProbeAsync(bool negotiates, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(timeout, _time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            await (negotiates ? NegotiateAsync(ending.Token) : _probes.System.PingAsync(ending.Token));
        }
        catch (DockerApiException e) when (!negotiates && e.StatusCode < HttpStatusCode.InternalServerError)
        {
            // A refusal is an answer too.
        }
        catch (Exception e) when (IsFailure(e))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var reason =
                deadline.IsCancellationRequested ? $"timed out after {timeout.TotalSeconds} seconds" : e.Message;
            throw new TaskException(
                $"cannot connect to the Docker engine at {_endpoint}: {reason}", isTemporary: true, inner: e);
        }
    }

    public void Dispose()
    {
        _life.Cancel();
        _probes.Dispose();
        Client.Dispose();
    }

    private static bool IsFailure(Exception error) => error
        is HttpRequestException or IOException or SocketException or JsonException
        or DockerApiException or TimeoutException or OperationCanceledException;

    private DockerClientBuilder Builder() =>
        new DockerClientBuilder().WithEndpoint(_endpoint).WithTimeout(Timeout.InfiniteTimeSpan);

    // Authentication is the library's only hook for a message handler.
    private sealed class HandlerHook(ActivationGate? gate, DelegatingHandler? outer) : IAuthProvider
    {
        public bool TlsEnabled => false;

        public HttpMessageHandler ConfigureHandler(HttpMessageHandler handler)
        {
            var gated = new ActivationHandler(gate, handler);
            outer?.InnerHandler = gated;
            return outer ?? gated;
        }
    }
}
