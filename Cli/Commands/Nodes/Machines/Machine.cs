using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>A machine during one command. A step that fails throws a <see cref="CommandException"/>.</summary>
internal sealed class Machine(string url, IRootShell shell, MachineRun run)
{
    private const int MaxLines = 200;

    private IRootShell _shell = shell;

    public string Url => url;

    public string Name { get; } = SshUrl.NameOf(url);

    public MachineFacts Facts { get; private set; } = new(new Fields([], '='), default);

    public string NodeId => Facts.Identity?.NodeId ?? "";

    public bool IsManager => Facts.Identity?.Role == NodeRole.Manager;

    public void Say(string progress) => run.Output.WriteLine($"{Name}: {progress}");

    public async Task InspectAsync() =>
        Facts = new MachineFacts(new Fields(await AskAsync("inspect"), '='), run.Time.GetUtcNow());

    /// <summary>Waits for what an earlier command has begun here, and keeps that command from further steps.</summary>
    public async Task ClaimAsync()
    {
        await AskAsync("claim", run.Id);
        await InspectAsync();
    }

    /// <summary>Logs in anew.</summary>
    /// <exception cref="IOException">ssh or sudo has failed.</exception>
    public async Task ReconnectAsync()
    {
        _shell.Dispose();
        _shell = await run.OpenAsync(url);
        await InspectAsync();
    }

    /// <summary>Whether the last step has failed by its connection, and so may have had its effect.</summary>
    public bool HasLostConnection { get; private set; }

    public Task<List<string>> AskAsync(params string[] step) => RunAsync(step);

    public Task<List<string>> ChangeAsync(params string[] step) => RunAsync(["as_owner", run.Id, .. step]);

    public Task ChangeAsync(string[] step, Func<string, Task<bool>> takeLine) =>
        RunAsync(["as_owner", run.Id, .. step], takeLine);

    public async Task StageAsync(Package package)
    {
        if (await ChangeAsync("find_staged", package.File.Digest) is ["yes"])
        {
            return;
        }

        await using var file = File.OpenRead(package.File.Path);
        ShowProgress($"copying {Path.GetFileName(file.Name)} ({ByteSize.Format(file.Length)})");
        await RunAsync(["receive", package.File.Digest, $"{file.Length}"], input: file);
    }

    /// <summary>Runs a mode of apt.sh with a staged package.</summary>
    public Task RunAptAsync(string mode, Package package) =>
        ChangeAsync("run_apt", RootShell.Script("apt.sh"), mode, package.File.Digest);

    public async Task DownloadPackageAsync(string path)
    {
        await using var file = File.Create(path);
        await RunAsync(["installed_copy"], async line =>
        {
            if (!System.Buffers.Text.Base64.IsValid(line))
            {
                return false;
            }

            await file.WriteAsync(Convert.FromBase64String(line), run.Stopping);
            return true;
        });
    }

    /// <summary>An error that ends with the service's log.</summary>
    public async Task<CommandException> FailureAsync(string cause) =>
        Failure([$"{cause}. The end of journalctl -u swarmd:", .. await AskAsync("service_log")]);

    // On a terminal, the row lasts until the step ends, so that it never covers a prompt of ssh.
    private void ShowProgress(string progress)
    {
        if (run.Live.IsOn && !progress.StartsWith("Warning", StringComparison.OrdinalIgnoreCase))
        {
            run.Live.Set(Name, progress, RowState.Detail);
        }
        else
        {
            Say(progress);
        }
    }

    private CommandException Failure(IEnumerable<string> lines) => new($"{Name}: {string.Join("\n  ", lines)}");

    private async Task<List<string>> RunAsync(
        string[] step, Func<string, Task<bool>>? takeLine = null, Stream? input = null)
    {
        var lines = new List<string>();
        HasLostConnection = false;
        try
        {
            if (await _shell.RunAsync(step, ReadAsync, input, run.Stopping))
            {
                return lines;
            }
        }
        catch (IOException e)
        {
            lines.Add(e.Message);
            HasLostConnection = true;
        }
        finally
        {
            run.Live.Remove(Name);
        }

        throw Failure(lines.DefaultIfEmpty("a step has timed out or was killed"));

        async Task ReadAsync(string line)
        {
            var isTaken = takeLine is not null && await takeLine(line);
            if (line.StartsWith("> ", StringComparison.Ordinal))
            {
                ShowProgress(line[2..]);
            }
            else if (!isTaken && lines.Count < MaxLines)
            {
                lines.Add(line);
            }
        }
    }
}
