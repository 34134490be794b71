namespace SwarmOrleans.Contracts;

/// <summary>Loops that belong together.</summary>
public static class LoopGroup
{
    /// <summary>
    /// Runs loops beside each other until cancelled. When one ends by itself, the others are cancelled and its error is thrown: who waits for all of them would
    /// never hear of it.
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
