using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using SwarmOrleans.Utilities.Processes;

namespace SwarmOrleans.Restic;

/// <summary>A running restic. It is ended when it is cancelled, disposed, or gets nowhere.</summary>
internal sealed class ResticProcess : IAsyncDisposable
{
    private const int MaxLineLength = 16 * 1024;
    private const long MinProgressBytes = 64 * 1024;
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(5);

    private readonly Process _process;
    private readonly SecretFiles _files;
    private readonly CacheDirectory? _cache;
    private readonly TimeProvider _time;
    private readonly CancellationToken _cancellationToken;
    private readonly CancellationTokenSource _stop;
    private readonly Task _exit;
    private volatile bool _isWaitingForCaller;
    private volatile bool _wasStopped;

    public ResticProcess(
        Process process,
        SecretFiles files,
        CacheDirectory? cache,
        ResticErrors errors,
        TimeSpan stallLimit,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        _process = process;
        _files = files;
        _cache = cache;
        _time = time;
        _cancellationToken = cancellationToken;
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Errors = errors;
        Input = process.StandardInput.BaseStream;
        Output = process.StandardOutput.BaseStream;
        _exit = process.WaitForExitAsync(CancellationToken.None);
        Ended = Task.WhenAll(ReadErrorsAsync(), SuperviseAsync(stallLimit));
    }

    public Stream Input { get; }

    public Stream Output { get; }

    public ResticErrors Errors { get; }

    /// <summary>Null if it takes no lock.</summary>
    public RunNote? Note { get; init; }

    /// <summary>Completes when it has exited and all its errors are read.</summary>
    public Task Ended { get; }

    /// <summary>It waits for input, or its output is not being read, so it is not to blame for a stall.</summary>
    public bool IsWaitingForCaller
    {
        get => _isWaitingForCaller;
        set => _isWaitingForCaller = value;
    }

    /// <summary>Reads its output to the end, which comes when it exits.</summary>
    public Task<string> ReadOutputAsync() => _process.StandardOutput.ReadToEndAsync(CancellationToken.None);

    /// <summary>Gives it no input, and returns its output once it has succeeded.</summary>
    public async Task<string> FinishAsync(bool mayFilesVanish = false)
    {
        await Input.DisposeAsync();
        var output = await ReadOutputAsync();
        await EnsureSuccessAsync(mayFilesVanish);
        return output;
    }

    /// <summary>Waits for its exit, and throws unless it has succeeded.</summary>
    public async Task EnsureSuccessAsync(bool mayFilesVanish = false)
    {
        await Ended;
        _cancellationToken.ThrowIfCancellationRequested();
        var status = _process.ExitCode;
        var isExcused = status == ResticErrors.IncompleteStatus && mayFilesVanish && Errors.HaveFilesOnlyVanished;
        if (_wasStopped || (status != 0 && !isExcused))
        {
            throw Errors.ToException(status);
        }
    }

    public async ValueTask DisposeAsync()
    {
        // Its input stays open until it is gone: at the end of the input, it would save a snapshot.
        await _stop.CancelAsync();
        await Ended;
        var status = _process.ExitCode;
        var error = status == 0 || _wasStopped ? null : Errors.ToException(status);
        Note?.End(mayHaveLeftLock: status != 0 || _wasStopped || Errors.HasLeftLock);

        // restic does not flush its cache, so a power cut can corrupt it, and older versions do not heal it.
        if (Errors.HasSkippedSnapshots || error is { Error: ResticError.Other, IsAboutRepository: true })
        {
            _cache?.Discard();
        }

        _process.DisposeWithPipes();
        _files.Dispose();
        _cache?.Dispose();
        _stop.Dispose();
    }

    private async Task ReadErrorsAsync()
    {
        var buffer = new char[4096];
        var line = new StringBuilder();
        int count;
        while ((count = await _process.StandardError.ReadAsync(buffer, CancellationToken.None)) > 0)
        {
            foreach (var character in buffer.AsSpan(0, count))
            {
                if (character == '\n')
                {
                    Errors.Add(line.ToString());
                    line.Clear();
                }
                else if (line.Length < MaxLineLength)
                {
                    line.Append(character);
                }
            }
        }

        Errors.Add(line.ToString());
    }

    private async Task SuperviseAsync(TimeSpan stallLimit)
    {
        var progressAt = _time.GetTimestamp();
        long progress = 0;
        while (!await ExitsWithinAsync(CheckInterval, _stop.Token))
        {
            var bytes = BytesRead();
            if (bytes is null || bytes - progress >= MinProgressBytes || IsWaitingForCaller)
            {
                progress = bytes ?? progress;
                progressAt = _time.GetTimestamp();
            }

            var isStalled = _time.GetElapsedTime(progressAt) >= stallLimit;
            if (isStalled || Errors.IsRetryingInVain || _stop.IsCancellationRequested)
            {
                Errors.Close(isStalled ? $"no progress for {(int)stallLimit.TotalSeconds} seconds" : null);
                await StopAsync();
            }
        }
    }

    // An interrupt lets it remove its lock.
    private async Task StopAsync()
    {
        _wasStopped = true;
        _process.Signal(PosixSignal.SIGINT);
        if (!await ExitsWithinAsync(StopGrace, CancellationToken.None))
        {
            _process.Kill(entireProcessTree: true);
            await _exit;
        }
    }

    private async Task<bool> ExitsWithinAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        await _exit.WaitAsync(limit, _time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _exit.IsCompleted;
    }

    // Null if the kernel does not say.
    private long? BytesRead()
    {
        const string Prefix = "rchar:";
        try
        {
            var lines = File.ReadAllLines($"/proc/{_process.Id}/io");
            var line = Array.Find(lines, l => l.StartsWith(Prefix, StringComparison.Ordinal));
            return line is null ? null : long.Parse(line.AsSpan(Prefix.Length), CultureInfo.InvariantCulture);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
