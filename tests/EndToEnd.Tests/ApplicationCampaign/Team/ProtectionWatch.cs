using System.Net;
using System.Text;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Asks one proxy for the previews without credentials, and must never get a page.</summary>
internal sealed class ProtectionWatch(TestLab lab, History history, Host proxy)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <summary>Until cancelled, or until the first violation.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var http = new HttpClient(lab.Client.CreateHttpHandler()) { Timeout = TimeSpan.FromSeconds(3) };
        var refusals = 0;
        var hasSeenPage = false;
        for (var turn = 0; !cancellationToken.IsCancellationRequested; turn++)
        {
            var stack = Preview.Stacks[turn % Preview.Stacks.Count];
            var status = await GetAsync(http, stack, credentials: null);
            if (status == HttpStatusCode.OK)
            {
                history.Violation($"{stack} answers without credentials through {proxy}");
                return;
            }

            if (status == HttpStatusCode.Unauthorized)
            {
                refusals++;
                hasSeenPage = hasSeenPage || await GetAsync(http, stack, Preview.Credentials) == HttpStatusCode.OK;
            }

            await Task.Delay(Period, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        history.Note($"{proxy} has asked for a password {refusals} times");
        if (!hasSeenPage)
        {
            history.Violation($"no preview has ever accepted its password through {proxy}");
        }
    }

    private async Task<HttpStatusCode?> GetAsync(HttpClient http, string stack, string? credentials)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{proxy.Address}/");
        request.Headers.Host = $"{stack}.{Preview.Domain}";
        if (credentials is not null)
        {
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.ASCII.GetBytes(credentials)));
        }

        try
        {
            using var response = await http.SendAsync(request);
            return response.StatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }
}
