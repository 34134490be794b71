using System.Diagnostics;

namespace SwarmOrleans.Lab.Commands;

/// <summary>A lab lives as long as its owner process, so <c>lab up</c> leaves one in the background.</summary>
internal static class UpCommand
{
    private const string Ready = "The lab is up.";
    private const int MaxHosts = 200;

    public static async Task<int> DetachAsync(string[] arguments)
    {
        string[] command = ["sh", "-c", """exec "$@" 2>&1 < /dev/null""", "sh", Environment.ProcessPath!];
        var start = new ProcessStartInfo("setsid", [.. command, .. arguments, "--foreground"])
        {
            RedirectStandardOutput = true,
        };
        using var owner = Process.Start(start)!;
        while (await owner.StandardOutput.ReadLineAsync() is { } line)
        {
            Console.WriteLine(line);
            if (line == Ready)
            {
                return 0;
            }
        }

        return 1;
    }

    /// <param name="options">The lab.</param>
    /// <param name="scriptId">A process whose exit removes the lab.</param>
    /// <param name="cancellationToken">Removes the lab.</param>
    public static async Task<int> HoldAsync(LabOptions options, int? scriptId, CancellationToken cancellationToken)
    {
        if (options.Hosts is < 1 or > MaxHosts)
        {
            throw new LabException($"--hosts must be between 1 and {MaxHosts}");
        }

        if (options.Managers < 0 || options.Managers > options.Hosts)
        {
            throw new LabException("--managers must be between 0 and the number of hosts");
        }

        if (options.Uplinks.Count > options.Hosts)
        {
            throw new LabException("--uplinks has more values than there are hosts");
        }

        await using var lab = await TestLab.StartAsync(options);
        foreach (var host in lab.Hosts.Append(lab.Client))
        {
            string?[] addresses = [host.Address, host.PrivateAddress, host.IPv6Address];
            Console.WriteLine($"{host.Name,-7} {string.Join(' ', addresses.OfType<string>().Distinct())}");
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var serving = PowerSwitch.ServeAsync(lab, () => Console.WriteLine(Ready), stop.Token);
        while (!serving.IsCompleted && (scriptId is null || Directory.Exists($"/proc/{scriptId}")))
        {
            await Task.WhenAny(serving, Task.Delay(TimeSpan.FromSeconds(1), CancellationToken.None));
        }

        await stop.CancelAsync();
        try
        {
            await serving;
        }
        catch (OperationCanceledException)
        {
            // That is the ordinary end.
        }

        return 0;
    }
}
