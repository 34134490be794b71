using System.Text.Json;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.EngineApi.Events;
using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Networks;

namespace SwarmOrleans.EngineApi.Engines;

/// <summary>Forwards the local engine's events, reconnecting when it restarts.</summary>
internal sealed class EngineEvents(LocalEngine engine, TimeProvider time)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>Passes events on until cancelled; with an end in the query, until the engine has sent what happened before it.</summary>
    /// <param name="query">As the client gave it.</param>
    /// <param name="output">The client.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task CopyAsync(IQueryCollection query, EventOutput output, CancellationToken cancellationToken)
    {
        // Past events are sent once, however often the engine restarts.
        var range = QueryString.Create("since", query["since"].ToString()).Add("until", query["until"].ToString());
        var filters = Filters.Parse(query["filters"].ToString());
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                var ids = await engine.NetworkIdsAsync(cancellationToken);
                var asked = range.Add("filters", filters.With("network", filters["network"].Select(ids.ToEngine)).ToJson());
                using var request = new HttpRequestMessage(HttpMethod.Get, await engine.PathAsync(ApiVersion.Legacy, $"/events{asked}", cancellationToken));
                using var response = await engine.SendAsync(request, cancellationToken);
                using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken));
                while (response.IsSuccessStatusCode && await lines.ReadLineAsync(cancellationToken) is { } line)
                {
                    if (line.Contains("\"Type\":\"network\"", StringComparison.Ordinal))
                    {
                        // Only the previous map knows a removed copy, and only the next one a new copy.
                        line = ids.ToSwarm(line);
                        ids = await engine.NetworkIdsAsync(cancellationToken);
                        line = ids.ToSwarm(line);
                    }

                    await output.WriteEngineEventAsync(line);
                }
            }
            catch (Exception e) when (e is ApiException or IOException or HttpRequestException or JsonException)
            {
                // The engine is down; swarm events continue.
            }
            catch (OperationCanceledException)
            {
                return;
            }

            if (query["until"].Count > 0)
            {
                return;
            }

            range = QueryString.Empty;
            await Task.Delay(RetryInterval, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
