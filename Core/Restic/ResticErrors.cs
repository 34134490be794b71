using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Restic;

/// <summary>Keeps the few lines of restic's standard error that say why it has failed.</summary>
internal sealed partial class ResticErrors(TargetAccess access, ResticCommand command)
{
    /// <summary>The exit status of a backup that could not read every file.</summary>
    public const int IncompleteStatus = 3;

    private const int NoRepositoryStatus = 10;
    private const int MaxPartLength = 500;
    private const int MaxFaultyPacks = 10_000;
    private const int MaxRetryDelaySeconds = 15;
    private const string NoConfig = "unable to open config file";
    private const string DownloadLimit = "its download limit; raise that cap, or wait until it is reset";
    private const string NoSuchFile = "no such file or directory";
    private const string NoSuchBucket = "specified bucket does not exist";

    private static readonly string[] MissingAnswers =
        [NoSuchFile, "file does not exist", "specified key does not exist"];

    // restic also repeats a request whose answer is a truncated or corrupt file.
    private static readonly string[] DamageAnswers =
        [.. MissingAnswers, "invalid data", "verification failed", "EOF", "too short", "range", "does not match"];

    private static readonly string[] NetworkFailures =
        ["dial ", "connection reset", "connection lost", "sftp session", "ssh command exited", "i/o timeout"];

    private static readonly string[] RefusalAnswers =
        [.. NetworkFailures, "Access Denied", "AccessDenied", "Forbidden", "Too Many Requests", "storage class"];

    private static readonly string[] FullAnswers =
    [
        "no space left on device", "quota exceeded", "QuotaExceeded", "storage cap exceeded",
        "reached its minimum free", "Insufficient Storage",
    ];

    // Backblaze B2 answers so once a daily cap is reached, and restic does not repeat such a request.
    private static readonly string[] LimitAnswers = ["cap exceeded", "Cannot download file"];

    private readonly HashSet<string> _faultyPacks = [];
    private bool _hasTargetFailed;
    private bool _isOverLimit;
    private string? _first;
    private string? _reason;
    private string? _ssh;
    private string? _file;
    private string? _fatal;
    private string? _retry;
    private string? _last;
    private string? _vanished;
    private string? _full;
    private volatile bool _isRetryingInVain;
    private volatile bool _isClosed;

    /// <summary>The target has failed for so long that restic, which would go on for 15 minutes, should end.</summary>
    public bool IsRetryingInVain => _isRetryingInVain;

    public bool HaveFilesOnlyVanished => _vanished is not null && _file is null;

    /// <summary>It has left out a snapshot that it could not read, which does not change its exit status.</summary>
    public bool HasSkippedSnapshots { get; private set; }

    /// <summary>It could not remove its lock, which does not change its exit status either.</summary>
    public bool HasLeftLock { get; private set; }

    /// <summary>It has met missing or corrupt data, and was not merely killed or refused.</summary>
    public bool IsAboutData { get; private set; }

    /// <summary>The errors of a check that has run to its end; null for any other failure.</summary>
    public CheckResult? Findings => _fatal is "repository contains errors" or "LoadIndex returned errors"
        ? new CheckResult(Clean(_first ?? _fatal), [.. _faultyPacks])
        : null;

    /// <summary>Ignores all further lines, which only say that restic was interrupted.</summary>
    public void Close(string? reason)
    {
        _reason = reason;
        _isClosed = true;
    }

    public void Add(string line)
    {
        // Lines of stack traces are indented, or one word.
        if (_isClosed || line.StartsWith('\t') || (line.StartsWith('{') && TryAddJson(line)) || !line.Contains(' '))
        {
            return;
        }

        // The disk of the cache, or the one that a restore writes to, may be full as well.
        if (HasAny(line, FullAnswers) && HasAny(line, ["Save(", "unable to create lock", $"{access.Url}/"]))
        {
            _full = Array.Find(FullAnswers, answer => Has(line, answer));
            _isRetryingInVain = true;
        }

        // A read that the target refuses says nothing about the data.
        var isFailedRead = Has(line, "download error") || (Has(line, "Load(") && Has(line, ") failed: "));
        _isOverLimit |= _full is null && HasAny(line, LimitAnswers);
        _hasTargetFailed |= _isOverLimit || (isFailedRead && HasAny(line, RefusalAnswers));
        HasLeftLock |= Has(line, "error while unlocking");
        IsAboutData |= Has(line, "not found") || HasAny(line, DamageAnswers);
        if (Retry().Match(line) is { Success: true } retry)
        {
            _retry = retry.Groups["cause"].Value;
            var seconds = retry.Groups["seconds"];
            var isLong = seconds.Success &&
                double.Parse(seconds.Value, CultureInfo.InvariantCulture) >= MaxRetryDelaySeconds;
            var hasNothingToLose = !command.IsTransfer || Has(line, "(<config/");
            _isRetryingInVain |= hasNothingToLose && (isLong || retry.Groups["minutes"].Success);
            _isRetryingInVain |= Has(_retry, NoSuchBucket);
            _hasTargetFailed |= Has(_retry, "://") || !HasAny(_retry, DamageAnswers);
        }
        else if (line.StartsWith("subprocess ssh: ", StringComparison.Ordinal))
        {
            _ssh = line["subprocess ".Length..];
        }
        else if (line.StartsWith("ignoring error for ", StringComparison.Ordinal))
        {
            _file ??= line["ignoring ".Length..];
        }
        else if (line.StartsWith("Fatal: ", StringComparison.Ordinal) || Has(line, "is already locked"))
        {
            _fatal = line.Replace("Fatal: ", "", StringComparison.Ordinal);
        }
        else
        {
            AddFinding(line);
            HasSkippedSnapshots |= Has(line, "could not load snapshot") || Has(line, "failed to load snapshot");
            HasSkippedSnapshots |= line.StartsWith("Ignoring ", StringComparison.Ordinal);
            _last = line.StartsWith("Warning: ", StringComparison.Ordinal) ? line["Warning: ".Length..] : line;
        }
    }

