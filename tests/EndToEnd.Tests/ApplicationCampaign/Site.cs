using System.Globalization;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>The application's client. It records every write that was acknowledged.</summary>
internal sealed class Site(TestLab lab, string domain, Ledger ledger, History history) : IDisposable
{
    private static readonly TimeSpan WritePause = TimeSpan.FromMilliseconds(750);

    private readonly HttpClient _http = new(lab.Client.CreateHttpHandler()) { Timeout = TimeSpan.FromSeconds(15) };
    private long _lastOrder;
    private long _acknowledgedAt = TimeProvider.System.GetTimestamp();

    public long Attempts => Interlocked.Read(ref _lastOrder);

    /// <summary>The time since the last write that was acknowledged, through any host.</summary>
    public TimeSpan Downtime => TimeProvider.System.GetElapsedTime(Interlocked.Read(ref _acknowledgedAt));

    public long NextOrder() => Interlocked.Increment(ref _lastOrder);

    /// <summary>Stores a new order through one host's proxy, and returns the release that answered.</summary>
    public async Task<long> WriteAsync(Host proxy, CancellationToken cancellationToken = default)
    {
        var order = NextOrder();
        var answer = await SendAsync(HttpMethod.Post, proxy, $"{order}", cancellationToken);
        if (answer is not [var release, var stored] || stored != order)
        {
            throw new LabException($"order {order} was answered with {string.Join(' ', answer)}");
        }

        if (release == Project.UnmigratedRelease)
        {
            history.Violation($"a release whose migration has failed answered through {proxy}");
        }

        ledger.Acknowledge(order);
        Interlocked.Exchange(ref _acknowledgedAt, TimeProvider.System.GetTimestamp());
        return release;
    }

    /// <summary>The rows of a table with one column.</summary>
    public async Task<HashSet<long>> ReadAsync(string table) =>
        [.. (await SendAsync(HttpMethod.Get, lab.Hosts[0], table, CancellationToken.None)).Skip(1)];

    public async Task KeepWritingAsync(Host proxy, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(WritePause, cancellationToken);
                await WriteAsync(proxy, cancellationToken);
            }
            catch (Exception e) when (e is LabException or HttpRequestException or OperationCanceledException)
            {
                // It may or may not be stored.
            }
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<long[]> SendAsync(HttpMethod method, Host proxy, string query, CancellationToken stop)
    {
        using var request = new HttpRequestMessage(method, $"http://{proxy.Address}/cgi-bin/app?{query}");
        request.Headers.Host = domain;
        using var response = await _http.SendAsync(request, stop);
        var body = await response.Content.ReadAsStringAsync(stop);
        if (!response.IsSuccessStatusCode || body.Length == 0)
        {
            throw new LabException($"{proxy} answered {(int)response.StatusCode}: {body}");
        }

        return [.. body.Lines().Select(line => long.Parse(line, CultureInfo.InvariantCulture))];
    }
}
