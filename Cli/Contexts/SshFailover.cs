using Grpc.Core;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>
/// Sends calls to the first manager that has a leader, or else to one that answers. A call that fails is not
/// repeated, but the next one chooses again.
/// </summary>
internal sealed class SshFailover(IReadOnlyList<ISshManager> managers, TextWriter warnings, TimeProvider time)
    : HttpMessageHandler
{
    public static readonly TimeSpan AttemptDelay = TimeSpan.FromSeconds(1);

    // How long the others get once all are being tried, and a manager without a leader answers.
    private static readonly TimeSpan LeaderDelay = TimeSpan.FromSeconds(2);

    // A frozen manager accepts the connection, and never answers.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(40);

    private readonly Lock _lock = new();
    private Task<ISshManager>? _choice;
    private bool _hasWarned;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Task<ISshManager> choice;
        lock (_lock)
        {
            choice = _choice ??= Task.Run(ChooseAsync, CancellationToken.None);
        }

        var keepsChoice = false;
        try
        {
            var manager = await choice.WaitAsync(cancellationToken);
            var response = await manager.SendAsync(request, cancellationToken);
            keepsChoice = !IsRefusal(response);
            return response;
        }
        finally
        {
            lock (_lock)
            {
                if (!keepsChoice && choice.IsCompleted && _choice == choice)
                {
                    _choice = null;
                }
            }
        }
    }

    // The statuses of a manager without quorum, and of a locked one.
    private static bool IsRefusal(HttpResponseMessage response) =>
        response.Headers.TryGetValues("grpc-status", out var values)
        && Enum.TryParse<StatusCode>(values.First(), out var status)
        && status is StatusCode.Unavailable or StatusCode.FailedPrecondition;

    private static bool IsHostKeyError(string error) => error.Contains("Host key verif", StringComparison.Ordinal);

    private async Task<ISshManager> ChooseAsync()
    {
        if (managers is [var only])
        {
            await only.ConnectAsync(mayPrompt: true);
            return only;
        }

        var leading = new TaskCompletionSource<ISshManager>(TaskCreationOptions.RunContinuationsAsynchronously);
        var answering = new TaskCompletionSource<ISshManager>(TaskCreationOptions.RunContinuationsAsynchronously);
        var attempts = new List<Task<string>>();
        foreach (var manager in managers.TakeWhile(_ => !leading.Task.IsCompleted))
        {
            attempts.Add(AttemptAsync(manager, answering, leading));
            await Task.WhenAny(leading.Task, attempts[^1], Task.Delay(AttemptDelay, time));
        }

        var errors = Task.WhenAll(attempts);
        await Task.WhenAny(answering.Task, errors);
        await Task.WhenAny(leading.Task, errors, Task.Delay(LeaderDelay, time));
        if (!answering.Task.IsCompleted)
        {
            return await ChooseWithPromptsAsync(await errors);
        }

        foreach (var (manager, attempt) in managers.Zip(attempts))
        {
            if (!_hasWarned && attempt.IsCompleted && IsHostKeyError(await attempt))
            {
                _hasWarned = true;
                await warnings.WriteLineAsync($"Warning: ssh does not accept the host key of {manager.Name}");
            }
        }

        var best = leading.Task.IsCompleted ? leading : answering;
        return await best.Task;
    }

    // Attempts overlap, so none may ask the user. Returns the error.
    private async Task<string> AttemptAsync(
        ISshManager manager, TaskCompletionSource<ISshManager> answering, TaskCompletionSource<ISshManager> leading)
    {
        try
        {
            await manager.ConnectAsync(mayPrompt: false).WaitAsync(ConnectTimeout, time);
        }
        catch (Exception e) when (e is HttpRequestException or TimeoutException)
        {
            return e.GetBaseException().Message;
        }

        answering.TrySetResult(manager);
        if (await manager.HasLeaderAsync())
        {
            leading.TrySetResult(manager);
        }

        return "";
    }

    private async Task<ISshManager> ChooseWithPromptsAsync(string[] errors)
    {
        ISshManager? answering = null;
        foreach (var (index, manager) in managers.Index())
        {
            var isLoginError = errors[index].Contains("Permission denied (", StringComparison.Ordinal);
            if (!isLoginError && !IsHostKeyError(errors[index]))
            {
                continue;
            }

            try
            {
                await manager.ConnectAsync(mayPrompt: true);
                answering ??= manager;
                if (await manager.HasLeaderAsync())
                {
                    return manager;
                }
            }
            catch (HttpRequestException e)
            {
                errors[index] = e.GetBaseException().Message;
            }
        }

        var causes = string.Concat(managers.Zip(errors, (manager, error) => $"\n  {manager.Name}: {error}"));
        return answering ?? throw new HttpRequestException(causes, new IOException(causes));
    }
}
