namespace SwarmOrleans.Contracts;

/// <summary>Loops that belong together.</summary>
public static class LoopGroup
{
    /// <summary>
    /// Runs loops concurrently until cancelled. When one exits, the others are cancelled and its error is thrown; waiting for all of them would
    /// hide the failure.
    /// </summary>
    public static async Task RunAsync(CancellationToken cancellationToken, params Func<CancellationToken, Task>[] loops)
    {
        ArgumentNullException.ThrowIfNull(loops);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = loops.Select(l => l(ending.Token)).ToArray();
        var first = await Task.WhenAny(running);
        ending.Cancel();
        await Task.WhenAny(Task.WhenAll(running));
        await first;
    }
}
