using System.Text;
using SwarmOrleans.Cli.Contexts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Runs the steps of the folder Scripts on a machine.</summary>
internal interface IRootShell : IDisposable
{
    /// <param name="words">A function and its arguments. They appear in no command line.</param>
    /// <param name="onLine">Gets each line of its output and error output.</param>
    /// <param name="input">Sent when the step asks for it.</param>
    /// <param name="cancellationToken">Ends the wait, but not the step.</param>
    /// <returns>Whether it has succeeded.</returns>
    /// <exception cref="IOException">The connection has failed.</exception>
    Task<bool> RunAsync(string[] words, Func<string, Task> onLine, Stream? input, CancellationToken cancellationToken);
}

/// <summary>One login for all steps, since ssh may ask for a passphrase, and firewalls limit logins.</summary>
internal sealed class RootShell(Stream connection) : IRootShell
{
    private const string EndOfStep = "swarmctl-step-status ";

    // In a form that every login shell passes on unchanged.
    private const string Start = """sh -c 'if [ "$(id -u)" = 0 ]; then exec sh; else exec sudo -n sh; fi'""";

    private readonly StreamReader _output = new(connection);

    /// <exception cref="IOException">ssh or sudo has failed.</exception>
    public static async Task<IRootShell> OpenAsync(string url, bool isFromSwarm, CancellationToken cancellationToken)
    {
        // The connection to the control socket runs beside this one, and would bind the same ports.
        string[] options = ["-o", "ClearAllForwardings=yes", .. isFromSwarm ? SshUrl.StrictOptions : []];
        var shell = new RootShell(ProcessStream.Ssh([.. options, .. SshUrl.LoginOf(url), Start]));
        try
        {
            await shell.LoadAsync(cancellationToken);
            return shell;
        }
        catch
        {
            shell.Dispose();
            throw;
        }
    }

    public static string Script(string name)
    {
        using var reader = new StreamReader(typeof(RootShell).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        await SendAsync("echo ready", cancellationToken);
        var greeting = await _output.ReadLineAsync(cancellationToken);
        if (greeting != "ready")
        {
            var text = greeting?.EndsWith("ready", StringComparison.Ordinal) == true ? greeting[..^5] : greeting;
            throw new IOException(
                $"the login prints \"{text}\"; a shell's startup files must be silent without a terminal");
        }

        string[] scripts = ["inspect.sh", "change.sh", "maintain.sh", "recover.sh"];
        await SendAsync(string.Concat(scripts.Select(Script)), cancellationToken);
    }

    public async Task<bool> RunAsync(
        string[] words, Func<string, Task> onLine, Stream? input, CancellationToken cancellationToken)
    {
        var step = string.Join(' ', words.Select(word => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'"));
        await SendAsync($"(set -e; {step}) 3<&0 < /dev/null 2>&1; printf '\\n{EndOfStep}%s\\n' $?", cancellationToken);
        while (await _output.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.StartsWith(EndOfStep, StringComparison.Ordinal))
            {
                return line == EndOfStep + "0";
            }

            if (line == "<" && input is not null)
            {
                await input.CopyToAsync(connection, cancellationToken);
            }
            else if (line.Length > 0)
            {
                await onLine(line);
            }
        }

        throw new IOException("ssh closed the connection");
    }

    public void Dispose() => _output.Dispose();

    private ValueTask SendAsync(string text, CancellationToken cancellationToken) =>
        connection.WriteAsync(Encoding.UTF8.GetBytes(text + "\n"), cancellationToken);
}
