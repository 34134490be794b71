using System.Net;
using System.Text.Json;
using Docker.DotNet;
using SwarmOrleans.Agent.Abstractions;

namespace SwarmOrleans.Agent.Docker;

/// <summary>Translates engine errors to task errors: connection failures are temporary, refusals are final.</summary>
internal static class Errors
{
    public const string OutOfMemory = "out of memory";

    /// <param name="call">The engine call.</param>
    /// <param name="isRepeated">Also treat internal server errors as temporary.</param>
    public static async Task<T> TranslateAsync<T>(Func<Task<T>> call, bool isRepeated = false)
    {
        try
        {
            return await call();
        }
        catch (DockerApiException e)
        {
            throw new TaskException(Message(e), IsTemporary(e.StatusCode) || (isRepeated && e.StatusCode >= HttpStatusCode.InternalServerError), inner: e);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or System.Net.Sockets.SocketException or TimeoutException or JsonException)
        {
            // A truncated response is invalid JSON.
            throw new TaskException($"the Docker engine is unreachable: {e.Message}", isTemporary: true, inner: e);
        }
    }

    public static Task TranslateAsync(Func<Task> call, bool isRepeated = false) => TranslateAsync(
        async () =>
        {
            await call();
            return true;
        },
        isRepeated);

    private static bool IsTemporary(HttpStatusCode status) => status is HttpStatusCode.ServiceUnavailable or HttpStatusCode.TooManyRequests;

    public static string Message(DockerApiException e)
    {
        try
        {
            using var body = JsonDocument.Parse(e.ResponseBody ?? "");
            return body.RootElement.GetProperty("message").GetString() ?? e.Message;
        }
        catch (Exception inner) when (inner is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return e.Message;
        }
    }
}
