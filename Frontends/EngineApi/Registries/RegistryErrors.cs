using System.Text.Json;
using System.Text.Json.Nodes;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>Reports a registry's error response as dockerd does: <c>code: message</c>.</summary>
internal static class RegistryErrors
{
    private const int MaxLength = 1024;

    public static ApiException Of(string host, int status, byte[] body)
    {
        var (code, message) = status switch
        {
            401 => ("unauthorized", "authentication required"),
            403 => ("denied", "requested access to the resource is denied"),
            404 => ("manifest unknown", "manifest unknown"),
            _ => ("unknown", $"registry {host} returned status {status}"),
        };
        var text = TextOf(body, code) ?? $"{code}: {message}";
        return new ApiException(status is 401 or 403 or 404 or 429 ? status : 500, string.Concat(text.Take(MaxLength).Select(c => char.IsControl(c) ? ' ' : c)));
    }

    /// <summary>Runs requests within a timeout. Every failure becomes an <see cref="ApiException"/>.</summary>
    public static async Task<T> GuardAsync<T>(
        string host,
        Func<CancellationToken, Task<T>> ask,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            return await ask(either.Token);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or JsonException or InvalidOperationException
            or KeyNotFoundException or FormatException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new ApiException(500, $"request to registry {host} failed: {e.GetBaseException().Message}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new ApiException(500, $"request to registry {host} timed out");
        }
    }

    private static string? TextOf(byte[] body, string code)
    {
        try
        {
            // Token services put their text into "details".
            var json = JsonNode.Parse(body);
            return json?["errors"] is JsonArray { Count: > 0 } errors
                ? string.Join("; ", errors.Select(e => $"{e?["code"] ?? code}".ToLowerInvariant().Replace('_', ' ') + $": {e?["message"]}"))
                : json?["details"] is { } details ? $"{code}: {details}" : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }
}
