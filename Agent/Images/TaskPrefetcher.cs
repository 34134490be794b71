using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Images;

/// <summary>Pulls the image of a running task's replacement when the managers ask for it (UPD-20).</summary>
internal sealed class TaskPrefetcher(Func<SwarmTask> task, IExecutor executor, TimeProvider time)
{
    private const int MaxError = 2048;
    private const int MaxAttempts = 12;
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    private readonly AsyncSignal _changed = new();
    private volatile ImagePrefetch? _request;
    private Task _nextChange = Task.CompletedTask;

    /// <summary>Runs before each answer.</summary>
    public Func<CancellationToken, Task> BeforeAnswerAsync { get; set; } = _ => Task.CompletedTask;

    /// <summary>The request in the task's latest assignment.</summary>
    public void Request(ImagePrefetch? request)
    {
        if (!Equals(_request, request))
        {
            _request = request;
            _changed.Set();
        }
    }

    /// <summary>Serves requests until <paramref name="running"/> ends, so that no report of a pull comes after that of the task's end.</summary>
    /// <param name="running">The wait for the task's exit.</param>
    /// <param name="answered">The request that was reported last.</param>
    /// <param name="report">Gets a request, its error or an empty text, and the refusal if that is one.</param>
    public async Task DuringAsync(
        Task running, Func<Timestamp?> answered, Action<ImagePrefetch, string, SuccessorRefusal?> report)
    {
        while (!running.IsCompleted)
        {
            _nextChange = _nextChange.IsCompleted ? _changed.WaitAsync(CancellationToken.None) : _nextChange;
            if (_request is not { Pull: not null } request || request.RequestedAt.Equals(answered()))
            {
                await Task.WhenAny(running, _nextChange);
                continue;
            }

            using var superseded = new CancellationTokenSource();
            var pull = PullAsync(request.Pull, superseded.Token);
            await Task.WhenAny(running, _nextChange, pull);
            superseded.Cancel();
            if (await pull is { } result && !running.IsCompleted)
            {
                report(request, result.Error, result.Refusal);
            }
        }

        await running;
    }

    // Null if it was cancelled.
    private async Task<(string Error, SuccessorRefusal? Refusal)?> PullAsync(
        ContainerSpec spec, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await executor.PrefetchAsync(spec, cancellationToken);
                var refusal = await executor.CheckSuccessorAsync(task(), spec, cancellationToken);
                await BeforeAnswerAsync(cancellationToken);
                return (refusal?.Reason ?? "", refusal);
            }
#pragma warning disable CA1031 // No failure of a pull may end the running task.
            catch (Exception e)
#pragma warning restore CA1031
            {
                if (!cancellationToken.IsCancellationRequested && (e is not TaskException { IsTemporary: true } || attempt == MaxAttempts))
                {
                    return (e.Message.Length > MaxError ? e.Message[..MaxError] : e.Message, null);
                }
            }

            await Task.WhenAny(Task.Delay(RetryPause, time, cancellationToken));
            if (cancellationToken.IsCancellationRequested)
            {
                return null;
            }
        }
    }
}