    public ResticException ToException(int status)
    {
        if (_full is not null)
        {
            return new ResticException(ResticError.Unreachable, $"the backup target is full (restic: {_full})");
        }

        if (_isOverLimit)
        {
            return new ResticException(ResticError.Unreachable, $"the backup target has reached {DownloadLimit}")
            {
                IsOverLimit = true,
            };
        }

        var cause = _fatal ?? (_isClosed ? _retry ?? _last : _last ?? _retry);
        var file = status == IncompleteStatus ? _file ?? _vanished : _file;
        string?[] parts = [_reason, cause, file, _ssh];
        var message = string.Join("; ", parts.OfType<string>().Select(Clean));
        if (message.Length == 0)
        {
            message = $"exit status {status}";
        }

        // The answer to a HEAD request has no text that would tell a limit from wrong keys.
        if (Has(cause ?? "", NoConfig) && Has(cause!, "Access Denied"))
        {
            message += $"; the keys are wrong, or the bucket has reached {DownloadLimit}";
        }

        var error = ErrorOf(status, cause ?? "");
        var isOpened = error != ResticError.Unreachable && !Has(cause ?? "", NoConfig);
        return new ResticException(error, $"restic: {message}") { IsAboutRepository = isOpened };
    }

    private ResticError ErrorOf(int status, string cause)
    {
        if (Has(cause, "wrong password or no key found"))
        {
            return ResticError.WrongPassword;
        }

        if (Has(cause, "is already locked"))
        {
            return ResticError.Locked;
        }

        // restic asks "Is there a repository at the following location?" whatever has kept it from the config file.
        var isAboutConfig = Has(cause, NoConfig) && !Has(cause, "dial ");
        var isMissing = Has(cause, NoSuchBucket) || (isAboutConfig && HasAny(cause, MissingAnswers));
        if (isMissing || status == NoRepositoryStatus)
        {
            return ResticError.NoRepository;
        }

        var isUnreachable = _hasTargetFailed || _reason is not null || HasAny($"{cause} {_file}", NetworkFailures);
        return isUnreachable ? ResticError.Unreachable : ResticError.Other;
    }

    private static bool HasAny(string text, string[] parts) => parts.Any(part => Has(text, part));

    private static bool Has(string text, string part) => text.Contains(part, StringComparison.Ordinal);

    private static string? TextOf(JsonElement element, string name)
    {
        var isThere = element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out _);
        return isThere ? element.GetProperty(name).ToString() : null;
    }

    [GeneratedRegex(@"retrying after ((?<minutes>[0-9]+m[0-9])|(?<seconds>[0-9]+(\.[0-9]+)?)s)?\S*: (?<cause>.*)")]
    private static partial Regex Retry();

    [GeneratedRegex(@"(?<=://)[^/@\s]+:[^/@\s]+(?=@)")]
    private static partial Regex UserAndPassword();

    [GeneratedRegex("(^pack|Pack ID does not match, want) (?<id>[0-9a-f]{64})(?!: not referenced| contained in)")]
    private static partial Regex FaultyPack();

    private void AddFinding(string line)
    {
        if (FaultyPack().Match(line) is { Success: true } pack && _faultyPacks.Count < MaxFaultyPacks)
        {
            _faultyPacks.Add(pack.Groups["id"].Value);
        }

        if (!line.EndsWith(':'))
        {
            _first ??= line;
        }
    }

    private bool TryAddJson(string line)
    {
        try
        {
            using var document = JsonDocument.Parse(line);
            var root = document.RootElement;
            if (TextOf(root, "message_type") == "exit_error")
            {
                Add("Fatal: " + TextOf(root, "message")?.Split('\n')[0]);
            }
            else if (root.TryGetProperty("error", out var error) && TextOf(root, "during") != "scan")
            {
                AddFileError(TextOf(root, "item") ?? "", error);
            }

            return true;
        }
        catch (JsonException)
        {
            _file ??= line;
            return false;
        }
    }

    // restic 0.14 prints the fields of Go's error: an error number, or nothing at all.
    private void AddFileError(string item, JsonElement error)
    {
        var message = TextOf(error, "message");
        if (message is null && int.TryParse(TextOf(error, "Err"), CultureInfo.InvariantCulture, out var number))
        {
            message = Marshal.GetPInvokeErrorMessage(number);
        }

        var hasVanished = message?.EndsWith(NoSuchFile, StringComparison.OrdinalIgnoreCase)
            ?? !Path.Exists(Path.Combine(command.WorkingDirectory, item));
        if (hasVanished)
        {
            _vanished ??= $"{item} has vanished";
        }
        else
        {
            _file ??= $"{item}: {message ?? "cannot be read"}";
        }
    }

    private string Clean(string text)
    {
        foreach (var (name, value) in access.Environment.OrderByDescending(pair => pair.Value.Length))
        {
            var isSecret = Has(name, "KEY") || Has(name, "TOKEN") || Has(name, "SECRET") || Has(name, "EXTERNAL_ID");
            if (isSecret && value.Length > 0)
            {
                text = text.Replace(value, "***", StringComparison.Ordinal);
            }
        }

        text = UserAndPassword().Replace(text, "***");
        return string.Concat(text.Take(MaxPartLength).Select(c => char.IsControl(c) ? ' ' : c)).Trim();
    }
}
