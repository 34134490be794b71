using System.CommandLine;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;
using Grammars = SwarmOrleans.Compose.Grammars;

namespace SwarmOrleans.CommandLine;

/// <summary>The argument and the flags that name a backup target.</summary>
public sealed class TargetFlags
{
    private const int MaxFileBytes = 256 * 1024;

    private readonly Argument<string> _url = new("TARGET")
    {
        Description = "s3:https://HOST/BUCKET[/PREFIX], sftp:USER@HOST:/PATH, or a directory that every node mounts",
    };

    private readonly Option<string?> _password = new("--password-file")
    {
        Description = "file with the password that encrypts the backups",
        Required = true,
    };

    private readonly Option<string?> _environment = new("--env-file")
    {
        Description = "file with the target's credentials as NAME=VALUE lines, such as AWS_ACCESS_KEY_ID",
    };

    private readonly Option<string?> _sshKey = new("--ssh-key")
    {
        Description = "file with the private key for SFTP, without a passphrase",
    };

    private readonly Option<string?> _knownHosts = new("--known-hosts")
    {
        Description = "file with the SFTP server's host key, as ssh-keyscan prints it",
    };

    private readonly Option<string?> _caCertificate = new("--ca-cert")
    {
        Description = "PEM file with the CA certificate of the S3 server",
    };

    private Option<string?>? _urlOption;

    private Option<string?>[] Files => [_password, _environment, _sshKey, _knownHosts, _caCertificate];

    private string UrlName => _urlOption?.Name ?? _url.Name;

    public void AddTo(Command command)
    {
        command.Add(_url);
        Array.ForEach(Files, command.Add);
    }

    /// <summary>For a command that also works without a target, which an option then names.</summary>
    public void AddTo(Command command, string optionName, string purpose)
    {
        _urlOption = new(optionName) { Description = $"{purpose}: {_url.Description}", HelpName = _url.Name };
        _password.Required = false;
        command.Add(_urlOption);
        Array.ForEach(Files, command.Add);
    }

    /// <summary>Whether that option is given.</summary>
    /// <exception cref="FormatException">It lacks the password, or a file is named without it.</exception>
    public bool IsGiven(ParseResult result)
    {
        var hasUrl = result.GetValue(_urlOption!) is not null;
        if (!hasUrl && Array.Find(Files, file => result.GetValue(file) is not null) is { } needless)
        {
            throw new FormatException($"{needless.Name}: needs {UrlName}");
        }

        if (hasUrl && result.GetValue(_password) is null)
        {
            throw new FormatException($"{_password.Name}: is required with {UrlName}");
        }

        return hasUrl;
    }

    /// <summary>The flags and the contents of files from which <see cref="Read"/> gets the same values.</summary>
    public List<(string Flag, string Content)> FilesOf(TargetAccess access, string password)
    {
        var variables = access.Environment.Select(pair => $"{pair.Key}=\"{Escape(pair.Value)}\"\n");
        string[] contents =
            [password, string.Concat(variables), access.SshKey, access.KnownHosts, access.CaCertificate];
        return [.. Files.Select(file => file.Name).Zip(contents).Where(file => file.Second.Length > 0)];

        static string Escape(string value) =>
            string.Concat(value.Select(letter => letter is '\\' or '"' or '$' ? $"\\{letter}" : $"{letter}"));
    }

    /// <summary>Reads the files.</summary>
    /// <exception cref="FormatException">The target or a file is invalid. The message has no secret.</exception>
    public (TargetAccess Access, string Password) Read(ParseResult result)
    {
        // restic trims it too, so the same file opens the repositories by hand.
        var password = ReadText(result, _password).Trim();
        var access = new TargetAccess
        {
            Url = WithoutTrailingSlashes((_urlOption is null ? result.GetValue(_url) : result.GetValue(_urlOption))!),
            Environment = { ReadEnvironment(result) },
            SshKey = ReadText(result, _sshKey),
            KnownHosts = ReadText(result, _knownHosts),
            CaCertificate = ReadText(result, _caCertificate),
        };
        if (TargetRules.ErrorOf(access) is { } error)
        {
            throw new FormatException(WithFlagName(error));
        }

        return (access, password);
    }

    private string WithFlagName(string error)
    {
        var field = error.Split(':')[0];
        var flag = field switch
        {
            "target" => UrlName,
            "environment" => _environment.Name,
            "ssh_key" => _sshKey.Name,
            "known_hosts" => _knownHosts.Name,
            "ca_certificate" => _caCertificate.Name,
            _ => field,
        };
        return flag + error[field.Length..];
    }

    private static string WithoutTrailingSlashes(string url)
    {
        // Without its slash, a root directory would be the home directory.
        var trimmed = url.TrimEnd('/');
        return trimmed is "" or [.., ':'] ? url : trimmed;
    }

    private Dictionary<string, string> ReadEnvironment(ParseResult result)
    {
        if (result.GetValue(_environment) is not { } path)
        {
            return [];
        }

        var missing = new HashSet<string>(StringComparer.Ordinal);
        var file = new DotEnv(Environment.GetEnvironmentVariable, missing);
        try
        {
            file.Read(path, ReadBytes(_environment.Name, path));
        }
        catch (StackFileException e)
        {
            throw new FormatException($"{_environment.Name}: {e.Message}", e);
        }

        // The name is not shown: it is probably a part of a secret.
        if (missing.Count > 0)
        {
            throw new FormatException(
                $"{_environment.Name}: {path}: a value has a $NAME that is not set; "
                + "if the $ is a part of the value, put the value in single quotes");
        }

        if (file.Values.Count == 0)
        {
            throw new FormatException($"{_environment.Name}: {path} sets no variable");
        }

        return file.Values;
    }

    private static string ReadText(ParseResult result, Option<string?> option)
    {
        if (result.GetValue(option) is not { } path)
        {
            return "";
        }

        string text;
        try
        {
            text = Grammars.TextFiles.Decode(option.Name, path, ReadBytes(option.Name, path));
        }
        catch (Grammars.InvalidValueException e)
        {
            throw new FormatException(e.Message, e);
        }

        if (string.IsNullOrWhiteSpace(text))
        {
            throw new FormatException($"{option.Name}: {path} is empty");
        }

        return text;
    }

    // It may be a pipe, which has no length.
    private static byte[] ReadBytes(string flag, string path)
    {
        var buffer = new byte[MaxFileBytes + 1];
        int length;
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            length = file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException($"{flag}: {(Directory.Exists(path) ? $"{path} is a directory" : e.Message)}", e);
        }

        if (length > MaxFileBytes)
        {
            throw new FormatException($"{flag}: {path} is larger than {MaxFileBytes / 1024} KiB");
        }

        return buffer[..length];
    }
}
