namespace SwarmOrleans.Agent.Networks;

/// <summary>Runs system calls that wait for kernel locks outside the thread pool, which also serves DNS.</summary>
internal static class BlockingCall
{
    private const TaskCreationOptions Options =
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;

    public static Task RunAsync(Action call) =>
        Task.Factory.StartNew(call, CancellationToken.None, Options, TaskScheduler.Default);
}
