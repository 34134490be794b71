using System.Diagnostics;
using Grpc.Core;

namespace SwarmOrleans.Lab;

/// <summary>Polls for a state.</summary>
public static class Wait
{
    /// <summary>Waits until a condition holds. A failed command, RPC or request counts as "not yet".</summary>
    /// <exception cref="LabException">The time is up. The message has the condition's last error.</exception>
    public static async Task UntilAsync(string what, Func<Task<bool>> condition, int seconds = 120)
    {
        var watch = Stopwatch.StartNew();
        while (true)
        {
            var lastError = "";
            try
            {
                if (await condition())
                {
                    return;
                }
            }
            catch (Exception e) when (IsTransient(e))
            {
                lastError = $"\nlast error: {e.Message}";
            }

            if (watch.Elapsed > TimeSpan.FromSeconds(seconds))
            {
                throw new LabException($"not within {seconds} s: {what}{lastError}");
            }

            // Many conditions start a program: back off, to leave the CPU to the swarm.
            await Task.Delay((int)Math.Clamp(watch.ElapsedMilliseconds / 5, 20, 1000));
        }
    }

    /// <inheritdoc cref="UntilAsync(string, Func{Task{bool}}, int)"/>
    public static Task UntilAsync(string what, Func<bool> condition, int seconds = 120) =>
        UntilAsync(what, () => Task.FromResult(condition()), seconds);

    private static bool IsTransient(Exception error) =>
        error is LabException or RpcException or HttpRequestException or IOException
            or TaskCanceledException { InnerException: TimeoutException };
}
