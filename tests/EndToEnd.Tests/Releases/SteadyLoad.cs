using System.Collections.Concurrent;
using System.Net;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// Clients that send one request after another through every proxy. They send POST, which a proxy does not repeat once
/// a task has got it.
/// </summary>
internal sealed class SteadyLoad : IAsyncDisposable
{
    private const int ClientsPerProxy = 3;

    private readonly CancellationTokenSource _stop = new();
    private readonly HttpClient _http;
    private readonly Task _clients;
    private int _answered;

    public SteadyLoad(Host client, IEnumerable<Host> proxies, string hostName, string path)
    {
        _http = new HttpClient(client.CreateHttpHandler()) { DefaultRequestHeaders = { Host = hostName } };
        var urls = proxies.SelectMany(proxy => Enumerable.Repeat($"http://{proxy.Address}{path}", ClientsPerProxy));
        _clients = Task.WhenAll(urls.Select((url, index) => SendAsync(new Uri(url), index)));
    }

    public int Answered => _answered;

    public ConcurrentQueue<string> Failures { get; } = [];

    /// <summary>The distinct bodies of the answers.</summary>
    public ConcurrentDictionary<string, bool> Bodies { get; } = [];

    /// <summary>Waits for the requests in flight.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _clients;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _http.Dispose();
        _stop.Dispose();
    }

    private async Task SendAsync(Uri url, int index)
    {
        // Slow requests then begin and end at different times.
        await Task.Delay(TimeSpan.FromMilliseconds(330 * index));
        while (!_stop.IsCancellationRequested)
        {
            if (await TryAsync(url) is { } failure)
            {
                Failures.Enqueue($"{TimeProvider.System.GetUtcNow():T} {url}: {failure}");
                await Task.Delay(TimeSpan.FromMilliseconds(200));
            }
        }
    }

    private async Task<string?> TryAsync(Uri url)
    {
        try
        {
            using var content = new StringContent("order=1");
            using var response = await _http.PostAsync(url, content);
            var body = (await response.Content.ReadAsStringAsync()).Trim();
            if (response.StatusCode != HttpStatusCode.OK || body.Length == 0)
            {
                return $"{response.StatusCode} {body}";
            }

            Bodies[body] = true;
            Interlocked.Increment(ref _answered);
            return null;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return e.Message;
        }
    }
}
