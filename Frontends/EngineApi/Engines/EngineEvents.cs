using System.Text;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.EngineApi.Events;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Engines;

/// <summary>The events of the local engine, while it answers.</summary>
internal sealed class EngineEvents(LocalEngine engine, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Passes events on until cancelled; with an end in the query, until the engine has sent what happened before it.</summary>
    /// <param name="query">As the client gave it.</param>
    /// <param name="output">The client.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task CopyAsync(IQueryCollection query, EventOutput output, CancellationToken cancellationToken)
    {
        // What happened before is sent once, however often the engine starts.
        var filters = QueryString.Create("filters", query["filters"].ToString());
        var asked = filters.Add("since", query["since"].ToString()).Add("until", query["until"].ToString());
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, await engine.PathAsync(ApiVersion.Newest, $"/events{asked}", cancellationToken));
                using var response = await engine.SendAsync(request, cancellationToken);
                using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken));
                while (response.IsSuccessStatusCode && await lines.ReadLineAsync(cancellationToken) is { } line)
                {
                    await output.WriteAsync(Encoding.UTF8.GetBytes(line + "\n"));
                }
            }
            catch (Exception e) when (e is ApiException or IOException or HttpRequestException)
            {
                // It has stopped; the swarm's events go on.
            }
            catch (OperationCanceledException)
            {
                return;
            }

            if (query["until"].Count > 0)
            {
                return;
            }

            asked = filters;
            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
